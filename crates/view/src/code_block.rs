//! Prepares a lesson's code blocks for display and for inserting into the terminal.

use dojo_machine::Flavour;

/// The number of characters that fit on one line of a code block in the lesson pane.
const LINE_WIDTH: usize = 56;

const INDENT: &str = "  ";

/// The programs whose command lines can be broken. They run only in a shell. The HSM tools have no
/// continuation character, and the commands that start them must match AWS's documentation.
const BREAKABLE_PROGRAMS: [&str; 3] = ["aws", "openssl", "pkcs11-tool"];

/// Marks a line as input in a block that also shows the command's output.
const TRANSCRIPT_PROMPT: &str = "$ ";

/// Breaks each long shell command in `code` before its options, using the continuation character of
/// the shell on `flavour`. The result means the same to that shell as `code` does.
pub fn break_long_commands(code: &str, flavour: Flavour) -> String {
    // The lines of a here-document or script are data, so they have to stay as they are.
    if code.contains("<<") {
        return code.to_owned();
    }
    let lines: Vec<_> = code.lines().map(|line| break_line(line, flavour)).collect();
    lines.join("\n")
}

/// Returns `true` if `code` is a single line that's likely to wrap on screen.
pub fn is_long_line(code: &str) -> bool {
    !code.contains('\n') && code.chars().count() > LINE_WIDTH
}

/// Returns the lines that a learner would type to run `code`. If the block shows a command with its
/// output, only the command is returned.
pub fn input_lines(code: &str) -> Vec<String> {
    let commands: Vec<_> = code
        .lines()
        .filter_map(|line| line.strip_prefix(TRANSCRIPT_PROMPT))
        .map(str::to_owned)
        .collect();
    if commands.is_empty() {
        code.lines().map(str::to_owned).collect()
    } else {
        commands
    }
}

fn break_line(line: &str, flavour: Flavour) -> String {
    let program = line.split(' ').next().unwrap_or_default();
    if !is_long_line(line) || !BREAKABLE_PROGRAMS.contains(&program) {
        return line.to_owned();
    }

    let continuation = match flavour {
        Flavour::Linux => " \\\n",
        Flavour::Windows => " ^\n",
    };
    let mut rows: Vec<String> = Vec::new();
    for piece in split_before_options(line) {
        match rows.last_mut() {
            Some(row) if row.len() + piece.len() + continuation.len() <= LINE_WIDTH => {
                row.push(' ');
                row.push_str(piece);
            }
            Some(_) => rows.push(format!("{INDENT}{piece}")),
            None => rows.push(piece.to_owned()),
        }
    }
    rows.join(continuation)
}

/// Splits a command line at each unquoted space that comes before an option. The spaces are
/// dropped.
fn split_before_options(line: &str) -> Vec<&str> {
    let mut pieces = Vec::new();
    let mut start = 0;
    let mut open_quote = None;
    let mut is_escaped = false;
    for (index, character) in line.char_indices() {
        match (open_quote, character) {
            _ if is_escaped => is_escaped = false,
            (None | Some('"'), '\\') => is_escaped = true,
            (None, '\'' | '"') => open_quote = Some(character),
            (Some(quote), _) if quote == character => open_quote = None,
            // The rest of the line is a comment, where a continuation character has no effect.
            (None, '#') => break,
            (None, ' ') if line[index + 1..].starts_with('-') => {
                pieces.push(&line[start..index]);
                start = index + 1;
            }
            _ => {}
        }
    }
    pieces.push(&line[start..]);
    pieces
}

#[cfg(test)]
mod tests {
    use super::*;

    const DESCRIBE: &str = "aws cloudhsmv2 describe-clusters \
        --filters clusterIds=cluster-abcdefghijk \
        --query \"Clusters[] -x\" --output text > cluster.csr";

    #[test]
    fn long_commands_are_broken_before_unquoted_options() {
        assert_eq!(
            break_long_commands(DESCRIBE, Flavour::Linux),
            "aws cloudhsmv2 describe-clusters \\\n  --filters clusterIds=cluster-abcdefghijk \\\n  \
             --query \"Clusters[] -x\" --output text > cluster.csr"
        );
    }

    #[test]
    fn windows_commands_continue_with_a_caret() {
        let broken = break_long_commands(DESCRIBE, Flavour::Windows);
        assert!(broken.starts_with("aws cloudhsmv2 describe-clusters ^\n  --filters"));
    }

    #[test]
    fn other_code_is_unchanged() {
        for code in [
            "aws cloudhsmv2 describe-clusters --output text",
            "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg",
            "user create --username alice --role crypto-user --password password1 \
             --approval a.token",
            "openssl version # prints the version of the library and the program -not an option",
            &format!("cat <<'EOF'\n{DESCRIBE}\nEOF"),
        ] {
            assert_eq!(break_long_commands(code, Flavour::Linux), code);
        }
    }

    #[test]
    fn only_the_commands_in_a_transcript_are_input() {
        assert_eq!(input_lines("$ ls\nca.key\n$ pwd\n/"), ["ls", "pwd"]);
        assert_eq!(input_lines("ls\n\npwd"), ["ls", "", "pwd"]);
    }
}
