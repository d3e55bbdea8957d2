//! One runbook that's open in two tabs, for different clusters.

use crate::page::Page;

const ROUTE: &str = "#/runbook/tear-down";
const KEY: &str = "hsm-dojo.1.runbook.tear-down";

fn enter_cluster(page: &Page, id: &str) {
    page.await_button("Clear runbook");
    page.execute(
        "const field = document.querySelector('[name=CLUSTER_ID]'); field.focus(); field.select();",
        Vec::new(),
    );
    page.send_keys(id);
    await_cluster(page, id);
}

fn await_cluster(page: &Page, id: &str) {
    page.await_text(&format!("CLUSTER_ID='{id}'"));
}

#[test]
#[ignore = "runs in `make test-long`"]
fn a_second_tab_never_changes_the_cluster_without_asking() {
    let page = Page::open(ROUTE);
    enter_cluster(&page, "cluster-aaaaaaaaaaa");
    page.in_new_tab(ROUTE, |page| enter_cluster(page, "cluster-bbbbbbbbbbb"));
    page.await_text("cluster-aaaaaaaaaaa here and cluster-bbbbbbbbbbb there");

    page.execute(
        "document.querySelector('#runbook-connect [type=checkbox]').click()",
        Vec::new(),
    );
    page.await_text("The check marks differ");
    page.reload();
    await_cluster(&page, "cluster-aaaaaaaaaaa");
    assert!(page.records()[KEY].contains("cluster-bbbbbbbbbbb"));

    page.click("Keep this version");
    page.in_other_tab(|page| {
        page.await_text("cluster-bbbbbbbbbbb here and cluster-aaaaaaaaaaa there");
        await_cluster(page, "cluster-bbbbbbbbbbb");
        page.click("Load other version");
        await_cluster(page, "cluster-aaaaaaaaaaa");
        assert!(!page.has_button("Keep this version"));
    });
    let records = page.records();
    assert!(records[KEY].contains("cluster-aaaaaaaaaaa"));
    assert!(
        records
            .values()
            .any(|copy| copy.contains("cluster-bbbbbbbbbbb"))
    );
}

#[test]
#[ignore = "runs in `make test-long`"]
fn a_prerequisite_that_was_saved_by_its_text_stays_checked() {
    let page = Page::open(ROUTE);
    let text = "You know which other Regions have copies of the cluster's backups.";
    page.put_record(
        KEY,
        &format!(r#"{{"format":1,"value":{{"values":{{}},"checked":["{text}"]}}}}"#),
    );
    page.reload();
    enter_cluster(&page, "cluster-aaaaaaaaaaa");
    assert!(!page.records()[KEY].contains(text));

    page.reload();
    await_cluster(&page, "cluster-aaaaaaaaaaa");
    let checked = page.execute(
        "return document.querySelectorAll('.checklist :checked').length",
        Vec::new(),
    );
    assert_eq!(checked, 1);
}
