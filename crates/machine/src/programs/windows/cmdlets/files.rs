//! Cmdlets that list, create, copy, move, delete, and hash files and directories.

use dojo_base::clock::LabTime;

use super::{
    definition::{Definition, Parameters},
    error::{CmdletError, ErrorRecord},
};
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
        parameters: &["Path", "Filter", "Include"],
        positional_count: 2,
        switches: &["Force", "Name", "Recurse", "File", "Directory"],
        reads_input: false,
        run: get_child_item,
    },
    Definition {
        name: "Get-Item",
        aliases: &["gi"],
        parameters: &["Path"],
        positional_count: 1,
        switches: &["Force"],
        reads_input: false,
        run: |params, context| {
            for path in params.paths("Path", context)? {
                let path = context.files().with_stored_case(&context.resolve(&path));
                print_item(&path, context);
            }
            Ok(())
        },
    },
    Definition {
        name: "Copy-Item",
        aliases: &["copy", "cp", "cpi"],
        parameters: &["Path", "Destination"],
        positional_count: 2,
        switches: &["Force", "Recurse"],
        reads_input: false,
        run: copy_item,
    },
    Definition {
        name: "Move-Item",
        aliases: &["move", "mv", "mi"],
        parameters: &["Path", "Destination"],
        positional_count: 2,
        switches: &["Force"],
        reads_input: false,
        run: move_item,
    },
    Definition {
        name: "Rename-Item",
        aliases: &["ren", "rni"],
        parameters: &["Path", "NewName"],
        positional_count: 2,
        switches: &["Force"],
        reads_input: false,
        run: |params, context| {
            let from = params.paths("Path", context)?.concat();
            let path = context.resolve(&from);
            let to = path.parent().join(params.require("NewName")?);
            rename(&path, &to, params, context)
        },
    },
    Definition {
        name: "Remove-Item",
        aliases: &["rm", "del", "erase", "rd", "ri", "rmdir"],
        parameters: &["Path"],
        positional_count: 1,
        switches: &["Force", "Recurse"],
        reads_input: false,
        run: remove_item,
    },
    Definition {
        name: "New-Item",
        aliases: &["ni"],
        parameters: &["Path", "Name", "ItemType", "Type", "Value"],
        positional_count: 1,
        switches: &["Force"],
        reads_input: false,
        run: |params, context| {
            let kind = params
                .get("ItemType")
                .or(params.get("Type"))
                .unwrap_or("File");
            create_item(params, kind.eq_ignore_ascii_case("directory"), context)
        },
    },
    Definition {
        name: "mkdir",
        aliases: &["md"],
        parameters: &["Path"],
        positional_count: 1,
        switches: &["Force"],
        reads_input: false,
        run: |params, context| create_item(params, true, context),
    },
    Definition {
        name: "Test-Path",
        aliases: &[],
        parameters: &["Path"],
        positional_count: 1,
        switches: &[],
        reads_input: false,
        run: |params, context| {
            params.require("Path")?;
            let exists = params
                .paths("Path", context)
                .is_ok_and(|found| !found.is_empty());
            context.print_line(if exists { "True" } else { "False" });
            Ok(())
        },
    },
    Definition {
        name: "Get-Location",
        aliases: &["gl", "pwd"],
        parameters: &[],
        positional_count: 0,
        switches: &[],
        reads_input: false,
        run: |_, context| {
            let directory = context.files().style().display(&context.directory);
            context.print_line(&format!("\nPath\n----\n{directory}\n\n"));
            Ok(())
        },
    },
    Definition {
        name: "Get-FileHash",
        aliases: &[],
        parameters: &["Path", "Algorithm"],
        positional_count: 1,
        switches: &[],
        reads_input: false,
        run: get_file_hash,
    },
];

