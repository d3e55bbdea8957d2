//! The commands of the utility with their flags, and how a line is read (`docs/reference/kmu.md` 4 and 6).

use std::{collections::BTreeMap, ops::Range};

use dojo_base::text;
use serde::{Deserialize, Serialize};

use super::{Answer, Context, Kmu, Replay, wording};
use crate::{
    inferred,
    secret::{Salt, Secret},
};

/// A command.
pub struct KmuCommand {
    /// Its name.
    pub name: &'static str,
    /// One sentence for its help.
    pub description: &'static str,
    /// Its flags.
    pub flags: &'static [&'static [Flag]],
    pub(super) run: fn(&mut Kmu, &Request, &mut Replay, &mut Context) -> Answer,
}

/// A flag of a command.
pub struct Flag {
    /// Its word, such as `-k`.
    pub name: &'static str,
    /// What follows it; empty for nothing.
    pub value: &'static str,
    /// What is printed where the command lacks it; empty for a flag that may be left out.
    missing: &'static str,
}

const fn needed(name: &'static str, value: &'static str, missing: &'static str) -> Flag {
    Flag {
        name,
        value,
        missing,
    }
}

const fn optional(name: &'static str, value: &'static str) -> Flag {
    needed(name, value, "")
}

const KEY: &[Flag] = &[needed("-k", "key handle", "Key handle (-k) is missing.")];

const ATTRIBUTE: &[Flag] = &[
    needed("-o", "object handle", "Object handle (-o) is missing."),
    needed("-a", "attribute", "Attribute ID (-a) is missing."),
];

/// The flags of all three generators (`docs/reference/kmu.md` 6.8).
const NEW_KEY: &[Flag] = &[
    needed("-l", "label", "Key label (-l) is missing."),
    optional("-id", "key ID"),
    optional("-min_srv", "minimum number of servers"),
    optional("-m_value", "0..8"),
    optional("-nex", ""),
    optional("-sess", ""),
    optional("-timeout", "number of seconds"),
    optional("-u", "user-ids"),
    optional("-attest", ""),
];

/// The commands that HSM Dojo has.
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
            needed("-u", "user type", "User type (-u) is missing."),
            needed("-p", "password", "Password (-p) is missing."),
            optional("-hpswd", ""),
            needed("-s", "username", "Username (-s) is missing."),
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
                needed("-m", "modulus length", "Modulus size (-m) is missing."),
                needed(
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
            &[needed("-i", "EC curve id", "Curve id (-i) is missing.")],
            NEW_KEY,
        ],
        run: Kmu::generate_ec,
    },
    KmuCommand {
        name: "genSymKey",
        description: "Generates a Symmetric keys",
        flags: &[
            &[
                needed("-t", "key-type", "Key type (-t) is missing."),
                needed("-s", "key-size", "Key size (-s) is missing."),
            ],
            NEW_KEY,
        ],
        run: Kmu::generate_secret,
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
        run: Kmu::find_key,
    },
    KmuCommand {
        name: "getAttribute",
        description: "Reads an attribute from an object",
        flags: &[
            ATTRIBUTE,
            &[needed("-out", "file", "Attribute File (-out) is missing.")],
        ],
        run: Kmu::get_attribute,
    },
    KmuCommand {
        name: "Error2String",
        description: "Converts Error codes to Strings",
        flags: &[&[needed(
            "-r",
            "response-code",
            "Response code (-r) is missing.",
        )]],
        run: |_, request, _, _| Ok(wording::error_to_string(request.text("-r"))),
    },
    KmuCommand {
        name: "listAttributes",
        description: "List all attributes for getAttributes",
        flags: &[],
        run: |_, _, _, _| Ok(wording::attributes()),
    },
];

/// Returns the command with this name.
pub fn find(name: &str) -> Option<&'static KmuCommand> {
    COMMANDS.iter().find(|command| command.name == name)
}

impl KmuCommand {
    fn all_flags(&self) -> impl Iterator<Item = &'static Flag> + Clone {
        self.flags.iter().copied().flatten()
    }

    /// Returns its name and its flags.
    pub fn syntax(&self) -> String {
        let written = |flag: &Flag| {
            let text = if flag.value.is_empty() {
                flag.name.to_owned()
            } else {
                format!("{} <{}>", flag.name, flag.value)
            };
            if flag.missing.is_empty() {
                format!(" [{text}]")
            } else {
                format!(" {text}")
            }
        };
        format!(
            "{} -h{}",
            self.name,
            self.all_flags().map(written).collect::<String>()
        )
    }

    /// Returns its help block.
    pub(super) fn help(&self) -> String {
        let (description, syntax) = (self.description, self.syntax());
        let mut block =
            format!("\n\nDescription\n===========\n{description}\n\nSyntax: {syntax}\n\n\n");
        block += "Where: -h  displays this information\n";
        for flag in self
            .all_flags()
            .filter(|flag| flag.value.starts_with(char::is_alphabetic))
        {
            let end = if self.name == "deleteKey" {
                " to delete"
            } else {
                ""
            };
            block += &inferred::fill(
                inferred::KMU_FLAG,
                &[("flag", flag.name), ("value", flag.value)],
            );
            block = block + end + "\n";
        }
        block
    }
}

