//! Recognizes prompts, command names, and output by their appearance.

use dojo_cluster::{cloudhsm_cli, cmu, kmu};
use dojo_world::Tool;

use crate::spelling::is_near;

/// What a command is meant to be typed into.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Target {
    /// Whichever shell the machine has.
    #[default]
    Shell,
    Bash,
    Cmd,
    PowerShell,
    Tool(Tool),
    /// Whatever is running, because the command's name doesn't say.
    Foreground,
}

pub(super) struct Prompted<'a> {
    pub target: Target,
    /// The working directory that a Windows prompt shows.
    pub directory: Option<&'a str>,
    pub command: &'a str,
}

/// Splits a line that starts with a command prompt.
pub(super) fn prompted(line: &str) -> Option<Prompted<'_>> {
    let (target, prompt) = [
        (Target::Tool(Tool::Cmu), regex!(r"^(?:aws-cloudhsm|server\d*)>")),
        (Target::Tool(Tool::Cli), regex!(r"^(?:aws-cloudhsm[\s\xa0]+|cloudhsm(?:-cli)? ?|",
            r"\S+@cluster-[\w-]+ ?)>")),
        (Target::Tool(Tool::Kmu), regex!(r"^(?:[*-] )?Command:")),
        (Target::PowerShell, regex!(r"^PS ?([A-Za-z]:\\[^<>]*)?>")),
        (Target::Cmd, regex!(r"^([A-Za-z]:\\[^<>.]*)>")),
        (Target::Bash, regex!(r"^(?:\[\S+@[^\]]+\][$#]|[\w.-]+@[\w.-]+:[^\s$#]*[$#]|(?:(?:ba)?sh-[\d.]+|~ ?)?[$%](?:[\s\xa0]|$))")),
        (Target::Bash, regex!(r"^(?:\([\w.-]+\) )?(?:[A-Za-z][\w.@-]*(?::[~/][^\s$#]*)?[$#]|",
            r"[\w.-]+@[\w.-]+(?: \S+)? ?[$%#]|\[[\w .~/-]+\] ?\$|[$❯])[\s\xa0]")),
    ].into_iter().find_map(|(target, pattern)| Some((target, pattern.captures(line)?)))?;
    let command = line[prompt[0].len()..].trim_start();
    // Writers don't reliably copy the space that distinguishes CloudHSM CLI's prompt from CMU's.
    let target = match (target, tool_of(command)) {
        (Target::Tool(Tool::Cmu | Tool::Cli), Some(tool)) => Target::Tool(tool),
        // "Command:" is also an ordinary label.
        (Target::Tool(Tool::Kmu), _)
            if regex!(r"^(aws |sudo |openssl |/opt/)").is_match(command) =>
        {
            Target::Shell
        }
        _ => target,
    };
    Some(Prompted {
        target,
        command,
        directory: prompt.get(1).map(|it| it.as_str().trim()),
    })
}

fn tool_of(line: &str) -> Option<Tool> {
    let word = line.split_whitespace().next()?;
    let is_cli_group = cloudhsm_cli::table::ROOT
        .find(word)
        .is_some_and(|it| it.is_group());
    if ["quit", "exit", "help"].contains(&word) {
        None
    } else if line.starts_with("login --") || (is_cli_group && regex!(r"^\S+ [a-z]").is_match(line))
    {
        Some(Tool::Cli)
    } else if line.starts_with("loginHSM -") {
        Some(Tool::Kmu)
    } else if word.starts_with(char::is_lowercase)
        && cmu::NAMES
            .iter()
            .any(|name| name.eq_ignore_ascii_case(word))
    {
        Some(Tool::Cmu)
    } else {
        kmu::table::COMMANDS
            .iter()
            .any(|command| command.name == word)
            .then_some(Tool::Kmu)
    }
}

/// Returns `true` if `word` is the first word of an HSM tool's command, or a likely typo for one.
pub(crate) fn resembles_tool_command(word: &str) -> bool {
    let cli = cloudhsm_cli::table::ROOT.all_subcommands().into_iter();
    let kmu = kmu::table::COMMANDS.iter().map(|it| it.name);
    let mut known = (cli.map(|it| it.name).chain(cmu::NAMES))
        .chain(kmu)
        .chain(["exit"]);
    known.any(|known| known.eq_ignore_ascii_case(word) || is_near(known, word))
}