/// Formats `entries` as a PowerShell table, with the path of `directory` as its heading.
fn format_listing(directory: &Path, entries: &[&Entry], context: &ProgramContext) -> String {
    let display_path = context.files().style().display(directory);
    let rows: String = entries.iter().map(|entry| format_row(entry)).collect();
    format!(
        "\n\n    Directory: {display_path}\n\n\n\
         Mode                LastWriteTime         Length Name\n\
         ----                -------------         ------ ----\n\
         {rows}"
    )
}

/// Prints a one-row listing for a file or directory, or nothing if `path` doesn't exist.
fn print_item(path: &Path, context: &mut ProgramContext) {
    if let Ok(entry) = context.files().find(path, &context.user) {
        let text = format_listing(&path.parent(), &[entry], context) + "\n\n";
        context.print(&text);
    }
}

fn format_row(entry: &Entry) -> String {
    let (mode, size) = if entry.is_directory() {
        ("d-----", String::new())
    } else {
        ("-a----", entry.size().to_string())
    };
    format!(
        "{mode:<7} {:>25} {size:>14} {}\n",
        format_timestamp(entry.modified),
        entry.name
    )
}

fn format_timestamp(time: LabTime) -> String {
    format!(
        "{:>10}  {:>8}",
        time.format("%-m/%-d/%Y"),
        time.format("%-I:%M %p")
    )
}

/// Prints the environment variables whose names match `pattern`, for `Get-ChildItem env:`.
fn list_variables(pattern: &str, context: &mut ProgramContext) {
    let pattern = if pattern.is_empty() { "*" } else { pattern };
    let mut found: Vec<(String, String)> = context.all_variables().into_iter().collect();
    found.retain(|(name, _)| matches(pattern, name));
    found.sort_by_key(|(name, _)| name.to_lowercase());

    let rows: String = found
        .iter()
        .map(|(name, value)| format!("{name:<30} {value}\n"))
        .collect();
    context.print_line(&format!(
        "\n{:<30} Value\n{:<30} -----\n{rows}\n",
        "Name", "----"
    ));
}

fn get_child_item(params: &Parameters, context: &mut ProgramContext) -> Result<(), CmdletError> {
    if let Some((drive, pattern)) = params.get("Path").and_then(|path| path.split_once(':'))
        && drive.eq_ignore_ascii_case("env")
    {
        list_variables(pattern.trim_start_matches('\\'), context);
        return Ok(());
    }

    let targets = if params.get("Path").is_some() {
        params.paths("Path", context)?
    } else {
        vec![".".to_owned()]
    };
    let groups = entries_by_directory(&targets, params.has("Recurse"), context);

    let filter = params.get("Filter").or(params.get("Include"));
    if params.get("Include").is_some() && !params.has("Recurse") {
        return Err(CmdletError::Unsupported(
            "Get-ChildItem -Include without -Recurse".to_owned(),
        ));
    }
    let is_selected = |entry: &&Entry| {
        let name_matches = filter.is_none_or(|filter| {
            filter
                .split(',')
                .any(|pattern| matches(pattern, &entry.name))
        });
        let is_excluded = if entry.is_directory() {
            params.has("File")
        } else {
            params.has("Directory")
        };
        name_matches && !is_excluded
    };

    let mut text = String::new();
    for (directory, mut entries) in groups {
        entries.retain(is_selected);
        // PowerShell lists directories before files.
        entries.sort_by_key(|entry| !entry.is_directory());
        if params.has("Name") {
            text.extend(entries.iter().map(|entry| format!("{}\n", entry.name)));
        } else if !entries.is_empty() {
            text += &format_listing(&directory, &entries, context);
        }
    }
    let end = if text.is_empty() || params.has("Name") {
        ""
    } else {
        "\n\n"
    };
    context.print(&(text + end));
    Ok(())
}

