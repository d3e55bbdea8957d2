//! Merges the style sheets into one file, which takes one request and compresses better.

use anyhow::Result;

use super::asset::Asset;
use crate::{document::Document, files::Files};

/// Concatenates the style sheets in the order that `page` links to them, to preserve the cascade.
pub(super) fn merge(app: &mut Files, page: &mut Document) -> Result<()> {
    let links = page.find_all("(<link[^>]*rel=stylesheet>)")?;
    let mut styles = Vec::new();
    for link in &links {
        let name = Document::new(link, link).find(r"href=\./([^ ]+)")?;
        styles.extend(app.remove(&name)?);
    }

    let Asset { name, integrity } = Asset::add(app, "styles", ".css", styles);
    page.replace(
        &links[0],
        &format!("<link href=./{name} integrity=\"{integrity}\" rel=stylesheet>"),
    )?;
    for link in &links[1..] {
        page.replace(link, "")?;
    }
    Ok(())
}
