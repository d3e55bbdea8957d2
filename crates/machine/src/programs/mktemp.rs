//! `mktemp`: creates a file or directory with a unique name.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::{
        options::{Options, flag, optional_value, parse, value},
        wording,
    },
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Mktemp;

impl SimpleProgram for Mktemp {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let supported = [
            flag('d', "directory"),
            flag('u', "dry-run"),
            flag('q', "quiet"),
            flag('t', ""),
            value('p', ""),
            optional_value('p', "tmpdir"),
            value('S', "suffix").long_only(),
        ];
        let options = match parse("mktemp", arguments, &supported, context) {
            Ok(options) => options,
            Err(status) => return status,
        };

        // The last run of X's in the template is replaced with random characters.
        let template = options
            .operands
            .first()
            .map_or("tmp.XXXXXXXXXX", String::as_str);
        let end = template.rfind('X').map_or(0, |last| last + 1);
        let start = template[..end].trim_end_matches('X').len();
        if end - start < 3 {
            context.print_error_line(&format!("mktemp: too few X's in template ‘{template}’"));
            return 1;
        }
        let prefix = path_prefix(&options, context);
        let suffix = options.get('S').unwrap_or_default();
        let user = context.user.clone();
        let now = context.now();

        let mut seed = now.micros();
        let (name, path) = loop {
            let random = random_characters(&mut seed, end - start);
            let name = format!(
                "{prefix}{}{random}{}{suffix}",
                &template[..start],
                &template[end..]
            );
            let path = context.resolve(&name);
            if context.files().find(&path, "root").is_err() {
                break (name, path);
            }
        };

        let files = context.files_mut();
        let result = if options.has('u') {
            Ok(())
        } else if options.has('d') {
            files.create_directory(&path, 0o700, &user, now)
        } else {
            files.write_as(&path, Vec::new(), &user, now)
        };
        if let Err(error) = result {
            let kind = if options.has('d') {
                "directory"
            } else {
                "file"
            };
            let template = format!("{prefix}{template}{suffix}");
            context.report_missing_system_path(&template);
            let reason = wording::linux_error(error);
            context.print_error_line(&format!(
                "mktemp: failed to create {kind} via template ‘{template}’: {reason}"
            ));
            return 1;
        }
        if let Some(entry) = files.entry_mut(&path).filter(|entry| !entry.is_directory()) {
            entry.mode = 0o600;
        }

        context.print_line(&name);
        0
    }
}

/// Returns the directory to prepend to the template, with a trailing slash. Returns an empty string
/// if the user gave a template without `-t` or `-p`.
fn path_prefix(options: &Options, context: &ProgramContext) -> String {
    let uses_temp_dir = options.operands.is_empty() || options.has('t') || options.has('p');
    if !uses_temp_dir {
        return String::new();
    }

    let temp_dir = match options.get('p') {
        Some(path) if !path.is_empty() => path.to_owned(),
        _ => context
            .variable("TMPDIR")
            .unwrap_or_else(|| "/tmp".to_owned()),
    };
    format!("{}/", temp_dir.trim_end_matches('/'))
}

/// Advances `seed` and derives `count` characters from it, each a lowercase letter or a digit.
fn random_characters(seed: &mut u64, count: usize) -> String {
    // These are the constants of Knuth's MMIX linear congruential generator.
    *seed = seed
        .wrapping_mul(6_364_136_223_846_793_005)
        .wrapping_add(1_442_695_040_888_963_407);
    (0..count)
        .map(|index| {
            let bits = (*seed >> (index * 5 % 60)) as u32;
            char::from_digit(bits % 36, 36).unwrap_or('x')
        })
        .collect()
}
