//! Types the build, restore, check, and teardown runbooks into a real Bash, with real OpenSSL and
//! jq and the tools from `hsm-dojo install`.

use std::rc::Rc;

use dojo_e2e::real_programs;
use dojo_machine::Flavour;
use dojo_runbook::{Entry, Runbook, RunbookStep, Terminal};

use crate::support::{
    native::NativeEnv,
    pty::PtyTerminal,
    runbook::{Reader, Terminals, unmarked_markdown},
};

/// The steps that need SSH, root's files, a download, or an HSM port.
const SIMULATED_ONLY: [&str; 4] = [
    "connect",
    "install-cli",
    "test-network",
    "check-private-keys",
];

/// The reader loses their shell before these steps. The second is inside CloudHSM CLI.
const RECONNECTIONS: [&str; 4] = [
    "sign-csr",
    "create-deputy",
    "configure-for-production",
    "protect-backup",
];

/// The only Region with a client instance.
const INSTANCE_REGION: &str = "us-west-2";

/// Matches the prompts of Bash, CloudHSM CLI, and OpenSSL.
const PROMPT: &str = r"READY>|aws-cloudhsm > |password:|(?i:pass phrase[^:\n]*:)";

/// Starts Bash with the installed tools first on its `PATH`. Like the real `sudo`, the function
/// drops the Region. One directory stands in for both machines, so `scp` is `cp`.
const START: &str = r#"stty -echo
export HOME=$PWD PATH=$PWD/bin:$PATH TERM=dumb AWS_EC2_METADATA_DISABLED=true
test "$(command -v aws)" = "$PWD/bin/aws" || exit
unset HSM_DOJO_SEED
sudo() { env -u AWS_REGION "$@"; }
scp() { shift 2; cp "${@#ec2-user@*:}"; }
export -f sudo scp
PS1='READY>' PS2='READY>' exec bash --norc --noediting -iu"#;

struct Bash(PtyTerminal);

impl Bash {
    fn start(native: &Rc<NativeEnv>) -> Self {
        let mut terminal =
            PtyTerminal::in_directory(Rc::clone(native), "/usr/bin/env", &["bash", "-c", START]);
        terminal.session.exp_regex(PROMPT).unwrap();
        Self(terminal)
    }
}

impl Terminals for Bash {
    fn enter(&mut self, line: &str) -> String {
        let session = &mut self.0.session;
        session
            .send_line(&line.replace("/opt/cloudhsm/", "~/"))
            .unwrap();
        let (output, prompt) = session.exp_regex(PROMPT).unwrap();
        format!("{output}{prompt}")
    }

    fn switch(&mut self, terminal: Terminal) {
        assert!([Terminal::First, Terminal::Local].contains(&terminal));
    }
}

/// Replaces the reader's shell, and does only what the runbook says to do before `step`.
fn reconnect(
    reader: &mut Reader<Bash>,
    runbook: &Runbook,
    step: &RunbookStep,
    native: &Rc<NativeEnv>,
) {
    reader.terminals = Bash::start(native);
    let markdown = unmarked_markdown(runbook, &reader.values);
    let (_, section) = markdown.split_once("## Resume in a new shell").unwrap();
    reader.type_lines(section.split("\n```\n").nth(1).unwrap());
    for earlier in runbook.steps_to_repeat(step) {
        reader.perform(earlier).unwrap();
    }
}

fn follow(id: &str, region: &str, mode: &str, native: &Rc<NativeEnv>) {
    let mut reader = Reader::new(Bash::start(native), Flavour::Linux);
    reader.values.insert("AWS_REGION".into(), region.into());
    reader.values.insert("MODE".into(), mode.into());

    let runbook = Runbook::find(id).unwrap();
    for step in runbook.steps() {
        if RECONNECTIONS.contains(&step.id.as_str()) {
            reconnect(&mut reader, &runbook, step, native);
        }
        let needs_instance = (step.id.ends_with("-group") || step.id == "check-subnets")
            && region != INSTANCE_REGION;
        let mut step = step.clone();
        if SIMULATED_ONLY.contains(&step.id.as_str()) || needs_instance {
            step.entries
                .retain(|entry| matches!(entry, Entry::Variables(_)));
            step.expected = None;
        }
        let output = reader
            .perform(&step)
            .unwrap_or_else(|output| panic!("{id}/{}: {output}", step.id));
        for error in ["error occurred", "bash: ", "doesn't simulate"] {
            assert!(!output.contains(error), "{id}/{}: {output}", step.id);
        }
    }
    reader.terminals.0.session.send_line("exit").unwrap();
    reader.terminals.0.session.exp_eof().unwrap();

    // What the reader typed is exactly what the downloaded file has in its code blocks.
    let mut markdown = unmarked_markdown(&runbook, &reader.values);
    if let Some(policy) = runbook.iam_policy {
        markdown = markdown.replace(&format!("{policy}\n```"), "");
    }
    let resume_block = runbook.resume_block();
    let typed = runbook
        .steps()
        .flat_map(|step| &step.entries)
        .chain([&resume_block])
        .filter_map(|entry| entry.code(&reader.values, Flavour::Linux));
    assert!(typed.eq(markdown.split("\n```\n").skip(1).step_by(2)));
}

fn build_restore_and_tear_down(region: &str, mode: &str) {
    real_programs::require("openssl");
    real_programs::require("jq");
    let native = Rc::new(NativeEnv::new());
    let run = |script: &str| native.bash_ok(&format!("unset HSM_DOJO_SEED; {script}"));
    run(
        "hsm-dojo init w.json --preset empty-account; hsm-dojo install bin --state w.json --aws
        for root in AWS_CloudHSM_Root-G1 mrvl-rsa-LS2-AR-v1; do
            hsm-dojo --state w.json <<< \"unzip roots/$root.zip; cat $root.crt\" |
                sed -n '/BEGIN/,/END/p' > $root.crt
        done",
    );

    for id in ["build-a-cluster", "back-up-and-restore"] {
        follow(id, region, mode, &native);
        let status = run(
            "hsm-dojo review w.json --json | jq -r 'select(.check == \"survives-failure\").status'",
        );
        assert_eq!(status, "passed\n", "{id}");
    }
    if region == INSTANCE_REGION {
        follow("check-a-cluster", region, mode, &native);
        let status = run(
            "hsm-dojo review --from cluster-*-check --json > review.json || echo $?
            jq -r 'select(.check == \"second-admin\").status' review.json",
        );
        // The exit status says that the files didn't decide every check.
        assert_eq!(status, "3\npassed\n");
    }
    follow("tear-down", region, mode, &native);
    let kept = run(&format!(
        "bin/aws cloudhsmv2 describe-backups --region {region} --query 'length(Backups[?NeverExpires])'"
    ));
    assert_eq!(kept, "1\n");
}

#[test]
fn runbooks_work_in_another_region() {
    build_restore_and_tear_down("eu-west-1", "NON_FIPS");
}

#[test]
fn runbooks_work_with_the_client_instance() {
    build_restore_and_tear_down(INSTANCE_REGION, "FIPS");
}
