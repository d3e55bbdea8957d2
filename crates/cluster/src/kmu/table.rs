//! The table of KMU commands and their flags, which drives parsing, help, and completion
//! (`docs/reference/kmu.md` §4 and 6).

use std::{collections::BTreeMap, ops::Range};

use dojo_base::{reason::Reason, text};
use serde::{Deserialize, Serialize};

use super::{CommandResult, Context, Kmu, Replay, failure::Failure, wording};
use crate::{
    inferred,
    secret::{Salt, Secret},
};

/// The definition of a KMU command: its name, help text, flags, and behavior.
pub struct KmuCommand {
    /// The command's case-sensitive name, such as `genSymKey`.
    pub name: &'static str,
    /// The one-line description in the command's help.
    pub description: &'static str,
    /// The command's flags, split into groups that several commands can share.
    pub flags: &'static [&'static [Flag]],
    pub(super) run: fn(&mut Kmu, &Request, &mut Replay, &mut Context) -> CommandResult,
}

/// A flag that a [`KmuCommand`] accepts.
pub struct Flag {
    /// The flag as it's typed, such as `-k`.
    pub name: &'static str,
    /// The placeholder for the flag's value in help, such as `key handle`. Empty if the flag takes
    /// no value.
    pub value: &'static str,
    /// The error to print if the flag is missing. Empty if the flag is optional.
    missing_error: &'static str,
}

const fn required(name: &'static str, value: &'static str, missing_error: &'static str) -> Flag {
    Flag {
        name,
        value,
        missing_error,
    }
}

const fn optional(name: &'static str, value: &'static str) -> Flag {
    required(name, value, "")
}

const KEY: &[Flag] = &[required("-k", "key handle", "Key handle (-k) is missing.")];

const ATTRIBUTE: &[Flag] = &[
    required("-o", "object handle", "Object handle (-o) is missing."),
    required("-a", "attribute", "Attribute ID (-a) is missing."),
];

/// The flags that all three key generation commands share (`docs/reference/kmu.md` §6.8).
const NEW_KEY: &[Flag] = &[
    LABEL,
    ID,
    MIN_SERVERS,
    M_VALUE,
    NOT_EXTRACTABLE,
    SESSION,
    TIMEOUT,
    USERS,
    ATTEST,
];

const LABEL: Flag = required("-l", "label", "Key label (-l) is missing.");
const KEY_TYPE: Flag = required("-t", "key-type", "Key type (-t) is missing.");
const ID: Flag = optional("-id", "key ID");
const MIN_SERVERS: Flag = optional("-min_srv", "minimum number of servers");
const M_VALUE: Flag = optional("-m_value", "0..8");
const NOT_EXTRACTABLE: Flag = optional("-nex", "");
const SESSION: Flag = optional("-sess", "");
const TIMEOUT: Flag = optional("-timeout", "number of seconds");
const USERS: Flag = optional("-u", "user-ids");
const ATTEST: Flag = optional("-attest", "");
const WRAPPING_KEY: Flag = required("-w", "wrapping key handle", inferred::KMU_NO_WRAPPING_KEY);
const WRAPPING_KEY_FILE: Flag = optional("-wk", "wrapping key file");
const WRAPPING_MECHANISM: Flag = optional("-m", "wrapping mechanism");
const INPUT: Flag = required("-f", "input file", inferred::KMU_NO_INPUT);
const OUTPUT: Flag = required("-out", "output file", inferred::KMU_NO_OUTPUT);
const SIGNATURE_MECHANISM: Flag = required("-m", "signature mechanism", inferred::KMU_NO_MECHANISM);

/// The flags that all three import commands share (`docs/reference/kmu.md` §6.19).
const IMPORT: &[Flag] = &[INPUT, LABEL, ID, SESSION, MIN_SERVERS, TIMEOUT];

/// The flags for exporting a private or secret key (`docs/reference/kmu.md` §6.20).
const EXPORT: &[Flag] = &[WRAPPING_KEY, OUTPUT, WRAPPING_MECHANISM, WRAPPING_KEY_FILE];

