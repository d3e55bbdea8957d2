//! Starts the web app's cryptography worker. Native builds call `dojo_jobs` directly, so this
//! program does nothing on other targets.

fn main() {
    #[cfg(target_arch = "wasm32")]
    dojo_jobs::worker::start();
}
