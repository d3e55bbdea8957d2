//! Finds cues in the English prose around a code block.

use dojo_machine::Flavour;

use super::Place;

const TITLE_MAX: usize = 90;

/// Returns the first sentence of a heading or list item, without its number or HTML anchor.
pub(super) fn title(text: &str) -> String {
    let text = regex!(r"(?i)^(step )?\d[\d./]*[.:)]? +|</?a\b[^<>]*>").replace_all(text, "");
    let sentence = text
        .split(". ")
        .next()
        .unwrap_or_default()
        .trim()
        .trim_end_matches(['.', ':']);
    match sentence.char_indices().nth(TITLE_MAX) {
        Some((end, _)) => format!("{}…", &sentence[..end]),
        None => sentence.to_owned(),
    }
}

/// Returns the operating system that `text` names, unless it names both.
pub(super) fn host(text: &str) -> Option<Flavour> {
    let linux = regex!(r"(?i)\b(linux|ubuntu|rhel|centos)\b").is_match(text);
    let windows = regex!(r"\b(Windows|WINDOWS|PowerShell)\b|^\W*windows\W*$").is_match(text);
    match (linux, windows) {
        (true, false) => Some(Flavour::Linux),
        (false, true) => Some(Flavour::Windows),
        _ => None,
    }
}

/// Like [`host`], but only for text that introduces one system's version, such as "On Windows:".
pub(super) fn host_label(text: &str) -> Option<Flavour> {
    let label = regex!(
        r#"(?i)(?:^\W*(?:or,? )?(?:(?:on|for|in) )?|<tab\w* [^<>]*")"#,
        r#"((?:amazon )?(?:linux|ubuntu|rhel|centos|windows|powershell)\b[^,:."]{0,25})(?:[,:"]|$)"#,
    ).captures(text)?;
    host(&label[1])
}

pub(super) fn place(text: &str) -> Option<Place> {
    let cue = regex!(
        r"(?i)(?:^|[.:] |\()(?:then,? |now,? |back )?",
        r"(?:in|on|from|open|(?:switch|return)(?: back)? to) ([^.:]*)",
    );
    cue.captures_iter(text).filter_map(|cue| {
        [
            (regex!(r"(?i)(^|, on )(your|the|a) (local \w+|laptop|workstation|own computer)"), Place::Local),
            (regex!(r"(?i)^(a |the )?((second|new|another|other|separate) (terminal|shell)|terminal [2b])"), Place::Second),
            (regex!(r"(?i)^(the |your )?((first|original) terminal|terminal [1a]|(client |ec2 )?instance)"), Place::First),
        ].into_iter().find_map(|(pattern, place)| pattern.is_match(&cue[1]).then_some(place))
    }).last()
}

/// Returns `true` for a title or paragraph that introduces steps outside the normal procedure.
pub(super) fn is_on_request(text: &str) -> bool {
    regex!(
        r"(?i)^\W*((appendix( \w)?|optional|emergency|how to|to)\W+)?",
        r"(roll(ing)?[ -]?back|clean(ing)?[ -]?up|tear[ -]?down|back[ -]?out|troubleshooting|",
        r"uninstall|resum(e|ing) in a new shell|if [^.]*\b(fails?|goes wrong)\b[^.]*$)",
    )
    .is_match(text)
}

pub(super) fn is_numbered(heading: &str) -> bool {
    regex!(r"(?i)^(step )?\d").is_match(heading)
}

/// Returns `true` if a sentence tells the reader to change something that later commands may need.
pub(super) fn asks_for_change(text: &str) -> bool {
    regex!(
        r"(?im)(^|[.:,] |then |and )(create|install|copy|upload|download|attach|add|initiali[sz]e|",
        r"activate|configure|edit|sign|generate|follow|repeat|run|deploy|provision) ",
    )
    .is_match(text)
}

/// Returns `true` if the prose around `code` asks for a transfer or installation that it lacks.
pub(super) fn asks_for_more_than(text: &str, code: &str) -> bool {
    regex!(r"(?im)(^|[.:,] )(install|upload|download|copy) ").is_match(text)
        && !regex!(r"\b(install|msiexec|wget|curl|s?cp|copy|aws)\b").is_match(code)
}

pub(super) fn introduces_output(text: &str) -> bool {
    regex!(
        r"(?i)^\W*(expected|sample|example)? ?(output|result|response)s?\W*$|",
        r"(should see|output (is|looks|should)|prints|returns)[^.]*:$"
    )
    .is_match(text)
}

/// Returns `true` if inline code that follows `text` is a command to run.
pub(super) fn introduces_command(text: &str) -> bool {
    suggests_command(text) && !text.starts_with("If ") && !text.ends_with(", run ")
}

/// Like [`introduces_command`], but includes a command that might apply only in some cases.
pub(super) fn suggests_command(text: &str) -> bool {
    let cues = [". Run ", "then run ", "Then run ", ": run ", ", run "];
    text == "Run "
        || cues.iter().any(|cue| text.ends_with(cue))
        || text.starts_with("If ") && text.ends_with(": ")
}

/// Returns the answers in a sentence such as "When prompted, enter `y`."
pub(super) fn answers(text: &str) -> Vec<String> {
    if !regex!(r"(?i)\b(when (prompted|asked)|at the prompt|to confirm)\b").is_match(text) {
        return Vec::new();
    }
    regex!(r"(?i)\b(?:enter|type|answer|then) `([^`]+)`( twice)?")
        .captures_iter(text)
        .flat_map(|answer| vec![answer[1].to_owned(); if answer.get(2).is_some() { 2 } else { 1 }])
        .collect()
}

/// Returns the text in a pass condition, as HSM Dojo's own runbooks write it.
pub(super) fn expected(text: &str) -> Option<&str> {
    text.strip_prefix("Passes if: The output shows `")?
        .split('`')
        .next()
}
