//! A CloudHSM command that doesn't run is still checked for spelling, and listed.

use dojo_rehearsal::{
    Report,
    Verdict::{Failed, Succeeded},
};

use crate::{finish, starting::infer};

const CLI: &str = "/opt/cloudhsm/bin/cloudhsm-cli";

/// Where a command can be written without running. `@` stands for the command.
const PLACES: [&str; 10] = [
    "```bash\nSTART\n```\n\n## Clean up\n\n```bash\n@\n```",
    "```bash\nSTART\n```\n\n## Roll back\n\n```bash\n@\n```",
    "```bash\nSTART\nif true; then exit 0; fi\n@\n```",
    "#!/bin/bash\nSTART\nif false; then\n@\nfi",
    "#!/bin/bash\nSTART\nexit 0\n\n@",
    "#!/bin/bash\nSTART\nundo() {\n@\n}",
    "#!/bin/bash\nSTART\nexit\nundo() {\n@\n}\ntrap undo EXIT",
    "#!/bin/bash\nSTART\nundo() {\n@\n}\ntrap undo ERR",
    "#!/bin/bash\nSTART\nundo() {\n[ $? = 0 ] && return\n@\n}\ntrap undo EXIT",
    "#!/bin/bash\nSTART\nmain() {\nreturn\n@\n}\nmain",
];

/// Each command, with a word in it and a misspelling of that word.
const COMMANDS: [(&str, &str, &str); 14] = [
    (
        "CLI user list --help",
        "/opt/cloudhsm/bin/cloudhsm-cli",
        "cloudhsm_cli",
    ),
    ("aws cloudhsmv2 describe-backups", "cloudhsmv2", "cloudhsm2"),
    (
        "CLI --cluster-id $USER user delete --username a --role admin",
        "delete",
        "delte",
    ),
    (
        "aws --region $USER cloudhsmv2 describe-backups --max-items 1",
        "backups",
        "bakups",
    ),
    (
        "CLI user delete --username old --role admin",
        "delete",
        "delte",
    ),
    (
        "CLI user delete --username old --role admin",
        "-cli",
        "-cil",
    ),
    (
        "CLI key delete --filter attr.label=$(date +%F)",
        "--filter",
        "--fliter",
    ),
    (
        "$TOOL user delete --username \"$USER\" --role admin",
        "--role",
        "--rol",
    ),
    (
        "hsm user delete --username old --role admin",
        "delete",
        "delte",
    ),
    (
        "CLI interactive <<END\nlogin --username a --role admin\nMade-up-1\nuser list\nEND",
        "list",
        "lst",
    ),
    (
        "aws cloudhsmv2 delete-backup --backup-id $(date +%F)",
        "delete-",
        "remove-",
    ),
    (
        "aws cloudhsmv2 describe-backups --filters states=$USER",
        "--filters",
        "--fliters",
    ),
    (
        "aws cloudhsmv2 create-cluster --cli-input-json file://c.json",
        "create-",
        "make-",
    ),
    (
        "sudo /opt/cloudhsm/bin/configure-cli --disable-key-availability-check",
        "-check",
        "-chek",
    ),
];

#[test]
fn heavy_a_typo_fails_wherever_it_is_and_a_correct_command_is_listed() {
    let start = format!(
        "TOOL={CLI}\nhsm() {{ $TOOL \"$@\"; }}\nsudo /opt/cloudhsm/bin/configure-cli --log-level info\nhsm user list\n\
         aws cloudhsmv2 tag-resource --resource-id <cluster ID> --tag-list Key=a,Value=b"
    );
    let mut problems = Vec::new();
    for (place, (command, word, typo)) in PLACES
        .iter()
        .flat_map(|place| COMMANDS.map(|it| (place, it)))
    {
        let command = command.replace("CLI", CLI);
        for (command, expected) in [(command.replace(word, typo), Failed), (command, Succeeded)] {
            let source = place.replace('@', &command).replace("START", &start);
            let rehearsal = finish(infer(&source));
            let report = Report::of(&rehearsal);
            let sections = report.sections();
            let listed = sections
                .iter()
                .filter(|it| it.id == "not-run")
                .flat_map(|it| &it.items);
            let is_listed = listed.clone().any(|it| it.command.contains(word));
            let has_password = listed.clone().any(|it| it.command.contains("Made-up"));
            if report.verdict().0 != expected
                || (expected == Succeeded && !is_listed)
                || has_password
            {
                problems.push(format!(
                    "Expected {expected:?}:\n{source}\n{}",
                    report.to_markdown("", "")
                ));
            }
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn a_cleanup_at_a_tools_prompt_is_checked_on_its_own_line() {
    for (start, good, bad) in [
        (
            "aws-cloudhsm > user list",
            "user delete --username <old user> --role admin",
            "usr delete",
        ),
        (
            "aws-cloudhsm>listUsers",
            "deleteUser CU <old user>",
            "deleteUsr CU old",
        ),
    ] {
        for (command, section) in [(good, "not-run"), (bad, "failed")] {
            let prompt = &start[..=start.find('>').unwrap()];
            let source =
                format!("```\n{start}\n```\n\n## Roll back\n\n```\n{prompt}{command}\n```");
            let rehearsal = finish(infer(&source));
            let first = &Report::of(&rehearsal).sections()[0];
            assert_eq!(
                (first.id, &*first.items[0].label),
                (section, "Line 8"),
                "{command}"
            );
        }
    }
}
