//! Placeholders and passwords.

use dojo_machine::Flavour;
use dojo_rehearsal::{Report, Status};
use dojo_world::Preset;

use crate::{block, open, rehearse, set, statuses, transcript, world};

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
    assert_eq!(statuses(&rehearsal), [Status::Failed]);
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
