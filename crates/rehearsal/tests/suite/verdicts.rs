//! Good steps run, bad steps fail, and nothing else is reported as either.

use dojo_machine::Flavour;
use dojo_rehearsal::{
    Correction, Report, SAMPLE,
    Status::{Failed, Inconclusive, Manual, NotSimulated, Ran, Skipped},
    Verdict,
};
use dojo_world::Preset;

use crate::{block, finish, open, rehearse, statuses, transcript, world};

#[test]
fn each_kind_of_command_gets_its_status() {
    let mut problems = Vec::new();
    for (code, expected) in [
        ("$ echo a \\\n> b c\nnot what it prints", Ran),
        ("$ cat > f <<END\nfalse\nEND\n$ grep false f", Ran),
        ("for i in 1 2; do\n  # count\n  echo $i\ndone", Ran),
        (
            "loginHSM CO admin co12345\ncreateUser CU app Own-Passw0rd\nquit",
            Ran,
        ),
        (
            "aws-cloudhsm > login --username admin \\\n  --role admin\nEnter password:",
            Ran,
        ),
        ("if cd nowhere; then pwd; fi", Ran),
        ("cat /tmp\npwd", Failed),
        ("cat nothing\npwd", Inconclusive),
        ("set -e\nfalse\npwd", Failed),
        ("$ sudo su\n# cat /tmp", Failed),
        ("$ pwd\nopenssl x509 -in /etc/hosts", Failed),
        ("[ -f old ] && rm old", Ran),
        ("[ -d /tmp ] && rm /tmp", Failed),
        (
            "openssl genrsa -aes256 -passout pass:Own-1 -out k 2048\nopenssl rsa -in k",
            Ran,
        ),
        ("aws cloudhsmv2 describe-clusters", Ran),
        ("test -f nothing && echo ok", Failed),
        ("pwd\nexit 1", Failed),
        ("echo 'open", Failed),
        ("loginHSM CO admin wrong-one", Failed),
        (
            "loginHSM CO admin co12345\ncreateUser CU app short\ny",
            Failed,
        ),
        ("createUser CU app Own-Passw0rd", Failed),
        ("listUsers\nquit\nlistUsers", Failed),
        ("user create --username a --role admin", Failed),
        (
            "echo 'loginHSM CO admin wrong-one' | $PWD/../../opt/cloudhsm/bin/cloudhsm_mgmt_util \\\n\
             /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg || true",
            Inconclusive,
        ),
        ("/opt/cloudhsm/bin/cloudhsm-cli user lst | cat", Failed),
        ("/opt/cloudhsm/bin/cloudhsm_cli", Failed),
        ("terraform apply", NotSimulated),
        ("X=$(our-tool) || true", Inconclusive),
        ("pwd\nour-tool || true", NotSimulated),
        ("./setup.sh", NotSimulated),
        (
            "sudo /opt/cloudhsm/bin/configure-cli -a 172.31.0.9",
            NotSimulated,
        ),
        ("nano notes", NotSimulated),
        ("C:\\> dir", NotSimulated),
        ("cat", Inconclusive),
        ("while true; do sleep 1; done", Inconclusive),
        ("while true; do read -p 'y/n' x; done", Inconclusive),
    ] {
        let rehearsal = rehearse(&[code, "pwd"].map(block).concat(), Preset::Single, &[]);
        if statuses(&rehearsal) != [expected, Ran] {
            problems.push(format!("{code:?}: {:?}", rehearsal.outcome(0)));
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn a_failure_is_inconclusive_after_work_that_was_not_done() {
    for (before, code, expected) in [
        (
            &*block("terraform apply"),
            "cat /tmp",
            Verdict::Inconclusive,
        ),
        (
            "1. Download the CSR in the console.\n",
            "cat /tmp",
            Verdict::Inconclusive,
        ),
        (
            "1. Download the CSR in the console.\n",
            "listusers",
            Verdict::Failed,
        ),
        ("1. Tell the witness.\n", "cat /tmp", Verdict::Failed),
        (
            "1. Tell the witness.\n",
            "Only output here",
            Verdict::Inconclusive,
        ),
    ] {
        let rehearsal = rehearse(
            &format!("{before}\n## Next\n{}", block(code)),
            Preset::Single,
            &[],
        );
        assert_eq!(
            Report::of(&rehearsal).verdict().0,
            expected,
            "{before} {code}"
        );
    }
}

#[test]
fn the_sample_succeeds_only_after_all_three_corrections() {
    let values = [
        ("admin password", "Own-Passw0rd"),
        ("application password", "App-Passw0rd"),
    ];
    let mut rehearsal = rehearse(SAMPLE, Preset::Activation, &values);
    for (index, from, to) in [
        (1, " CO", " PRECO"),
        (5, "-app", "_app"),
        (6, "users", "Users"),
    ] {
        assert_eq!(
            statuses(&rehearsal).iter().position(|it| *it == Failed),
            Some(index)
        );
        let step = &rehearsal.steps()[index];
        let correction = Correction {
            code: step.code.replace(from, to),
            kind: step.kind,
            place: step.place,
        };
        rehearsal.correct(index, correction).unwrap();
        rehearsal = finish(rehearsal);
    }
    let again = rehearse(&rehearsal.corrected_markdown(), Preset::Activation, &values);
    for rehearsal in [rehearsal, again] {
        assert_eq!(
            statuses(&rehearsal),
            [Ran, Ran, Manual, Ran, Ran, Ran, Ran, Skipped]
        );
        assert_eq!(Report::of(&rehearsal).verdict().0, Verdict::Succeeded);
        assert!(rehearsal.steps()[3].irreversible.is_some());
    }
}

#[test]
fn each_system_runs_its_own_alternative() {
    let source = [
        "On Linux:\n",
        &block("$ /opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg"),
        "On Windows:\n",
        &block(concat!(
            r"C:\Program Files\Amazon\CloudHSM>cloudhsm_mgmt_util.exe ",
            r"C:\ProgramData\Amazon\CloudHSM\data\cloudhsm_mgmt_util.cfg"
        )),
        &block("loginHSM PRECO admin password\nchangePswd PRECO admin Own-Passw0rd"),
    ]
    .concat();
    for (flavour, expected) in [
        (Flavour::Linux, [Ran, Skipped, Ran]),
        (Flavour::Windows, [Skipped, Ran, Ran]),
    ] {
        let rehearsal = finish(open(&source, world(Preset::Activation, flavour), &[]));
        assert_eq!(statuses(&rehearsal), expected);
        assert_eq!(
            rehearsal.final_world().cluster.current().state().word(),
            "ACTIVE"
        );
    }
}

#[test]
fn a_windows_failure_does_not_carry_over() {
    let source = [
        "type nothing",
        "echo a",
        "PS C:\\> Get-Content nothing",
        "PS C:\\> echo a",
    ]
    .map(block)
    .concat();
    let rehearsal = finish(open(&source, world(Preset::Single, Flavour::Windows), &[]));
    assert_eq!(statuses(&rehearsal), [Failed, Ran, Inconclusive, Ran]);
}

#[test]
fn prose_chooses_the_terminal() {
    let pwd = block("pwd");
    let source = format!(
        "{}In a second terminal:\n{pwd}On your laptop:\n{pwd}Back in the first terminal:\n{pwd}",
        block("cd /tmp")
    );
    let text = transcript(&rehearse(&source, Preset::Single, &[]));
    let directories: Vec<_> = text.lines().filter(|line| line.starts_with('/')).collect();
    assert_eq!(directories, ["/home/ec2-user", "/home/learner", "/tmp"]);
}

#[test]
fn a_real_accounts_id_is_not_a_mistake() {
    let source = block("ID=cluster-abcdefghijk\naws cloudhsmv2 delete-cluster --cluster-id $ID");
    assert_eq!(
        statuses(&rehearse(&source, Preset::ActiveCluster, &[])),
        [NotSimulated]
    );
}

#[test]
fn a_command_without_a_windows_version_is_not_skipped() {
    let source = ["PS> echo a", "C:\\> dir /b", "$ openssl version"]
        .map(block)
        .concat();
    let rehearsal = finish(open(&source, world(Preset::Single, Flavour::Windows), &[]));
    assert_eq!(statuses(&rehearsal), [Ran, Ran, NotSimulated]);
}

#[test]
fn a_command_in_the_prose_after_a_block_runs() {
    let source = format!(
        "Run `pwd`:\n{}Then run `cat /tmp`.\n\nIf it fails: run `ls`.",
        block("pwd")
    );
    assert_eq!(
        statuses(&rehearse(&source, Preset::Single, &[])),
        [Ran, Failed]
    );
}
