//! A correct script isn't blamed for what its caller hasn't supplied.

use dojo_rehearsal::{
    Choices, Interface, Launch, Plan, Rehearsal, Report,
    Verdict::{Failed, Inconclusive, Succeeded},
};

use crate::{finish, scripts::check, starting::infer};

fn launch(source: &str, launch: Launch) -> Result<Rehearsal, String> {
    let plan = Plan {
        source: source.into(),
        ..Plan::default()
    };
    let mut rehearsal = Rehearsal::infer(plan, Choices::default(), 1)?;
    rehearsal.set_launch(launch)?;
    Ok(finish(rehearsal))
}

fn with_files(files: &[(&str, &str)]) -> Launch {
    let files = files
        .iter()
        .map(|(name, text)| (name.to_string(), Vec::from(*text)));
    Launch {
        files: files.collect(),
        ..Launch::default()
    }
}

#[test]
fn a_missing_file_is_named_instead_of_a_later_error() {
    for body in [
        "set -e\ncp names.txt names.bak\nCREATE app",
        "set -e\nmkdir old\ncp names.txt old/names.txt\nCREATE app",
        "NAME=$(cat names.txt)\nCREATE \"$NAME\"",
        "while read -r name; do CREATE \"$name\"; done < names.txt",
        "[ -f names.txt ] || exit 1\nCREATE app",
        "F=names.txt\nif [[ ! -r \"$F\" ]]; then exit 1; fi\nCREATE app",
    ] {
        let body = format!("LOGIN\n{body}");
        check(&[(&body, &[], Inconclusive, "your file names.txt")]);
        let source = crate::scripts::source(&body);
        let rehearsal = launch(&source, with_files(&[("names.txt", "app\n")])).unwrap();
        assert_eq!(Report::of(&rehearsal).verdict().0, Succeeded, "{body}");
    }
    check(&[
        (
            "aws cloudhsmv2 create-cluster --cli-input-json file://c.json",
            &[],
            Inconclusive,
            "your file c.json",
        ),
        (
            "set -e\n@cli user list > users.json\ncat user.json",
            &[],
            Failed,
            "user.json",
        ),
        (
            "set -e\ncat users.json\n@cli user list > users.json",
            &[],
            Failed,
            "users.json",
        ),
        (
            "set -e\n@cli user list\ncat /opt/cloudhsm/etc/typo.cfg",
            &[],
            Failed,
            "typo.cfg",
        ),
        (
            "@cli user list\ncat optional.txt || true",
            &[],
            Succeeded,
            "",
        ),
    ]);
}

#[test]
fn the_users_files_can_be_run_unless_the_lab_cannot_hold_them() {
    let source = "#!/bin/bash\n./list.sh";
    let helper = "#!/bin/bash\naws cloudhsmv2 describe-clusters\n";
    let rehearsal = launch(source, with_files(&[("list.sh", helper)])).unwrap();
    assert_eq!(Report::of(&rehearsal).tally().ran, 1);
    for (name, text, cause) in [
        ("big", &*"x".repeat(2 << 20), "1 MB"),
        ("../up", "x", "can't have"),
        ("..", "x", "can't have"),
        ("", "x", "can't have"),
    ] {
        let error = launch(source, with_files(&[(name, text)])).unwrap_err();
        assert!(error.contains(cause), "{name}: {error}");
    }
}

#[test]
fn a_spare_copy_of_the_issuing_certificate_is_not_a_mistake() {
    let rest =
        "sudo cp customerCA.crt /opt/cloudhsm/etc/\n@cli cluster activate --password Made-up-1";
    for copy in [
        "mkdir spare\ncp customerCA.crt spare/customerCA.crt",
        "cp customerCA.crt customerCA2.crt",
        "cp /opt/cloudhsm/etc/customerCA.crt previous.crt",
    ] {
        check(&[(&format!("set -e\n{copy}\n{rest}"), &[], Succeeded, "1 of 1")]);
    }
    // The user's real certificate didn't issue the lab's cluster certificate.
    let files = with_files(&[("customerCA.crt", "real")]);
    let rehearsal = launch(&crate::scripts::source(rest), files).unwrap();
    let text = Report::of(&rehearsal).to_markdown("", "");
    assert!(
        text.contains("succeeded") && text.contains("instead of your file"),
        "{text}"
    );
}

