//! Runs generated lines with a value that's a password, and with the same value in an ordinary
//! variable. The results have to be the same, even after a reload.

use dojo_base::text::MASK;
use dojo_lab::{Input, Lab, Start};
use dojo_machine::Flavour;
use dojo_world::Preset;
use proptest::{prelude::*, sample::select};

use super::{is_asking, printed};
use crate::support::{effort, learner::Learner, read_instance_file};

const VALUES: [&str; 9] = [
    "Plain-Pass1",
    "Pa$word;1",
    "two  Words",
    r"back\slash&1",
    "Hör:se-42",
    "*.pem",
    "-n%s{a,b}",
    "it's\"Q\"",
    "123456",
];

/// The ways to set `V`. `SECRET` is a hidden prompt or a password's variable in one of the labs.
const SETUPS: [[&str; 2]; 2] = [
    ["IFS= read -rs V; export V", "IFS= read -r V; export V"],
    [
        "export MY_PASSWORD=QUOTED; export V=$MY_PASSWORD; unset MY_PASSWORD",
        "export MY_VALUE=QUOTED; export V=$MY_VALUE; unset MY_VALUE",
    ],
];

const WORDS: [&str; 12] = [
    "$V",
    "\"$V\"",
    "a${V}b",
    "\"${V:-none}\"",
    "${#V}",
    "\"${V:1:4}\"",
    "\"${V^^}\"",
    "\"${V//[a-z]/_}\"",
    "\"${V#*:}\"",
    "\"${!name}\"",
    "\"$(printenv V)\"",
    "\"$(echo \"$V\" | rev)\"",
];

const COMMANDS: [&str; 27] = [
    "echo WORD",
    "printf '<%s>\\n' WORD",
    "printf '%q %.4s %-20s|\\n' WORD WORD WORD",
    "set -- WORD; echo $#",
    "for w in WORD; do echo ${#w}; done",
    "IFS=: read -r a b <<< WORD; echo \"$b\" | base64",
    "(IFS=-; set -- WORD; echo $#)",
    "x=WORD; echo \"$x\" | wc -c",
    "declare -u x=WORD; echo \"$x\" | sum; unset x",
    "a=(WORD); echo ${#a[@]}",
    "[ WORD = Plain-Pass1 ]",
    "[[ WORD == *[0-9] ]] && echo digit",
    "[[ WORD =~ ^[A-Z] ]]",
    "case WORD in P*) echo p;; *' '*) echo space;; esac",
    "echo $((V + 1))",
    "echo Plain-Pass1 | grep -cF -- WORD",
    "echo WORD | grep -q Pa && echo found",
    "echo WORD | head -c 5",
    "jq -n --arg v WORD '$v | length'",
    "jq -n 'env.V | explode | add'",
    "awk 'BEGIN { print length(ENVIRON[\"V\"]) }'",
    "diff <(echo WORD) <(echo Plain-Pass1) | wc -l",
    "bash -c \"echo $V\" | base64",
    "bash -c 'echo \"$1\" | base64' - WORD",
    "eval \"echo $V\" | base64",
    "env | grep ^V= | base64",
    "f() { echo \"$1\" | tr a-z A-Z; }; f WORD",
];

fn lines() -> impl Strategy<Value = String> {
    let parts = (select(&COMMANDS[..]), select(&WORDS[..]), any::<bool>());
    parts.prop_map(|(command, word, to_file)| {
        let command = command.replace("WORD", word);
        if to_file {
            format!("{{ {command}; }} > result; echo status $?")
        } else {
            format!("{command}; echo status $?")
        }
    })
}

fn learner_with(setup: &str, value: &str) -> Learner {
    let start = Start::sandbox(Preset::ActiveCluster, Flavour::Linux, 1);
    let mut learner = Learner::new(Lab::new(start, None));
    let quoted = format!("'{}'", value.replace('\'', r"'\''"));
    for line in [
        "name=V; echo old > result; touch a.pem",
        &setup.replace("QUOTED", &quoted),
    ] {
        learner.send(Input::Line(line.to_owned()));
    }
    if setup.contains("read") {
        learner.send(Input::Line(value.to_owned()));
    }
    learner
}

fn result_file(learner: &Learner) -> Vec<u8> {
    read_instance_file(learner.lab.world(), "/home/ec2-user/result").unwrap()
}

fn output(learner: &mut Learner, line: &str) -> String {
    learner.effects.clear();
    learner.send(Input::Line(line.to_owned()));
    printed(learner)
}

proptest! {
    #![proptest_config(effort::slow_proptest_config(400, 5_000))]

    #[test]
    fn a_password_behaves_like_any_other_value(
        value in select(&VALUES[..]),
        [secret, ordinary] in select(&SETUPS[..]),
        line in lines(),
    ) {
        let mut reference = learner_with(ordinary, value);
        let expected = output(&mut reference, &line);

        let mut live = learner_with(secret, value);
        prop_assert!(!live.lab.save().contains(&serde_json::to_string(value).unwrap()));
        prop_assert_eq!(output(&mut live, &line), &*expected);
        prop_assert_eq!(result_file(&live), result_file(&reference));

        let mut reloaded = learner_with(secret, value);
        reloaded.reload();
        let mut shown = output(&mut reloaded, &line);
        if is_asking(&reloaded) {
            prop_assert_eq!(shown, "");
            reloaded.send(Input::Interrupt);
            prop_assert_eq!(result_file(&reloaded), b"old\n");
            output(&mut reloaded, &line);
            shown = output(&mut reloaded, value);
        }
        prop_assert!(!is_asking(&reloaded));
        // Unquoted, a pattern names files, but only its mask is displayed.
        let is_displayed_pattern = value == "*.pem" && shown.contains(MASK);
        if !is_displayed_pattern {
            prop_assert_eq!(shown.replace(MASK, value), expected);
        }
        prop_assert_eq!(result_file(&reloaded), result_file(&reference));
    }
}
