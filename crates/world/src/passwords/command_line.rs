//! Finds the passwords in a shell command.

use dojo_base::passwords::TypedPassword;
use dojo_machine::Syntax;

use super::{
    positions::{self, Prompts},
    words::{self, Input, Letter},
};

/// The words that can come before a command's name.
const PREFIXES: [&str; 12] = [
    "!", "builtin", "command", "do", "elif", "else", "if", "sudo", "then", "until", "while", "{",
];

/// Programs whose arguments are only text to them, such as a pattern or a line for a file.
const TEXT_PROGRAMS: [&str; 13] = [
    "[",
    "[[",
    "awk",
    "case",
    "echo",
    "find",
    "findstr",
    "grep",
    "jq",
    "printf",
    "sed",
    "test",
    "write-output",
];

/// Programs that run a command that's given as one argument.
const COMMAND_RUNNERS: [&str; 10] = [
    "alias",
    "bash",
    "cmd",
    "eval",
    "powershell",
    "sh",
    "ssh",
    "su",
    "trap",
    "watch",
];

/// How deeply commands in arguments are followed.
const DEPTH_MAX: usize = 4;

/// Returns the passwords in `command`, in order. Quotes and expansions aren't part of a password,
/// so they divide one into pieces.
pub(crate) fn find(command: &str, syntax: Syntax) -> Vec<TypedPassword> {
    let mut letters = Vec::new();
    collect(&words::letters(command), syntax, DEPTH_MAX, &mut letters);
    letters.sort_by_key(|letter| letter.start);
    letters.dedup_by_key(|letter| letter.start);

    let mut passwords: Vec<TypedPassword> = Vec::new();
    for letter in letters {
        match passwords.last_mut() {
            Some(last) if last.range.end == letter.start => {
                last.range.end = letter.end;
                last.text.push(letter.character);
            }
            _ => passwords.push(TypedPassword {
                range: letter.start..letter.end,
                text: letter.character.into(),
            }),
        }
    }
    passwords
}

/// Adds the letters of `text` that belong to a password to `found`.
fn collect(text: &[Letter], syntax: Syntax, depth: usize, found: &mut Vec<Letter>) {
    let scan = words::scan(text, syntax);
    for input in scan.inputs.iter().filter(|_| depth > 0) {
        collect(&input.text, syntax, depth - 1, found);
        collect_answers(input, found);
    }
    for command in scan.commands {
        let words: Vec<String> = command.iter().map(|word| words::text(word)).collect();
        let is_one_of = |word: &String, names: &[&str]| {
            let name = word.rsplit(['/', '\\']).next().unwrap_or_default();
            names.contains(&name.to_ascii_lowercase().trim_end_matches(".exe"))
        };
        let program = words
            .iter()
            .position(|word| !PREFIXES.contains(&word.as_str()) && !word.contains('='));
        // The scanner divides `[[ a && b ]]` like two commands.
        let ends_test = words.last().is_some_and(|word| word == "]]");
        let end = program.filter(|index| ends_test || is_one_of(&words[*index], &TEXT_PROGRAMS));

        let runner = words
            .iter()
            .position(|word| is_one_of(word, &COMMAND_RUNNERS));

        for password in positions::shell_passwords(&words[..end.unwrap_or(words.len())]) {
            let is_its_word =
                |word: &String| (word.as_bytes().as_ptr_range()).contains(&password.as_ptr());
            let Some(index) = words.iter().position(is_its_word) else {
                continue;
            };
            let word = &command[index];
            let mut start = word.len() - password.chars().count();
            let is_nested = runner.is_some_and(|runner| runner < index) && password.contains(' ');
            if is_nested && start > 0 {
                continue;
            }
            // A program takes a word that starts with a dash for an option.
            if start == 0 && password.starts_with('-') {
                start = if password == "-h" { word.len() } else { 1 };
            }
            found.extend(word[start..].iter().filter(|letter| letter.is_literal));
            // cmd's `set` takes the rest of the command as the value.
            if syntax == Syntax::Cmd && words[0].eq_ignore_ascii_case("set") {
                let rest = command[index + 1..].iter().flatten();
                found.extend(rest.filter(|letter| letter.is_literal));
            }
        }

        if let Some(runner) = runner.filter(|_| end.is_none() && depth > 0) {
            for argument in &command[runner + 1..] {
                let equals = argument.iter().position(|letter| letter.character == '=');
                let name_end = equals.filter(|_| words[runner] == "alias");
                let nested = &argument[name_end.map_or(0, |index| index + 1)..];
                collect(nested, syntax, depth - 1, found);
            }
        }
    }
}

