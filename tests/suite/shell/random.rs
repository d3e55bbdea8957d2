//! Stress tests for the shells and tools, using random and pathological input.
//!
//! Whatever the input, the lab must not panic or hang. Saving and reloading the lab after every
//! input must not change how it behaves.

use dojo_base::{console::Effect, passwords::PasswordMemory, program::FileFailure};
use dojo_lab::{Driver, FIRST_TERMINAL, Input, Lab, Start};
use dojo_machine::Flavour;
use dojo_world::Preset;
use proptest::prelude::*;

use crate::support::{CMU_START_COMMANDS, Terminal, effort, load_lab};

/// The maximum number of ticks to wait for a command before sending Ctrl-C.
const MAX_TICKS: usize = 12;

/// Fragments for building random Bash lines. Repeating an entry makes it more likely to be picked.
const LINUX_WORDS: &[&str] = &[
    "Harbour-Lamp9",
    "--password",
    "'********'",
    "ls",
    "cat",
    "echo",
    "cp",
    "/opt/cloudhsm/etc",
    "*.cfg",
    "client.crt",
    "-l",
    "$HOME",
    "$?",
    "$(ls)",
    "`pwd`",
    "\"$(ls -la)\"",
    "'",
    "\"",
    "\\",
    "|",
    "|",
    ";",
    ";",
    "&&",
    "||",
    "!",
    "&",
    "(",
    ")",
    "{",
    "}",
    ">",
    ">>",
    "<",
    "2>&1",
    "2>",
    "/dev/null",
    "<<no",
    "no",
    "<<<",
    "if",
    "then",
    "else",
    "fi",
    "for x in",
    "for ((i=0;i<2;i++))",
    "a=(1 2)",
    "a[1]+=x",
    "\"${a[@]}\"",
    "${!a[@]}",
    "${a[@]: -1}",
    "declare -A m",
    "m[k]=1",
    "declare -p a",
    "local -i x=a",
    "unset a[0]",
    "trap ls EXIT ERR",
    "set -eo pipefail",
    "getopts a: x -a",
    "hash -r ls",
    "( (ls) )",
    r"$'\cA\0'",
    "command -pv",
    "read -d , -n 2 -a a",
    "mapfile -t a",
    "let 'a[$x]++'",
    "a[1+]=1",
    "<(ls)",
    ">(cat)",
    "grep --line-buffered .",
    "do",
    "done",
    "while",
    "true",
    "false",
    "read x",
    "$x",
    "x=1",
    "x=",
    "cd ..",
    "cd",
    "head",
    "head -1",
    "wc",
    "sort",
    "tee",
    "grep name",
    "yes",
    "sleep 1",
    "exit",
    "sudo",
    "bash",
    "bash -c",
    "history",
    "!!",
    "!$",
    "!:1",
    "!-2:*",
    "$((1+2))",
    "$((",
    "))",
    "${x:-1}",
    "${",
    "f() { ls; }",
    "f",
    "case 1 in 1)",
    ";;",
    "esac",
    "#",
    "~",
    "[",
    "]",
    "test",
    "\t",
    "é",
    "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg",
    "quit",
    "info server 0",
    "less",
    "more",
    "awk 1",
    "awk NF",
    "awk -F= 1",
    "sed p",
    "sed -n 1p",
    "sed 1d",
    "jq .",
    "jq -c .[]",
    "jq -n 1",
    "find",
    "find . -name '*.cfg'",
    "xargs",
    "xargs -n 1 echo",
    "cut -d= -f2",
    "cut -c 1",
    "tr a b",
    "tr -d a",
    "printf %s",
    "xxd",
    "xxd -r",
    "od -c",
    "paste - -",
    "column -t",
    "mktemp",
    "stat -c %a",
    "basename",
    "file",
];

