//! Tests the readiness review on a cluster whose certificates come from the web worker.

use crate::{clusters::ClusterPlan, lesson::LINUX, page::Page};

#[test]
fn dangerous_cluster_gets_every_relevant_finding() {
    let page = Page::open("#/sandbox?preset=empty-account");
    page.await_prompt(LINUX.instance_prompt);
    for command in ClusterPlan::DANGEROUS.commands() {
        // The browser's clock follows real time, so skip each wait instead of sleeping.
        let mut parts = command.split("; ").peekable();
        if parts.next_if(|first| first.starts_with("sleep")).is_some() {
            page.click("Skip the wait");
        }
        page.run(&parts.collect::<Vec<_>>().join("; "), LINUX.instance_prompt);
    }

    page.click("Review");
    page.await_text("8 to fix");
    for title in [
        "An HSM is in a public subnet",
        "The cluster has only one HSM",
        "The HSM ports are open to every IP address",
        "The CA certificate expires in 30 days",
        "The cluster certificate expires in 30 days",
        "Your CA's private key is on the client instance, unencrypted",
        "A user has a password that's easy to guess",
        "Only one admin can log in",
    ] {
        page.await_text(title);
    }
}
