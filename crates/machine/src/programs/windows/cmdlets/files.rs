//! Commands of PowerShell for files and folders.

use dojo_base::clock::LabTime;

use super::call::{Definition, Failure, Given, Refusal};
use crate::{
    files::{CopyError, Entry, FileError, Path},
    kernel::context::ProgramContext,
    programs::windows::certutil::digest,
    support::wildcards::matches,
};

pub(super) const TABLE: &[Definition] = &[
    Definition {
        name: "Get-ChildItem",
        aliases: &["gci", "ls", "dir"],
        values: &["Path", "Filter", "Include"],
        positions: 2,
        switches: &["Force", "Name", "Recurse", "File", "Directory"],
        reads: false,
        run: get_child_item,
    },
    Definition {
        name: "Get-Item",
        aliases: &["gi"],
        values: &["Path"],
        positions: 1,
        switches: &["Force"],
        reads: false,
        run: |given, context| {
            for path in given.paths("Path", context)? {
                let path = context.files().spelled(&context.resolve(&path));
                if let Ok(entry) = context.files().find(&path, &context.user) {
                    let text = list(&path.parent(), &[entry], context) + "\n\n";
                    context.print(&text);
                }
            }
            Ok(())
        },
    },
    Definition {
        name: "Copy-Item",
        aliases: &["copy", "cp", "cpi"],
        values: &["Path", "Destination"],
        positions: 2,
        switches: &["Force", "Recurse"],
        reads: false,
        run: copy_item,
    },
    Definition {
        name: "Move-Item",
        aliases: &["move", "mv", "mi"],
        values: &["Path", "Destination"],
        positions: 2,
        switches: &["Force"],
        reads: false,
        run: move_item,
    },
    Definition {
        name: "Rename-Item",
        aliases: &["ren", "rni"],
        values: &["Path", "NewName"],
        positions: 2,
        switches: &["Force"],
        reads: false,
        run: |given, context| {
            let from = given.paths("Path", context)?.concat();
            let path = context.resolve(&from);
            let to = path.parent().join(given.needs("NewName")?);
            rename(&path, &to, given, context)
        },
    },
    Definition {
        name: "Remove-Item",
        aliases: &["rm", "del", "erase", "rd", "ri", "rmdir"],
        values: &["Path"],
        positions: 1,
        switches: &["Force", "Recurse"],
        reads: false,
        run: remove_item,
    },
    Definition {
        name: "New-Item",
        aliases: &["ni"],
        values: &["Path", "Name", "ItemType", "Type", "Value"],
        positions: 1,
        switches: &["Force"],
        reads: false,
        run: |given, context| {
            let kind = given
                .get("ItemType")
                .or(given.get("Type"))
                .unwrap_or("File");
            create(given, kind.eq_ignore_ascii_case("directory"), context)
        },
    },
    Definition {
        name: "mkdir",
        aliases: &["md"],
        values: &["Path"],
        positions: 1,
        switches: &["Force"],
        reads: false,
        run: |given, context| create(given, true, context),
    },
    Definition {
        name: "Test-Path",
        aliases: &[],
        values: &["Path"],
        positions: 1,
        switches: &[],
        reads: false,
        run: |given, context| {
            given.needs("Path")?;
            let exists = given
                .paths("Path", context)
                .is_ok_and(|found| !found.is_empty());
            context.line(if exists { "True" } else { "False" });
            Ok(())
        },
    },
    Definition {
        name: "Get-Location",
        aliases: &["gl", "pwd"],
        values: &[],
        positions: 0,
        switches: &[],
        reads: false,
        run: |_, context| {
            let folder = context.files().style().display(&context.folder);
            context.line(&format!("\nPath\n----\n{folder}\n\n"));
            Ok(())
        },
    },
    Definition {
        name: "Get-FileHash",
        aliases: &[],
        values: &["Path", "Algorithm"],
        positions: 1,
        switches: &[],
        reads: false,
        run: get_file_hash,
    },
];

/// Returns the list of entries of a folder, as PowerShell shows it.
fn list(folder: &Path, entries: &[&Entry], context: &ProgramContext) -> String {
    let shown = context.files().style().display(folder);
    let rows: String = entries.iter().map(|entry| row(entry)).collect();
    format!(
        "\n\n    Directory: {shown}\n\n\nMode                LastWriteTime         Length Name\n----                -------------         ------ ----\n{rows}"
    )
}

fn row(entry: &Entry) -> String {
    let (mode, size) = match entry.is_folder() {
        true => ("d-----", String::new()),
        false => ("-a----", entry.size().to_string()),
    };
    format!(
        "{mode:<7} {:>25} {size:>14} {}\n",
        moment(entry.modified),
        entry.name
    )
}

fn moment(at: LabTime) -> String {
    format!(
        "{:>10}  {:>8}",
        at.format("%-m/%-d/%Y"),
        at.format("%-I:%M %p")
    )
}

