//! Which lines become commands, and which are listed as unread.

use super::*;

fn parse(source: &str) -> Document {
    Document::parse(source, &BTreeMap::new()).unwrap()
}

fn commands(document: &Document) -> Vec<&str> {
    let all = document.steps.iter().flat_map(|step| &step.commands);
    all.filter(|it| it.runs_on(Flavour::Linux))
        .map(|it| it.text.as_str())
        .collect()
}

fn unread(document: &Document) -> Vec<usize> {
    document
        .steps
        .iter()
        .flat_map(|step| &step.unread)
        .map(|it| it.line)
        .collect()
}

#[test]
fn a_command_is_found_however_it_is_presented() {
    let code = "/opt/cloudhsm/bin/cloudhsm-cli user craete --username <a_b>";
    for form in [
        "#!/bin/bash\n\n# Add it\nCODE",
        "# Add it\nCODE",
        "Add the user.\nCODE\nTell the team.",
        "Users\n•\tCODE",
        "1.\tAdd it\n\u{a0}\u{a0}CODE",
        "- Add it:\n\n    CODE<br>",
        "1. Add it: `CODE`",
        "| Step | Command |\n| --- | --- |\n| 2 | `CODE` |",
        "Step\tCommand\nAdd\tCODE\tPat",
        "```\nbastion$ CODE\nDone\n```",
        "```\nadmin@cluster-abc234 > CODE\n```",
        "```\n# Notes\nsome words\n```bash\nCODE\n```\n```",
        "````md\n```\nCODE\n```\n````",
        ".. code-block:: bash\n\n   CODE",
        "[source,bash]\n----\nCODE\n----",
        "```sh\nCODE\n完成\n```",
    ] {
        let source = form.replace("CODE", code);
        let document = parse(&source);
        assert_eq!(commands(&document), [code], "{form}");
        assert!(unread(&document).is_empty(), "{form}");
        assert_eq!(
            commands(&parse(&document.rewritten(0..9))),
            [code],
            "{form}"
        );
        for command in document.steps.iter().flat_map(|step| &step.commands) {
            assert!(source.lines().nth(command.line - 1).unwrap().contains(code));
        }
    }
}

#[test]
fn mentions_output_and_synopses_are_left_alone() {
    for source in [
        "Use `user list --verbose` to check.",
        "Our\nkey rotation policy\nmake sure that it's in a.txt",
        "- `listUsers`\n- exit",
        "| Name | Use |\n| - | - |\n| `aws cloudhsmv2 create-hsm` | Adds one |",
        "```manual\nuser list\n```",
        "```output\nuser list\n```",
        "<!--\nlistUsers\n-->",
        "```\ncreateUser <user-type> <user-name> <password>\n```",
        "```\nkey list [OPTIONS]\n```",
        "```shell\n-rw-r--r-- 1 a a 0 f\n```",
        "```shell\nГотово\n```",
    ] {
        let document = parse(source);
        assert!(commands(&document).is_empty(), "{source}");
        assert!(unread(&document).is_empty(), "{source}");
    }
}

#[test]
fn a_command_that_will_not_run_is_listed() {
    for source in [
        "```\n$ aws cloudhsmv2 create-cluster\n    --mode FIPS\n```",
        "```\nuser list\nUser create --username a\n```",
        "```\naws-cloudhsm > user list\nusr create --username a\n```",
        "```yaml\nsteps:\n- aws cloudhsmv2 describe-backups\n```",
        "Next:\n\nAws cloudhsmv2 describe-backups",
        "Next:\n\nuser delete --username a and tell the team.",
    ] {
        assert_eq!(unread(&parse(source)), [3], "{source}");
    }
}

#[test]
fn output_is_told_from_commands_in_a_block() {
    assert_eq!(
        commands(&parse("```bash\n{\n  date\n} > log\n```")),
        ["{\n  date\n} > log"]
    );
    let step = &parse("```\n$ pwd\n/tmp\ncp a.crt b.crt\n```").steps[0];
    assert_eq!(step.first_command(), Some("pwd"));
    assert_eq!(
        step.code_lines(),
        [("$ pwd", false), ("/tmp", true), ("cp a.crt b.crt", false)]
    );
}

#[test]
fn only_the_closest_distribution_runs() {
    for label in [
        "#### [ NAME ]",
        "---\n#### [ NAME ]",
        "### Install on NAME",
        "For NAME:",
    ] {
        let tabs = [
            "Ubuntu 22.04",
            "Amazon Linux 2023 on ARM64",
            "Amazon Linux 2",
            "Amazon Linux 2023",
            "RHEL 9",
        ]
        .map(|name| format!("{label}\n```\necho NAME\n```\n").replace("NAME", name));
        let mut document = parse(&(tabs.concat() + "## Next\n```\npwd\n```"));
        assert_eq!(commands(&document), ["echo Amazon Linux 2023", "pwd"]);
        document.select_distribution(Era::Y2023);
        assert_eq!(commands(&document), ["echo Amazon Linux 2", "pwd"]);
        assert!(document.steps[0].commands[0].has_alternative);
    }
}

#[test]
fn our_own_documents_are_read_completely() {
    for runbook in dojo_test_lab::runbook::all_runbooks() {
        let markdown = runbook.to_markdown(&dojo_runbook::Values::new(), &|_| false, &|_| false);
        assert!(unread(&parse(&markdown)).is_empty(), "{}", runbook.id);
    }
    let page = include_str!("../../../../docs/reference/activation-page.md");
    assert_eq!(unread(&parse(page)), [0; 0]);
}

#[test]
fn a_misspelled_command_outside_a_block_runs() {
    for (source, code) in [
        (
            "| Task | Command |\n| - | - |\n| Check | `user lst` |",
            "user lst",
        ),
        ("Check them.\n\nlistusers", "listusers"),
    ] {
        assert_eq!(commands(&parse(source)), [code]);
    }
}

#[test]
fn other_systems_have_no_unread_lines() {
    let tab = |name| format!("#### [ {name} ]\n```\n$ ls\n --all\n```\n```\nUser list\n```\n");
    let document = parse(&["Amazon Linux", "Ubuntu", "Windows"].map(tab).concat());
    let counts: Vec<_> = document
        .steps
        .iter()
        .map(|step| step.unread_on(Flavour::Linux).len())
        .collect();
    assert_eq!(counts, [1, 1, 0, 0, 0, 0]);
}

#[test]
fn html_entities_are_decoded_once_and_shell_operators_are_kept() {
    let source = "<pre>ls&nbsp;-l && echo &#x27;&lt;a&gt; &amp;lt;&#39; 2>&1; pwd</pre>";
    assert_eq!(
        parse(source).steps[0].code,
        "ls -l && echo '<a> &lt;' 2>&1; pwd"
    );
}