/// The flags that `wrapKey` and `unWrapKey` share (`docs/reference/kmu.md` §6.21).
const WRAPPING: &[Flag] = &[
    WRAPPING_KEY,
    WRAPPING_MECHANISM,
    optional("-t", "hash type"),
    optional("-noheader", ""),
    optional("-aad", "AAD file"),
    optional("-i", "wrapping IV"),
    optional("-iv_file", "IV file"),
    optional("-tag_size", "tag size"),
];

/// The simulated KMU commands. KMU's `help` also lists commands that aren't simulated.
pub static COMMANDS: &[KmuCommand] = &[
    KmuCommand {
        name: "exit",
        description: "Exits this application",
        flags: &[],
        run: |_, _, _, _| Ok(String::new()),
    },
    KmuCommand {
        name: "help",
        description: "Displays this information",
        flags: &[],
        run: |_, _, _, _| Ok(wording::HELP.to_owned()),
    },
    KmuCommand {
        name: "getHSMInfo",
        description: "Gets the HSM Information",
        flags: &[],
        run: Kmu::hsm_info,
    },
    KmuCommand {
        name: "listUsers",
        description: "Lists all users of a partition",
        flags: &[],
        run: Kmu::list_users,
    },
    KmuCommand {
        name: "loginHSM",
        description: "Login to the HSM",
        flags: &[&[
            required("-u", "user type", "User type (-u) is missing."),
            required("-p", "password", "Password (-p) is missing."),
            optional("-hpswd", ""),
            required("-s", "username", "Username (-s) is missing."),
        ]],
        run: Kmu::log_in,
    },
    KmuCommand {
        name: "logoutHSM",
        description: "Logout from the HSM",
        flags: &[],
        run: Kmu::log_out,
    },
    KmuCommand {
        name: "genRSAKeyPair",
        description: "Generates an RSA Key Pair",
        flags: &[
            &[
                required("-m", "modulus length", "Modulus size (-m) is missing."),
                required(
                    "-e",
                    "public exponent",
                    "Public exponant (-e) is missing or invalid input passed",
                ),
            ],
            NEW_KEY,
        ],
        run: Kmu::generate_rsa,
    },
    KmuCommand {
        name: "genECCKeyPair",
        description: "Generates an ECC Key Pair",
        flags: &[
            &[required("-i", "EC curve id", "Curve id (-i) is missing.")],
            NEW_KEY,
        ],
        run: Kmu::generate_ec,
    },
    KmuCommand {
        name: "genSymKey",
        description: "Generates a Symmetric keys",
        flags: &[
            &[
                KEY_TYPE,
                required("-s", "key-size", "Key size (-s) is missing."),
            ],
            NEW_KEY,
        ],
        run: Kmu::generate_secret,
    },
    KmuCommand {
        name: "importPubKey",
        description: "Imports RSA/DSA/EC Public key",
        flags: &[IMPORT],
        run: Kmu::import_public,
    },
    KmuCommand {
        name: "exportPubKey",
        description: "Exports RSA/DSA/EC Public key",
        flags: &[KEY, &[OUTPUT]],
        run: Kmu::export_public,
    },
    KmuCommand {
        name: "importPrivateKey",
        description: "Imports RSA/DSA/EC private key",
        flags: &[
            &[WRAPPING_KEY],
            IMPORT,
            &[WRAPPING_KEY_FILE, USERS, M_VALUE, ATTEST],
        ],
        run: Kmu::import_private,
    },
    KmuCommand {
        name: "exportPrivateKey",
        description: "Exports RSA/DSA/EC private key",
        flags: &[KEY, EXPORT],
        run: Kmu::export_private,
    },
    KmuCommand {
        name: "imSymKey",
        description: "Imports a Symmetric key",
        flags: &[
            &[WRAPPING_KEY, KEY_TYPE],
            IMPORT,
            &[WRAPPING_KEY_FILE, USERS, ATTEST],
        ],
        run: Kmu::import_secret,
    },
    KmuCommand {
        name: "exSymKey",
        description: "Exports a Symmetric key",
        flags: &[KEY, EXPORT],
        run: Kmu::export_secret,
    },
    KmuCommand {
        name: "wrapKey",
        description: "Wraps a key from from HSM using the specified handle",
        flags: &[KEY, &[OUTPUT], WRAPPING],
        run: Kmu::wrap_key,
    },
    KmuCommand {
        name: "unWrapKey",
        description: "UnWraps a key into HSM using the specified handle",
        flags: &[
            &[INPUT],
            WRAPPING,
            &[
                optional("-l", "label"),
                optional("-kc", "key class"),
                optional("-kt", "key type"),
                ID,
                MIN_SERVERS,
                M_VALUE,
                NOT_EXTRACTABLE,
                SESSION,
                TIMEOUT,
                USERS,
                ATTEST,
            ],
        ],
        run: Kmu::unwrap_key,
    },
    KmuCommand {
        name: "deleteKey",
        description: "Delete a key specifying a key handle.",
        flags: &[KEY],
        run: Kmu::delete_key,
    },
    KmuCommand {
        name: "setAttribute",
        description: "Sets an attribute of an object",
        flags: &[ATTRIBUTE],
        run: Kmu::set_attribute,
    },
    KmuCommand {
        name: "getKeyInfo",
        description: "Get Key Info about shared users/sessions",
        flags: &[KEY],
        run: Kmu::key_info,
    },
    KmuCommand {
        name: "findKey",
        description: "Find Key",
        flags: &[&[
            optional("-c", "key class"),
            optional("-t", "key type"),
            optional("-l", "key label"),
            optional("-id", "key ID"),
            optional("-sess", "0 | 1"),
            optional("-u", "user-ids"),
            optional("-m", "modulus file"),
            optional("-kcv", "key check value"),
        ]],
        run: Kmu::find_keys,
    },
    KmuCommand {
        name: "findSingleKey",
        description: "Find single Key",
        flags: &[KEY],
        run: Kmu::find_single_key,
    },
    KmuCommand {
        name: "getAttribute",
        description: "Reads an attribute from an object",
        flags: &[
            ATTRIBUTE,
            &[required(
                "-out",
                "file",
                "Attribute File (-out) is missing.",
            )],
        ],
        run: Kmu::get_attribute,
    },
    KmuCommand {
        name: "sign",
        description: "Generates a signature",
        flags: &[&[INPUT], KEY, &[SIGNATURE_MECHANISM, OUTPUT]],
        run: Kmu::sign,
    },
    KmuCommand {
        name: "verify",
        description: "Verifies a signature",
        flags: &[
            &[
                INPUT,
                required("-s", "signature file", inferred::KMU_NO_SIGNATURE),
            ],
            KEY,
            &[SIGNATURE_MECHANISM],
        ],
        run: Kmu::verify,
    },
    KmuCommand {
        name: "Error2String",
        description: "Converts Error codes to Strings",
        flags: &[&[required(
            "-r",
            "response-code",
            "Response code (-r) is missing.",
        )]],
        run: |_, request, _, context| {
            Ok(wording::error_to_string(
                context.wording,
                request.text("-r"),
            ))
        },
    },
    KmuCommand {
        name: "listAttributes",
        description: "List all attributes for getAttributes",
        flags: &[],
        run: |_, _, _, context| Ok(wording::attributes(context.wording)),
    },
];

