//! Tests for file operations, permissions, and searches.

use super::*;

fn path(text: &str) -> Path {
    PathStyle::Linux.path(text)
}

fn linux() -> Files {
    let mut files = Files::new(PathStyle::Linux);
    files.put(
        "/opt/example/etc/a.cfg",
        Contents::text("{}"),
        "root",
        0o644,
        LabTime::default(),
    );
    files.put(
        "/root/secret",
        Contents::text("x"),
        "root",
        0o600,
        LabTime::default(),
    );
    files.put(
        "/root",
        Contents::Directory,
        "root",
        0o550,
        LabTime::default(),
    );
    files
}

#[test]
fn paths_are_case_sensitive_only_on_linux() {
    let mut files = Files::new(PathStyle::Windows);
    files.put(
        r"C:\Program Files\a.txt",
        Contents::text("x"),
        "Administrator",
        0o644,
        LabTime::default(),
    );
    let path = PathStyle::Windows.path(r"c:\PROGRAM FILES\A.TXT");
    assert_eq!(files.read(&path, "Administrator"), Ok(b"x".as_slice()));
    assert_eq!(
        PathStyle::Windows.display(&files.with_stored_case(&path)),
        r"C:\Program Files\a.txt"
    );

    let upper = PathStyle::Linux.path("/OPT/example/etc/a.cfg");
    assert_eq!(linux().read(&upper, "root"), Err(FileError::Missing));
}

#[test]
fn write_and_remove_ignore_permissions_and_preserve_owner_and_mode() {
    let mut files = linux();
    let now = LabTime::from_micros(7);
    let mut write =
        |input: &str, text: &str| files.write(&path(input), text.into(), "learner", now);
    assert_eq!(write("/root/secret", "y"), Ok(()));
    assert_eq!(write("/home/learner/new/x", ""), Ok(()));
    assert_eq!(write("/", "x"), Err(FileError::IsADirectory));
    assert_eq!(write("/opt", "x"), Err(FileError::IsADirectory));
    assert_eq!(
        write("/opt/example/etc/a.cfg/x", "x"),
        Err(FileError::NotADirectory)
    );
    assert_eq!(write("/home/\u{7}", "x"), Err(FileError::Denied));
    assert_eq!(
        write(&format!("/{}", "x".repeat(256)), "x"),
        Err(FileError::Denied)
    );

    let secret = files.find(&path("/root/secret"), "root").unwrap();
    assert_eq!(secret.owner, "root");
    assert_eq!(secret.mode, 0o600);
    assert_eq!(secret.modified, now);

    let new = files.find(&path("/home/learner/new/x"), "root").unwrap();
    assert_eq!(new.owner, "learner");
    assert_eq!(new.mode, 0o644);

    assert_eq!(files.remove(&path("/home/learner/new/x")), Ok(()));
    assert_eq!(
        files.remove(&path("/home/learner/new/x")),
        Err(FileError::Missing)
    );
    assert_eq!(files.remove(&path("/opt")), Err(FileError::IsADirectory));
}