/// Adds the letters of the lines in `input` that answer a hidden prompt. A tool's command is never
/// an answer, because the command before it may fail without prompting.
fn collect_answers(input: &Input, found: &mut Vec<Letter>) {
    let reader: Vec<_> = input.reader.iter().map(|word| words::text(word)).collect();
    let mut prompts = Prompts::of_shell_command(&reader);
    for line in input.lines() {
        let text = words::text(&line);
        if prompts.count == 0 || positions::is_tool_command(&text) {
            let words: Vec<_> = text.split_whitespace().map(str::to_owned).collect();
            prompts = Prompts::of_tool_command(&words);
            continue;
        }
        prompts.count -= 1;
        let colon = line.iter().position(|letter| letter.character == ':');
        let start = colon.filter(|_| prompts.is_pin).map_or(0, |at| at + 1);
        found.extend(line[start..].iter().filter(|letter| letter.is_literal));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Checks that the passwords in each case are exactly the text between guillemets.
    fn check(syntax: Syntax, cases: &[&str]) {
        for case in cases {
            let command = case.replace(['«', '»'], "");
            let mut marked = command.clone();
            for TypedPassword { range, .. } in find(&command, syntax).into_iter().rev() {
                marked.insert(range.end, '»');
                marked.insert(range.start, '«');
            }
            assert_eq!(marked, *case);
            assert!(
                marked == command || crate::may_hold_password(&command),
                "{case}"
            );
        }
    }

    #[test]
    fn bash_passwords_are_found_by_position() {
        check(
            Syntax::Bash,
            &[
                "cli login --password «pw» --role admin",
                "cli login --password=«pw»;ls",
                "$CLI user create --password '«p w$x»' >out 2>&1",
                r#"cli --password "«Pa»$$«w0»${x:-y}«rd»$name«-1»""#,
                r#"cli --password «a\ b\!c»"#,
                r#"cli --password "«a»!«b»" --password «a!»"#,
                "cli --password \\\n  «pw»",
                "cli --password '«unclosed»",
                "cli --password -«pw» --password #«pw»",
                "export A=b CLOUDHSM_PIN=alice:«p:w» n3fips_password=\"$u:«pw»\"",
                "sudo DESTINATION_CLOUDHSM_PIN=«no-colon» cli",
                "CLOUDHSM_PIN=a:«pw» echo CLOUDHSM_PIN=a:text",
                "x=$(CLOUDHSM_PIN=a:«pw» cli `cli --password «two»`)",
                "sudo bash -c 'CLOUDHSM_PIN=a:«pw» cli --password \"«two»\"'",
                "alias hsm='CLOUDHSM_PIN=a:«pw» cli'",
                "watch cli --password '«p w»'",
                "openssl rsa -passin pass:«pw» -passout 'pass:«p w»' -in pass:name",
                "pkcs11-tool --pin alice:«pw» -lp bob:«two»",
                "aws kms update-custom-key-store --key-store-password «pw»",
                "AWS_SECRET_ACCESS_KEY=«pw» aws configure set dev.aws_secret_access_key «two»",
                "loginHSM CO admin «pw»",
                "changePswd CO admin «pw»",
                "createUser CU bob «pw»",
                "cloudhsm-cli interactive <<EOF\nlogin --password «pw»\nEOF",
                "$CLI interactive <<EOF | tail -1\nlogin --password «pw»\nEOF",
                "cat <<EOF | hsm interactive\nlogin --password «pw»\nEOF",
                "ADMIN_PASSWORD=«pw» passphrase='«p w»' PASSWORD_FILE=name cli",
                "case $1 in a) cli --password «pw»;; esac",
                "cli --password «a»{«b»,«c»}",
                "cat >f <<'EOF'\nit's --password text\nEOF\ncli --password «pw»",
                "ls # it's\ncli --password «pw» more",
            ],
        );
    }

    #[test]
    fn here_strings_and_answers_to_hidden_prompts_are_found() {
        check(
            Syntax::Bash,
            &[
                "cli interactive <<< 'login --password «pw»\nuser create --password «two»'",
                "cat <<< \"login --password «pw»\" | cli interactive",
                r"cli interactive <<< $'login --role admin\n«abc»\nuser list'",
                "cli interactive <<EOF\nlogin --role admin\n«p;w >\\$x»$y\nnotes\nEOF",
                "cli interactive <<'EOF'\nuser create\n«it's $x»\n«it's $x»\nEOF\nls",
                "cli interactive <<-EOF\n\tcluster activate\n\t«pw»\n\tEOF",
                "cli interactive <<EOF\nlogin\nuser list\nnotes\nEOF",
                "$CLI user create --role admin <<EOF\n«pw»\n«pw»\nEOF",
                "cmu a.cfg <<EOF\nloginHSM CO a -hpswd\n«pw»\nchangePswd CO a -hpswd\n«b»\n«b»\ny\nEOF",
                "openssl pkey -in a.key -passin stdin <<< «pw»",
                "pkcs11-tool --login <<< alice:«pw»",
            ],
        );
    }

    #[test]
    fn other_bash_text_is_left_alone() {
        check(
            Syntax::Bash,
            &[
                "cli login --password \"$PASSWORD\" --role admin",
                "cli login --password --role admin",
                "cli login --password -h",
                "cli login --password <NewPassword>",
                "export CLOUDHSM_PIN=\"${NAME:-admin}:$password\"",
                "export CLOUDHSM_PIN=alice:$(cat password.txt)",
                "export CLOUDHSM_PIN CLOUDHSM_ROLE",
                "unset CLOUDHSM_PIN CLOUDHSM_ROLE",
                "echo 'cli --password text' --password text >> script.sh",
                "openssl rsa -passin env:PASS -passout file:pass.txt",
                "mkdir -p Password1",
                "read user login <<< 'a b'",
                "cat <<< 'login --password text' >notes",
                "bash <<EOF\ncloudhsm-cli login --role admin\necho done\nEOF",
                "if [ \"$1\" = --password ]; then :; fi",
                "[[ -n $1 && $1 == CLOUDHSM_PIN=a:* ]] || test $1 = --password=b",
                "case $1 in -p) ;; --password=*|-q) ;;\nCLOUDHSM_PIN=*) ;; esac",
                "for u in a; do printf 'CLOUDHSM_PIN=%s:%s' $u text; done",
                "{ printf 'MY_PASSWORD=%s' text; }",
                "cat <<EOF | sudo tee script.sh\ncli --password text\nEOF",
            ],
        );
    }

    #[test]
    fn windows_passwords_are_found_by_position() {
        check(
            Syntax::Cmd,
            &[
                r#""C:\Program Files\cloudhsm-cli.exe" login --password «it's(^&)» & dir"#,
                "set cloudhsm_pin=alice:«two» «words»",
                "set \"CLOUDHSM_PIN=%USER%:«p&w»\"",
                "setx CLOUDHSM_PIN alice:«pw»",
                "cli --password %PASSWORD%",
            ],
        );
        check(
            Syntax::PowerShell,
            &[
                "$env:CLOUDHSM_PIN = \"alice:«p`$w»\"",
                "$Env:CLOUDHSM_PIN='alice:«p$w»'; dir",
                "& 'C:\\cli.exe' login --password «p\\w»",
                "$env:CLOUDHSM_PIN = \"alice:$password\"",
            ],
        );
    }
}
