//! Edits the installed tools' configuration files with a real jq.

use dojo_e2e::real_programs;

use crate::support::{
    assert_contains,
    native::{CMU_CONFIG_PATH, NativeEnv, run_failing},
};

#[test]
fn scripts_and_tools_see_each_others_config_edits() {
    real_programs::require("jq");
    let native = NativeEnv::installed("--preset three-hsms");
    let hostnames = native.bash_ok(
        "configure-cli -a 10.0.3.11; \
         jq -r '.clusters[0].cluster.servers[].hostname' etc/cloudhsm-cli.cfg",
    );
    assert_eq!(hostnames, "10.0.3.11\n");

    let edit = "sed s/10.0.3.11/10.9.9.9/ etc/cloudhsm-cli.cfg >new; mv new etc/cloudhsm-cli.cfg";
    let stderr = run_failing(&native, &format!("{edit}; cloudhsm-cli user list"));
    assert!(stderr.starts_with("Failed to initialize hsm1"), "{stderr}");

    native.bash_ok("configure -a 10.0.1.12; grep 10.0.1.12 etc/cloudhsm_client.cfg");
    native.bash_ok(
        "jq '.servers[0].name = \"mine\"' etc/cloudhsm_mgmt_util.cfg >new; \
         mv new etc/cloudhsm_mgmt_util.cfg",
    );
    for path in [CMU_CONFIG_PATH, "etc/cloudhsm_mgmt_util.cfg"] {
        let output = native.bash_ok(&format!("cloudhsm_mgmt_util {path} <<<quit"));
        assert_contains(&output, "E2E enabled on server 0(mine)");
    }

    // `configure-cli` preserves fields that a script added or changed.
    native.bash_ok(
        "jq '.clusters[0].type = \"hsm2m\" | .mine = 7' etc/cloudhsm-cli.cfg >new; \
         mv new etc/cloudhsm-cli.cfg",
    );
    native.bash_ok("configure-cli -a 10.0.2.9; cloudhsm-cli user list");
    assert_eq!(
        native.bash_ok("jq -c '[.clusters[0].type, .mine]' etc/cloudhsm-cli.cfg"),
        "[\"hsm2m\",7]\n"
    );

    let stderr = run_failing(&native, "rm etc/customerCA.crt; cloudhsm-cli user list");
    assert_contains(&stderr, "No such file or directory");
}