/// Looks up a command by its exact name. Unlike CMU, KMU doesn't accept abbreviations.
pub fn find(name: &str) -> Option<&'static KmuCommand> {
    COMMANDS.iter().find(|command| command.name == name)
}

/// Returns `true` if the first word of `line` is a command.
pub fn is_command(line: &str) -> bool {
    line.split_whitespace().next().and_then(find).is_some()
}

impl KmuCommand {
    fn all_flags(&self) -> impl Iterator<Item = &'static Flag> + Clone {
        self.flags.iter().copied().flatten()
    }

    /// Returns the syntax line for help, such as `deleteKey -h -k <key handle>`.
    pub fn syntax(&self) -> String {
        let format_flag = |flag: &Flag| {
            let text = if flag.value.is_empty() {
                flag.name.to_owned()
            } else {
                format!("{} <{}>", flag.name, flag.value)
            };
            if flag.missing_error.is_empty() {
                format!(" [{text}]")
            } else {
                format!(" {text}")
            }
        };
        format!(
            "{} -h{}",
            self.name,
            self.all_flags().map(format_flag).collect::<String>()
        )
    }

    /// Returns the text that `<command> -h` prints.
    pub(super) fn help(&self) -> String {
        let description = self.description;
        let syntax = self.syntax();
        let suffix = if self.name == "deleteKey" {
            " to delete"
        } else {
            ""
        };

        let mut block =
            format!("\n\nDescription\n===========\n{description}\n\nSyntax: {syntax}\n\n\n");
        block += "Where: -h  displays this information\n";
        for flag in self
            .all_flags()
            .filter(|flag| flag.value.starts_with(char::is_alphabetic))
        {
            block += &inferred::fill(
                inferred::KMU_FLAG,
                &[("flag", flag.name), ("value", flag.value)],
            );
            block += suffix;
            block += "\n";
        }
        block
    }
}