/// Lists the environment variables whose names match.
fn list_variables(pattern: &str, context: &mut ProgramContext) {
    let pattern = if pattern.is_empty() { "*" } else { pattern };
    let mut found: Vec<(String, String)> = context.all_variables().into_iter().collect();
    found.retain(|(name, _)| matches(pattern, name));
    found.sort_by_key(|(name, _)| name.to_lowercase());
    let rows: String = found
        .iter()
        .map(|(name, value)| format!("{name:<30} {value}\n"))
        .collect();
    context.line(&format!(
        "\n{:<30} Value\n{:<30} -----\n{rows}\n",
        "Name", "----"
    ));
}

fn get_child_item(given: &Given, context: &mut ProgramContext) -> Result<(), Refusal> {
    if let Some((drive, pattern)) = given.get("Path").and_then(|path| path.split_once(':'))
        && drive.eq_ignore_ascii_case("env")
    {
        list_variables(pattern.trim_start_matches('\\'), context);
        return Ok(());
    }
    let targets = if given.get("Path").is_some() {
        given.paths("Path", context)?
    } else {
        vec![".".to_owned()]
    };
    let (files, user) = (context.files(), &context.user);
    let mut lists: Vec<(Path, Vec<&Entry>)> = Vec::new();
    for target in targets {
        let path = files.spelled(&context.resolve(&target));
        if let (Err(_), Ok(entry)) = (files.enter(&path, user), files.find(&path, user)) {
            match lists.last_mut() {
                Some((folder, entries)) if *folder == path.parent() => entries.push(entry),
                _ => lists.push((path.parent(), vec![entry])),
            }
            continue;
        }
        let below = if given.has("Recurse") {
            files.below(&path)
        } else {
            Vec::new()
        };
        let below = below
            .into_iter()
            .filter(|path| files.enter(path, user).is_ok());
        for folder in [path].into_iter().chain(below) {
            let listed = files.list(&folder, user).unwrap_or_default();
            lists.push((folder, listed));
        }
    }
    let filter = given.get("Filter").or(given.get("Include"));
    if given.get("Include").is_some() && !given.has("Recurse") {
        return Err(Refusal::Unsupported(
            "Get-ChildItem -Include without -Recurse".to_owned(),
        ));
    }
    let is_meant = |entry: &&Entry| {
        filter.is_none_or(|filter| filter.split(',').any(|filter| matches(filter, &entry.name)))
            && !(given.has("File") && entry.is_folder()
                || given.has("Directory") && !entry.is_folder())
    };
    let mut text = String::new();
    for (folder, mut entries) in lists {
        entries.retain(is_meant);
        // Folders come first.
        entries.sort_by_key(|entry| !entry.is_folder());
        match given.has("Name") {
            true => text.extend(entries.iter().map(|entry| format!("{}\n", entry.name))),
            false if entries.is_empty() => {}
            false => text += &list(&folder, &entries, context),
        }
    }
    let end = if text.is_empty() || given.has("Name") {
        ""
    } else {
        "\n\n"
    };
    context.print(&(text + end));
    Ok(())
}

/// Returns where a file goes: into a folder, or to a path.
fn target(from: &Path, to: &Path, context: &ProgramContext) -> Path {
    match context.files().enter(to, &context.user) {
        Ok(()) => to.join(from.name().unwrap_or_default()),
        Err(_) => to.clone(),
    }
}

fn copy_item(given: &Given, context: &mut ProgramContext) -> Result<(), Refusal> {
    let destination = context.resolve(given.get("Destination").unwrap_or("."));
    let (user, now) = (context.user.clone(), context.now());
    for path in given.paths("Path", context)? {
        let from = context.resolve(&path);
        let to = target(&from, &destination, context);
        let below = if given.has("Recurse") {
            context.files().below(&from)
        } else {
            Vec::new()
        };
        if to.parts().starts_with(from.parts()) {
            let words = format!("Cannot overwrite the item {path} with itself.");
            return Err(
                Failure::new(words, "WriteError", &path, "IOException", "CopyError").into(),
            );
        }
        for source in [from.clone()].into_iter().chain(below) {
            let rest = &source.parts()[from.parts().len()..];
            let into = rest
                .iter()
                .fold(to.clone(), |folder, name| folder.join(name));
            let shown = context.files().style().display(&into);
            let is_folder = context.files().enter(&source, &user).is_ok();
            let files = context.files_mut();
            let copied = match is_folder {
                true if files.enter(&into, &user).is_ok() => Ok(()),
                true => files.create_folder(&into, 0o755, &user, now),
                false => files
                    .copy(&source, &into, &user, now)
                    .map_err(|error| match error {
                        CopyError::Source(error) | CopyError::Target(_, error) => error,
                    }),
            };
            copied.map_err(|error| Failure::of_file(&shown, error))?;
        }
    }
    Ok(())
}

