//! Tests that input is never truncated. It must be either processed in full or rejected with an
//! error that states the size limit.

use std::{
    io::Write,
    process::{Command, Stdio},
};

use dojo_machine::Flavour;
use dojo_world::Preset;

use crate::support::{
    aws_shell::Shell,
    native::{NativeEnv, RunOutput, run},
};

const MIB: usize = 1 << 20;
const LOGIN: &str = "export CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:password1";
const SIGNING_ATTRIBUTES: &str = "--public-attributes verify=true --private-attributes sign=true";

/// Sets up a FIPS cluster with its tools installed, plus a file named `large` that's one byte too
/// big for the tools to read into memory.
fn cluster_with_large_file() -> NativeEnv {
    let native = NativeEnv::installed("--preset active-cluster");
    native.write_file("large", vec![b'x'; MIB + 1]);
    native
}

fn run_cli(native: &NativeEnv, arguments: &str) -> RunOutput {
    native.bash(&format!("{LOGIN}; cloudhsm-cli {arguments}"))
}

/// Generates a key pair with the labels `private` and `public`, then exports the public key to
/// `public.pem`.
fn generate_key_pair(native: &NativeEnv, algorithm: &str) {
    native.bash_ok(&format!(
        "{LOGIN}
        cloudhsm-cli key generate-asymmetric-pair {algorithm} --public-label public \
            --private-label private {SIGNING_ATTRIBUTES}
        cloudhsm-cli key generate-file --encoding pem --path public.pem --filter attr.label=public"
    ));
}

/// Builds a command that runs CloudHSM CLI without a shell, so the test controls its standard
/// input.
fn cli_command(native: &NativeEnv, arguments: &str) -> Command {
    let mut command = native.command(
        native.path("bin/cloudhsm-cli"),
        &arguments.split(' ').collect::<Vec<_>>(),
    );
    command
        .env("CLOUDHSM_ROLE", "crypto-user")
        .env("CLOUDHSM_PIN", "alice:password1");
    command
}

#[test]
fn sigterm_stops_signing_an_endless_stream() {
    let native = cluster_with_large_file();
    generate_key_pair(&native, "ec --curve secp256r1");
    let sign = "crypto sign ecdsa --hash-function sha256 --key-filter attr.label=private \
                --data-path /dev/stdin";
    let mut child = cli_command(&native, sign)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let mut input = child.stdin.take().unwrap();

    // Write more than the pipe can buffer, so that `write_all` can't return until the tool has
    // started reading. That way, SIGTERM arrives while the tool is hashing.
    let data = vec![0; 2 * MIB];
    input.write_all(&data).unwrap();
    native.bash_ok(&format!("kill -TERM {}", child.id()));
    let is_closed = (0..1_000).any(|_| input.write_all(&data).is_err());
    drop(input);
    let output = child.wait_with_output().unwrap();

    assert!(is_closed);
    assert_eq!(output.status.code(), Some(143));
    assert_eq!(output.stdout, b"");
}

#[test]
fn oversized_file_error_names_the_file_and_limit() {
    let native = cluster_with_large_file();
    generate_key_pair(&native, "ml-dsa --mldsa-algorithm ML-DSA-44");
    let sign = "crypto sign ml-dsa --key-filter attr.label=private --data-type raw \
                --hash-function shake256";
    let login = "login --username alice --role crypto-user --password password1";
    let import = "key import pem --label x --key-type-class rsa-public --path";
    for (line, path, status) in [
        (
            format!("cloudhsm-cli {sign} --data-path large").as_str(),
            "large",
            1,
        ),
        (&format!("cloudhsm-cli {import} /dev/zero"), "/dev/zero", 1),
        (
            &format!("cloudhsm-cli interactive <<<'{login}\n{import} large'"),
            "large",
            1,
        ),
        ("cloudhsm-cli user list --config large", "large", 1),
        ("hsm-dojo cmu large", "large", 1),
        (
            "hsm-dojo aws --state w.json cloudhsmv2 describe-clusters --filters file://large",
            "large",
            1,
        ),
        ("hsm-dojo init other.json --trust-anchor large", "large", 2),
    ] {
        let rejected = native.bash(&format!("{LOGIN}; {line}"));
        assert_eq!(rejected.status, Some(status), "{line}: {}", rejected.stderr);
        assert!(
            rejected.stderr.contains(path),
            "{line}: {}",
            rejected.stderr
        );
        assert!(
            rejected.stderr.contains("limit of 1 MiB"),
            "{line}: {}",
            rejected.stderr
        );
    }
}

#[test]
fn oversized_config_is_not_overwritten() {
    let native = cluster_with_large_file();
    let rejected = native.bash("cp large etc/cloudhsm-cli.cfg; configure-cli -a 10.0.1.10");
    assert_eq!(rejected.status, Some(1));
    assert!(
        rejected
            .stderr
            .contains("cloudhsm-cli.cfg: this file is larger than the limit of 64 KiB")
    );
    native.bash_ok("cmp large etc/cloudhsm-cli.cfg");
}