/// Collects the entries for `Get-ChildItem`, grouped by parent directory. If a target is a
/// directory, collects its contents instead.
fn entries_by_directory<'a>(
    targets: &[String],
    recurse: bool,
    context: &'a ProgramContext,
) -> Vec<(Path, Vec<&'a Entry>)> {
    let files = context.files();
    let user = &context.user;
    let mut groups: Vec<(Path, Vec<&Entry>)> = Vec::new();
    for target in targets {
        let path = files.with_stored_case(&context.resolve(target));
        if files.check_can_enter(&path, user).is_err()
            && let Ok(entry) = files.find(&path, user)
        {
            match groups.last_mut() {
                Some((directory, entries)) if *directory == path.parent() => entries.push(entry),
                _ => groups.push((path.parent(), vec![entry])),
            }
            continue;
        }

        let mut directories = vec![path.clone()];
        if recurse {
            let descendants = files.descendants(&path).into_iter();
            directories
                .extend(descendants.filter(|path| files.check_can_enter(path, user).is_ok()));
        }
        for directory in directories {
            let entries = files.list(&directory, user).unwrap_or_default();
            groups.push((directory, entries));
        }
    }
    groups
}

/// Returns the destination path for copying or moving `from`. If `to` is a directory, appends the
/// file name of `from` to it. Otherwise, returns `to` unchanged.
fn destination_path(from: &Path, to: &Path, context: &ProgramContext) -> Path {
    match context.files().check_can_enter(to, &context.user) {
        Ok(()) => to.join(from.name().unwrap_or_default()),
        Err(_) => to.clone(),
    }
}

fn copy_item(params: &Parameters, context: &mut ProgramContext) -> Result<(), CmdletError> {
    let destination = context.resolve(params.get("Destination").unwrap_or("."));
    let user = context.user.clone();
    let now = context.now();
    for path in params.paths("Path", context)? {
        let from = context.resolve(&path);
        let to = destination_path(&from, &destination, context);
        let mut sources = vec![from.clone()];
        if params.has("Recurse") {
            sources.extend(context.files().descendants(&from));
        }
        if to.components().starts_with(from.components()) {
            let message = format!("Cannot overwrite the item {path} with itself.");
            return Err(
                ErrorRecord::new(message, "WriteError", &path, "IOException", "CopyError").into(),
            );
        }

        for source in sources {
            let relative = &source.components()[from.components().len()..];
            let target = relative
                .iter()
                .fold(to.clone(), |directory, name| directory.join(name));
            let display_path = context.files().style().display(&target);
            let is_directory = context.files().check_can_enter(&source, &user).is_ok();

            let files = context.files_mut();
            let result = if !is_directory {
                files
                    .copy(&source, &target, &user, now)
                    .map_err(|error| match error {
                        CopyError::Source(error) | CopyError::Target(_, error) => error,
                    })
            } else if files.check_can_enter(&target, &user).is_ok() {
                Ok(())
            } else {
                files.create_directory(&target, 0o755, &user, now)
            };
            result.map_err(|error| ErrorRecord::from_file_error(&display_path, error))?;
        }
    }
    Ok(())
}

fn move_item(params: &Parameters, context: &mut ProgramContext) -> Result<(), CmdletError> {
    let destination = context.resolve(params.get("Destination").unwrap_or("."));
    for path in params.paths("Path", context)? {
        let from = context.resolve(&path);
        let to = destination_path(&from, &destination, context);
        rename(&from, &to, params, context)?;
    }
    Ok(())
}

fn rename(
    from: &Path,
    to: &Path,
    params: &Parameters,
    context: &mut ProgramContext,
) -> Result<(), CmdletError> {
    let user = context.user.clone();
    let display_path = context.files().style().display(to);
    let would_overwrite = !params.has("Force") && context.files().find(to, &user).is_ok();
    if would_overwrite || to.components().starts_with(from.components()) {
        return Err(ErrorRecord::new(
            "Cannot create a file when that file already exists.".to_owned(),
            "WriteError",
            &display_path,
            "IOException",
            "MoveFileInfoItemIOError",
        )
        .into());
    }

    context
        .files_mut()
        .rename(from, to, &user)
        .map_err(|error| ErrorRecord::from_file_error(&display_path, error).into())
}

