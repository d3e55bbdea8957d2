//! Writes each page's Content Security Policy.

use anyhow::{Result, ensure};

use crate::{
    digest,
    document::Document,
    files::Files,
    tools::{MAIN_SCRIPT, Tools},
};

/// Minifies the inline script (see `Trunk.toml`), then adds a policy that allows only that script,
/// WebAssembly, and the app's own files.
pub(super) fn protect_app_page(page: &mut Document, tools: &impl Tools) -> Result<()> {
    let count = page.text().matches("<script").count();
    ensure!(
        count == 2,
        "index.html should have only the two scripts from Trunk.toml, but it has {count}"
    );
    let source = page.find("(?s)<script data-[^>]*>(.*?)</script>")?;
    let script = tools.minify(&Files::from([(MAIN_SCRIPT, source.as_str())]), &[])?;
    let script = script.trim_end();
    page.replace(&source, script)?;

    let policy = format!(
        "default-src 'none'; script-src 'self' 'wasm-unsafe-eval' {}; style-src 'self'; \
         img-src 'self'; font-src 'self'; connect-src 'self'; manifest-src 'self'; \
         worker-src 'self' blob:; base-uri 'none'; form-action 'none'; \
         require-trusted-types-for 'script'; trusted-types default",
        digest::csp_source(script)
    );
    // A policy doesn't apply to anything before it, and the minified page has no <head> tag.
    page.replace(
        "<meta charset",
        &format!("<meta http-equiv=\"Content-Security-Policy\" content=\"{policy}\"><meta charset"),
    )
}

/// Fills in the hashes in the policy that `repair.html` already has.
pub(super) fn protect_repair_page(app: &mut Files) -> Result<()> {
    let name = "repair.html";
    let mut page = Document::new(name, app.text(name)?);
    for (placeholder, tag) in [("'SCRIPT'", "script"), ("'STYLE'", "style")] {
        let code = page.find(&format!("(?s)<{tag}>(.*?)</{tag}>"))?;
        page.replace(placeholder, &digest::csp_source(&code))?;
    }
    app.insert(name, page.text());
    Ok(())
}
