//! Expands the placeholders in lesson text, so that instructions and solutions stay correct no
//! matter what the learner has configured or named.
//!
//! | Placeholder | Value |
//! | --- | --- |
//! | `{server 10.0.3.11}` | CMU's server number for the HSM at that IP address |
//! | `{id example_user 10.0.3.11}` | The user's ID on that HSM, or [`UNKNOWN_ID`] |
//! | `{password admin co54321 co12345}` | The first listed password that's correct, or [`PASSWORD_PLACEHOLDER`] |
//! | `{@deputy}` | The second crypto officer's name (see [`Scene::resolve_username`]) |
//! | `{refused}` | The name of the user with the most recent failed login |
//! | `{password @refused co54321 co12345}` | Like `password`, for that user |
//! | `{tries}` | How many more failed logins would lock that user out of at least one HSM |
//! | `{cluster}`, `{group}` | The ID of the current cluster or its security group |
//! | `{address}` | The IP address of the cluster's first HSM |
//! | `{original cluster}`, `{restored address}` | The same values for a particular cluster |
//! | `{backup}`, `{backup-time}` | The ID or creation time of the newest backup that's ready |
//! | `{store}` | The ID of the AWS KMS custom key store |
//! | `{spare:label=a,sign=true}` | The check value of an unwanted duplicate key labeled `a` |
//!
//! For `spare`, the first condition selects the duplicates, and the rest describe the key to keep.
//! The example picks a key labeled `a` that can't sign. If every key with that label can sign, it
//! picks the newest one.

use std::borrow::Cow;

use dojo_cluster::{
    hsm::{AuditEvent, HsmError, Opcode, UserType},
    secret::Secret,
};
use dojo_lesson::{Block, Document, Inline};
use dojo_world::account;

use super::Scene;

/// The text shown in place of a user ID when the user doesn't exist on the HSM.
const UNKNOWN_ID: &str = "<id>";

/// The text shown in place of a password that the learner chose, since the lesson can't know it.
pub const PASSWORD_PLACEHOLDER: &str = "<YourPassword>";

/// Expands placeholders such as `{server 10.0.3.11}`, leaving any other braces unchanged.
pub fn expand_placeholders<'a>(text: &'a str, scene: &Scene) -> Cow<'a, str> {
    let mut expanded = Cow::Borrowed(text);
    let mut position = 0;
    while let Some((open, close)) = next_braces(&expanded, position) {
        position = match resolve(&expanded[open + 1..close], scene) {
            Some(value) => {
                expanded.to_mut().replace_range(open..=close, &value);
                open + value.len()
            }
            None => open + 1,
        };
    }
    expanded
}

/// Returns the byte offsets of the first `{` at or after `from`, and of the next `}`.
fn next_braces(text: &str, from: usize) -> Option<(usize, usize)> {
    let open = from + text[from..].find('{')?;
    let close = open + text[open..].find('}')?;
    Some((open, close))
}

/// Returns the value of a placeholder, given the text between its braces. Returns `None` if the
/// text isn't a placeholder or has no value in this scene.
fn resolve(placeholder: &str, scene: &Scene) -> Option<String> {
    let words: Vec<_> = placeholder.split(' ').collect();
    match words[..] {
        ["server", address] => Some(scene.server_number(address)?.to_string()),
        ["id", name, address] => {
            let hsm = scene.cluster.hsm_at(address)?;
            let user = hsm
                .users()
                .iter()
                .find(|user| user.name().eq_ignore_ascii_case(name));
            Some(user.map_or_else(|| UNKNOWN_ID.to_owned(), |user| user.id().to_string()))
        }
        ["password", "@refused", ref candidates @ ..] => {
            let (name, _) = last_failed_login(scene)?;
            Some(correct_password(name, candidates, scene).to_owned())
        }
        ["password", name, ref candidates @ ..] => {
            Some(correct_password(scene.resolve_username(name), candidates, scene).to_owned())
        }
        [name] if name.starts_with('@') => Some(scene.resolve_username(name).to_owned()),
        ["refused"] => last_failed_login(scene).map(|(name, _)| name.clone()),
        ["tries"] => Some(tries_left(scene)?.to_string()),
        [name] => account::placeholder_value(scene.world, scene.cluster, name),
        [origin, name] => account::placeholder_value_of(scene.world, origin.parse().ok()?, name),
        _ => None,
    }
}

/// Returns the username and user type from the most recent failed login on any HSM.
fn last_failed_login<'a>(scene: &Scene<'a>) -> Option<&'a (String, UserType)> {
    let is_failed_login = |event: &&AuditEvent| {
        event.opcode == Opcode::Login && Some(event.response.code) == HsmError::LoginFailure.code()
    };
    let nodes = scene.cluster.nodes();
    let event = nodes
        .iter()
        .filter_map(|node| node.hsm().audit_log().since(0).rfind(is_failed_login))
        .max_by_key(|event| event.at)?;
    event.user.as_ref()
}

/// Returns how many attempts are left before an HSM locks out the user whose login failed most
/// recently. Ignores HSMs where the user is already locked out. Returns 0 if the user is locked out
/// everywhere.
fn tries_left(scene: &Scene) -> Option<u32> {
    let (name, user_type) = last_failed_login(scene)?;
    let per_hsm = scene.cluster.nodes().iter().filter_map(|node| {
        let hsm = node.hsm();
        let user = hsm.users().iter().find(|user| {
            user.user_type() == *user_type && user.name().eq_ignore_ascii_case(name)
        })?;
        let tolerated = hsm
            .policy()
            .login_failures_max
            .checked_sub(user.login_failures())?;
        Some(tolerated.saturating_add(1))
    });
    Some(per_hsm.min().unwrap_or(0))
}