/// A parsed command line that's ready to run. Any password is hashed and stored as a [`Secret`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Request {
    pub command: String,
    pub flags: BTreeMap<String, String>,
    pub password: Option<Secret>,
}

impl Request {
    pub(super) fn has(&self, flag: &str) -> bool {
        self.flags.contains_key(flag)
    }

    pub(super) fn text(&self, flag: &str) -> &str {
        self.flags.get(flag).map_or("", String::as_str)
    }

    pub(super) fn number(&self, flag: &str) -> Option<u32> {
        parse_decimal(self.text(flag))
    }

    /// Returns a flag's numeric value, or fails with the command's help.
    pub(crate) fn required_number(&self, flag: &str) -> Result<u32, Failure> {
        self.number(flag).ok_or_else(|| Failure::help(self))
    }

    pub(super) fn help(&self) -> String {
        find(&self.command)
            .map(KmuCommand::help)
            .unwrap_or_default()
    }
}

/// Parses a string of decimal digits. Unlike `str::parse`, this rejects a leading `+`.
pub(super) fn parse_decimal(word: &str) -> Option<u32> {
    if !word.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    word.parse().ok()
}

pub(super) enum Parsed {
    Request(Request),
    /// Text to print without running anything, such as the help for `-h`.
    Text(String),
    /// An unknown command or a usage error. `text` is the message to print, and `reason` is the
    /// error's identifier in the event that KMU reports.
    Invalid {
        reason: Reason,
        text: String,
    },
    /// A real KMU command that HSM Dojo doesn't simulate.
    NotSimulated,
}

impl Parsed {
    fn usage_error(text: String) -> Self {
        Self::Invalid {
            reason: Reason::Usage,
            text,
        }
    }
}

fn is_listed_in_help(name: &str) -> bool {
    wording::HELP
        .lines()
        .skip_while(|line| !line.contains("exit"))
        .filter_map(|line| line.strip_prefix("   "))
        .any(|line| line.split(' ').next() == Some(name))
}

pub(super) fn parse(words: &[&str], salt: &Salt) -> Parsed {
    let Some((name, mut words)) = words.split_first() else {
        return Parsed::Text(String::new());
    };
    let Some(command) = find(name) else {
        if is_listed_in_help(name) {
            return Parsed::NotSimulated;
        }
        return Parsed::Invalid {
            reason: Reason::UnknownCommand,
            text: wording::HELP.to_owned(),
        };
    };

    let mut flags = BTreeMap::new();
    while let Some((word, rest)) = words.split_first() {
        if *word == "-h" {
            return Parsed::Text(command.help());
        }
        let (value, rest) = match (command.all_flags().find(|flag| flag.name == *word), rest) {
            (Some(Flag { value: "", .. }), _) => ("", rest),
            (Some(_), [value, rest @ ..]) => (*value, rest),
            _ => return Parsed::usage_error(command.help()),
        };
        flags.insert((*word).to_owned(), value.to_owned());
        words = rest;
    }

    let is_present = |flag: &Flag| {
        flags.contains_key(flag.name) || (flag.name == "-p" && flags.contains_key("-hpswd"))
    };
    if let Some(flag) = command
        .all_flags()
        .find(|flag| !flag.missing_error.is_empty() && !is_present(flag))
    {
        return Parsed::usage_error(wording::error(flag.missing_error) + &command.help());
    }

    let password = flags.remove("-p").map(|text| Secret::entered(salt, &text));
    Parsed::Request(Request {
        command: command.name.to_owned(),
        flags,
        password,
    })
}