fn move_item(given: &Given, context: &mut ProgramContext) -> Result<(), Refusal> {
    let destination = context.resolve(given.get("Destination").unwrap_or("."));
    for path in given.paths("Path", context)? {
        let from = context.resolve(&path);
        let to = target(&from, &destination, context);
        rename(&from, &to, given, context)?;
    }
    Ok(())
}

fn rename(
    from: &Path,
    to: &Path,
    given: &Given,
    context: &mut ProgramContext,
) -> Result<(), Refusal> {
    let user = context.user.clone();
    let shown = context.files().style().display(to);
    if !given.has("Force") && context.files().find(to, &user).is_ok()
        || to.parts().starts_with(from.parts())
    {
        let words = "Cannot create a file when that file already exists.".to_owned();
        return Err(Failure::new(
            words,
            "WriteError",
            &shown,
            "IOException",
            "MoveFileInfoItemIOError",
        )
        .into());
    }
    context
        .files_mut()
        .rename(from, to, &user)
        .map_err(|error| Failure::of_file(&shown, error).into())
}

fn remove_item(given: &Given, context: &mut ProgramContext) -> Result<(), Refusal> {
    let user = context.user.clone();
    for path in given.paths("Path", context)? {
        let path = context.resolve(&path);
        let shown = context.files().style().display(&path);
        let below = context.files().below(&path);
        let is_folder = context.files().enter(&path, &user).is_ok();
        if is_folder && !below.is_empty() && !given.has("Recurse") {
            return Err(Refusal::Unsupported(
                "the confirmation prompt for deleting a non-empty folder without -Recurse"
                    .to_owned(),
            ));
        }
        if is_folder && context.folder.parts().starts_with(path.parts()) {
            let words = format!("Cannot remove the item at '{shown}' because it is in use.");
            return Err(Failure::new(
                words,
                "InvalidOperation",
                "",
                "PSInvalidOperationException",
                "InvalidOperation",
            )
            .into());
        }
        let files = context.files_mut();
        let removed = below
            .iter()
            .rev()
            .chain([&path])
            .try_for_each(|path| files.remove_as(path, &user));
        removed.map_err(|error| Failure::of_file(&shown, error))?;
    }
    Ok(())
}

/// Creates a file or a folder, with the folders above it, and lists it.
fn create(given: &Given, is_folder: bool, context: &mut ProgramContext) -> Result<(), Refusal> {
    let path = context.resolve(given.get("Path").unwrap_or("."));
    let path = given
        .get("Name")
        .map_or(path.clone(), |name| path.join(name));
    let (user, now) = (context.user.clone(), context.now());
    let shown = context.files().style().display(&path);
    if context.files().find(&path, &user).is_ok() && !given.has("Force") {
        let (words, id) = match is_folder {
            true => (
                format!("An item with the specified name {shown} already exists."),
                "DirectoryExist",
            ),
            false => (
                format!("The file '{shown}' already exists."),
                "NewItemIOError",
            ),
        };
        return Err(Failure::new(words, "ResourceExists", &shown, "IOException", id).into());
    }
    let files = context.files_mut();
    let depth = path.parts().len();
    let folders = (2..=if is_folder { depth } else { depth - 1 }).map(|depth| {
        path.parts()[..depth]
            .iter()
            .fold(files.style().path(""), |folder, name| folder.join(name))
    });
    let failure = |error: FileError| Refusal::from(Failure::of_file(&shown, error));
    for folder in folders.collect::<Vec<_>>() {
        if files.enter(&folder, &user).is_err() {
            files
                .create_folder(&folder, 0o755, &user, now)
                .map_err(failure)?;
        }
    }
    if !is_folder {
        let text = given.get("Value").unwrap_or_default().to_owned();
        files
            .write_as(&path, text.into_bytes(), &user, now)
            .map_err(failure)?;
    }
    if let Ok(entry) = context.files().find(&path, &user) {
        let text = list(&path.parent(), &[entry], context) + "\n\n";
        context.print(&text);
    }
    Ok(())
}

fn get_file_hash(given: &Given, context: &mut ProgramContext) -> Result<(), Refusal> {
    let algorithm = given
        .get("Algorithm")
        .unwrap_or("SHA256")
        .to_ascii_uppercase();
    let mut rows = String::new();
    for path in given.paths("Path", context)? {
        let shown = context.files().style().display(&context.resolve(&path));
        let bytes = context
            .read(&path)
            .map_err(|error| Failure::of_file(&shown, error))?;
        let Some(digest) = digest(&algorithm, bytes) else {
            return Err(Refusal::Unsupported(format!(
                "Get-FileHash -Algorithm {algorithm}"
            )));
        };
        rows += &format!("{algorithm:<15} {:<70} {shown}\n", digest.to_uppercase());
    }
    context.print(&format!(
        "\n{:<15} {:<70} Path\n{:<15} {:<70} ----\n{rows}\n\n",
        "Algorithm", "Hash", "---------", "----"
    ));
    Ok(())
}
