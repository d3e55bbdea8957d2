//! Packs a release build into one HTML file that works from a disk, on any host, or in a frame.
//!
//! The styles, icon, and scripts are inlined. The files that the app fetches are embedded as
//! Base64-encoded gzip, and `static/single.js` serves them. The guides' screenshots are embedded as
//! `data:` URLs.

use std::{io::Write, path::Path};

use anyhow::Result;
use base64::prelude::{BASE64_STANDARD, Engine};
use flate2::{Compression, write::GzEncoder};

use crate::{
    digest,
    document::Document,
    files::{Files, is_screenshot},
    output,
    tools::{ALLOW_DUPLICATE_KEYS, MAIN_SCRIPT, Tools, installed::Installed},
};

const START_SCRIPT: &str = concat!(
    include_str!("../../static/translation.js"),
    include_str!("../../static/single.js")
);

/// Patterns for the elements that only make sense on a web server.
const HOSTED_ELEMENTS: [&str; 4] = [
    "(?s)(<script.*?</script>)",
    "(<link [^>]*>)",
    "(<meta http-equiv=[^>]*>)",
    "(<meta[^>]* (?:property=|name=twitter)[^>]*>)",
];

/// Writes the release build in `dist` to the HTML file `page`.
pub fn run(dist: &Path, page: &Path) -> Result<()> {
    output::replace_file(page, &pack(&Files::read(dist)?, &Installed)?)
}

fn pack(app: &Files, tools: &impl Tools) -> Result<String> {
    let mut page = Document::new("index.html", app.text("index.html")?);
    let linked_file = |attribute| page.find(&format!(r"{attribute}=\./([^ >]+)"));
    let program = linked_file("data-program")?;
    let worker = linked_file("data-worker")?;
    let jobs =
        Document::new(&worker, app.text(&worker)?).find(r"(hsm-dojo-crypto-[0-9a-f]+\.wasm)")?;
    let styles = app.text(&linked_file("link href")?)?.trim_end();
    let script = bundle(app.text(&linked_file("script src")?)?, tools)?;
    let icon = BASE64_STANDARD.encode(app.get("icon.svg")?);

    for pattern in HOSTED_ELEMENTS {
        for element in page.find_all(pattern)? {
            page.replace(&element, "")?;
        }
    }
    page.replace_all("><", ">\n<")?;

    // A policy doesn't apply to anything before it.
    let policy = policy(&script, styles);
    page.replace(
        "<meta charset",
        &format!("<meta http-equiv=Content-Security-Policy content=\"{policy}\">\n<meta charset"),
    )?;
    // The start script detects a truncated download by looking for the last element.
    let embedded = embed_files(app, &worker)? + &embed_screenshots(app);
    page.replace(
        "</body>\n",
        &format!("{embedded}<i id=end hidden></i></body>"),
    )?;
    let inlined = format!(
        "<link rel=icon href=data:image/svg+xml;base64,{icon}>\n\
         <style>{styles}</style>\n\
         <script data-program={program} data-worker={worker} data-jobs={jobs}>{script}</script>"
    );
    page.replace("</head>", &format!("{inlined}</head>"))?;
    Ok(page.text().to_owned())
}

fn bundle(bindings: &str, tools: &impl Tools) -> Result<String> {
    let sources = Files::from([(MAIN_SCRIPT, START_SCRIPT), ("program.js", bindings)]);
    let flags = [
        "--format=iife",
        "--bundle",
        "--define:import.meta.url=document.baseURI",
        "--alias:program=./program.js",
        ALLOW_DUPLICATE_KEYS,
    ];
    Ok(tools.minify(&sources, &flags)?.trim_end().to_owned())
}

/// Returns a Content Security Policy that allows the inline code and no network requests.
fn policy(script: &str, styles: &str) -> String {
    format!(
        "default-src 'none'; script-src 'wasm-unsafe-eval' {}; style-src {}; img-src data:; \
         connect-src 'none'; worker-src blob:; base-uri 'none'; form-action 'none'; \
         require-trusted-types-for 'script'; trusted-types default",
        digest::csp_source(script),
        digest::csp_source(styles),
    )
}

fn embed_files(app: &Files, worker: &str) -> Result<String> {
    app.names_ending_with(".json")
        .chain(app.names_ending_with(".wasm"))
        .chain(["assets.pem", worker])
        .map(|name| embed_file(name, app.get(name)?))
        .collect()
}

