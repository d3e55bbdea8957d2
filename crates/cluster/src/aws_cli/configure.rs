//! `aws configure`, with `get` and `set` (`docs/reference/road-from-an-empty-account.md` 4).

use super::{
    End, Home, Replay, Stop,
    failure::Failure,
    home::{DEFAULT, KEY_ID, SECRET_KEY, is_secret},
};

/// The settings for which it asks, with their prompts.
const QUESTIONS: [(&str, &str); 4] = [
    (KEY_ID, "AWS Access Key ID"),
    (SECRET_KEY, "AWS Secret Access Key"),
    ("region", "Default region name"),
    ("output", "Default output format"),
];

/// Runs `configure` with the words behind it.
pub(super) fn run(
    words: &[String],
    profile: &str,
    replay: &mut Replay,
    home: &mut Home,
) -> Result<End, Stop> {
    // A name may say to which profile it belongs.
    let place = |name: &str| match name.split('.').collect::<Vec<_>>()[..] {
        [DEFAULT, name] => (DEFAULT.to_owned(), name.to_owned()),
        ["profile", profile, name] => (profile.to_owned(), name.to_owned()),
        _ => (profile.to_owned(), name.to_owned()),
    };
    let missing = |names| {
        Err(Failure::Usage(format!("the following arguments are required: {names}")).into())
    };
    match words.iter().map(String::as_str).collect::<Vec<_>>()[..] {
        [] => ask(profile, replay, home)?,
        ["get", name] => {
            let (profile, name) = place(name);
            let output = home
                .stored(&profile, &name)
                .map(|value| format!("{value}\n"));
            return Ok(End {
                status: i32::from(output.is_none()),
                output: output.unwrap_or_default(),
                is_paged: false,
            });
        }
        ["set", name, value] => {
            let (profile, name) = place(name);
            home.store(&profile, &name, value);
        }
        ["get"] => return missing("varname"),
        ["set"] => return missing("varname, value"),
        ["set", _] => return missing("value"),
        _ => {
            let what = format!(
                "aws configure {}. It supports aws configure, aws configure get and aws configure set",
                words[0]
            );
            return Err(Failure::NotSimulated(what).into());
        }
    }
    Ok(End::default())
}

/// Asks for each setting. An empty answer keeps what is there. Nothing is written before the last answer.
fn ask(profile: &str, replay: &mut Replay, home: &mut Home) -> Result<(), Stop> {
    let mut answers = Vec::new();
    for (name, words) in QUESTIONS {
        let shown = match home.stored(profile, name) {
            None => "None".to_owned(),
            Some(secret) if is_secret(name) => {
                "*".repeat(16)
                    + &secret
                        .chars()
                        .skip(secret.chars().count().saturating_sub(4))
                        .collect::<String>()
            }
            Some(value) => value.to_owned(),
        };
        answers.push((name, replay.line(&format!("{words} [{shown}]: "))?.trim()));
    }
    answers
        .into_iter()
        .filter(|(_, answer)| !answer.is_empty())
        .for_each(|(name, answer)| home.store(profile, name, answer));
    Ok(())
}
