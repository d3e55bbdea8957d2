//! The subject of a new certificate or request: from `-subj`, or from the answers to the questions of `req`
//! (`docs/reference/host.md` 7.2).

use dojo_base::crypto::x509::{ATTRIBUTES, Name};

use super::{
    call::{Call, Stop},
    options::Options,
};

const INTRODUCTION: &str = "\
You are about to be asked to enter information that will be incorporated
into your certificate request.
What you are about to enter is what is called a Distinguished Name or a DN.
There are quite a few fields but you can leave some blank
For some fields there will be a default value,
If you enter '.', the field will be left blank.
-----";

/// The questions: attribute, words, default, and the bytes that an answer has at least and at most.
const QUESTIONS: [(&str, &str, &str, usize, usize); 7] = [
    ("C", "Country Name (2 letter code)", "XX", 2, 2),
    ("ST", "State or Province Name (full name)", "", 0, 128),
    ("L", "Locality Name (eg, city)", "Default City", 0, 128),
    (
        "O",
        "Organization Name (eg, company)",
        "Default Company Ltd",
        0,
        64,
    ),
    ("OU", "Organizational Unit Name (eg, section)", "", 0, 64),
    (
        "CN",
        "Common Name (eg, your name or your server's hostname)",
        "",
        0,
        64,
    ),
    ("emailAddress", "Email Address", "", 0, 64),
];

/// The further questions for a request.
const EXTRAS: [&str; 2] = ["A challenge password []:", "An optional company name []:"];

/// The last line of every failure in 1.0.2.
const PROBLEMS: &str = "problems making Certificate Request";

/// Returns the subject.
pub(super) fn subject(call: &mut Call, options: &Options) -> Result<Name, Stop> {
    let mut parts = match options.get("subj") {
        Some(given) => parse(call, given)?,
        None if options.has("batch") => {
            let defaults = QUESTIONS.iter().filter(|question| !question.2.is_empty());
            defaults
                .map(|(short, _, default, ..)| vec![((*short).to_owned(), (*default).to_owned())])
                .collect()
        }
        None => ask(call, options.has("x509"))?,
    };
    // Without this option it takes each byte for a character of Latin-1.
    if !options.has("utf8") {
        parts
            .iter_mut()
            .flatten()
            .for_each(|(_, value)| *value = value.bytes().map(char::from).collect());
    }
    Ok(Name {
        parts,
        ..Name::default()
    })
}

type Parts = Vec<Vec<(String, String)>>;

fn ask(call: &mut Call, is_certificate: bool) -> Result<Parts, Stop> {
    call.say(INTRODUCTION);
    let mut parts = Parts::new();
    for (short, words, default, least, most) in QUESTIONS {
        let value = loop {
            let Some(answer) = call.ask(&format!("{words} [{default}]:"))? else {
                return Err(fail(call, ""));
            };
            let complaint = match (answer.len(), call.is_3()) {
                (0, _) => break default.to_owned(),
                _ if answer == "." => break String::new(),
                (length, true) if length < least => {
                    format!("String too short, must be at least {least} bytes long")
                }
                (length, true) if length > most => {
                    format!("String too long, must be at most {most} bytes long")
                }
                (length, _) if length < least => {
                    format!("string is too short, it needs to be at least {least} bytes long")
                }
                (length, _) if length > most => {
                    format!("string is too long, it needs to be less than  {most} bytes long")
                }
                _ => break answer,
            };
            call.say(&complaint);
        };
        parts.extend((!value.is_empty()).then(|| vec![(short.to_owned(), value)]));
    }
    if parts.is_empty() {
        let words = if call.is_3() {
            "Error: No objects"
        } else {
            "error, no objects"
        };
        return Err(fail(call, &format!("{words} specified in config file\n")));
    }
    if !is_certificate {
        call.say("\nPlease enter the following 'extra' attributes\nto be sent with your certificate request");
        for prompt in EXTRAS {
            if call
                .ask(prompt)?
                .is_some_and(|answer| !["", "."].contains(&answer.as_str()))
            {
                return Err(call.report_unsupported("with extra attributes"));
            }
        }
    }
    Ok(parts)
}

fn fail(call: &mut Call, words: &str) -> Stop {
    let last = if call.is_3() {
        "Error making certificate request"
    } else {
        PROBLEMS
    };
    call.fail(&format!("{words}{last}"))
}

/// Reads a name such as `/C=US/O=A+OU=B`.
fn parse(call: &mut Call, given: &str) -> Result<Parts, Stop> {
    let is_3 = call.is_3();
    let either = |new: String, old: &str| {
        if is_3 {
            new
        } else {
            format!("{old}\n{PROBLEMS}")
        }
    };
    let Some(rest) = given.strip_prefix('/') else {
        let new = format!(
            "req: subject name is expected to be in the format /type0=value0/type1=value1/type2=... where characters may be escaped by \\. This name is not in that format: '{given}'"
        );
        return Err(call.usage(&either(new, "Subject does not start with '/'.")));
    };
    let mut parts = Parts::new();
    for (joins, attribute) in split(rest, is_3) {
        let Some((short, value)) = attribute.split_once('=') else {
            let new = format!(
                "req: Missing '=' after RDN type string '{attribute}' in subject name string"
            );
            return Err(call.usage(&either(
                new,
                "end of string encountered while processing type of subject name element #0",
            )));
        };
        let fits = |(known, .., least, most): &(&str, &str, &str, usize, usize)| {
            *known != short || (*least..=*most).contains(&value.len())
        };
        match (
            ATTRIBUTES.iter().any(|(known, _)| *known == short),
            value,
            is_3,
        ) {
            (false, _, true) => call.say(&format!(
                "req warning: Skipping unknown subject name attribute \"{short}\""
            )),
            (false, _, false) => call.say(&format!(
                "Subject Attribute {short} has no known NID, skipped"
            )),
            (_, "", true) => {
                call.say(&format!(
                    "req warning: No value provided for subject name attribute \"{short}\", skipped"
                ));
            }
            (_, "", false) => call.say(&format!(
                "No value provided for Subject Attribute {short}, skipped"
            )),
            _ if !QUESTIONS.iter().all(fits) => {
                let new = format!("req: Error adding subject name attribute \"/{attribute}\"");
                return Err(call.fail(either(new, "").trim_start()));
            }
            _ => match parts.last_mut().filter(|_| joins) {
                Some(last) => last.push((short.to_owned(), value.to_owned())),
                None => parts.push(vec![(short.to_owned(), value.to_owned())]),
            },
        }
    }
    Ok(parts)
}

/// Divides a name into its attributes, each after whether it joins the one before. A backslash escapes a character.
fn split(text: &str, has_plus: bool) -> Vec<(bool, String)> {
    let (mut all, mut current, mut letters) = (Vec::new(), (false, String::new()), text.chars());
    while let Some(letter) = letters.next() {
        match letter {
            '\\' => current.1.extend(letters.next()),
            '/' => all.push(std::mem::take(&mut current)),
            '+' if has_plus => all.push(std::mem::replace(&mut current, (true, String::new()))),
            _ => current.1.push(letter),
        }
    }
    all.extend((!current.1.is_empty()).then_some(current));
    all
}
