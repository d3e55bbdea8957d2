//! Tests that the diagram tracks each stage of cluster setup.

use crate::{lesson::LINUX, page::Page};

#[test]
#[ignore = "runs in `make test-long`"]
fn diagram_tracks_cluster_setup_and_waits_can_be_skipped() {
    let page = Page::open("#/");
    // Use realistic delays. With short ones, the test could miss an intermediate cluster state.
    page.put_record(
        "hsm-dojo.1.settings",
        r#"{"format":1,"chosen":[["waiting","real"]]}"#,
    );
    page.reload();
    page.goto("#/sandbox?preset=empty-account");
    page.await_prompt(LINUX.instance_prompt);
    page.await_text("No cluster yet");

    let create = "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS \
                  --subnet-ids subnet-fd54af9b";
    page.run(
        &format!("id=$({create} --query Cluster.ClusterId --output text)"),
        LINUX.instance_prompt,
    );
    page.await_cluster_state("CREATE_IN_PROGRESS");
    page.click("Skip the wait");
    page.await_cluster_state("UNINITIALIZED");
    page.await_text("No access");

    page.run(
        "aws cloudhsmv2 create-hsm --cluster-id $id --availability-zone us-west-2a",
        LINUX.instance_prompt,
    );
    page.await_text("Creating");
    page.reload();
    page.click("Skip the wait");
    page.await_text("Ready");
    page.assert_no_errors();
}