#[test]
fn text_that_a_script_only_prints_needs_no_value() {
    for (code, needs_value) in [
        ("echo \"Usage: $0 <stage>\" >&2", false),
        ("printf 'Usage: %s <stage> [EXTRA_ARG]\\n' \"$0\"", false),
        ("usage() {\n  cat <<END\nUsage: $0 <stage>\nEND\n}", false),
        ("die() { echo \"$1\"; }\ndie \"Give a <stage>\"", false),
        ("USAGE=\"$0 <stage>\"", false),
        ("X=${1:-}\nX=\"${X:?give a <stage>}\"", false),
        ("declare -A ROLES=([svc_a]=admin)", false),
        ("NAME=\"<stage>\"", true),
        ("echo \"<stage>\" > stage.txt", true),
        ("echo '<stage>' | base64", true),
        ("cat <<END | base64\n<stage>\nEND", true),
        ("echo <stage>", true),
    ] {
        let rehearsal = infer(&format!("#!/bin/bash\n{code}\n"));
        let placeholders = rehearsal.placeholders(rehearsal.indexes());
        assert_eq!(!placeholders.is_empty(), needs_value, "{code}");
    }
}

#[test]
fn an_argument_in_a_tools_input_is_not_a_mistake() {
    let create = "user create --username $1 --role crypto-user --password Made-up-2";
    for body in [
        format!("LOGIN\n@cli interactive <<END\n{create}\nEND"),
        format!(
            "LOGIN\nN=$1\ncat <<END | @cli interactive\n{}\nEND",
            create.replace("$1", "$N")
        ),
        format!("LOGIN\ncat > in.txt <<END\n{create}\nEND\n@cli interactive < in.txt"),
    ] {
        let login = "login --username admin --role admin --password Made-up-1\nuser create";
        let body = body.replace("user create", login);
        check(&[
            (&body, &[], Inconclusive, "script's arguments"),
            (&body, &["app"], Succeeded, ""),
            (&body, &["bad-name"], Failed, "username"),
            (&body.replace("create", "craete"), &[], Failed, ""),
        ]);
    }
}

#[test]
fn the_pages_advice_names_no_options() {
    for body in [
        "set -e\nCREATE app",
        "set -e\nLOGIN\nCREATE \"$1\"",
        "set -e\necho x > /opt/cloudhsm/etc/note",
        "set -e\ncat names.txt",
        "[ -n \"${APP:-}\" ] || exit 1",
        "LOGIN\nCREATE app_1\n@cli user delete --username app_2 --role crypto-user",
    ] {
        for (interface, has_option) in [(Interface::Command, true), (Interface::Page, false)] {
            let options = Launch {
                interface,
                ..Launch::default()
            };
            let rehearsal = launch(&crate::scripts::source(body), options).unwrap();
            let advice = &Report::of(&rehearsal).sections()[0].items[0].text;
            assert_eq!(advice.contains("`--"), has_option, "{advice}");
        }
    }
}

#[test]
fn a_sourced_file_supplies_variables_and_decides_the_starting_point() {
    let library = crate::scripts::source("TEAM=app\nLOGIN\nadd() { CREATE \"$1\"; }");
    let source = "#!/bin/bash\nset -eu\n. ./lib.inc\nadd \"$TEAM\"";
    let rehearsal = launch(source, with_files(&[("lib.inc", &library)])).unwrap();
    let report = Report::of(&rehearsal);
    assert_eq!(
        report.verdict().0,
        Succeeded,
        "{}",
        report.to_markdown("", "")
    );
}

#[test]
fn a_runbooks_pipeline_does_not_hide_a_missing_file() {
    let code = "export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:Made-up-1\necho x > in\n\
        S=$(openssl pkeyutl -sign -inkey officer.key -in in | base64)\necho \"$S\" > approved.token\n\
        @cli user delete --username old --role admin --approval approved.token";
    crate::assert_verdicts(&[(code, &[], Inconclusive, "officer.key: No such file")]);
}