fn embed_file(name: &str, content: &[u8]) -> Result<String> {
    let mut gzip = GzEncoder::new(Vec::new(), Compression::best());
    gzip.write_all(content)?;
    let data = BASE64_STANDARD.encode(gzip.finish()?);
    Ok(format!(
        "<script type=text/plain data-file={name}>{data}</script>\n"
    ))
}

/// The app looks for an element with the image's name as its ID before it uses the name as a URL.
fn embed_screenshots(app: &Files) -> String {
    let screenshots = app.iter().filter(|(name, _)| is_screenshot(name));
    let elements = screenshots.map(|(name, content)| {
        let data = BASE64_STANDARD.encode(content);
        format!("<script type=text/plain id={name}>data:image/png;base64,{data}</script>\n")
    });
    elements.collect::<Vec<_>>().concat()
}

#[cfg(test)]
mod tests {
    use std::io;

    use flate2::read::GzDecoder;

    use super::*;
    use crate::tools::fake::Fake;

    const PAGE: &str = "<html><meta http-equiv=Content-Security-Policy content=hosted>\
        <meta charset=utf-8><title>Dojo</title><meta content=hosted property=og:title>\
        <meta content=hosted name=twitter:card><link href=hosted.png rel=icon>\
        <script src=./app.js type=module></script>\
        <script data-program=./app.wasm data-worker=./worker.js>hosted(`\nhosted`)</script>\
        <link href=./styles.css rel=stylesheet></head><body><p>Preview</p></body></html>";

    fn app() -> Files {
        Files::from([
            ("index.html", PAGE),
            ("app.js", "bindings"),
            ("app.wasm", "app"),
            ("assets.pem", "certificates"),
            ("home.png", "screenshot"),
            ("icon-192.png", "icon"),
            ("icon.svg", "<svg/>"),
            ("lesson.json", "{}"),
            ("styles.css", "p{}\n"),
            ("worker.js", "fetch('./hsm-dojo-crypto-0f.wasm')"),
        ])
    }

    fn packed() -> Document {
        Document::new("the page", &pack(&app(), &Fake).unwrap())
    }

    #[test]
    fn keeps_the_content_and_drops_what_needs_a_server() {
        let page = packed();
        for kept in [
            "<title>Dojo",
            "<p>Preview",
            "minified(bindings)",
            "data-jobs=hsm-dojo-crypto-0f.wasm>",
        ] {
            assert!(page.text().contains(kept), "{kept}");
        }
        assert!(!page.text().contains("hosted"));
        assert!(!page.text().contains("=./"));
        assert!(page.text().ends_with("<i id=end hidden></i></body></html>"));
    }

    #[test]
    fn policy_comes_first_and_allows_the_inline_code() {
        let page = packed();
        let policy = page.find("^<html>\n<meta http-equiv=(.*)>").unwrap();
        assert!(policy.contains("connect-src 'none'"));
        for (directive, pattern) in [
            ("style-src", "(?s)<style>(.*?)</style>"),
            (
                "script-src 'wasm-unsafe-eval'",
                "(?s)<script data-[^>]*>(.*?)</script>",
            ),
        ] {
            let source = digest::csp_source(&page.find(pattern).unwrap());
            assert!(policy.contains(&format!("{directive} {source};")));
        }
    }

    #[test]
    fn embedded_files_round_trip_without_timestamps() {
        let page = packed();
        let names = page.find_all("data-file=([^>]+)>").unwrap();
        assert_eq!(
            names,
            ["lesson.json", "app.wasm", "assets.pem", "worker.js"]
        );
        for name in names {
            let data = page.find(&format!("data-file={name}>([^<]+)")).unwrap();
            let data = BASE64_STANDARD.decode(data).unwrap();
            let gzip = GzDecoder::new(data.as_slice());
            assert_eq!(gzip.header().unwrap().mtime(), 0);
            assert_eq!(
                io::read_to_string(gzip).unwrap(),
                app().text(&name).unwrap()
            );
        }
    }

    #[test]
    fn only_screenshots_are_embedded_as_images() {
        let images = packed().find_all(r"id=([^>]+\.png>[^<]+)").unwrap();
        let data = BASE64_STANDARD.encode("screenshot");
        assert_eq!(images, [format!("home.png>data:image/png;base64,{data}")]);
    }

    #[test]
    fn unexpected_markup_is_reported() {
        for expected in [
            "data-worker",
            "http-equiv",
            "<meta charset",
            "</head>",
            "</body>",
        ] {
            let mut app = app();
            app.insert("index.html", PAGE.replace(expected, "changed"));
            let error = pack(&app, &Fake).unwrap_err().to_string();
            assert!(error.contains(expected), "{error}");
        }
    }
}
