//! Seals a miniature app with fake tools.

use tempfile::TempDir;

use super::*;
use crate::{digest, tools::fake::Fake};

const PAGE: &str = "<html><meta charset=utf-8><script src=./trunk.js type=module></script>\
    <script data-program=./trunk_bg.wasm data-worker=./hsm-dojo-crypto_loader.js>start()</script>\
    <link href=./z.css integrity=old rel=stylesheet><link href=./a.css rel=stylesheet>";

struct Build(TempDir);

impl Build {
    fn new() -> Self {
        let root = TempDir::new().unwrap();
        let trunk = Files::from([
            (
                "repair.html",
                "'SCRIPT' 'STYLE'<style>p{}</style><script>\nfix()\n</script>",
            ),
            ("trunk.js", ""),
            ("trunk_bg.wasm", ""),
            ("hsm-dojo-crypto_loader.js", ""),
            ("a.css", "a{}"),
            ("z.css", "z{}"),
        ]);
        let cargo = Files::from([("hsm-dojo.wasm", "app"), ("hsm-dojo-crypto.wasm", "jobs")]);
        let lessons = Files::from([("lesson.json", "{}"), (LESSON_LIST, "list")]);
        trunk.write(&root.path().join("trunk")).unwrap();
        cargo.write(&root.path().join("cargo")).unwrap();
        lessons.write(&root.path().join("cargo/lessons")).unwrap();
        Self(root)
    }

    fn seal(&self, page: &str) -> Result<Files> {
        let path = |name| self.0.path().join(name);
        fs::write(path("trunk/index.html"), page)?;
        seal(&path("trunk"), &path("cargo"), &path("dist"), &Fake)?;
        Ok(self.read("dist"))
    }

    fn read(&self, directory: &str) -> Files {
        Files::read(&self.0.path().join(directory)).unwrap()
    }
}

/// Removes and returns the file that `referrer` links to as `{prefix}-{hash}{suffix}`, after
/// checking the hash in its name and the integrity value in the link.
fn take_verified(app: &mut Files, referrer: &str, prefix: &str, suffix: &str) -> String {
    let referrer = Document::new("the referrer", referrer);
    let hash = referrer
        .find(&format!("/{prefix}-([0-9a-f]+){suffix}"))
        .unwrap();
    let integrity = referrer
        .find(&format!(r"{hash}.*?(sha256-[\w+/=]+)"))
        .unwrap();
    let content = app.remove(&format!("{prefix}-{hash}{suffix}")).unwrap();
    assert_eq!(hash, digest::short(&content));
    assert_eq!(integrity, digest::integrity(&content));
    String::from_utf8(content).unwrap()
}

#[test]
fn code_is_linked_by_hash_and_nothing_extra_ships() {
    let mut app = Build::new().seal(PAGE).unwrap();
    let page = Document::new("index.html", app.text("index.html").unwrap());
    let worker = page.find(r"data-worker=\./([^>]+)").unwrap();
    let worker = String::from_utf8(app.remove(&worker).unwrap()).unwrap();
    let page = page.text();
    let script = take_verified(&mut app, page, "hsm-dojo", ".js");

    for (referrer, prefix, suffix, content) in [
        (page, "styles", ".css", "z{}a{}"),
        (page, "hsm-dojo", "_bg.wasm", "optimized(bound(split(app)))"),
        (
            &script,
            "hsm-dojo-later-shell",
            ".wasm",
            "optimized(shared)",
        ),
        (&script, "hsm-dojo-later-rest", ".wasm", "optimized(rest)"),
        (
            &worker,
            "hsm-dojo-crypto",
            ".wasm",
            "optimized(bound(jobs))",
        ),
    ] {
        assert_eq!(take_verified(&mut app, referrer, prefix, suffix), content);
    }
    assert_eq!(page.matches("<link").count(), 1);
    app.remove_if(|name| compressed::original_of(name).is_some());
    let others: Vec<_> = app.iter().map(|(name, _)| name).collect();
    assert_eq!(
        others,
        ["index.html", "lesson.json", "repair.html", "sw.js"]
    );
}

#[test]
fn policies_allow_the_inline_code_as_it_ships() {
    let app = Build::new().seal(PAGE).unwrap();
    let page = app.text("index.html").unwrap();
    assert!(page.starts_with("<html><meta http-equiv=\"Content-Security-Policy\""));
    assert!(page.contains(">minified(start())</script>"));
    assert!(page.contains(&digest::csp_source("minified(start())")));

    let sources = ["\nfix()\n", "p{}"].map(digest::csp_source).join(" ");
    assert!(app.text("repair.html").unwrap().starts_with(&sources));
}

#[test]
fn service_worker_describes_the_finished_files() {
    let app = Build::new().seal(PAGE).unwrap();
    assert_eq!(
        app.text("sw.js").unwrap(),
        offline::service_worker(&app).unwrap()
    );
}

#[test]
fn compressed_copies_are_made_from_the_finished_files() {
    let app = Build::new().seal(PAGE).unwrap();
    for name in ["index.html", "lesson.json", "sw.js"] {
        for suffix in [".br", ".gz"] {
            let expected = format!("{}{suffix}", app.text(name).unwrap());
            assert_eq!(app.text(&format!("{name}{suffix}")).unwrap(), expected);
        }
    }
}

#[test]
fn lesson_list_is_left_for_scorm_and_does_not_affect_the_next_run() {
    let build = Build::new();
    let first = build.seal(PAGE).unwrap();
    assert_eq!(build.read("trunk").text(LESSON_LIST).unwrap(), "list");
    assert_eq!(build.seal(PAGE).unwrap(), first);
}

#[test]
fn unexpected_markup_is_reported_and_keeps_the_previous_build() {
    let build = Build::new();
    let previous = build.seal(PAGE).unwrap();
    for expected in [
        "charset",
        "src=",
        "program=",
        "_loader.js",
        "href=",
        "rel=stylesheet",
    ] {
        let error = build.seal(&PAGE.replace(expected, "changed")).unwrap_err();
        assert!(error.to_string().contains(expected), "{error}");
        assert_eq!(build.read("dist"), previous);
    }
}

#[test]
fn extra_script_is_rejected() {
    let page = format!("{PAGE}<script src=extra.js></script>");
    let error = Build::new().seal(&page).unwrap_err();
    assert!(error.to_string().ends_with("but it has 3"), "{error}");
}
