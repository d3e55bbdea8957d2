//! Starts the web app on wasm32, and the `hsm-dojo` command on every other target.

/// Replaces musl's allocator in the statically linked Linux release. That allocator unmaps freed
/// memory so eagerly that a short command spends much of its time in `mmap` and `munmap`.
#[cfg(target_env = "musl")]
#[global_allocator]
static ALLOCATOR: dlmalloc::GlobalDlmalloc = dlmalloc::GlobalDlmalloc;

#[cfg(not(target_arch = "wasm32"))]
fn main() -> std::process::ExitCode {
    // Unwinding would let a thread or an HTTP connection fail on its own, and the rest of the
    // process could then save a half-finished change. The release profile can't abort instead,
    // because the PKCS #11 library has to unwind.
    let print_panic = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |info| {
        print_panic(info);
        std::process::abort();
    }));
    dojo_cli::run()
}

#[cfg(target_arch = "wasm32")]
fn main() {
    #[cfg(in_parts)]
    hsm_dojo::web::loading::set_fetcher(chunks::fetch);
    hsm_dojo::web::run();
}

/// The split points that divide the release build into chunks (see `docs/loading.md`).
///
/// The first call to each `wasm_split` function downloads that function's chunk.
#[cfg(in_parts)]
mod chunks {
    use dojo_machine::Flavour;
    use hsm_dojo::web::deferred::{self, Chunk};
    use wasm_split_helpers::{SplitLoaderError, wasm_split};

    pub(crate) fn fetch(chunk: Chunk, on_done: Box<dyn FnOnce()>) {
        wasm_bindgen_futures::spawn_local(async move {
            // The caller detects a failed download with `deferred::is_loaded`.
            _ = match chunk {
                Chunk::Shell(Flavour::Linux) => linux().await,
                Chunk::Shell(Flavour::Windows) => windows().await,
                Chunk::Tools => tools().await,
                Chunk::Cli => cli().await,
                Chunk::Cluster => cluster().await,
                Chunk::Setup => setup().await,
                Chunk::Rest => rest().await,
                Chunk::Teaching => teaching().await,
            };
            on_done();
        });
    }

    #[wasm_split(cluster, fallible)]
    fn cluster() -> Result<(), SplitLoaderError> {
        deferred::register_cluster();
        Ok(())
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

    #[wasm_split(cli, fallible)]
    fn cli() -> Result<(), SplitLoaderError> {
        deferred::register_cli();
        Ok(())
    }

    #[wasm_split(setup, fallible)]
    fn setup() -> Result<(), SplitLoaderError> {
        deferred::register_setup();
        Ok(())
    }

    #[wasm_split(rest, fallible)]
    fn rest() -> Result<(), SplitLoaderError> {
        deferred::register_rest();
        Ok(())
    }

    #[wasm_split(teaching, fallible)]
    fn teaching() -> Result<(), SplitLoaderError> {
        deferred::register_all();
        Ok(())
    }
}
