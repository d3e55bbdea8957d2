//! Runs `check-cluster.sh` in real Bash, with the tools from `hsm-dojo install`.

use std::{fs, os::unix::fs::PermissionsExt, rc::Rc};

use dojo_e2e::real_programs;
use serde_json::Value;

use crate::support::{
    assert_contains, assert_not_contains, native::NativeEnv, pty::PtyTerminal, root,
};

const PASSWORDS: [(&str, &str); 4] = [
    ("admin", "co12345"),
    ("alice", "password1"),
    ("bob", "password1"),
    ("carol", "password1"),
];

/// Logs each call to CloudHSM CLI or jq, with the PIN that it got.
const SPY: &str = r#"mkdir spy
for program in "$PWD/bin/cloudhsm-cli" "$(command -v jq)"; do
  printf '%s\n' '#!/bin/bash' \
    'echo "${0##*/} [${CLOUDHSM_PIN-}${password-}] ${*:1:3}" | head -n 1 >> calls' \
    "exec $program \"\$@\"" > "spy/${program##*/}"
  chmod +x "spy/${program##*/}"
done"#;

struct Cluster {
    native: Rc<NativeEnv>,
    id: String,
}

impl Cluster {
    fn built_by(setup: &str) -> Self {
        real_programs::require("jq");
        let native = Rc::new(NativeEnv::new());
        native.bash_ok(&format!(
            "{setup}\nhsm-dojo runbook --script > check-cluster.sh"
        ));
        let id = native.bash_ok(
            "bin/aws cloudhsmv2 describe-clusters --query 'Clusters[0].ClusterId' --output text",
        );
        let id = id.trim().to_owned();
        Self { native, id }
    }

    fn healthy() -> Self {
        Self::built_by(
            "hsm-dojo init cluster.json --preset active-cluster
            hsm-dojo install bin --state cluster.json --aws
            CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:password1 bin/cloudhsm-cli key \
              generate-symmetric aes --label data --key-length-bytes 32 --attributes extractable=false",
        )
    }

    fn spy(&self) {
        self.native.bash_ok(SPY);
    }

