//! Tests for the chain of trust that's shown while a cluster is being built.

use dojo_view::LinkState;
use dojo_world::Preset;

use super::build;
use crate::support::{Terminal, clusters::ClusterPlan};

#[test]
fn trust_chain_grows_one_link_at_a_time() {
    let ready_links = |terminal: &Terminal| -> Vec<_> {
        let links =
            dojo_view::trust_chain(terminal.lab.world(), terminal.lab.world().cluster.current())
                .into_iter();
        let ready = links.filter(|link| link.state == LinkState::Ready);
        ready.map(|link| link.title).collect()
    };
    let mut terminal = Terminal::sandbox(Preset::EmptyAccount);
    let mut stages = vec![ready_links(&terminal)];
    for line in ClusterPlan::SAFE.commands() {
        terminal.play(&[line]);
        stages.push(ready_links(&terminal));
    }
    stages.dedup();
    let [ca, csr, certificate, anchor] = [
        "Your CA",
        "The HSM's CSR",
        "Cluster certificate",
        "Client's trust anchor",
    ];
    assert_eq!(
        stages,
        [
            vec![],
            vec![csr],
            vec![ca, csr],
            vec![ca, csr, certificate],
            vec![ca, csr, certificate, anchor],
        ]
    );

    let dangerous = build(&ClusterPlan::DANGEROUS.until_signed());
    let [ca, ..] = dojo_view::trust_chain(
        dangerous.lab.world(),
        dangerous.lab.world().cluster.current(),
    );
    assert_eq!(ca.state, LinkState::AtRisk);
    assert_eq!(ca.status, "`customerCA.crt` expires in 30 days.");
}
