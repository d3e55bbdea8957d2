//! Tells commands from prose and output where no prompt or fence settles the question.

use super::vocabulary::{self, Target};
use crate::{invocation::Invocation, syntax};

/// Returns `true` if the line reads like a sentence, apart from its quotations and comments.
pub(super) fn is_sentence(line: &str) -> bool {
    let bare = regex!(r#""[^"]*"|'[^']*'|<[^<>]*>| #.*"#).replace_all(line, "_");
    regex!(
        r" (the|an?|is|are|was|has|to|of|on|and|or|with|that|your?|will|can|must|not|from|for|",
        r"success|failed|returned|commands?|[—–])[ :]|[\w)`]\\?[.:!?]$|\w, [a-z]|[，。：]|\]\(",
    )
    .is_match(&bare)
}

pub(super) fn has_option(line: &str) -> bool {
    regex!(r" (--?|[–—])[A-Za-z]").is_match(line)
}

pub(super) fn is_option(line: &str) -> bool {
    regex!(r"^(--?|[–—])[A-Za-z][\w-]*([ =]|$)").is_match(line)
        && !regex!(r"^-[rwxst-]{9}").is_match(line)
        && !is_sentence(line)
}

pub(super) fn is_cloudhsm(line: &str) -> bool {
    matches!(vocabulary::known_command(line), Some(Target::Tool(_)))
        || syntax::invocations(line)
            .iter()
            .any(Invocation::is_cloudhsm)
}

/// Returns `true` if a line without a prompt could hardly be anything but a command.
pub(super) fn is_command(line: &str) -> bool {
    let Some(target) = vocabulary::known_command(line) else {
        return false;
    };
    let pattern = match target {
        Target::Tool(_) => regex!(
            r"^[a-z]+[A-Z_]\w*( |$)| (--?|[–—])[a-z]|^(info )?server \d+$|",
            r"^\w+ ([a-z-]+ )?(list[a-z-]*|activate|hsm-info)$|^\w{8,}$|\\$",
        ),
        Target::Foreground => return false,
        _ => regex!(
            r"^(aws|openssl|sudo|cloudhsm-cli|kubectl|terraform|docker|systemctl|yum|dnf) [a-z]|",
            r"^[A-Z][A-Z\d_]+=\S|^(\./|/opt/cloudhsm/bin/)[\w.-]+( |$)|",
            r"^(cd|mkdir|sleep) \S+$|\.exe\b|",
            r#"^[^\s=]+ (.* )?([-+]+\w|["'$>~/]|\S*\w[./=@]\S)|; (do|then)$"#,
        ),
    };
    pattern.is_match(line) && !is_sentence(line)
}

/// Returns `true` for a command's syntax summary, which nobody is meant to type.
pub(super) fn is_synopsis(command: &str, title: &str) -> bool {
    if !command.contains(['<', '[']) {
        return false;
    }
    let invocations = syntax::invocations(command);
    let has_optional_part = invocations.first().is_some_and(|first| {
        let optional = regex!(r"^\[(--?[A-Za-z]|(?i:options?)\])|^<(?i:(sub)?command)>$");
        first.arguments().iter().any(|word| optional.is_match(word))
    });
    is_cloudhsm(command.lines().next().unwrap_or_default())
        && (has_optional_part
            || regex!(r"(?i)^(\w+ )?(syntax|synopsis)$").is_match(title)
            || regex!(r"(?i)^\w+ +(-u )?<[^<>]*type>( +(-\w+ )?<[^<>]*>)+ *$").is_match(command))
}