/// Fragments for building random cmd and PowerShell lines.
const WINDOWS_WORDS: &[&str] = &[
    "Harbour-Lamp9",
    "set PASSWORD=Kiyomizu7",
    "dir",
    "type",
    "echo",
    "copy",
    "cd",
    "..",
    "C:\\ProgramData\\Amazon\\CloudHSM",
    "%USERPROFILE%",
    "%ERRORLEVEL%",
    "%",
    "\"",
    "|",
    "&",
    "&&",
    "||",
    "(",
    ")",
    ">",
    ">>",
    "<",
    "2>&1",
    "nul",
    "^",
    "if exist",
    "if errorlevel 1",
    "else",
    "for %i in",
    "do",
    "set x=1",
    "set",
    "goto",
    ":no",
    "@echo off",
    "more",
    "sort",
    "find",
    "findstr name",
    "ver",
    "exit",
    "exit /b",
    "powershell",
    "ls",
    "&",
    "$env:USERPROFILE",
    "cls",
    "pause",
    "call",
    "call :no",
    "configure.exe",
    "cmd /v:on /c",
    "%CD%%CD%",
    "for /r %i in (*)",
    "for /d %i in (*)",
    "/?",
    "find /c /v \"\"",
    "findstr /ni name",
    "timeout 1",
    "ls env:",
    "-rf",
    "$x += 1",
];

/// Realistic sequences of input on Linux. Each `§` is replaced with a random string.
const LINUX_SESSIONS: &[&[&str]] = &[
    &["echo '§' > a", "printf '\\377%s' '§' >> b", "sha256sum a b"],
    &[
        "export TEAM='§'",
        "g() { echo \"$TEAM\" '§'; }",
        "alias h='g §'",
        "h",
        "history",
    ],
    &[
        "cat > s.sh <<'EOF'",
        "echo '§'; sleep 1",
        "read -s -p '§' x",
        "echo \"$x\"",
        "EOF",
        "bash s.sh",
        "§",
    ],
    &[
        "sed 's/^/§/' | awk '{ s = s $0; n += NR / 3 } END { print s, n }' | sort | tee -a a",
        "§",
        "§",
        "^D",
    ],
    &[
        "jq -R --arg a '§' '. + $a' | grep -v 'x§' | xargs echo",
        "§",
        "^D",
    ],
    &[
        "for x in '§' b",
        "do y=$(sleep 1; echo \"$x\"); echo \"$y\"",
        "done | tr a b",
    ],
    &["vi a", "§", "^D", "cat a"],
    &["nano /etc/passwd", "§", "^D", "^C"],
    &["touch '§'", "rm -i '§' a", "n", "y"],
    &["yes '§' | head -100 | less", " ", "q"],
    &["su", "§"],
    &["sudo -i", "x='§'", "echo $x", "exit"],
    &[
        "openssl ecparam -genkey -name prime256v1 -noout -out k",
        "openssl pkey -in k -aes256 -out p",
        "§",
        "§",
        "openssl dgst -sha256 -sign p | base64",
        "§",
        "§",
        "^D",
    ],
    &[
        CMU_START_COMMANDS[0],
        "loginHSM CO § §",
        "loginHSM CO admin co12345",
        "createUser CU § -hpswd",
        "§",
        "§",
        "y",
        "I",
        "A",
        "quit",
    ],
    &[
        CMU_START_COMMANDS[0],
        "changePswd CU § §",
        "y",
        "R",
        "A",
        "deleteUser CU §",
        "^C",
    ],
    &[
        "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg <<EOF \
         | tee a",
        "loginHSM CO admin co12345",
        "createUser CU bob §",
        "y",
        "EOF",
    ],
    &[
        "/opt/cloudhsm/bin/cloudhsm-cli interactive",
        "login --username '§' --role admin",
        "§",
        "login --username admin --role admin --password co12345",
        "user create --username '§' --role admin",
        "§",
        "§",
        "quit",
    ],
    &[
        "export CLOUDHSM_ROLE=admin CLOUDHSM_PIN='§:§'",
        "/opt/cloudhsm/bin/cloudhsm-cli user delete --username a --role admin",
    ],
];

/// Realistic sequences of input on Windows. Each `§` is replaced with a random string.
const WINDOWS_SESSIONS: &[&[&str]] = &[
    &["echo §> a", "type a"],
    &["set TEAM=§", "set /p x=§", "§", "echo %TEAM% %x%"],
    &["(", "echo §", "timeout 1", ") | sort"],
    &[
        "notepad s.bat",
        "echo § & pause & echo %1",
        "^D",
        "s.bat §",
        "",
    ],
    &[
        "powershell",
        "$x = '§'",
        "$x | Set-Content a",
        "Get-Content a",
        "exit",
    ],
    &[CMU_START_COMMANDS[1], "loginHSM CO § -hpswd", "§", "quit"],
];

