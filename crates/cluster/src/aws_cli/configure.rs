//! `aws configure` and its `get` and `set` subcommands
//! (`docs/reference/cluster-setup.md` §4).

use dojo_base::passwords;

use super::{
    Exit, Home, Replay, Stop,
    failure::Failure,
    home::{DEFAULT_PROFILE, KEY_ID, SECRET_KEY, is_secret},
};

pub(super) const SECRET_KEY_LABEL: &str = "AWS Secret Access Key";

/// The settings that `aws configure` prompts for, as `(setting name, prompt label)` pairs.
const PROMPTS: [(&str, &str); 4] = [
    (KEY_ID, "AWS Access Key ID"),
    (SECRET_KEY, SECRET_KEY_LABEL),
    ("region", "Default region name"),
    ("output", "Default output format"),
];

/// The simulated subcommands, as `(name, operands)` pairs.
pub(super) const SUBCOMMANDS: [(&str, &str); 2] = [("get", "SETTING"), ("set", "SETTING VALUE")];

/// Returns the names of the settings that `aws configure` prompts for.
pub(super) fn settings() -> [&'static str; PROMPTS.len()] {
    PROMPTS.map(|(name, _)| name)
}

/// Runs `aws configure`. `words` holds the arguments after `configure`, such as `get region`.
pub(super) fn run(
    words: &[String],
    profile: &str,
    replay: &mut Replay,
    home: &mut Home,
) -> Result<Exit, Stop> {
    let missing = |names| {
        Err(Failure::Usage(format!("the following arguments are required: {names}")).into())
    };
    match words.iter().map(String::as_str).collect::<Vec<_>>()[..] {
        [] => prompt_for_settings(profile, replay, home)?,
        ["get", name] => {
            let (profile, name) = split_profile(name, profile);
            return Ok(match home.file_setting(profile, name) {
                Some(value) => Exit {
                    output: format!("{value}\n"),
                    ..Exit::default()
                },
                None => Exit {
                    status: 1,
                    ..Exit::default()
                },
            });
        }
        ["set", name, value] => {
            let (profile, name) = split_profile(name, profile);
            home.write_setting(profile, name, value);
        }
        ["get"] => return missing("varname"),
        ["set"] => return missing("varname, value"),
        ["set", _] => return missing("value"),
        _ => {
            let feature = format!(
                "aws configure {}. It supports aws configure, aws configure get and aws configure \
                 set",
                words[0]
            );
            return Err(Failure::NotSimulated(feature).into());
        }
    }
    Ok(Exit::default())
}

/// Splits a qualified name, such as `default.region` or `profile.dev.region`, into a profile and a
/// setting. An unqualified name belongs to `current_profile`.
fn split_profile<'a>(name: &'a str, current_profile: &'a str) -> (&'a str, &'a str) {
    match name.split('.').collect::<Vec<_>>()[..] {
        [DEFAULT_PROFILE, setting] => (DEFAULT_PROFILE, setting),
        ["profile", profile, setting] => (profile, setting),
        _ => (current_profile, name),
    }
}

/// Prompts for each setting. An empty answer keeps the current value. Nothing is written until the
/// last prompt has been answered.
fn prompt_for_settings(profile: &str, replay: &mut Replay, home: &mut Home) -> Result<(), Stop> {
    let mut answers = Vec::new();
    for (name, label) in PROMPTS {
        let current = match home.file_setting(profile, name) {
            None => "None".to_owned(),
            Some(secret) if is_secret(name) => mask(secret),
            Some(value) => value.to_owned(),
        };
        let answer = replay.line(&format!("{label} [{current}]: "))?;
        answers.push((name, answer.trim()));
    }

    for (name, answer) in answers {
        if !answer.is_empty() {
            home.write_setting(profile, name, answer);
        }
    }
    Ok(())
}

/// Hides all but the last few characters of a credential behind a fixed number of asterisks.
fn mask(secret: &str) -> String {
    const ASTERISKS: usize = 16;
    const VISIBLE_CHARACTERS: usize = 4;

    let secret = passwords::mask(secret);
    let hidden = secret.chars().count().saturating_sub(VISIBLE_CHARACTERS);
    let visible: String = secret.chars().skip(hidden).collect();
    "*".repeat(ASTERISKS) + &visible
}