/// Returns the target of a line without a prompt, if it starts with a familiar command.
pub(super) fn known_command(line: &str) -> Option<Target> {
    if is_output(line) {
        return None;
    }
    let shell = regex!(
        r#"^(\w+=|["']?(\.{0,2}/|~/|\$)[\w{]|[\[(!{]\[? |\([a-z]|(aws|openssl|sudo|ssh|scp|cd|ls|cat|cp|mv|rm|"#,
        r"mkdir|chmod|chown|echo|printf|export|unset|set|source|read|test|if|for|while|until|grep|",
        r"sed|awk|jq|diff|cmp|base64|sha256sum|touch|sleep|tar|unzip|nc|curl|wget|yum|dnf|rpm|apt|",
        r"apt-get|systemctl|service|bash|sh|vim?|nano|git|make|docker|kubectl|helm|terraform|vault|",
        r"java|keytool|python3?|pip3?|pkcs11-tool|cloudhsm-cli|cloudhsm_mgmt_util|key_mgmt_util|",
        r"npm|mvn|gpg|dpkg|jarsigner|",
        r"pwd|id|whoami|hostname|date|head|tail|less|find|which|tee|ln|shred|history|ping|",
        r"configure(-\w+)?|mstsc|msiexec|copy|dir|del|type|findstr)( |$))",
    );
    [
        (
            regex!(r#"^(& ["'$]|\$env:|(Get|Set|New|Start|Invoke|Copy|Remove)-[A-Z])"#),
            Target::PowerShell,
        ),
        (
            regex!(r#"^("?[A-Za-z]:\\|\.\\|\S+\.exe\b|set "\w+=)"#),
            Target::Cmd,
        ),
        (regex!(r"^(sudo |/opt/)"), Target::Bash),
        (shell, Target::Shell),
        (regex!(r"^(quit|exit|logout|help)$"), Target::Foreground),
    ]
    .into_iter()
    .find_map(|(pattern, target)| pattern.is_match(line).then_some(target))
    .or_else(|| tool_of(line).map(Target::Tool))
}

/// Returns `true` if the line has the shape of a command, even though its name is unfamiliar.
pub(super) fn resembles_command(line: &str) -> bool {
    regex!(r"^([a-z][\w.-]*( +[^\s=:{]|$)|\{\{.*\}\}$|<[^<>]*>$)").is_match(line)
        && !is_output(line)
}

pub(super) fn is_output(line: &str) -> bool {
    regex!(
        r#"^([\[\]{}],?$|\{ *"|"[^"]*" *:|\*{3}|-{3}|\.{3}|[│├└]|\w+ success on |[a-z]+[A-Z]\w+ success$|"#,
        r"[^\x00-\x7f–—“‘\xa0]|[\w.]+[^\x00-\x7f\xa0–—]|={3}|```|\d+[.)]? |",
        r"[-dl][-rwxst]{9}|total \d+$|",
        r"(subnet|vpc|sg|cluster|hsm|backup|eni|i)-[\w.]*\d[\w.]*(\s|$)|(subject|issuer)=(/|\w+ ?=)|",
        r"[A-Z][a-z]+:? [A-Za-z]+\b|[\w.]+: )",
    )
    .is_match(line)
}

/// Splits a line such as `Enter password: secret` into a program's question and the answer.
pub(super) fn question(line: &str) -> Option<(&str, &str)> {
    let question = regex!(
        r"^([A-Z][\w ]*[(\[][yY](es)?/[nN][^)\]]*[)\]] ?[?:]?|[A-Z].*\(R/[IB]/[AI]\):|",
        r"((Enter|Confirm|Re-enter|Verifying) [^:]*|Password):|[A-Z][\w ,.()]* \[[^\]]*\]:)",
    )
    .find(line)?;
    Some((question.as_str(), line[question.end()..].trim()))
}
