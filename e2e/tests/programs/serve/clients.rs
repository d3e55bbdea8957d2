//! Real AWS clients. Every service's endpoint is a server that the test started.

use std::{ffi::OsStr, fs, process::Command};

use dojo_e2e::moto::{self, PYTHON};

use crate::support::{
    native::{NativeEnv, run},
    root,
    server::{Server, isolated, serve},
};

fn client(program: impl AsRef<OsStr>, native: &NativeEnv, server: &Server) -> Command {
    let mut command = isolated(program, &native.path(""));
    command.env("AWS_ENDPOINT_URL", &server.url);
    command
}

fn python(script: &str, args: &[&str], native: &NativeEnv, server: &Server) -> Command {
    let mut command = client(&*PYTHON, native, server);
    command.arg("-S").arg(root().join(script)).args(args);
    command
}

#[track_caller]
fn succeed(command: Command) -> String {
    let result = run(command, "");
    assert_eq!(result.status, Some(0), "{}{}", result.stdout, result.stderr);
    result.stdout
}

fn create_ca(native: &NativeEnv) {
    native.bash_ok(
        "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=Example -days 3652 \
         -keyout customerCA.key -out customerCA.crt
         cp customerCA.crt etc/",
    );
}

#[test]
fn boto3_runs_the_whole_lifecycle_and_every_response_matches_its_model() {
    for protocol in ["json", "smithy-rpc-v2-cbor"] {
        let (native, server) = serve("empty-account", &[]);
        create_ca(&native);
        succeed(python(
            "e2e/tests/programs/serve/lifecycle.py",
            &[protocol],
            &native,
            &server,
        ));
        let check = native.bash("hsm-dojo check world all-simulated");
        assert!(check.stderr.contains("4 calls"), "{}", check.stderr);
    }
}

#[test]
fn the_boto3_example_builds_a_cluster_that_can_be_activated() {
    let (native, server) = serve("empty-account", &[]);
    create_ca(&native);
    let id = succeed(python(
        "examples/aws/create_cluster.py",
        &["subnet-fd54af9b"],
        &native,
        &server,
    ));
    native.bash_ok(&format!(
        "configure-cli --region us-west-2 --cluster-id {id}
         cloudhsm-cli cluster activate --password Kiyomizu7
         hsm-dojo check world all-simulated 'state ACTIVE'"
    ));
}

#[test]
fn boto3_retries_after_injected_faults() {
    for (fault, expected, clusters) in [
        ("throttles 2", "200 after 2 retries\n", 1),
        (
            "throttles 3",
            "ThrottlingException 400 after 2 retries\n",
            0,
        ),
        (
            "fails 3",
            "CloudHsmInternalFailureException 500 after 2 retries\n",
            0,
        ),
    ] {
        let (native, server) = serve("empty-account", &[]);
        native.bash_ok(&format!("hsm-dojo fault world api {fault}"));
        let script = "e2e/tests/programs/serve/retries.py";
        assert_eq!(succeed(python(script, &[], &native, &server)), expected);
        assert_eq!(native.world().account().unwrap().clusters.len(), clusters);
    }
}

#[test]
fn moto_can_handle_every_other_service() {
    let (native, dojo) = serve("empty-account", &["--any-subnet"]);
    let moto = moto::start(&native.path(""));
    let mut command = python("e2e/tests/programs/serve/with_moto.py", &[], &native, &moto);
    command.env("AWS_ENDPOINT_URL_CLOUDHSM_V2", &dojo.url);
    assert_eq!(
        succeed(command).trim(),
        native.world().cluster.current().id()
    );
    native.bash_ok("hsm-dojo check world all-simulated");
}

#[test]
fn a_cluster_gets_its_subnets_and_security_group_from_moto() {
    let native = NativeEnv::new();
    let moto = moto::start(&native.path(""));
    let (_state, dojo) = serve("empty-account", &["--ec2-endpoint", &moto.url]);
    let mut command = python(
        "e2e/tests/programs/serve/security_group.py",
        &[],
        &native,
        &moto,
    );
    command.env("AWS_ENDPOINT_URL_CLOUDHSM_V2", &dojo.url);
    succeed(command);
}

/// The steps between `main.tf` and `key_store.tf`, which the provider has no resources for.
const ACTIVATE: &str = r#"
    unset HSM_DOJO_SEED
    hsm() { hsm-dojo aws --state world cloudhsmv2 --output text "$@"; }
    id=$(hsm describe-clusters --query 'Clusters[0].ClusterId')
    hsm describe-clusters --query 'Clusters[0].Certificates.ClusterCsr' |
        openssl x509 -req -days 3652 -CA customerCA.crt -CAkey customerCA.key -set_serial 1 -out signed.crt
    hsm initialize-cluster --cluster-id $id --signed-cert file://signed.crt --trust-anchor file://customerCA.crt
    for _ in 1 2; do hsm describe-clusters; done
    configure-cli --cluster-id $id --region us-west-2
    cloudhsm-cli cluster activate --password Kiyomizu7
    CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:Kiyomizu7 \
        cloudhsm-cli user create --username kmsuser --role crypto-user --password Ginkakuji9
    for _ in 1 2; do hsm describe-clusters; done
"#;

#[test]
#[ignore = "the provider's waiters take several minutes; run by make test-long"]
fn opentofu_applies_plans_nothing_and_destroys() {
    let native = NativeEnv::new();
    native.bash_ok(
        "unset HSM_DOJO_SEED
         hsm-dojo init world --preset empty-account
         hsm-dojo install bin --state world",
    );
    let moto = moto::start_with_images(&native.path(""));
    let dojo = Server::dojo(&native.path(""), &["--ec2-endpoint", &moto.url]);
    fs::copy(root().join("examples/aws/main.tf"), native.path("main.tf")).unwrap();
    let path = native.bash_ok("printenv PATH");
    let tofu = |args: &[&str]| {
        let mut command = client(root().join(".tools/opentofu/bin/tofu"), &native, &dojo);
        command
            .args(args)
            .env("PATH", path.trim())
            .env("HSM_DOJO_STATE", "world")
            .env("TF_VAR_kmsuser_password", "Ginkakuji9")
            .env("TF_VAR_dojo_url", &dojo.url)
            .env("TF_VAR_moto_url", &moto.url);
        succeed(command)
    };
    let account = || native.world().account().unwrap().clone();
    let check = |conditions: &str| {
        native.bash_ok(&format!(
            "unset HSM_DOJO_SEED; hsm-dojo check world {conditions}"
        ));
    };

    let providers = root().join(".tools/opentofu/providers");
    tofu(&["init", &format!("-plugin-dir={}", providers.display())]);
    tofu(&["apply", "-auto-approve"]);
    let instance = tofu(&["state", "show", "aws_instance.client"]);
    assert!(
        instance.contains(&account().clusters[0].security_group),
        "{instance}"
    );

    create_ca(&native);
    native.bash_ok(ACTIVATE);
    fs::copy(
        root().join("examples/aws/key-store/key_store.tf"),
        native.path("key_store.tf"),
    )
    .unwrap();
    tofu(&["apply", "-auto-approve"]);
    check("'key owner=kmsuser'");
    assert!(tofu(&["plan", "-detailed-exitcode"]).contains("No changes."));

    tofu(&["destroy", "-auto-approve"]);
    assert!(account().clusters.is_empty());
    assert!(account().key_stores.is_empty());
    check("all-simulated");
}