    /// Starts the script at a terminal, after `prefix`.
    fn start(&self, prefix: &str) -> PtyTerminal {
        let start = format!(
            r#"export HOME=$PWD PATH=$PWD/spy:$PWD/bin:$PATH AWS_EC2_METADATA_DISABLED=true
            [[ $(command -v aws) == "$PWD"/*/aws ]] || exit
            trap : INT; {prefix} check-cluster.sh {}; echo "finished: $?""#,
            self.id
        );
        PtyTerminal::in_directory(
            Rc::clone(&self.native),
            "/usr/bin/env",
            &["bash", "-c", &start],
        )
    }

    /// Makes the command that starts with `words` say that it's busy, and wait for the file `go`.
    fn stall(&self, words: &str) {
        self.native.bash_ok(&format!(
            r#"sed s,bin/cloudhsm-cli,bin/aws, spy/cloudhsm-cli > spy/aws; chmod +x spy/aws
            sed -i '$i [[ $* != "{words}"* || -e go ]] || {{ echo busy > /dev/tty; until [[ -e go ]]; do sleep 0.1; done; }}' \
              spy/cloudhsm-cli spy/aws"#
        ));
    }

    /// Runs the script at a terminal after `prefix`, and returns what it printed.
    fn collect(&self, prefix: &str, password_of: impl Fn(&str) -> &'static str) -> String {
        let mut terminal = self.start(prefix);
        let mut output = String::new();
        loop {
            let pattern = r"\w+ \([a-z-]+\) password: |finished: \d+";
            let (before, found) = terminal.session.exp_regex(pattern).unwrap();
            output.extend([before, found.clone()]);
            if found.starts_with("finished") {
                return output;
            }
            terminal.wait_for_no_echo();
            let name = found.split(' ').next().unwrap();
            terminal.session.send_line(password_of(name)).unwrap();
        }
    }

    fn collect_without_terminal(&self) -> String {
        let command = format!("bash check-cluster.sh {}", self.id);
        self.native.bash_ok(&command)
    }

    fn file(&self) -> String {
        let names = self.native.file_names();
        let name = names
            .iter()
            .find(|name| name.starts_with(&self.id))
            .unwrap();
        let path = self.native.path(name);
        let mode = fs::metadata(&path).unwrap().permissions().mode();
        assert_eq!(mode & 0o777, 0o600);
        fs::read_to_string(path).unwrap()
    }

    fn review(&self) -> Vec<Value> {
        let output = self
            .native
            .bash("hsm-dojo review --from cluster-*.txt --json");
        let rows = output
            .stdout
            .lines()
            .map(|line| serde_json::from_str(line).unwrap());
        let rows: Vec<Value> = rows.collect();
        assert!(!rows.is_empty(), "{}", output.stderr);
        rows
    }

    fn logins(&self) -> Vec<String> {
        let calls = fs::read_to_string(self.native.path("calls")).unwrap();
        let with_pin = calls.lines().filter(|line| !line.contains(" [] "));
        with_pin.map(str::to_owned).collect()
    }

    /// Describes everything that the script must leave alone, including each user's failed logins.
    fn contents(&self) -> String {
        self.native.bash_ok(
            "hsm-dojo users cluster.json --json; cat etc/*.cfg
            bin/aws cloudhsmv2 describe-clusters; bin/aws ec2 describe-security-groups
            hsm-dojo review cluster.json --csv 2> /dev/null || true",
        )
    }

    fn edit_config(&self, filter: &str) {
        self.native.bash_ok(&format!(
            "jq '.clusters[0].cluster |= ({filter})' etc/cloudhsm-cli.cfg > new.cfg
            cat new.cfg > etc/cloudhsm-cli.cfg"
        ));
    }
}

fn right_password(name: &str) -> &'static str {
    PASSWORDS.iter().find(|(it, _)| *it == name).unwrap().1
}

#[test]
fn every_login_leaves_only_what_no_file_can_decide() {
    let cluster = Cluster::healthy();
    let before = cluster.contents();
    let output = cluster.collect("bash", right_password);

    assert_contains(&output, "Nothing failed or was skipped");
    assert_eq!(cluster.contents(), before);
    let review = cluster.review();
    let needing = |need: &str| -> Vec<_> {
        let rows = review.iter().filter(|row| row["needs"] == need);
        rows.map(|row| row["check"].as_str().unwrap()).collect()
    };
    assert_eq!(needing("data"), [""; 0]);
    assert_eq!(
        needing("manual-check"),
        [
            "ca-key",
            "passwords",
            "users-in-sync",
            "distinct-passwords",
            "clients-connect",
            "password-strength"
        ]
    );
    assert!(review.iter().all(|row| row["cluster_id"] == cluster.id));
}

#[test]
fn a_troubled_cluster_gets_one_try_for_each_user_who_is_safe_to_try() {
    real_programs::require("openssl");
    let script = root().join("examples/own-cluster/build-sample.sh");
    let cluster = Cluster::built_by(&format!(
        "bash '{}'
        export CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=reports:Wrong-Passw0rd
        for _ in 1 2 3 4 5 6; do bin/cloudhsm-cli key list || true; done
        hsm-dojo fault cluster.json 10.0.2.9 unreachable",
        script.display()
    ));
    let built = cluster
        .native
        .bash("hsm-dojo review --from sample-collection.txt");
    assert_contains(&built.stdout.replace('\n', " "), "(2 to fix, 4 warnings");
    cluster.spy();
    let output = cluster.collect("bash", |name| match name {
        "payments" => "Wrong-Passw0rd",
        _ => "Sample-Passw0rd",
    });

    assert_contains(
        &output,
        "Skipped reports, because the user might be locked out",
    );
    assert_eq!(
        cluster.logins(),
        [
            "cloudhsm-cli [admin:Sample-Passw0rd] cluster mtls get-enforcement",
            "cloudhsm-cli [admin:Sample-Passw0rd] key list --max-items",
            "cloudhsm-cli [issuing_ca:Sample-Passw0rd] key list --verbose",
            "cloudhsm-cli [payments:Wrong-Passw0rd] key list --verbose",
        ]
    );
    assert_not_contains(&(cluster.file() + output.as_str()), "Passw0rd");
    let review = cluster.review();
    let status = |check: &str| &review.iter().find(|row| row["check"] == check).unwrap()["status"];
    assert_eq!(status("hsm-health"), "must-fix");
    assert_eq!(status("key-export"), "warning");
}

#[test]
fn a_wrong_password_is_one_failed_login_and_the_only_change() {
    let [cluster, control] = [(); 2].map(|()| Cluster::healthy());
    let output = cluster.collect("bash", |name| match name {
        "admin" => "Wrong-Passw0rd",
        name => right_password(name),
    });
    control
        .native
        .bash("CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:Wrong-Passw0rd bin/cloudhsm-cli key list");

    assert_contains(&output, "finished: 0");
    let users = |it: &Cluster| it.native.bash_ok("hsm-dojo users cluster.json --json");
    assert_eq!(users(&cluster), users(&control));
    assert_ne!(users(&cluster), users(&Cluster::healthy()));
}

#[test]
fn inherited_credentials_and_shell_options_never_expose_a_password() {
    let cluster = Cluster::healthy();
    cluster.spy();
    let prefix = "CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:Inherited password=old bash -axe";
    let output = cluster.collect(prefix, |name| match name {
        "alice" => "password1",
        "bob" => "has:a-colon",
        _ => "",
    });

    assert_contains(&output, "finished: 0");
    assert_not_contains(&output, "password1");
    assert_eq!(
        cluster.logins(),
        [
            "cloudhsm-cli [alice:password1] cluster mtls get-enforcement",
            "cloudhsm-cli [alice:password1] key list --verbose",
        ]
    );
}

#[test]
fn mfa_users_and_kmsuser_are_never_asked_and_a_timeout_ends_a_login() {
    let cluster = Cluster::healthy();
    cluster.spy();
    cluster.native.bash_ok(
        r#"bin/cloudhsm-cli user list | jq '.data.users |= map(
          if .username == "bob" then .username = "kmsuser"
          elif .username != "alice" then .mfa = [{strategy: "token-sign", status: "enabled"}]
          else . end)' > users.json
        sed -i '$i [[ $1 != user ]] || exec cat users.json; [[ -z $CLOUDHSM_PIN ]] || exit 124' spy/cloudhsm-cli"#,
    );
    let output = cluster.collect("bash", right_password);

    assert_eq!(output.matches("password: ").count(), 1, "{output}");
    assert_contains(&output, "Timed out: ");
    assert_eq!(cluster.logins().len(), 1);
}

#[test]
fn a_replaced_hsm_does_not_stop_it() {
    let cluster = Cluster::healthy();
    cluster.edit_config(r#"del(.cluster_id) | .servers[1].hostname = "10.0.2.77""#);
    assert_contains(&cluster.collect_without_terminal(), "there's no terminal");
    assert_contains(&cluster.file(), "\"users\"");
}

#[test]
fn an_ipv6_address_identifies_the_cluster() {
    let cluster = Cluster::healthy();
    cluster.edit_config(r#"del(.cluster_id) | .servers = [{hostname: "2001:DB8::12"}]"#);
    cluster.native.bash_ok(
        r#"mkdir real; mv bin/aws real
        printf '%s\n' '#!/bin/bash' \
          'real/aws "$@" | sed "s/\"EniIp\": \"10.0.1.12\"/&, \"EniIpV6\": \"2001:db8::12\"/"' > bin/aws
        chmod +x bin/aws"#,
    );
    cluster.collect_without_terminal();
    assert_contains(&cluster.file(), "cloudhsm-cli cluster hsm-info");
}

#[test]
fn another_clusters_client_is_never_used() {
    let second_hsm = r#"other=$(bin/aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS \
          --subnet-ids subnet-fd54af9b --query Cluster.ClusterId --output text)
        until bin/aws cloudhsmv2 describe-clusters > /dev/null && address=$(bin/aws cloudhsmv2 create-hsm \
          --cluster-id $other --availability-zone us-west-2a --query Hsm.HsmId); do :; done
        until address=$(bin/aws cloudhsmv2 describe-clusters --filters clusterIds=$other --output text \
          --query "Clusters[0].Hsms[?State=='ACTIVE'].EniIp") && [[ $address ]]; do :; done
        echo $address"#;
    for (filter, reason) in [
        (
            r#".cluster_id = "cluster-aaaaaaaaaaa""#,
            "lists another cluster",
        ),
        (
            r#".servers += [{hostname: "OTHER"}]"#,
            "lists another cluster",
        ),
        (
            r#"del(.cluster_id) | .servers = [{hostname: "10.9.9.9"}]"#,
            "has none of the addresses",
        ),
    ] {
        let cluster = Cluster::healthy();
        let address = cluster.native.bash_ok(second_hsm);
        cluster.edit_config(&filter.replace("OTHER", address.trim()));
        cluster.spy();
        assert_contains(&cluster.collect("bash", right_password), reason);
        let calls = fs::read_to_string(cluster.native.path("calls")).unwrap();
        assert_not_contains(&calls, "cloudhsm-cli [");
        assert!(
            cluster
                .review()
                .iter()
                .any(|row| row["check"] == "activated" && row["status"] == "passed")
        );
    }
}

#[test]
fn only_whole_certificates_are_copied_from_the_trust_anchor() {
    let cluster = Cluster::healthy();
    let key = "-----BEGIN PRIVATE KEY-----\nU2VjcmV0\n-----END PRIVATE KEY-----\n";
    let anchor = fs::read_to_string(cluster.native.path("etc/customerCA.crt")).unwrap();
    let text =
        format!("{key}{anchor}-----BEGIN CERTIFICATE-----\n{key}-----END CERTIFICATE-----\n");
    let path = cluster.native.write_file("bundle.pem", text);
    cluster.edit_config(&format!(r#".hsm_ca_file = "{}""#, path.display()));
    cluster.collect_without_terminal();

    let file = cluster.file();
    assert_contains(&file, &format!("\n|{}\n", anchor.lines().nth(1).unwrap()));
    assert_not_contains(&file, "U2VjcmV0");
}

#[test]
fn a_mistyped_cluster_leaves_no_file() {
    let cluster = Cluster::healthy();
    let output = cluster
        .native
        .bash("bash check-cluster.sh cluster-aaaaaaaaaaa");
    assert_eq!(output.status, Some(1));
    assert_contains(&output.stderr, "AWS has no cluster-aaaaaaaaaaa");
    assert!(
        !cluster
            .native
            .file_names()
            .iter()
            .any(|name| name.starts_with("cluster-"))
    );
}

#[test]
fn nothing_runs_after_ctrl_c_at_any_stage() {
    for stage in [
        "sts",
        "ec2 describe-subnets",
        "user list",
        "the prompt",
        "key list",
    ] {
        let cluster = Cluster::healthy();
        cluster.spy();
        cluster.stall(stage);
        let mut terminal = cluster.start("bash");
        if matches!(stage, "the prompt" | "key list") {
            terminal.session.exp_string("(admin) password: ").unwrap();
            terminal.wait_for_no_echo();
        }
        if stage == "key list" {
            terminal.session.send_line("co12345").unwrap();
        }
        if stage != "the prompt" {
            terminal.session.exp_string("busy").unwrap();
        }
        let calls = || fs::read_to_string(cluster.native.path("calls")).unwrap();
        let before = calls();
        terminal.session.send_control('c').unwrap();
        terminal.session.exp_string("finished: 130").unwrap();

        assert_eq!(calls(), before, "{stage}");
        assert!(cluster.file().ends_with("interrupted.\n\nend\n"), "{stage}");
    }
}

#[test]
fn text_that_is_typed_ahead_is_never_tried_as_a_password() {
    let cluster = Cluster::healthy();
    cluster.spy();
    cluster.stall("user list");
    let mut terminal = cluster.start("bash");
    terminal.session.exp_string("busy").unwrap();
    terminal.session.send("exit\nls\npart of a line").unwrap();
    terminal.session.flush().unwrap();
    cluster.native.write_file("go", "");
    terminal.session.exp_string("(admin) password: ").unwrap();
    terminal.wait_for_no_echo();
    terminal.session.send_line("co12345").unwrap();
    terminal
        .session
        .exp_string("(crypto-user) password: ")
        .unwrap();
    terminal.wait_for_no_echo();
    terminal.session.send_control('d').unwrap();
    terminal.session.exp_string("finished: 0").unwrap();

    assert_eq!(
        cluster.logins(),
        [
            "cloudhsm-cli [admin:co12345] cluster mtls get-enforcement",
            "cloudhsm-cli [admin:co12345] key list --max-items",
        ]
    );
}