fn remove_item(params: &Parameters, context: &mut ProgramContext) -> Result<(), CmdletError> {
    let user = context.user.clone();
    for path in params.paths("Path", context)? {
        let path = context.resolve(&path);
        let display_path = context.files().style().display(&path);
        let descendants = context.files().descendants(&path);
        let is_directory = context.files().check_can_enter(&path, &user).is_ok();
        if is_directory && !descendants.is_empty() && !params.has("Recurse") {
            return Err(CmdletError::Unsupported(
                "the confirmation prompt for deleting a non-empty folder without -Recurse"
                    .to_owned(),
            ));
        }
        if is_directory
            && context
                .directory
                .components()
                .starts_with(path.components())
        {
            return Err(ErrorRecord::new(
                format!("Cannot remove the item at '{display_path}' because it is in use."),
                "InvalidOperation",
                "",
                "PSInvalidOperationException",
                "InvalidOperation",
            )
            .into());
        }

        // Iterate in reverse so that each directory is empty by the time it's removed.
        let files = context.files_mut();
        for path in descendants.iter().rev().chain([&path]) {
            files
                .remove_as(path, &user)
                .map_err(|error| ErrorRecord::from_file_error(&display_path, error))?;
        }
    }
    Ok(())
}

/// Creates a file or directory, along with any missing parents, and prints its listing.
fn create_item(
    params: &Parameters,
    is_directory: bool,
    context: &mut ProgramContext,
) -> Result<(), CmdletError> {
    let mut path = context.resolve(params.get("Path").unwrap_or("."));
    if let Some(name) = params.get("Name") {
        path = path.join(name);
    }
    let user = context.user.clone();
    let now = context.now();
    let display_path = context.files().style().display(&path);
    if context.files().find(&path, &user).is_ok() && !params.has("Force") {
        let (message, id) = if is_directory {
            (
                format!("An item with the specified name {display_path} already exists."),
                "DirectoryExist",
            )
        } else {
            (
                format!("The file '{display_path}' already exists."),
                "NewItemIOError",
            )
        };
        return Err(
            ErrorRecord::new(message, "ResourceExists", &display_path, "IOException", id).into(),
        );
    }

    let files = context.files_mut();
    let failure =
        |error: FileError| CmdletError::from(ErrorRecord::from_file_error(&display_path, error));
    let parts = path.components();
    let max_depth = if is_directory {
        parts.len()
    } else {
        parts.len() - 1
    };
    // Start at 2, because the first path component is the drive.
    for depth in 2..=max_depth {
        let directory = parts[..depth]
            .iter()
            .fold(files.style().path(""), |directory, name| {
                directory.join(name)
            });
        if files.check_can_enter(&directory, &user).is_err() {
            files
                .create_directory(&directory, 0o755, &user, now)
                .map_err(failure)?;
        }
    }
    if !is_directory {
        let text = params.get("Value").unwrap_or_default().to_owned();
        files
            .write_as(&path, text.into_bytes(), &user, now)
            .map_err(failure)?;
    }

    print_item(&path, context);
    Ok(())
}

fn get_file_hash(params: &Parameters, context: &mut ProgramContext) -> Result<(), CmdletError> {
    let algorithm = params
        .get("Algorithm")
        .unwrap_or("SHA256")
        .to_ascii_uppercase();
    let mut rows = String::new();
    for path in params.paths("Path", context)? {
        let display_path = context.files().style().display(&context.resolve(&path));
        let bytes = context
            .read(&path)
            .map_err(|error| ErrorRecord::from_file_error(&display_path, error))?;
        let Some(digest) = digest(&algorithm, bytes) else {
            return Err(CmdletError::Unsupported(format!(
                "Get-FileHash -Algorithm {algorithm}"
            )));
        };
        rows += &format!(
            "{algorithm:<15} {:<70} {display_path}\n",
            digest.to_uppercase()
        );
    }

    context.print(&format!(
        "\n{:<15} {:<70} Path\n{:<15} {:<70} ----\n{rows}\n\n",
        "Algorithm", "Hash", "---------", "----"
    ));
    Ok(())
}
