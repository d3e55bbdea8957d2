//! Builds the app's main WebAssembly module and its JavaScript.

use anyhow::Result;

use super::{asset::Asset, chunks, imports};
use crate::{
    document::Document,
    files::Files,
    tools::{ALLOW_DUPLICATE_KEYS, Effort, LOADER, MAIN_MODULE, MAIN_SCRIPT, Tools},
};

/// Replaces Trunk's copy of the app with one that's split into chunks. Splitting has to happen
/// before wasm-bindgen runs, so this starts over from the compiler's `module`.
pub(super) fn rebuild(
    app: &mut Files,
    page: &mut Document,
    module: &[u8],
    tools: &impl Tools,
) -> Result<()> {
    let trunk_module = page.find(r"data-program=\./([^ >]+)")?;
    let trunk_script = page.find(r"<script src=\./([^ >]+)")?;
    app.remove(&trunk_module)?;
    app.remove(&trunk_script)?;

    let mut split = tools.split(module)?;
    let main = split.remove(MAIN_MODULE)?;
    let loader = chunks::add(app, &split, tools)?;
    let bindings = tools.bind("main", &main, &["--target=web", "--keep-lld-exports"])?;

    let mut main = tools.optimize(&bindings.module, Effort::Thorough)?;
    let script = imports::renumber(&mut main, &bindings.script)?;
    let Asset { name, integrity } = Asset::add(app, "hsm-dojo", "_bg.wasm", main);
    page.replace(
        &trunk_module,
        &format!("{name} data-integrity=\"{integrity}\""),
    )?;

    let script = tools.minify(
        &Files::from([(MAIN_SCRIPT, script), (LOADER, loader)]),
        &["--format=esm", "--bundle", ALLOW_DUPLICATE_KEYS],
    )?;
    let Asset { name, integrity } = Asset::add(app, "hsm-dojo", ".js", script);
    page.replace(&trunk_script, &format!("{name} integrity=\"{integrity}\""))
}
