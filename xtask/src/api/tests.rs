//! Tests that document small crates before and after a change, and compare the two.

use std::{
    path::{Path, PathBuf},
    process::Command,
    sync::LazyLock,
};

use super::{Exports, ShortNames, Snapshot, Workspace, describe, rules, rustdoc::RUSTDOC_FLAGS};

/// A crate that `hsm_dojo` re-exports, as it does the real ones.
const INNER: &str = "
    pub mod host {
        #[derive(Clone, Debug)]
        pub enum Preset { Single, Custom { hsms: u8 } }
        impl Preset { pub const ALL: [u8; 2] = [0; 2]; }
        pub enum Fact { Active, #[non_exhaustive] Logged { user: u8 } }
        #[non_exhaustive]
        pub enum Clue { Missing { file: u8 } }
        #[non_exhaustive]
        pub struct Grade { pub points: u8 }
        pub static COURSES: [u8; 5] = [0; 5];
        pub const NAMES: &[&str] = &[\"cli\"];
        pub struct World { pub clock: u64 }
        pub struct Lab { pub seed: u64, state: u8 }
        impl Lab { pub fn apply(&mut self, line: &str) -> Vec<World> { Vec::new() } }
        pub trait Driver { fn enter(&self); fn pause(&self) {} }
        #[doc(hidden)]
        pub fn old_name(world: &World) {}
        impl Lab { #[doc(hidden)] pub fn old_method(&self) {} }
        #[doc(hidden)]
        pub mod record { pub struct Record(u8); impl Record { pub fn start() {} } }
        macro_rules! message { ($name:ident) => { pub const $name: &str = \"\"; } }
        message!(DENIED);
        mod button { pub struct ButtonProps { pub label: String } }
        pub fn button(props: button::ButtonProps) {}
        // END
    }";

const OUTER: &str = "pub use inner::host;";

fn run(program: &str, directory: &Path, arguments: &str) {
    let output = Command::new(program)
        .args(["--edition=2024", "--crate-type=lib", "--out-dir"])
        .arg(directory)
        .arg("-L")
        .arg(directory)
        .args(arguments.split(' ').map(|argument| {
            if argument.ends_with(".rs") {
                directory.join(argument)
            } else {
                PathBuf::from(argument)
            }
        }))
        .env("RUSTC_BOOTSTRAP", "1")
        .output()
        .unwrap();
    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{errors}");
}

fn document(inner: &str) -> Workspace {
    // The outer crate's documentation only names the module, so it's the same for every test.
    static OUTER_JSON: LazyLock<Vec<u8>> = LazyLock::new(|| {
        let directory = tempfile::tempdir().unwrap();
        let directory = directory.path();
        fs_err::write(directory.join("inner.rs"), "pub mod host {}").unwrap();
        fs_err::write(directory.join("hsm_dojo.rs"), OUTER).unwrap();
        run("rustc", directory, "--emit=metadata inner.rs");
        run(
            "rustdoc",
            directory,
            &format!("{RUSTDOC_FLAGS} --extern=inner hsm_dojo.rs"),
        );
        fs_err::read(directory.join("hsm_dojo.json")).unwrap()
    });

    let directory = tempfile::tempdir().unwrap();
    let directory = directory.path();
    fs_err::write(directory.join("hsm_dojo.json"), &*OUTER_JSON).unwrap();
    fs_err::write(directory.join("inner.rs"), inner).unwrap();
    run("rustdoc", directory, &format!("{RUSTDOC_FLAGS} inner.rs"));
    Workspace::read(["hsm_dojo.json", "inner.json"].map(|file| directory.join(file))).unwrap()
}

/// Returns the snapshot of the release after `previous`, after a round trip through its text format.
fn save(source: &str, previous: &Snapshot) -> Snapshot {
    let workspace = document(source);
    let exports = Exports::find(&workspace, previous);
    let snapshot = describe::api(&exports, &ShortNames::new(exports.type_paths()));
    assert_eq!(snapshot.to_string().parse::<Snapshot>().unwrap(), snapshot);
    snapshot
}

/// Returns a snapshot of [`INNER`] that includes its hidden items.
fn release() -> Snapshot {
    save(&INNER.replace("#[doc(hidden)]", ""), &Snapshot::default())
}

/// Applies `(from, to)` replacements to [`INNER`].
fn edited(edits: &[(&str, &str)]) -> String {
    let mut source = INNER.to_owned();
    for (from, to) in edits {
        assert!(source.contains(from), "{from}");
        source = source.replace(from, to);
    }
    source
}

fn problems(released: &Snapshot, edits: &[(&str, &str)]) -> Vec<String> {
    let workspace = document(&edited(edits));
    let names = ShortNames::new(released.type_paths());
    let current = describe::api(&Exports::find(&workspace, released), &names);
    rules::problems(released, &current)
}

#[test]
fn breaking_changes_are_reported() {
    let released = release();
    for (from, to, expected) in [
        ("line: &str", "line: String", "Lab changed `fn apply("),
        ("&mut self", "self", "Lab changed `fn apply("),
        ("Vec<World>", "Vec<Fact>", "-> Vec<Fact>`"),
        (
            "label: String",
            "label: u8",
            "ButtonProps changed `field label",
        ),
        (
            "label: String",
            "label: String, pub a: u8",
            "now requires a",
        ),
        ("pub fn apply", "fn apply", "Lab lost `fn apply("),
        ("pub fn old_name", "fn old_name", "old_name was removed"),
        ("message!(DENIED);", "", "DENIED was removed"),
        ("clock: u64", "clock: u32", "to `field clock: u32`"),
        ("Clone, Debug", "Debug", "Preset lost `impl Clone`"),
        (
            "state: u8",
            "state: std::cell::Cell<u8>",
            "lost `impl Sync`",
        ),
        (
            "{ Active,",
            "{ Active(u8),",
            "Fact changed `variant Active`",
        ),
        ("Single,", "Single, Pair,", "but gained `variant Pair`"),
        ("hsms: u8", "hsms: u8, a: u8", "gained `field Custom.a: u8`"),
        ("2] = [0; 2]", "3] = [0; 3]", "to `const ALL: [u8; 3]`"),
        ("5] = [0; 5]", "6] = [0; 6]", "to `static: [u8; 6]`"),
        ("Active,", "Active, Paused { hsms: u8 },", "Fact is closed"),
        (
            "Active,",
            "Active, #[doc(hidden)] Paused,",
            "Fact is closed",
        ),
        (
            "file: u8",
            "file: u8, a: u8",
            "Clue is closed, but gained `field Missing.a: u8`",
        ),
        (
            "{ Missing",
            "{ #[non_exhaustive] Missing",
            "Clue changed `variant Missing {}`",
        ),
        ("2] = [0; 2]", "1] = [0; 1]", "changed `const ALL: [u8; 2]`"),
        (
            "clock: u64",
            "clock: u64, pub a: u8",
            "World is closed, but gained `field a: u8`",
        ),
        (
            "clock: u64",
            "clock: u64, a: u8",
            "World gained a private field",
        ),
        (
            "pub enum Fact",
            "#[non_exhaustive] pub enum Fact",
            "Fact gained",
        ),
        (
            "pause(&self) {}",
            "pause(&self);",
            "Driver now requires pause",
        ),
    ] {
        let problems = problems(&released, &[(from, to)]);
        assert_eq!(problems.len(), 1, "{to}: {problems:?}");
        assert!(problems[0].contains(expected), "{to}: {problems:?}");
    }
}

#[test]
fn compatible_changes_pass() {
    let released = release();
    let cases: [&[_]; 5] = [
        // Each of these has room to grow.
        &[
            ("{ Missing", "{ Locked { tries: u8 }, Missing"),
            ("user: u8", "user: u8, role: u8"),
            ("points: u8", "points: u8, pub total: u8"),
            ("\"cli\"", "\"cli\", \"cmu\""),
        ],
        &[
            ("line: &str", "text: &str"),
            ("pub fn apply", "pub const fn apply"),
            ("fn enter(&self);", "fn enter(&self) {} fn stop(&self) {}"),
            ("state: u8", "state: u16, pub name: String, cache: u8"),
        ],
        // A new type has the same name as a released one.
        &[("// END", "pub mod machine { pub struct World; }")],
        // A type moves to a private module.
        &[(
            "pub struct World { pub clock: u64 }",
            "mod world { pub struct World { pub clock: u64 } } pub use world::*;",
        )],
        // A type is renamed, and an alias keeps its old name.
        &[
            ("World", "Environment"),
            ("// END", "#[deprecated] pub type World = Environment;"),
        ],
    ];
    for edits in cases {
        assert_eq!(problems(&released, edits), [""; 0], "{edits:?}");
    }
}

#[test]
fn a_different_type_with_the_same_name_is_a_change() {
    let edits = [
        ("Vec<World>", "Vec<machine::World>"),
        ("// END", "pub mod machine { pub struct World; }"),
    ];
    let problems = problems(&release(), &edits);
    assert_eq!(problems.len(), 1, "{problems:?}");
    assert!(problems[0].contains("Vec<hsm_dojo::host::machine::World>"));
}

#[test]
fn a_new_hidden_item_is_not_released() {
    let released = release();
    let items = "
        #[doc(hidden)] pub fn hidden_function() {}
        #[doc(hidden)] pub mod hidden_module { pub struct Inside { pub field: u8 } }
        mod private { #[doc(hidden)] pub struct Hidden; pub struct Globbed; pub struct Named; }
        pub use private::Hidden;
        #[doc(hidden)] pub use private::Named;
        #[doc(hidden)] pub use private::*;
        impl Lab { #[doc(hidden)] pub fn hidden_method(&self) {} }
        #[doc(hidden)] impl Lab { pub fn in_hidden_block(&self) {} }";
    let source = edited(&[
        ("// END", items),
        (
            "pub fn start() {} }",
            "pub fn start() {} pub fn stop() {} } pub struct Sibling;",
        ),
        ("state: u8", "state: u8, #[doc(hidden)] pub cache: u8"),
        (
            "{ Missing",
            "{ #[doc(hidden)] Internal { tries: u8 }, Missing",
        ),
        ("fn pause", "#[doc(hidden)] fn resume(&self) {} fn pause"),
    ]);
    assert_eq!(save(&source, &released), released);
}

#[test]
fn a_documented_item_is_released_even_if_it_also_has_a_hidden_path() {
    let additions = [
        (
            "pub struct Record(u8);",
            "pub struct Record(u8); pub struct Entry { pub line: u8 }",
        ),
        (
            "// END",
            "pub mod visible { pub use super::record::Entry; }",
        ),
    ];
    let released = save(&edited(&additions), &release());
    let changed = [additions[0], additions[1], ("line: u8", "line: u16")];
    assert_eq!(
        problems(&released, &changed),
        ["hsm_dojo::host::visible::Entry changed `field line: u8` to `field line: u16`"]
    );
}

#[test]
fn a_hidden_item_that_was_released_stays_released() {
    let released = save(INNER, &release());
    for (from, to, expected) in [
        ("pub fn old_name", "fn old_name", "old_name was removed"),
        ("pub fn old_method", "fn old_method", "lost `fn old_method("),
        ("pub fn start", "fn start", "Record lost `fn start("),
    ] {
        let problems = problems(&released, &[(from, to)]);
        assert_eq!(problems.len(), 1, "{to}: {problems:?}");
        assert!(problems[0].contains(expected), "{to}: {problems:?}");
    }
}