/// Generates a mix of random lines, control keys, and complete or truncated sessions.
fn input_lines(
    words: &'static [&str],
    sessions: &'static [&[&str]],
) -> impl Strategy<Value = Vec<String>> {
    let line = prop::collection::vec(prop::sample::select(words), 1..9)
        .prop_map(|words| vec![words.join(" ")]);
    let key = prop::sample::select(&["^C", "^D"]).prop_map(|key| vec![key.to_owned()]);
    let text = prop_oneof![3 => "[A-Z][a-z]{6}[0-9]", 1 => "[ -~é🔑]{0,12}"];
    let session =
        (prop::sample::select(sessions), text, 1..30_usize).prop_map(|(lines, text, max_lines)| {
            lines
                .iter()
                .take(max_lines)
                .map(|line| line.replace('§', &text))
                .collect()
        });

    prop::collection::vec(prop_oneof![6 => line, 1 => key, 5 => session], 1..10)
        .prop_map(|groups| groups.concat())
}

/// Enters `line` and sends ticks until the command finishes, interrupting it after [`MAX_TICKS`].
/// Calls `after_input` after every input, including ticks.
///
/// If an editor is open, `line` replaces its text, and `^D` saves the file.
fn enter(lab: &mut Lab, line: &str, mut after_input: impl FnMut(&mut Lab)) -> Vec<Effect> {
    let input = match (line, lab.editing(FIRST_TERMINAL)) {
        ("^C", _) => Input::Interrupt,
        ("^D", None) => Input::EndOfInput,
        ("^D", Some(editing)) => {
            Input::File(editing.draft.map(String::into_bytes).ok_or(FileFailure))
        }
        (_, None) => Input::Line(line.to_owned()),
        (_, Some(_)) => {
            lab.store_draft(FIRST_TERMINAL, line.to_owned());
            Input::Tick
        }
    };

    let mut effects = Vec::new();
    let mut driver = Driver::new(lab.world().clock, FIRST_TERMINAL, input);
    // The two extra iterations are for the line itself and the interrupt.
    for ticks in 0..MAX_TICKS + 2 {
        let Some(more) = driver.step(lab) else { break };
        effects.extend(more);
        after_input(lab);
        if ticks == MAX_TICKS
            && let Some(due) = driver.due()
        {
            driver.send(due, Input::Interrupt);
        }
    }
    effects
}

/// Enters `lines` in two labs, reloading one of them after every input, and checks that they never
/// diverge.
fn check_reloads(flavour: Flavour, lines: Vec<String>) -> Result<(), TestCaseError> {
    let mut original = Terminal::new(Start::sandbox(Preset::ThreeHsms, flavour, 1)).lab;
    let mut reloaded = original.clone();
    // The text of a password is the one thing that isn't saved.
    let passwords = PasswordMemory::default();
    reloaded.set_password_memory(passwords.clone());
    for line in lines {
        let reload = |lab: &mut Lab| {
            *lab = load_lab(&lab.save()).unwrap();
            lab.set_password_memory(passwords.clone());
        };
        prop_assert_eq!(
            enter(&mut original, &line, |_| {}),
            enter(&mut reloaded, &line, reload),
            "{}",
            line
        );

        // Comparing only the saved text would miss anything that saving drops or alters.
        prop_assert_eq!(original.world(), reloaded.world(), "{}", line);
        prop_assert_eq!(
            original.session(FIRST_TERMINAL),
            reloaded.session(FIRST_TERMINAL),
            "{}",
            line
        );
        prop_assert_eq!(original.save(), reloaded.save(), "{}", line);
    }
    Ok(())
}

#[test]
fn sessions_are_unaffected_by_reloads() {
    for (flavour, sessions) in [
        (Flavour::Linux, LINUX_SESSIONS),
        (Flavour::Windows, WINDOWS_SESSIONS),
    ] {
        for session in sessions {
            let lines = session
                .iter()
                .map(|line| line.replace('§', "Kiyomizu7"))
                .collect();
            check_reloads(flavour, lines).unwrap();
        }
    }
}

proptest! {
    #![proptest_config(effort::slow_proptest_config(60, 1_000))]

    #[test]
    fn random_bash_input_is_unaffected_by_reloads(
        lines in input_lines(LINUX_WORDS, LINUX_SESSIONS),
    ) {
        check_reloads(Flavour::Linux, lines)?;
    }

    #[test]
    fn random_cmd_input_is_unaffected_by_reloads(
        lines in input_lines(WINDOWS_WORDS, WINDOWS_SESSIONS),
    ) {
        check_reloads(Flavour::Windows, lines)?;
    }
}

