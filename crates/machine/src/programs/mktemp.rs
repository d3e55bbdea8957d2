//! `mktemp`: a new file or folder with a name that nothing has.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::{
        options::{flag, parse, perhaps, value},
        wording,
    },
};

/// `mktemp`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Mktemp;

impl SimpleProgram for Mktemp {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let known = [
            flag('d', "directory"),
            flag('u', "dry-run"),
            flag('q', "quiet"),
            flag('t', ""),
            value('p', ""),
            perhaps('p', "tmpdir"),
            value('S', "suffix").only_named(),
        ];
        let options = match parse("mktemp", arguments, &known, "V", context) {
            Ok(options) => options,
            Err(status) => return status,
        };
        let template = options
            .operands
            .first()
            .map_or("tmp.XXXXXXXXXX", String::as_str);
        let end = template.rfind('X').map_or(0, |last| last + 1);
        let start = template[..end].trim_end_matches('X').len();
        if end - start < 3 {
            context.error_line(&format!("mktemp: too few X's in template ‘{template}’"));
            return 1;
        }
        let is_inside = options.operands.is_empty() || options.has('t') || options.has('p');
        let folder = options
            .get('p')
            .filter(|folder| !folder.is_empty())
            .map(str::to_owned);
        let folder = folder
            .or_else(|| context.variable("TMPDIR"))
            .unwrap_or_else(|| "/tmp".to_owned());
        let folder = if is_inside {
            format!("{}/", folder.trim_end_matches('/'))
        } else {
            String::new()
        };
        let suffix = options.get('S').unwrap_or_default();
        let (user, now) = (context.user.clone(), context.now());
        let mut seed = now.micros();
        let (written, path) = loop {
            // The numbers of a well-known generator.
            seed = seed
                .wrapping_mul(6_364_136_223_846_793_005)
                .wrapping_add(1_442_695_040_888_963_407);
            let letter = |place: usize| {
                char::from_digit((seed >> (place * 5 % 60)) as u32 % 36, 36).unwrap_or('x')
            };
            let letters: String = (0..end - start).map(letter).collect();
            let written = format!(
                "{folder}{}{letters}{}{suffix}",
                &template[..start],
                &template[end..]
            );
            let path = context.resolve(&written);
            if context.files().find(&path, "root").is_err() {
                break (written, path);
            }
        };
        let files = context.files_mut();
        let made = match () {
            () if options.has('u') => Ok(()),
            () if options.has('d') => files.create_folder(&path, 0o700, &user, now),
            () => files.write_as(&path, Vec::new(), &user, now),
        };
        if let Err(error) = made {
            let kind = if options.has('d') {
                "directory"
            } else {
                "file"
            };
            let template = format!("{folder}{template}{suffix}");
            let why = wording::linux(error);
            context.error_line(&format!(
                "mktemp: failed to create {kind} via template ‘{template}’: {why}"
            ));
            return 1;
        }
        if let Some(entry) = files.entry_mut(&path).filter(|entry| !entry.is_folder()) {
            entry.mode = 0o600;
        }
        context.line(&written);
        0
    }
}