/// Picks the first of `candidates` that matches the user's password on every HSM where the user
/// exists. Returns [`PASSWORD_PLACEHOLDER`] if none matches, or the first candidate if the user
/// doesn't exist yet.
fn correct_password<'a>(name: &str, candidates: &[&'a str], scene: &Scene) -> &'a str {
    let nodes = scene.cluster.nodes();
    candidates
        .iter()
        .copied()
        .find(|password| {
            let secret = Secret::new(&scene.world.salt, password);
            nodes
                .iter()
                .flat_map(|node| node.hsm().users())
                .filter(|user| user.name().eq_ignore_ascii_case(name))
                .all(|user| user.has_password(&secret))
        })
        .unwrap_or(PASSWORD_PLACEHOLDER)
}

/// Expands the placeholders in every block of a document, including code listings.
pub(crate) fn expand_document(document: &Document, scene: &Scene) -> Document {
    let expand_each = |sentences: &[Vec<Inline>]| {
        sentences
            .iter()
            .map(|sentence| expand_sentence(sentence, scene))
            .collect()
    };
    let blocks = document.0.iter().map(|block| match block {
        Block::Paragraph(sentence) => Block::Paragraph(expand_sentence(sentence, scene)),
        Block::List(items) => Block::List(expand_each(items)),
        Block::NumberedList { start, items } => Block::NumberedList {
            start: *start,
            items: expand_each(items),
        },
        Block::Table { header, rows } => Block::Table {
            header: expand_each(header),
            rows: rows.iter().map(|row| expand_each(row)).collect(),
        },
        Block::Code(code) => Block::Code(expand_placeholders(code, scene).into_owned()),
    });
    Document(blocks.collect())
}

/// Expands the placeholders in a sentence, preserving its formatting.
pub fn expand_sentence(sentence: &[Inline], scene: &Scene) -> Vec<Inline> {
    let expand = |text: &str| expand_placeholders(text, scene).into_owned();
    sentence
        .iter()
        .map(|inline| match inline {
            Inline::Text(text) => Inline::Text(expand(text)),
            Inline::Code(text) => Inline::Code(expand(text)),
            Inline::Strong(text) => Inline::Strong(expand(text)),
            Inline::Emphasis(text) => Inline::Emphasis(expand(text)),
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use dojo_cluster::hsm::Client;
    use dojo_machine::{Flavour, MachineId};
    use dojo_world::{ClientFiles, Preset, Session, World};

    use super::*;

    fn expand(text: &str, world: &World) -> String {
        let session = Session::shell(Client(1), MachineId::Instance, world);
        let scene = Scene::new(world, Some(&session));
        expand_placeholders(text, &scene).into_owned()
    }

    #[test]
    fn expands_placeholders() {
        let world = &Preset::OutOfSync.world(Flavour::Linux, 1);
        let scene = Scene::new(world, None);
        for (text, expected) in [
            ("server {server 10.0.3.11}", "server 1"),
            (
                "{id example_user 10.0.2.9}, {id EXAMPLE_USER 10.0.1.12}",
                "4, 4",
            ),
            ("{id example_user 10.0.3.11}", UNKNOWN_ID),
            ("{password admin other12 co12345}", "co12345"),
            ("{password example_officer password1}", PASSWORD_PLACEHOLDER),
            ("{server 10.9.9.9} {else} {", "{server 10.9.9.9} {else} {"),
        ] {
            assert_eq!(expand_placeholders(text, &scene), expected, "{text}");
        }
    }

    #[test]
    fn server_numbers_come_from_the_configuration_then_the_cluster() {
        let mut world = Preset::ThreeHsms.world(Flavour::Linux, 1);
        let all = "{server 10.0.2.9}{server 10.0.3.11}{server 10.0.1.12}";
        assert_eq!(expand(all, &world), "012");

        let text = world.instance.cmu_config_for(&["10.0.1.12", "10.0.2.9"]);
        world
            .put_file(MachineId::Instance, world.instance.cmu_config(), Some(text))
            .unwrap();
        assert_eq!(
            expand(all, &world),
            "110",
            "an HSM that isn't configured should get its index in the cluster"
        );
        assert_eq!(expand("{server 10.9.9.9}", &world), "{server 10.9.9.9}");
    }

    #[test]
    fn password_expands_only_if_it_is_correct() {
        let world = &Preset::ThreeHsms.world(Flavour::Linux, 1);
        for (text, expected) in [
            ("{password admin co12345}", "co12345"),
            ("{password ADMIN other one co12345}", "co12345"),
            ("{password admin other}", PASSWORD_PLACEHOLDER),
            ("{password nobody any-1 any-2}", "any-1"),
            ("{password admin}", PASSWORD_PLACEHOLDER),
        ] {
            assert_eq!(expand(text, world), expected, "{text}");
        }
    }

    #[test]
    fn other_braces_are_unchanged() {
        let world = &Preset::ThreeHsms.world(Flavour::Linux, 1);
        for text in [
            "",
            "{",
            "}",
            "{}",
            "a } b {",
            "{\"a\": {\"b\": 1}}",
            "{server}",
            "{id app_user}",
            "{id nobody 10.9.9.9} x",
        ] {
            assert_eq!(expand(text, world), text);
        }
        assert_eq!(
            expand("{ {server 10.0.2.9} {id app_user 10.0.2.9} }", world),
            "{ 0 2 }"
        );
    }
}
