//! Placeholders and passwords.

use dojo_lab::run_blocking;
use dojo_machine::Flavour;
use dojo_rehearsal::{Action, Launch, Rehearsal, Report, Status, Verdict};
use dojo_world::Preset;

use crate::{block, open, rehearse, rehearse_bash, set, statuses, transcript, world};

#[test]
fn only_real_placeholders_are_requested() {
    let source = block(
        "A=1; read -r B\necho <team name> {{TICKET}} $TEAM_NAME ${OWNER} $A $B $HOME ${C:-x} # <d>\n\
         jq '$e' <in >out\ncat <<'END'\n$F <g>1</g>\nEND\necho <cluster ID> <Var name=\"site\"/>",
    );
    let rehearsal = open(&source, world(Preset::Single, Flavour::Linux), &[]);
    let names: Vec<_> = rehearsal
        .missing_values([0])
        .iter()
        .map(|it| &it.name)
        .collect();
    assert_eq!(names, ["team name", "TICKET", "OWNER", "site"]);
}

#[test]
fn a_quoted_value_stays_text() {
    let value = "it's \"$(id)\"!";
    let rehearsal = rehearse(
        &block("echo \"<x>\" '<x>' \"$X\""),
        Preset::Single,
        &[("x", value)],
    );
    assert!(transcript(&rehearsal).ends_with(&format!("\n{value} {value} {value}\n")));
}

#[test]
fn passwords_stay_out_of_everything_that_is_kept() {
    let source = block("cat <db password>\nloginHSM CO admin <x>");
    let rehearsal = rehearse(
        &source,
        Preset::Single,
        &[("db password", "Hidden'1"), ("x", "Hidden-2")],
    );
    assert_eq!(statuses(&rehearsal), [Status::Inconclusive]);
    for text in [
        transcript(&rehearsal),
        Report::of(&rehearsal).to_markdown("a", "b"),
        rehearsal.corrected_markdown(),
        format!("{:?}", rehearsal.to_save().plan),
    ] {
        assert!(!text.contains("Hidden"), "{text}");
    }
}

#[test]
fn changing_a_value_undoes_the_steps_that_used_it() {
    let mut rehearsal = rehearse(
        &["pwd", "echo <x>", "pwd"].map(block).concat(),
        Preset::Single,
        &[("x", "1")],
    );
    set(&mut rehearsal, "x", "2");
    assert_eq!(
        statuses(&rehearsal),
        [Status::Ran, Status::ToDo, Status::ToDo]
    );
}

#[test]
fn the_report_escapes_the_documents_markup() {
    let rehearsal = rehearse(
        &block("echo '<team>'"),
        Preset::Single,
        &[("team", "See <img src=x> and `![a](b)`")],
    );
    let report = Report::of(&rehearsal).to_markdown("a", "b");
    assert!(
        report.contains(r"See \<img src=x\> and !\[a\](b)"),
        "{report}"
    );
}

#[test]
fn the_lab_supplies_what_the_reader_need_not_choose() {
    for code in [
        "aws cloudhsmv2 create-hsm --cluster-id [TARGET] --availability-zone <where>",
        "aws cloudhsmv2 describe-clusters --filters clusterIds=YOUR_CLUSTER_ID --region [REGION]",
        "sudo /opt/cloudhsm/bin/configure-cli -a <HSM IP addresses>",
        "login --username <me> --role admin --password co12345\n\
         user create --username <new-hire> --role crypto-user --password Own-Passw0rd",
        "login --username alice --role crypto-user --password password1\n\
         key generate-symmetric aes --label <x> --key-length-bytes 32\n\
         key delete --filter key-reference=<y>",
    ] {
        let rehearsal = rehearse(&block(code), Preset::ActiveCluster, &[]);
        assert_eq!(
            statuses(&rehearsal),
            [Status::Ran],
            "{}",
            transcript(&rehearsal)
        );
    }
}