#[test]
fn write_rejects_programs_and_invalid_windows_names() {
    let mut files = Files::new(PathStyle::Windows);
    let program = Contents::Program {
        name: "configure".into(),
        size: 7,
    };
    files.put(
        r"C:\bin\configure.exe",
        program,
        "Administrator",
        0o755,
        LabTime::default(),
    );
    let mut write = |input: &str| {
        files.write(
            &PathStyle::Windows.path(input),
            "x".into(),
            "Administrator",
            LabTime::default(),
        )
    };
    assert_eq!(write(r"C:\BIN\configure.EXE"), Err(FileError::Denied));
    assert_eq!(write(r"C:\bin\a?b"), Err(FileError::Denied));
    assert_eq!(write(r"C:\"), Err(FileError::IsADirectory));
    assert_eq!(write(r"C:\Bin\a b.txt"), Ok(()));

    let directories = files.directories();
    assert_eq!(
        directories
            .iter()
            .map(|path| PathStyle::Windows.display(path))
            .collect::<Vec<_>>(),
        [r"C:\", r"C:\bin"]
    );
}

#[test]
fn only_root_can_write_to_the_root_directory() {
    let mut files = linux();
    files.put(
        "/home/learner/x",
        Contents::text("x"),
        "learner",
        0o644,
        LabTime::default(),
    );
    let mut copy = |to: &str, user: &str| {
        files.copy(
            &path("/home/learner/x"),
            &path(to),
            user,
            LabTime::default(),
        )
    };
    for to in ["/", "/x", "/x.crt"] {
        let target = if to == "/" { path("/x") } else { path(to) };
        assert_eq!(
            copy(to, "learner"),
            Err(CopyError::Target(target, FileError::Denied)),
            "{to}"
        );
        assert_eq!(copy(to, "root"), Ok(()), "{to}");
    }

    assert!(files.can_write(&path("/new"), "root"));
    assert!(!files.can_write(&path("/new"), "learner"));
}

#[test]
fn copy_rejects_invalid_names() {
    let mut files = Files::new(PathStyle::Windows);
    let path = |input: &str| PathStyle::Windows.path(input);
    files.put(
        r"C:\a\x",
        Contents::text("x"),
        "Administrator",
        0o644,
        LabTime::default(),
    );
    let mut copy =
        |to: &Path| files.copy(&path(r"C:\a\x"), to, "Administrator", LabTime::default());
    for name in ["a?b", "a\u{7}", &"x".repeat(256)] {
        let to = path(r"C:\a").join(name);
        assert_eq!(
            copy(&to),
            Err(CopyError::Target(to.clone(), FileError::Denied)),
            "{name}"
        );
    }
    assert_eq!(copy(&path(r"C:\a\y")), Ok(()));
}

#[test]
fn read_and_list_check_permissions_and_entry_types() {
    let files = linux();
    assert_eq!(
        files.read(&path("/root/secret"), "ec2-user"),
        Err(FileError::Denied)
    );
    assert_eq!(
        files.read(&path("/root/secret"), "root"),
        Ok(b"x".as_slice())
    );
    assert_eq!(
        files.list(&path("/root"), "ec2-user"),
        Err(FileError::Denied)
    );
    assert_eq!(
        files.read(&path("/opt"), "root"),
        Err(FileError::IsADirectory)
    );
    assert_eq!(
        files.list(&path("/opt/example/etc/a.cfg/x"), "root"),
        Err(FileError::NotADirectory)
    );

    let names: Vec<_> = files
        .list(&path("/"), "root")
        .unwrap()
        .iter()
        .map(|e| e.name.clone())
        .collect();
    assert_eq!(names, ["opt", "root"]);
}

#[test]
fn append_extends_or_creates_a_file() {
    let mut files = linux();
    let mut append =
        |input: &str, bytes: &[u8]| files.append(&path(input), bytes, "root", LabTime::default());
    assert_eq!(append("/root/secret", &[0xff, 0]), Ok(()));
    assert_eq!(append("/root/new", b"y"), Ok(()));
    assert_eq!(append("/opt", b"y"), Err(FileError::IsADirectory));
    assert_eq!(
        files.read(&path("/root/secret"), "root"),
        Ok([b'x', 0xff, 0].as_slice())
    );
    assert_eq!(files.read(&path("/root/new"), "root"), Ok(b"y".as_slice()));
}

#[test]
fn write_as_enforces_permissions() {
    let mut files = linux();
    let mut write = |input: &str, user: &str| {
        files.write_as(&path(input), b"y".to_vec(), user, LabTime::default())
    };
    assert_eq!(write("/root/secret", "learner"), Err(FileError::Denied));
    assert_eq!(write("/root/secret", "root"), Ok(()));
    assert_eq!(write("/nowhere/x", "root"), Err(FileError::Missing));
}

#[test]
fn has_copy_finds_another_file_with_the_same_bytes() {
    let mut files = linux();
    let original = "/opt/example/etc/a.cfg";
    let mut put = |path: &str, text: &str| {
        files.put(
            path,
            Contents::text(text),
            "root",
            0o644,
            LabTime::default(),
        );
    };
    put("/home/a.cfg", "{}");
    put("/opt/example/b.cfg", "{ }");
    put("/opt/empty", "");
    put("/opt/example/etc/empty", "");

    assert!(files.has_copy(original, "/home"));
    assert!(files.has_copy("/home/a.cfg", "/opt/example"));
    assert!(!files.has_copy(original, "/opt/example"));
    assert!(!files.has_copy("/opt/empty", "/opt"));
    assert!(!files.has_copy("/nothing", "/"));
}

#[test]
fn has_lines_with_requires_a_match_on_every_line() {
    let mut files = linux();
    let mut matches = |text: &str| {
        files.put(
            "/home/lines",
            Contents::text(text),
            "root",
            0o644,
            LabTime::default(),
        );
        files.has_lines_with("host")
    };
    assert!(matches("a host\nhost b\n"));
    assert!(matches("host"));
    assert!(!matches("a host\nb\n"));
    assert!(!matches(""));
}

#[test]
fn attach_assets_restores_text_after_loading() {
    let mut files = Files::new(PathStyle::Linux);
    for name in ["/known", "/gone"] {
        files.put(
            name,
            Contents::Asset(name.into(), "text"),
            "root",
            0o644,
            LabTime::default(),
        );
    }

    let mut files: Files = dojo_base::saved::read(&dojo_base::saved::write(&files)).unwrap();
    files.attach_assets(|name| (name == "/known").then_some("text"));

    let read = |name| files.read(&path(name), "root").unwrap();
    assert_eq!(read("/known"), b"text");
    assert_eq!(read("/gone"), b"");
}
