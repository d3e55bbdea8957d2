//! Records what the files show, which is all that the readiness review knows about a real cluster.
//!
//! Each part is built from the files alone, never from the copy. It has either its sources or the
//! reason that it's unknown.

mod cloud;
mod contents;
mod keys;
mod network;

use dojo_world::review::evidence::{ClientKey, Gap, Part, Provenance, Shown, Source};

use crate::{aws::is_account_id, client::has_any_certificate, facts::Facts, recognize::Kind};

/// A response that's this much older than the newest one can't rule a problem out.
const STALE_DAYS: i64 = 7;

pub(crate) fn of(facts: &Facts) -> Shown {
    Shown {
        description: cloud::description(facts),
        hsms: cloud::hsms(facts),
        subnets: cloud::subnets(facts),
        retention_days: cloud::retention_days(facts),
        backups: cloud::backups(facts),
        key_stores: cloud::key_stores(facts),
        disconnected_stores: cloud::disconnected_stores(facts),
        certificate: cloud::certificate(facts),
        ca_chain: cloud::ca_chain(facts),

        routing: network::routing(facts),
        has_every_subnet: facts.network.has_every_subnet(),
        vpc_blocks: network::vpc_blocks(facts),
        groups: network::groups(facts),
        rules: network::rules(facts),
        instances: network::instances(facts),
        clients: network::clients(facts),
        unprotected_clients: network::unprotected_clients(facts),
        malformed_configs: network::malformed_configs(facts),
        cut_off_hosts: contents::cut_off_hosts(facts),

        silence: contents::silence(facts),
        users: contents::users(facts),
        admin_quorums: contents::admin_quorums(facts),
        has_keys: keys::has_keys(facts),
        keys: keys::keys(facts),
        rsa_pairs: keys::rsa_pairs(facts),
        unexamined_keys: keys::unexamined(facts),
        members: contents::members(facts),
        key_quorums: keys::key_quorums(facts),
        uneven_keys: keys::uneven_keys(facts),
        listed_key_owners: facts.keys.listed_owners.iter().cloned().collect(),
        enforcement: contents::enforcement(facts),
        anchors: contents::anchors(facts),

        known_passwords: by_hand(
            "The files don't show whether any password is a default or an example",
            "Ask each user to confirm that their password isn't a default, a placeholder, or an \
             example from a guide. Don't test guesses, because failed logins lock users out.",
        ),
        admin_passwords: by_hand(
            "The files don't show whether admins share a password",
            "Confirm that each admin set their own password, and that no one else knows it. Also \
             confirm that each one still needs access.",
        ),
        predictable_passwords: by_hand(
            "The files don't show how strong the passwords are",
            "Confirm that each password is long and was randomly generated.",
        ),
        hidden_differences: by_hand(
            "The user list can't show whether a password differs between HSMs",
            "Have each user except `kmsuser` log in with CloudHSM CLI while every HSM is reachable. If \
             a login fails with the right password, reset it with `user change-password`.",
        ),
        ca_keys: by_hand(
            "The files don't show where the CA's private key is kept",
            "Confirm that the key is encrypted, stored offline, and not on any client instance.",
        ),
        client_certificates: by_hand(
            "The files don't show the clients' mutual TLS certificates",
            "Run `openssl x509 -noout -issuer -enddate` on each client's certificate. Replace any \
             that expires within 90 days.",
        ),
        client_keys: client_keys(facts),
        provenance: provenance(facts),
    }
}

fn client_keys(facts: &Facts) -> Part<ClientKey> {
    if facts.has_every_config && !has_any_certificate(facts) {
        return from_files(
            facts,
            Kind::Config,
            facts.clients.iter().map(|it| it.file),
            [],
        );
    }
    by_hand(
        "The files don't show who can read any mutual TLS private keys",
        "If a client's configuration has `client_key_hsm_tls_path`, run `ls -l` on that file. Only \
         the account that runs the client should be able to read it.",
    )
}

fn provenance(facts: &Facts) -> Provenance {
    let group = facts.network.cluster_group();
    let owner = group.and_then(|it| it.owner_id.as_deref().filter(|id| is_account_id(id)));
    Provenance {
        account: owner.or(facts.account).map(str::to_owned),
        files: facts.selection.files.values().cloned().collect(),
        set_aside: (facts.selection.set_aside.iter().map(|it| it.0.clone())).collect(),
    }
}

fn by_hand<T>(reason: &str, advice: &str) -> Part<T> {
    Part::unknown(Gap::manual(reason, advice))
}

fn unknown<T>(reason: &str, advice: &str) -> Part<T> {
    Part::unknown(Gap::new(reason, advice))
}

fn gap_if(applies: bool, reason: &str, advice: &str) -> Option<Gap> {
    applies.then(|| Gap::new(reason, advice))
}

/// Names `files`, with the commands in them that gave a document of this `kind`.
fn sources<'a>(facts: &Facts, kind: Kind, files: impl IntoIterator<Item = &'a str>) -> Vec<Source> {
    let mut files: Vec<_> = files.into_iter().collect();
    files.dedup();
    let source = |name: &str| {
        let file = facts.selection.files.get(name);
        let documents = facts.selection.documents.iter();
        let answers = documents.filter(|it| it.value.kind() == kind && it.file == name);
        Source {
            file: name.to_owned(),
            saved: file.and_then(|it| it.saved),
            dating: file.map_or_default(|it| it.dating),
            commands: answers.filter_map(|it| it.command.clone()).collect(),
        }
    };
    files.into_iter().map(source).collect()
}

/// Returns a part whose `items` came from the documents of one `kind` in `files`.
fn from_files<'a, T>(
    facts: &Facts,
    kind: Kind,
    files: impl IntoIterator<Item = &'a str>,
    items: impl IntoIterator<Item = T>,
) -> Part<T> {
    let sources = sources(facts, kind, files);
    let newest = facts
        .selection
        .files
        .values()
        .filter_map(|it| it.saved)
        .max();
    let stale = sources.iter().find_map(|source| {
        let days = (newest?.utc() - source.saved?.utc()).whole_days();
        let reason = format!(
            "`{}` is {days} days older than the newest file",
            source.file
        );
        gap_if(days >= STALE_DAYS, &reason, "Save it again.")
    });
    Part::known(items).with_gaps(stale).with_sources(sources)
}
