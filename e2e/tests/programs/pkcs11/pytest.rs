//! The example tests in `examples/pytest`, under `hsm-dojo run` and with the example fixture.

use std::{env, fs, os::unix::fs::symlink, path::Path};

use dojo_e2e::moto::PYTHON;
use tempfile::{TempDir, tempdir};

use super::{FILE_NAME, built_library};
use crate::support::{
    executable,
    native::{RunOutput, run},
    root,
    server::isolated,
};

/// Each of these runs twice, and passes only if the previous run left nothing behind.
const ISOLATION_TESTS: &str = r#"
import os, boto3, pkcs11, pytest

@pytest.mark.parametrize("run", [1, 2])
def test_starts_without_keys_or_tags(run):
    client = boto3.client("cloudhsmv2")
    cluster = client.describe_clusters()["Clusters"][0]["ClusterId"]
    assert client.list_tags(ResourceId=cluster)["TagList"] == []
    client.tag_resource(ResourceId=cluster, TagList=[{"Key": "run", "Value": str(run)}])

    token = pkcs11.lib(os.environ["PKCS11_MODULE"]).get_token(token_label="hsm1")
    with token.open(rw=True, user_pin="alice:password1") as session:
        assert list(session.get_objects({pkcs11.Attribute.LABEL: "mine"})) == []
        session.generate_key(pkcs11.KeyType.AES, 256, label="mine", store=True)
"#;

const SWALLOWED_CALL: &str = r#"
import subprocess

def test_ignores_a_skipped_call():
    subprocess.run(["pkpspeed"], check=False)
"#;

const WEAK_DIGEST: &str = r#"
import os, pkcs11, pytest
from pkcs11.util.ec import encode_named_curve_parameters

def test_signs_a_short_digest():
    token = pkcs11.lib(os.environ["PKCS11_MODULE"]).get_token(token_label="hsm1")
    with pytest.raises(pkcs11.PinIncorrect):
        token.open(user_pin="bob:Guessed9")
    with token.open(rw=True, user_pin="alice:password1") as session:
        curve = {pkcs11.Attribute.EC_PARAMS: encode_named_curve_parameters("secp384r1")}
        parameters = session.create_domain_parameters(pkcs11.KeyType.EC, curve, local=True)
        _, key = parameters.generate_keypair(capabilities=pkcs11.MechanismFlag.SIGN)
        key.sign(bytes(32), mechanism=pkcs11.Mechanism.ECDSA)
"#;

/// A directory of tests, with `hsm-dojo` and its library in `programs`.
struct Project(TempDir);

impl Project {
    fn new(examples: &[&str]) -> Self {
        let project = Self(tempdir().unwrap());
        let programs = project.path().join("programs");
        fs::create_dir(&programs).unwrap();
        // `hsm-dojo` looks for the library next to itself, so a symbolic link won't do.
        let command = programs.join("hsm-dojo");
        fs::hard_link(executable(), &command)
            .or_else(|_| fs::copy(executable(), &command).map(drop))
            .unwrap();
        symlink(built_library(), programs.join(FILE_NAME)).unwrap();
        for name in examples {
            let example = root().join("examples/pytest/tests").join(name);
            fs::copy(example, project.path().join(name)).unwrap();
        }
        project
    }

    fn path(&self) -> &Path {
        self.0.path()
    }

    /// Runs pytest, after `wrapper`. Only `hsm-dojo` is on the `PATH`, so the real AWS CLI isn't.
    fn pytest(&self, wrapper: &[&str]) -> RunOutput {
        let packages = ["aws-clients", "python-pkcs11", "pytest"];
        let packages = packages.map(|name| root().join(".tools").join(name));
        let words = [wrapper, &[PYTHON.to_str().unwrap(), "-S", "-m", "pytest"]].concat();
        let mut command = isolated(words[0], self.path());
        command
            .args(&words[1..])
            .env("PATH", self.path().join("programs"))
            .env("PYTHONPATH", env::join_paths(packages).unwrap())
            .env("AWS_ENDPOINT_URL_CLOUDHSM_V2", "http://127.0.0.1:9");
        run(command, "")
    }
}

#[track_caller]
fn assert_reports(output: &RunOutput, status: i32, summary: &str) {
    let text = format!("{}{}", output.stdout, output.stderr);
    assert_eq!(output.status, Some(status), "{text}");
    assert!(text.contains(summary), "{text}");
}

#[test]
fn boto3_and_pkcs11_tests_pass_with_no_setup_code() {
    let project = Project::new(&["test_cluster.py"]);
    assert_reports(&project.pytest(&["hsm-dojo", "run", "--"]), 0, "2 passed");
}

#[test]
fn the_fixture_gives_each_test_its_own_lab() {
    let project = Project::new(&["conftest.py", "test_cluster.py"]);
    fs::write(project.path().join("test_isolation.py"), ISOLATION_TESTS).unwrap();
    assert_reports(&project.pytest(&[]), 0, "4 passed");
    assert_reports(&project.pytest(&["hsm-dojo", "run", "--"]), 0, "4 passed");
}

#[test]
fn the_fixture_fails_a_test_that_hides_a_skipped_call() {
    let project = Project::new(&["conftest.py"]);
    fs::write(project.path().join("test_skipped.py"), SWALLOWED_CALL).unwrap();
    assert_reports(&project.pytest(&[]), 1, "doesn't simulate");
}

#[test]
fn a_run_that_passes_ends_with_the_librarys_rejections_and_warnings() {
    let project = Project::new(&[]);
    fs::write(project.path().join("test_digest.py"), WEAK_DIGEST).unwrap();
    let output = project.pytest(&["hsm-dojo", "run", "--"]);
    assert_reports(&output, 0, "C_Login returned CKR_PIN_INCORRECT");
    assert_reports(&output, 0, "weaker");
    assert!(!output.stderr.contains("Guessed9"));
}
