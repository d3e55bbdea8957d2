//! Builds the web worker that runs cryptographic jobs.

use anyhow::Result;

use super::asset::Asset;
use crate::{
    document::Document,
    files::Files,
    tools::{Effort, MAIN_SCRIPT, Tools},
};

const STEM: &str = "hsm-dojo-crypto";

/// Replaces Trunk's worker with one script that verifies and starts `module`. Trunk's own script
/// isn't reproducible, because its minifier orders declarations differently from run to run.
pub(super) fn rebuild(
    app: &mut Files,
    page: &mut Document,
    module: &[u8],
    tools: &impl Tools,
) -> Result<()> {
    app.remove_if(|name| name.starts_with(STEM));

    let bindings = tools.bind(STEM, module, &["--target=no-modules"])?;
    let module = tools.optimize(&bindings.module, Effort::Normal)?;
    let Asset { name, integrity } = Asset::add(app, STEM, ".wasm", module);

    // Unlike a rejected promise, `reportError` tells the page that the worker failed.
    let request = format!("fetch('./{name}', {{ integrity: '{integrity}' }})");
    let source = format!(
        "{}; wasm_bindgen({{ module_or_path: {request} }}).catch(reportError);\n",
        bindings.script
    );
    let script = tools.minify(&Files::from([(MAIN_SCRIPT, source)]), &["--format=iife"])?;
    let script = Asset::add(app, STEM, ".js", script);
    page.replace(&format!("{STEM}_loader.js"), &script.name)
}