#[test]
fn position_decides_what_is_requested_and_what_is_secret() {
    let source = block(
        "docker run <image> <count>\nsleep <count>\nexport A=b CLOUDHSM_PIN=<both>\n\
         export CLOUDHSM_PIN=<who>:<what>\necho <adminPin> <ADMINPW> <pat.token> \"[INFO] ok\"\n\
         aws ec2 describe-vpcs --query '[ID]' | tr [A-Z] x\n[ -f a ] && echo ${A[KEY]}",
    );
    let rehearsal = open(&source, world(Preset::Single, Flavour::Linux), &[]);
    let missing = rehearsal.missing_values([0]);
    let found: Vec<_> = missing.iter().map(|it| (&*it.name, it.is_secret)).collect();
    assert_eq!(
        found,
        [
            ("count", false),
            ("both", true),
            ("what", true),
            ("adminPin", true),
            ("ADMINPW", true)
        ]
    );
}

const LIST_KEYS: &str = "#!/bin/bash\nset -e\nexport CLOUDHSM_ROLE=crypto-user\n\n\
    : \"${CLOUDHSM_PIN:?}\"\n/opt/cloudhsm/bin/cloudhsm-cli key list\n";

fn set_environment(rehearsal: &mut Rehearsal, variables: &[(&str, &str)]) {
    let mut launch = Launch::default();
    for (name, value) in variables {
        launch.environment.insert((*name).into(), (*value).into());
    }
    rehearsal.set_launch(launch).unwrap();
}

#[test]
fn a_value_reaches_the_programs_that_a_script_starts() {
    let rehearsal = rehearse_bash(LIST_KEYS, &["CLOUDHSM_PIN=app:Made-up-1"]);
    let report = Report::of(&rehearsal);
    let text = report.to_markdown("a", "b") + &transcript(&rehearsal);
    assert_eq!(report.verdict().0, Verdict::Succeeded, "{text}");
    assert!(!text.contains("Made-up-1"), "{text}");
}

#[test]
fn a_value_does_not_replace_the_shells_own_variable() {
    let rehearsal = rehearse_bash("#!/bin/bash\necho {{HOME}} $HOME\n", &["HOME=mine"]);
    assert!(transcript(&rehearsal).contains("\nmine /home/ec2-user\n"));
}

#[test]
fn a_changed_or_cleared_value_leaves_nothing_behind() {
    let source = "#!/bin/bash\nenv | grep ^TEAM || echo unset\n\necho $TEAM\n";
    let first_step = |rehearsal: &Rehearsal| {
        let mut rehearsal = rehearsal.clone();
        rehearsal.rewind(0);
        run_blocking(dojo_jobs::run, async |runner| {
            rehearsal.advance(Action::Run, runner).await.unwrap();
        });
        transcript(&rehearsal).lines().last().unwrap().to_owned()
    };
    for starts_in_environment in [false, true] {
        let mut rehearsal = rehearse_bash(source, &["TEAM=a"]);
        if starts_in_environment {
            set_environment(&mut rehearsal, &[("TEAM", "a")]);
        }
        assert_eq!(first_step(&rehearsal), "TEAM=a");
        set(&mut rehearsal, "TEAM", "b");
        assert_eq!(first_step(&rehearsal), "TEAM=b");
        set(&mut rehearsal, "TEAM", "");
        assert_eq!(first_step(&rehearsal), "unset");

        set_environment(&mut rehearsal, &[("TEAM", "c")]);
        assert_eq!(first_step(&rehearsal), "TEAM=c");
        set_environment(&mut rehearsal, &[]);
        assert_eq!(first_step(&rehearsal), "unset");
        assert_eq!(rehearsal.missing_values([1]).len(), 1);
    }
}

#[test]
fn a_new_variable_makes_the_earlier_steps_pending() {
    let mut rehearsal = rehearse_bash(LIST_KEYS, &["CLOUDHSM_PIN=app:Made-up-1"]);
    set(&mut rehearsal, "CLOUDHSM_PIN", "app:Made-up-2");
    assert_eq!((rehearsal.position(), rehearsal.planned_position()), (0, 1));
}

#[test]
fn a_removed_file_does_not_stay_in_a_supplied_world() {
    let mut rehearsal = open(&block("ls"), world(Preset::Single, Flavour::Linux), &[]);
    for names in [&["one.txt", "two.txt"][..], &["two.txt"], &[]] {
        let files = names.iter().map(|name| ((*name).into(), b"text".into()));
        let launch = Launch {
            files: files.collect(),
            ..Launch::default()
        };
        rehearsal.set_launch(launch).unwrap();
        for name in ["one.txt", "two.txt"] {
            let file = rehearsal.starting_world().home_file(name);
            assert_eq!(file.is_some(), names.contains(&name), "{name}");
        }
    }
}
