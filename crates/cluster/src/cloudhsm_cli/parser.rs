//! Parses a command's words into a [`Request`] and prints help and usage errors.

use dojo_base::{
    arguments::{self, BinName, CommandSpec, EarlyExit},
    console::{Effect, output_with_secrets},
    event::ToolEvent,
    reason::Reason,
    versions::ClientSdk,
};

use super::{Context, PROGRAM, global_options, help, record::CliCommand, request::Request};

/// Parses a command. Returns `None` for `interactive`, which only starts the prompt.
///
/// `name` is `BinName::Hidden` at the interactive prompt, where usage lines omit the program name.
/// `passwords` lists the strings to mask if an error message repeats them.
///
/// # Errors
///
/// Returns an exit status if there's no command to run. In that case, this has already printed the
/// help, the version, a usage error, or a notice that the command isn't simulated.
pub(super) fn parse(
    root: &'static CommandSpec,
    words: &[String],
    name: BinName,
    passwords: &[String],
    context: &mut Context,
) -> Result<Option<Request>, i32> {
    let (global, remaining) = global_options::extract(words)
        .map_err(|exit| print_early_exit(exit, root, words, passwords, context))?;
    let is_interactive = matches!(name, BinName::Hidden);
    if is_interactive && global.has("config") {
        let feature = format!("{} --config", command_name(root, &remaining));
        return Err(report_not_simulated(&feature, context));
    }

    // This encoding has options of its own, so the parser would call the command a mistake.
    if command_name(root, &remaining) == "key generate-file"
        && remaining
            .iter()
            .any(|word| word.trim_start_matches("--encoding=") == "ksp-key-reference")
    {
        return Err(report_not_simulated(
            "the ksp-key-reference encoding for Windows",
            context,
        ));
    }

    let matches = arguments::parse(root, &remaining, name)
        .map_err(|exit| print_early_exit(exit, root, words, passwords, context))?;
    if matches.command() == "interactive" {
        return Ok(None);
    }

    if context.version == ClientSdk::V5_15
        && let Some(feature) = missing_from_5_15(&matches)
    {
        return Err(report_not_simulated(
            &format!("{feature} with version 5.15.0"),
            context,
        ));
    }

    let mut request = Request::new(&matches, context.salt)
        .map_err(|feature| report_not_simulated(&feature, context))?;
    if let Some(id) = global.get("cluster-id") {
        request
            .options
            .insert("cluster-id".to_owned(), id.to_owned());
    }
    Ok(Some(request))
}

/// Names what a command uses from a later release (`docs/reference/cloudhsm-cli-keys.md`). No
/// public source shows how the older release rejects it.
fn missing_from_5_15(matches: &arguments::Matches) -> Option<&'static str> {
    let name = matches.command();
    let (command, _) = CliCommand::find(&name)?;
    let options = matches.path.last()?.options;
    let is_used = |word: &&str| match word.strip_prefix("--") {
        Some(option) => matches.has(option),
        None => {
            name.contains(word)
                || options.iter().any(|option| {
                    option.possible_values.contains(word) && matches.get(option.name) == Some(word)
                })
        }
    };
    command.newer_than_5_15.iter().copied().find(is_used)
}

/// Prints the parser's help text, version, or usage error and returns the exit status.
fn print_early_exit(
    EarlyExit { mut text, status }: EarlyExit,
    root: &CommandSpec,
    words: &[String],
    passwords: &[String],
    context: &mut Context,
) -> i32 {
    if status == 0 {
        if context.version >= ClientSdk::V5_17 {
            text = text.replace(help::REGISTRATION_SERVICE, help::NEWER_SERVICES);
        }
        context.console.print(&text);
        return status;
    }

    let output = output_with_secrets(&text, passwords.iter().map(String::as_str));
    context.console.emit(Effect::PrintError(output));

    // CloudHSM CLI commands are all lowercase, so a capital letter suggests that the user typed a
    // CMU command such as `listUsers`. Report that mistake with a separate rejection reason.
    let has_capitals = words
        .first()
        .is_some_and(|word| word.contains(char::is_uppercase));
    let reason = if has_capitals {
        Reason::WrongCapitals
    } else {
        Reason::Usage
    };
    let command = command_name(root, words);
    context
        .console
        .report(ToolEvent::failed(PROGRAM, &command, reason));
    status
}

/// Shows a notice that a command, option, or attribute isn't simulated. Returns the exit status.
fn report_not_simulated(feature: &str, context: &mut Context) -> i32 {
    context.console.not_simulated(format!(
        "HSM Dojo doesn't simulate {feature} in CloudHSM CLI. Nothing was sent to the cluster."
    ));
    context
        .console
        .report(ToolEvent::failed(PROGRAM, feature, Reason::NotSimulated));
    1
}

/// Returns the leading words that name a command and its subcommands, such as `user create`.
fn command_name(root: &CommandSpec, words: &[String]) -> String {
    let mut command = root;
    let mut names = Vec::new();
    for word in words {
        let Some(subcommand) = command.find(word) else {
            break;
        };
        command = subcommand;
        names.push(subcommand.name);
    }
    names.join(" ")
}
