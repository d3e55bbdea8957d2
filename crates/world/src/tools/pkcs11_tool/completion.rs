//! Tab completion of options and their values.

use dojo_base::completion::Completions;
use dojo_machine::options::{Arity, Opt};
use dojo_pkcs11::mechanism::MechanismType;

use super::{
    describe::mechanism_name,
    generate::CURVES,
    request::{CLASSES, SUPPORTED},
};

const COMMON_KEY_SIZES: [&str; 6] = [
    "AES:16", "AES:24", "AES:32", "rsa:2048", "rsa:3072", "rsa:4096",
];

/// Returns the possible values of the word that comes after `arguments`.
pub(super) fn complete(arguments: &[String]) -> Completions {
    let mut used = Vec::new();
    let mut arguments = arguments.iter();
    while let Some(argument) = arguments.next() {
        let Some(option) = find_option(argument) else {
            continue;
        };
        if option.arity == Arity::RequiredValue && arguments.next().is_none() {
            return values(option.name);
        }
        used.push(option.name);
    }
    Completions::words(
        SUPPORTED
            .iter()
            .filter(|option| !used.contains(&option.name))
            .map(|option| format!("--{}", option.name)),
    )
}

fn find_option(argument: &str) -> Option<&'static Opt> {
    SUPPORTED
        .iter()
        .find(|option| match argument.strip_prefix("--") {
            Some(name) => name == option.name,
            None => !option.is_long_only && argument.chars().eq(['-', option.letter]),
        })
}

fn values(option: &str) -> Completions {
    match option {
        "module" | "input-file" | "output-file" | "signature-file" => Completions::FILES,
        "type" => Completions::words(CLASSES.map(|(name, _)| name)),
        "mechanism" => Completions::words(
            MechanismType::ALL
                .iter()
                .filter_map(|kind| mechanism_name(*kind)),
        ),
        "key-type" => {
            let curves = CURVES.iter().map(|(name, _)| format!("EC:{name}"));
            Completions::words(curves.chain(COMMON_KEY_SIZES.map(str::to_owned)))
        }
        _ => Completions::NONE,
    }
}
