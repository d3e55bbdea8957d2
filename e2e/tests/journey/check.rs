//! Checking a real cluster from saved files, and working on its copy.

use std::{fs, path::PathBuf};

use dojo_test_support::root;

use crate::{lesson::LINUX, page::Page};

fn sample(name: &str) -> PathBuf {
    root().join("examples/own-cluster").join(name)
}

fn cluster_id() -> String {
    let text = fs::read_to_string(sample("files/clusters.json")).unwrap();
    let response: serde_json::Value = serde_json::from_str(&text).unwrap();
    let id = &response["Clusters"][0]["ClusterId"];
    id.as_str().unwrap().to_owned()
}

/// Adds all of the sample cluster's files at once, and waits for the report.
pub(crate) fn add_sample(page: &Page) {
    let paths: Vec<_> = (fs::read_dir(sample("files")).unwrap())
        .map(|entry| entry.unwrap().path().display().to_string())
        .collect();
    // WebDriver takes several files as one path per line.
    page.choose_file(paths.join("\n").as_ref());
    page.await_button("Download Markdown");
}

#[test]
fn home_page_leads_to_a_report_and_a_copy_that_can_be_removed() {
    let page = Page::open("#/");
    page.click("Check it");
    page.await_button("See a sample report");
    add_sample(&page);
    page.await_text("The cluster certificate expire");
    page.await_text("clusters.json (last modified");
    page.await_text("Check by hand");
    let id = cluster_id();
    assert!(!page.dump_storage().contains(&id));

    page.click("Open in the sandbox");
    page.await_text(&format!("Copy of {id}"));
    let describe = "aws cloudhsmv2 describe-clusters --query 'Clusters[0].ClusterId'";
    page.run(describe, LINUX.instance_prompt);
    page.await_text(&format!("\"{id}\""));
    page.reload();
    page.await_text(&format!("Copy of {id}"));

    page.click("Check a cluster");
    assert!(!page.has_button("Download Markdown"));
    page.click("Remove everything");
    page.click("Remove");
    page.wait_until("the copy to go", || !page.dump_storage().contains(&id));
    page.goto("#/sandbox/copy");
    page.await_text("There's no copy of your cluster");
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn bad_file_is_named_as_text_and_loses_nothing() {
    let page = Page::open("#/check");
    add_sample(&page);
    let directory = tempfile::tempdir().unwrap();
    let add = |name: &str, text: &str| {
        fs::write(directory.path().join(name), text).unwrap();
        page.choose_file(&directory.path().join(name));
    };
    add("<img src=x>.txt", "notes");
    page.await_text("<img src=x>.txt");
    add("clusters.json", r#"{"Clusters": [{"ClusterId": "#);
    page.await_text("Some files weren't added");
    page.await_text("clusters.json (last modified");

    page.download_to(directory.path());
    page.click("Download Markdown");
    let report = page.wait_for("the report", || {
        let mut paths = fs::read_dir(directory.path()).ok()?.flatten();
        let file = paths.find(|it| it.path().extension().is_some_and(|it| it == "md"))?;
        (fs::read_to_string(file.path()).ok()).filter(|text| text.contains("## Scope"))
    });
    assert!(report.contains("| `clusters.json` |"), "{report}");

    page.emulate_paper();
    page.await_text("Files and checksums");
    assert!(!page.text().contains("Try a fix on a copy"));
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn rehearsal_on_the_copy_waits_for_it_after_a_reload() {
    let page = Page::open("#/check");
    add_sample(&page);
    page.click("Rehearse a runbook");
    page.await_text("The rehearsal will start from");
    page.choose_file(&sample("remove-admin.md"));
    let starts_from = format!("Starts from the copy of {}.", cluster_id());
    page.await_text(&starts_from);

    page.reload();
    page.await_text("which isn't saved with it");
    assert!(!page.has_button("Run the rest"));
    page.click("Check a cluster");
    add_sample(&page);
    page.click("Rehearse a runbook");
    page.await_text(&starts_from);
    page.click("Run the rest");
    page.await_text("Every selected command succeeded");

    page.goto("#/check");
    page.click("Remove everything");
    page.click("Remove");
    page.await_button("See a sample report");
    assert!(!page.dump_storage().contains(&cluster_id()));
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn sample_report_takes_one_click_and_is_never_mixed_with_real_files() {
    let page = Page::open("#/check");
    page.click("See a sample report");
    page.await_text("Sample: 2 problems to fix");
    page.await_text("ca-2024");

    page.click("Open in the sandbox");
    page.await_text("The sample cluster is ACTIVE");
    let fix = "sudo /opt/cloudhsm/bin/configure-pkcs11 --enable-key-availability-check";
    page.run(fix, LINUX.instance_prompt);
    page.await_text("Fixed");
    page.click("Check a cluster");
    page.await_text("Return to the copy of the sample");

    page.click("Check your own cluster");
    page.click("View script");
    page.await_text("Usage: bash check-cluster.sh");
    page.click("Close");
    add_sample(&page);
    assert!(!page.text().contains("ca-2024") && !page.text().contains("Return to"));
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn removing_everything_reaches_a_second_tab_and_a_restarted_rehearsal() {
    let page = Page::open("#/check");
    add_sample(&page);
    page.click("Rehearse a runbook");
    page.await_text("The rehearsal will start from");
    page.choose_file(&sample("remove-admin.md"));
    page.await_text("Starts from the copy");
    page.reload();
    page.click("Start over on an inferred cluster");
    page.await_button("Run the rest");
    page.goto("#/check");
    add_sample(&page);
    page.click("Open in the sandbox");
    page.await_text("Copy of cluster-");

    page.in_new_tab("#/check", |page| {
        page.click("Remove everything");
        page.click("Remove");
    });
    page.await_button("See a sample report");
    let storage = page.dump_storage();
    assert!(!storage.contains(&cluster_id()) && !storage.contains("remove-admin"));
    page.assert_no_errors();
}