/// A command with its flags. Its password exists only as a [`Secret`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Request {
    pub command: String,
    pub flags: BTreeMap<String, String>,
    pub password: Option<Secret>,
}

impl Request {
    pub fn has(&self, flag: &str) -> bool {
        self.flags.contains_key(flag)
    }

    /// Returns the value of a flag; empty where it is missing.
    pub fn text(&self, flag: &str) -> &str {
        self.flags.get(flag).map_or("", String::as_str)
    }

    /// Returns the value of a flag that is a decimal number.
    pub fn number(&self, flag: &str) -> Option<u32> {
        decimal(self.text(flag))
    }

    /// Returns the help block of its command.
    pub fn help(&self) -> String {
        find(&self.command)
            .map(KmuCommand::help)
            .unwrap_or_default()
    }
}

pub(super) fn decimal(word: &str) -> Option<u32> {
    word.parse()
        .ok()
        .filter(|_| word.bytes().all(|byte| byte.is_ascii_digit()))
}

/// What a line is.
pub(super) enum Parsed {
    /// A command to run.
    Request(Request),
    /// It asks for this text.
    Text(String),
    /// It is refused for this reason, with this text.
    Wrong(&'static str, String),
    /// A command that the help lists, and HSM Dojo does not have.
    NotSimulated,
}

pub(super) fn parse(words: &[&str], salt: &Salt) -> Parsed {
    let Some((name, mut words)) = words.split_first() else {
        return Parsed::Text(String::new());
    };
    let Some(command) = find(name) else {
        let is_listed = |line: &str| {
            line.strip_prefix("   ")
                .is_some_and(|line| line.split(' ').next() == Some(name))
        };
        return match wording::HELP
            .lines()
            .skip_while(|line| !line.contains("exit"))
            .any(is_listed)
        {
            true => Parsed::NotSimulated,
            false => Parsed::Wrong("unknown-command", wording::HELP.to_owned()),
        };
    };
    let mut flags = BTreeMap::new();
    while let Some((word, rest)) = words.split_first() {
        let (value, rest) = match (command.all_flags().find(|flag| flag.name == *word), rest) {
            _ if *word == "-h" => return Parsed::Text(command.help()),
            (Some(Flag { value: "", .. }), _) => ("", rest),
            (Some(_), [value, rest @ ..]) => (*value, rest),
            _ => return Parsed::Wrong("usage", command.help()),
        };
        flags.insert((*word).to_owned(), value.to_owned());
        words = rest;
    }
    let is_there = |flag: &Flag| {
        flags.contains_key(flag.name) || flag.name == "-p" && flags.contains_key("-hpswd")
    };
    if let Some(flag) = command
        .all_flags()
        .find(|flag| !flag.missing.is_empty() && !is_there(flag))
    {
        return Parsed::Wrong("usage", wording::error(flag.missing) + &command.help());
    }
    let password = flags.remove("-p").map(|text| Secret::new(salt, &text));
    Parsed::Request(Request {
        command: command.name.to_owned(),
        flags,
        password,
    })
}

/// Divides the words of `singlecmd` into a login and the command after it. That ends with any `-p`, because a
/// password would have to wait as a text. So it fails for lack of a value.
pub(super) fn split_login(words: &[String]) -> (&[String], &[String]) {
    if words.first().is_none_or(|first| first != "loginHSM") {
        return (words, &[]);
    }
    let mut end = 1;
    while let Some(flag) = words.get(end).filter(|word| word.starts_with('-')) {
        end += if flag == "-hpswd" { 1 } else { 2 };
    }
    let (login, rest) = words.split_at(end.min(words.len()));
    (
        login,
        rest.split_inclusive(|word| word == "-p")
            .next()
            .unwrap_or_default(),
    )
}

/// Returns the places of the passwords in a line: what follows `-p`, up to the next flag. In a login with flags, every
/// other word counts, too, that is no flag, type or name.
pub fn passwords(line: &str) -> Vec<Range<usize>> {
    const NAMING: [&str; 3] = ["-u", "-s", "-2fa"];
    let is_login = line.trim_start().to_lowercase().starts_with("log")
        && line.contains(" -")
        && !line.contains(" --");
    let (mut places, mut follows, mut before) = (Vec::new(), 0, "");
    for (start, word) in text::words(line) {
        let is_known = before.is_empty()
            || NAMING.contains(&before)
            || NAMING.contains(&word)
            || ["-p", "-hpswd"].contains(&word);
        if follows == 1 || follows > 1 && !word.starts_with('-') || is_login && !is_known {
            places.push(start..start + word.len());
            follows += 1 + usize::from(follows == 0);
        } else {
            follows = usize::from(word == "-p");
        }
        before = word;
    }
    places
}

/// Returns the completions of the last word of a line.
pub fn complete(line: &str) -> Vec<&'static str> {
    let (before, last) = line.rsplit_once(' ').unwrap_or(("", line));
    let mut words = match before.split_whitespace().next() {
        None => COMMANDS.iter().map(|command| command.name).collect(),
        Some(name) => find(name).map_or(Vec::new(), |command| {
            command.all_flags().map(|flag| flag.name).collect()
        }),
    };
    words.retain(|word| {
        word.starts_with(last) && !before.split_whitespace().any(|other| other == *word)
    });
    words
}
