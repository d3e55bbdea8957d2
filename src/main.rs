//! Starts the browser app on wasm32, and the native terminal everywhere else.

#[cfg(not(target_arch = "wasm32"))]
fn main() -> std::process::ExitCode {
    hsm_dojo::tty::run()
}

#[cfg(target_arch = "wasm32")]
fn main() {
    #[cfg(in_parts)]
    hsm_dojo::web::loading::fetch_with(parts::fetch);
    hsm_dojo::web::run();
}

/// Where the page that ships is divided. The first call of each function fetches its files.
#[cfg(in_parts)]
mod parts {
    use hsm_dojo::{
        host::Flavour,
        web::deferred::{self, Part},
    };
    use wasm_split_helpers::{SplitLoaderError, wasm_split};

    pub fn fetch(part: Part, then: Box<dyn FnOnce()>) {
        wasm_bindgen_futures::spawn_local(async move {
            // The page sees for itself whether the part is there.
            _ = match part {
                Part::Shell(Flavour::Linux) => linux().await,
                Part::Shell(Flavour::Windows) => windows().await,
                Part::Tools => tools().await,
                Part::Rest => rest().await,
                Part::Teaching => teaching().await,
            };
            then();
        });
    }

    #[wasm_split(linux, fallible)]
    fn linux() -> Result<(), SplitLoaderError> {
        deferred::register_linux();
        Ok(())
    }

    #[wasm_split(windows, fallible)]
    fn windows() -> Result<(), SplitLoaderError> {
        deferred::register_windows();
        Ok(())
    }

    #[wasm_split(tools, fallible)]
    fn tools() -> Result<(), SplitLoaderError> {
        deferred::register_tools();
        Ok(())
    }

    #[wasm_split(rest, fallible)]
    fn rest() -> Result<(), SplitLoaderError> {
        deferred::register_rest();
        Ok(())
    }

    #[wasm_split(teaching, fallible)]
    fn teaching() -> Result<(), SplitLoaderError> {
        deferred::register_deferred();
        Ok(())
    }
}
