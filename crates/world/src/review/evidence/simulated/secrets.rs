//! Reads the passwords, and looks for the CAs' private keys.

use std::collections::BTreeSet;

use dojo_cluster::{
    cloud::Node,
    hsm::{Hsm, UserType},
    secret::{Salt, Secret},
};

use super::{Scene, guessing::guessable};
use crate::{
    review::evidence::{AdminPassword, CaKey, Gap, Part},
    trust,
};

/// The HSM's default password, the examples in AWS's guide and HSM Dojo's lessons, and a few
/// common choices. Passwords are stored as digests, so the review can only compare them with a
/// list.
pub const KNOWN_PASSWORDS: [&str; 20] = [
    "password",
    "Password",
    "password1",
    "password2",
    "password3",
    "password4",
    "password5",
    "Password1",
    "password123",
    "Password123",
    "NewPassword",
    "YourPassword",
    "co12345",
    "cu12345",
    "1234567",
    "12345678",
    "123456789",
    "admin123",
    "changeme",
    "cloudhsm",
];

/// Names the users who were given a default, placeholder, or well-known password.
pub(crate) fn with_known_passwords<'a>(
    salt: &Salt,
    hsms: impl IntoIterator<Item = &'a Hsm>,
) -> BTreeSet<&'a str> {
    let known = KNOWN_PASSWORDS.map(|password| Secret::new(salt, password));
    hsms.into_iter()
        .flat_map(Hsm::users)
        .filter(|user| user.user_type() != UserType::Au)
        .filter(|user| {
            user.has_placeholder_password() || known.iter().any(|known| user.has_password(known))
        })
        .map(|user| user.name())
        .collect()
}

impl Scene<'_> {
    pub(in super::super) fn known_passwords(&self) -> Part<String> {
        let hsms = self.active_nodes().iter().map(Node::hsm);
        let names = with_known_passwords(&self.world.salt, hsms);
        Part::known(names.into_iter().map(str::to_owned))
    }

    pub(in super::super) fn predictable_passwords(&self) -> Part<String> {
        let names = guessable(&self.world.salt, self.active_nodes());
        Part::known(names.into_iter().map(str::to_owned))
    }

    pub(in super::super) fn admin_passwords(&self) -> Part<AdminPassword> {
        let users = self.active_nodes().iter().flat_map(|it| it.hsm().users());
        Part::known(
            (users.filter(|user| user.user_type().is_officer())).map(|user| AdminPassword {
                user: user.name().to_owned(),
                digest: user.password_digest(),
            }),
        )
    }

    pub(in super::super) fn ca_keys(&self) -> Part<CaKey> {
        let world = self.world;
        // A preset's built-in CA has no private key, so any encrypted key is for something else.
        let is_own = self.cluster.custom_trust_anchor().is_some();
        let chain = trust::ca_chain(world, self.cluster).into_iter().flatten();
        let keys = chain.map(|ca| {
            let on_instance = trust::private_keys(&world.instance, &ca);
            CaKey {
                unencrypted_on_instance: on_instance.unencrypted,
                unencrypted_on_laptop: trust::private_keys(&world.laptop, &ca).unencrypted,
                encrypted_on_instance: if is_own {
                    on_instance.encrypted
                } else {
                    Vec::new()
                },
                is_identified: trust::has_identified_key(&world.instance, &ca),
            }
        });
        Part::known(keys).incomplete((is_own && world.real_time.is_some()).then(|| {
            let reason =
                "The CA key isn't on the simulated machines, but your real files weren't searched";
            Gap::new(reason, "")
        }))
    }
}