#[test]
fn script_stops_at_an_overlong_or_binary_line() {
    let native = cluster_with_large_file();
    let login = "login --username alice --role crypto-user --password password1\n";
    let generate = "key generate-symmetric aes --key-length-bytes 32 --label a";
    for (rest, cause) in [
        (
            format!("{} --attributes extractable=false", " ".repeat(4_095)).into_bytes(),
            "limit of 4095 characters",
        ),
        (
            b"\0 --attributes extractable=false".to_vec(),
            "NUL character",
        ),
        (b"\xe9".to_vec(), "isn't valid UTF-8"),
    ] {
        let script = [
            login.as_bytes(),
            generate.as_bytes(),
            &rest,
            b"\n",
            generate.as_bytes(),
            b"\n",
        ]
        .concat();
        let stopped = run(cli_command(&native, "interactive"), script);
        assert_eq!(stopped.status, Some(1), "{cause}");
        assert!(stopped.stderr.contains(cause), "{}", stopped.stderr);
    }

    let endless = native.bash("hsm-dojo </dev/zero");
    assert_eq!(endless.status, Some(1));
    assert!(
        endless.stderr.contains("limit of 4095 characters"),
        "{}",
        endless.stderr
    );

    let argument = run_cli(&native, &format!("{generate}$'\\xe9'"));
    assert_eq!(argument.status, Some(2));
    assert!(
        argument.stderr.contains("isn't valid UTF-8"),
        "{}",
        argument.stderr
    );

    assert!(
        run_cli(&native, "key list")
            .stdout
            .contains("\"total_key_count\": 0")
    );
}

#[test]
fn ed25519_reports_its_message_size_limit() {
    let mut shell = Shell::non_fips();
    shell.data(&format!(
        "key generate-asymmetric-pair ec --curve ed25519 --public-label p \
         --private-label s {SIGNING_ATTRIBUTES}"
    ));
    shell.upload_file("message", &"x".repeat(16_001));
    shell.error("crypto sign ed25519 --key-filter attr.label=s --data-path message");
    let notice = shell.0.notices.last().unwrap();
    assert!(
        notice.starts_with(
            "message is 16001 bytes, but the ed25519 mechanism accepts at most 16000 "
        ),
        "{notice}"
    );
}

#[test]
fn shell_programs_fail_instead_of_truncating_output() {
    let mut shell = Shell::new(Preset::Single, Flavour::Linux);
    for line in [
        "echo {1..300000}",
        "echo {1..600}{1..600}",
        "printf %5000s x",
        "printf %.5000d 1",
        "awk 'BEGIN { printf \"%5000s\", 1 }'",
        "seq -f %5000g 1",
        "echo x | nl -w 2000",
        "echo x | xxd -c 300",
    ] {
        let (printed, status) = shell.run_with_status(line);
        assert_ne!(status, 0, "{line}");
        assert!(printed.len() < 200, "{line}");
    }
    assert_eq!(shell.ok("printf %4096s x | wc -c"), "4096\n");
    assert_eq!(shell.ok("printf %300s x | xxd -p -c 1000 | wc -l"), "1\n");
    assert_eq!(shell.ok("echo {7..1..3}{c..a..2}"), "7c 7a 4c 4a 1c 1a\n");
}

#[test]
fn full_pipe_is_reported() {
    let mut shell = Shell::new(Preset::Single, Flavour::Linux);
    shell.ok("printf %4000s >f; for i in 1 2 3 4 5 6 7; do cat f f >g; mv g f; done");
    let (_, status) = shell.run_with_status("x=$(for i in {1..20}; do cat f; done)");
    assert_ne!(status, 0);
    assert!(
        shell
            .0
            .notices
            .iter()
            .any(|notice| notice.contains("more than 8 MiB of its output")),
        "{:?}",
        shell.0.notices
    );
}

#[test]
fn text_programs_report_bytes_that_they_cannot_preserve() {
    let mut shell = Shell::new(Preset::Single, Flavour::Linux);
    shell.ok(r"printf 'caf\xe9\n' >latin1; echo café >utf8");
    for line in [
        "sed s/a/b/ FILE FILE",
        "awk 1 FILE",
        "rev FILE",
        "paste FILE",
        "column -t FILE",
        "cut -c 1-4 FILE",
        "xargs echo <FILE",
        "x=$(cat FILE)",
        "read x <FILE",
        "cat FILE | read x",
    ] {
        shell.0.notices.clear();
        shell.run(&line.replace("FILE", "utf8"));
        assert_eq!(shell.0.notices, [""; 0], "{line}");
        shell.run(&line.replace("FILE", "latin1"));
        assert_eq!(shell.0.notices.len(), 1, "{line}");
        assert!(shell.0.notices[0].contains("only handles UTF-8"), "{line}");
    }

    shell.0.notices.clear();
    assert_eq!(shell.ok("cut -b 4 latin1 | xxd -p"), "e90a\n");
    assert_eq!(shell.0.notices, [""; 0]);
}