/// Splits the `singlecmd` arguments into two commands: `loginHSM` and the command that follows it.
/// If `words` doesn't start with `loginHSM`, returns all of `words` and an empty second command.
///
/// The second command is saved as plain text until it runs, so everything after a `-p` is dropped
/// to avoid saving a password. Such a command later fails because its `-p` has no value.
pub(super) fn split_login(words: &[String]) -> (&[String], &[String]) {
    if words.first().is_none_or(|first| first != "loginHSM") {
        return (words, &[]);
    }

    let mut end = 1;
    while let Some(flag) = words.get(end).filter(|word| word.starts_with('-')) {
        end += if flag == "-hpswd" { 1 } else { 2 };
    }
    let (login, rest) = words.split_at(end.min(words.len()));
    let command = rest
        .split_inclusive(|word| word == "-p")
        .next()
        .unwrap_or_default();
    (login, command)
}

/// Returns the byte ranges in `line` that may contain a password.
///
/// A password is everything between `-p` and the next flag. In a login command that uses flags, any
/// word other than a known flag or the value of `-u`, `-s`, or `-2fa` also counts as a password.
pub fn passwords(line: &str) -> Vec<Range<usize>> {
    const NON_SECRET_FLAGS: [&str; 3] = ["-u", "-s", "-2fa"];

    /// What the previous word was. This determines whether the current word is part of a password.
    enum Previous {
        PasswordFlag,
        Password,
        Other,
    }

    let is_login = line.trim_start().to_lowercase().starts_with("log")
        && line.contains(" -")
        && !line.contains(" --");

    let mut ranges = Vec::new();
    let mut previous = Previous::Other;
    let mut previous_word = "";
    for (start, word) in text::words(line) {
        let is_recognized = previous_word.is_empty()
            || NON_SECRET_FLAGS.contains(&previous_word)
            || NON_SECRET_FLAGS.contains(&word)
            || ["-p", "-hpswd"].contains(&word);
        let continues_password = match previous {
            Previous::PasswordFlag => true,
            Previous::Password => !word.starts_with('-'),
            Previous::Other => false,
        };

        if continues_password || (is_login && !is_recognized) {
            ranges.push(start..start + word.len());
            previous = Previous::Password;
        } else if word == "-p" {
            previous = Previous::PasswordFlag;
        } else {
            previous = Previous::Other;
        }
        previous_word = word;
    }
    ranges
}

/// Returns the passwords of the login commands among `words`. Unlike [`passwords`], this doesn't
/// guess, so it leaves out the command that follows the login in `singlecmd` mode.
pub fn password_arguments(words: &[String]) -> impl Iterator<Item = &str> {
    words
        .windows(2)
        .skip_while(|pair| !pair[0].eq_ignore_ascii_case("loginHSM"))
        .filter(|pair| pair[0] == "-p" && pair[1] != "-hpswd")
        .map(|pair| pair[1].as_str())
}

/// Returns the completions for the last word of `line`. The first word completes to a command name,
/// and later words complete to the command's unused flags.
pub fn complete(line: &str) -> Vec<&'static str> {
    let (before, last) = line.rsplit_once(' ').unwrap_or(("", line));
    let mut words = match before.split_whitespace().next() {
        None => COMMANDS.iter().map(|command| command.name).collect(),
        Some(name) => find(name).map_or(Vec::new(), |command| {
            command.all_flags().map(|flag| flag.name).collect()
        }),
    };
    words.retain(|word| {
        word.starts_with(last) && !before.split_whitespace().any(|typed| typed == *word)
    });
    words
}