#[test]
fn bash_survives_deep_nesting_and_huge_expansions() {
    for line in [
        "(".repeat(3000),
        "$(".repeat(3000),
        "{ ".repeat(500),
        "if ".repeat(500),
        "\"$(echo ".repeat(300),
        "${x:-".repeat(500) + &"}".repeat(500),
        "echo $((".to_owned() + &"(".repeat(500),
        "echo {1..100000} | wc -w".to_owned(),
        "echo {1..999}{1..999}{1..999} > no".to_owned(),
    ] {
        assert_shell_recovers(Flavour::Linux, &line);
    }
}

#[test]
fn heavy_bash_survives_runaway_commands() {
    for line in [
        "yes | head -3".to_owned(),
        "yes".to_owned(),
        "yes > no".to_owned(),
        "f() { f; }; f".to_owned(),
        "f() { f | f; }; f".to_owned(),
        "while true; do :; done".to_owned(),
        "x=1; while true; do x=$x$x; done".to_owned(),
        "echo 'bash ./a' > a; bash a".to_owned(),
        "a".repeat(4000),
        "x=$(cat <<  ".to_owned(),
        "echo ${x<<e}${".to_owned(),
        format!("echo $(({}1))", "- ".repeat(900)),
        format!("echo $(({}1))", "1?1:".repeat(900)),
        "x=1; for i in {1..20}; do x=\"$x+$x\"; done; echo $(($x))".to_owned(),
        "a='fi;'; b='if :;then : fi fi;'; for i in {1..10}; do a=$a$a; b=$b$b; done; \
         eval \"$b:;$a\""
            .to_owned(),
        "x=$(printf '%131072s' a); x=${x// /aaaa}; x=${x//a/$x}".to_owned(),
        "x=abc; while true; do x+=$x; done".to_owned(),
        "echo '. ./f' > f; . ./f".to_owned(),
        "f='eval \"$f\"'; eval \"$f\"".to_owned(),
        "echo {1..9..4294967296}".to_owned(),
        "echo 'cat <<no ${ x' > a; echo '}' >> a; bash a".to_owned(),
        "jq -n 'reduce range(20000) as $i (0; [.]) | length'".to_owned(),
        "jq -n 'null | setpath([range(10000) | \"a\"]; 1) | length'".to_owned(),
        format!("awk 'BEGIN {{print 1{}}}'", "+1".repeat(1900)),
        format!("awk 'BEGIN {{print 1{}}}'", "+1".repeat(299)),
        "awk 'BEGIN {while (1) x = x x \"a\"}'".to_owned(),
        "yes | head -c 2200000 | xxd | wc -c".to_owned(),
    ] {
        assert_shell_recovers(Flavour::Linux, &line);
    }
}

#[test]
fn bash_survives_malformed_here_documents() {
    for script in [
        r"$(cat <<E\n)",
        r"$(cat <<E)\nE",
        r"$(cat <<E$[((",
        r"$(cat <<E((\n)",
        r"cat <<\'\' a",
        r"cat << @(\nE\n)${\n}",
        r#"cat <<E "\n$(${x}"#,
    ] {
        assert_shell_recovers(Flavour::Linux, &format!("bash -c $'{script}'"));
    }
}

#[test]
fn cmd_survives_deep_nesting_and_runaway_commands() {
    for line in [
        "(".repeat(3000),
        "if 1==1 ".repeat(500),
        format!("cmd /v:on /c \"set c={}& !c!!c!ver\"", "call ".repeat(790)),
        "start ".repeat(600) + "ver",
        "for /l %i in (1,0,2) do @ver".to_owned(),
        "cmd /v:on /c \"set x=x& for /l %i in (1,1,40) do @set x=!x!!x!\"".to_owned(),
    ] {
        assert_shell_recovers(Flavour::Windows, &line);
    }
}

/// Runs `line`, presses Ctrl-C, and asserts that the shell can still run another command.
fn assert_shell_recovers(flavour: Flavour, line: &str) {
    let mut lab = Lab::new(Start::sandbox(Preset::Activation, flavour, 1), None);
    enter(&mut lab, line, |_| {});
    enter(&mut lab, "^C", |_| {});

    let effects = enter(&mut lab, "echo still here", |_| {});
    let responded = effects
        .iter()
        .any(|effect| matches!(effect, Effect::Print(text) if text.plain().contains("still here")));
    assert!(
        responded,
        "the shell didn't recover from {line:.60}: {effects:?}"
    );
}
