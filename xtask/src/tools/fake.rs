//! Stand-ins for the build tools. Each one labels its input so that tests can see which tools a
//! file went through.

use anyhow::Result;

use super::{Bindings, Effort, LOADER, MAIN_MODULE, Tools};
use crate::{compressed::Encoding, files::Files};

/// The parts of wasm-split's loader that get patched.
pub(crate) const LOADER_SOURCE: &str = r#"console.error(e);
/* linux, rest, windows */
const __chunk_6 = makeLoad(() => {
    const src = fetch(new URL("./chunk_6.wasm", import.meta.url));
    return async (imports) => (WebAssembly.instantiateStreaming(src, imports));
}, []);
export const __wasm_split_load_rest = wrapAsyncCb(makeLoad(() => {
    const src = fetch(new URL("./split_rest.wasm", import.meta.url));
    return async (imports) => (WebAssembly.instantiateStreaming(src, imports));
}, [__chunk_6]));
"#;

pub(crate) struct Fake;

impl Tools for Fake {
    fn split(&self, module: &[u8]) -> Result<Files> {
        Ok(Files::from([
            (MAIN_MODULE, label("split", module).as_str()),
            (LOADER, LOADER_SOURCE),
            ("chunk_6.wasm", "shared"),
            ("split_rest.wasm", "rest"),
        ]))
    }

    fn bind(&self, stem: &str, module: &[u8], _: &[&str]) -> Result<Bindings> {
        Ok(Bindings {
            script: format!("bindings({stem})"),
            module: label("bound", module).into(),
        })
    }

    fn optimize(&self, module: &[u8], _: Effort) -> Result<Vec<u8>> {
        Ok(label("optimized", module).into())
    }

    fn compress(&self, content: &[u8], encoding: Encoding) -> Result<Vec<u8>> {
        Ok([content, encoding.suffix().as_bytes()].concat())
    }

    fn minify(&self, sources: &Files, _: &[&str]) -> Result<String> {
        Ok(sources
            .iter()
            .map(|(_, source)| label("minified", source) + "\n")
            .collect())
    }
}

fn label(step: &str, input: &[u8]) -> String {
    format!("{step}({})", String::from_utf8_lossy(input))
}
