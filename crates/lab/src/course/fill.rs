//! Fills in what a text of a lesson leaves open: the number of a server, and a password that the learner may have
//! chosen. So a text holds whatever the learner has configured and typed before.
//!
//! | in the text | becomes |
//! | --- | --- |
//! | `{server 10.0.3.11}` | the number that the utility gives to the server at this address |
//! | `{id example_user 10.0.3.11}` | the id of this user on the HSM at this address, else [`NO_ID`] |
//! | `{password admin co54321 co12345}` | the first of these passwords that is the user's, else [`YOURS`] |
//! | `{@deputy}` | the name of the second officer ([`Scene::name`]) |
//! | `{refused}` | the name of the user whose login was refused last |
//! | `{tries}` | how many more wrong passwords lock that user on the HSM that has counted the most |
//! | `{cluster}`, `{group}`, `{address}` | the cluster of an account, its security group, and its first HSM |
//! | `{store}` | its key store of the KMS |
//! | `{spare:label=a,sign=true}` | the check value of a key `a` that may not sign, else of the newest one |

use std::borrow::Cow;

use dojo_cluster::{
    hsm::{AuditEvent, HsmError, Opcode, UserType},
    secret::Secret,
};

use super::{Block, Document, Inline, Scene};
use crate::host::account;

/// Placeholder for the id of a user whom the HSM does not have.
const NO_ID: &str = "<id>";

/// Placeholder in a line for a password that only the learner knows.
pub const YOURS: &str = "<YourPassword>";

/// Returns a text with everything filled in that it leaves open.
pub fn filled<'a>(text: &'a str, scene: &Scene) -> Cow<'a, str> {
    let mut done = Cow::Borrowed(text);
    let mut from = 0;
    while let Some((start, end)) = open(&done, from) {
        from = match value(&done[start + 1..end], scene) {
            Some(value) => {
                done.to_mut().replace_range(start..=end, &value);
                start + value.len()
            }
            None => start + 1,
        };
    }
    done
}

/// Returns the positions of the next pair of braces.
fn open(text: &str, from: usize) -> Option<(usize, usize)> {
    let start = from + text[from..].find('{')?;
    Some((start, start + text[start..].find('}')?))
}

/// Returns what stands for the words in braces; `None` if the braces mean nothing here.
fn value(words: &str, scene: &Scene) -> Option<String> {
    match words.split(' ').collect::<Vec<_>>()[..] {
        ["server", address] => Some(scene.server_number(address)?.to_string()),
        ["id", name, address] => {
            let hsm = scene.world.cluster.at(address)?;
            let user = hsm
                .users()
                .iter()
                .find(|user| user.name().eq_ignore_ascii_case(name));
            Some(user.map_or_else(|| NO_ID.to_owned(), |user| user.id().to_string()))
        }
        ["password", name, ref known @ ..] => {
            Some(known_password(scene.name(name), known, scene).to_owned())
        }
        [name] if name.starts_with('@') => Some(scene.name(name).to_owned()),
        ["refused"] => Some(last_refused(scene)?.0.clone()),
        ["tries"] => Some(tries_left(scene)?.to_string()),
        [name] => account::fill(scene.world, name),
        _ => None,
    }
}

/// Returns name and type of the user whose login was refused last.
fn last_refused<'a>(scene: &Scene<'a>) -> Option<&'a (String, UserType)> {
    let is_refused = |event: &&AuditEvent| {
        event.opcode == Opcode::Login && Some(event.response.code) == HsmError::LoginFailure.code()
    };
    let nodes = scene.world.cluster.nodes().iter();
    let last = nodes.filter_map(|node| node.hsm().audit_log().since(0).rfind(is_refused));
    last.max_by_key(|event| event.at)?.about.as_ref()
}

fn tries_left(scene: &Scene) -> Option<u32> {
    let (name, user_type) = last_refused(scene)?;
    let left = scene.world.cluster.nodes().iter().filter_map(|node| {
        let mut users = node.hsm().users().iter();
        let user = users.find(|user| {
            user.user_type() == *user_type && user.name().eq_ignore_ascii_case(name)
        })?;
        Some(
            node.hsm()
                .policy()
                .login_failures_max
                .checked_sub(user.login_failures())?
                .saturating_add(1),
        )
    });
    Some(left.min().unwrap_or(0))
}

/// Returns the first of these passwords that the user has wherever it exists. A user that does not exist has any.
fn known_password<'a>(name: &str, known: &[&'a str], scene: &Scene) -> &'a str {
    let nodes = scene.world.cluster.nodes();
    let users = || {
        nodes
            .iter()
            .flat_map(|node| node.hsm().users())
            .filter(|user| user.name().eq_ignore_ascii_case(name))
    };
    let is_its = |password: &&&str| {
        let secret = Secret::new(&scene.world.salt, password);
        users().all(|user| user.has_password(&secret))
    };
    known.iter().find(is_its).copied().unwrap_or(YOURS)
}

/// Returns a document with everything filled in that it leaves open.
pub fn filled_document(document: &Document, scene: &Scene) -> Document {
    let blocks = document.0.iter().map(|block| match block {
        Block::Paragraph(said) => Block::Paragraph(filled_sentence(said, scene)),
        Block::Points(items) => Block::Points(
            items
                .iter()
                .map(|said| filled_sentence(said, scene))
                .collect(),
        ),
        Block::Listing(code) => Block::Listing(filled(code, scene).into_owned()),
    });
    Document(blocks.collect())
}

/// Returns a sentence with everything filled in that it leaves open.
pub fn filled_sentence(said: &[Inline], scene: &Scene) -> Vec<Inline> {
    let fill = |text: &str| filled(text, scene).into_owned();
    let one = |inline: &Inline| match inline {
        Inline::Words(text) => Inline::Words(fill(text)),
        Inline::Code(text) => Inline::Code(fill(text)),
        Inline::Strong(text) => Inline::Strong(fill(text)),
        Inline::Emphasis(text) => Inline::Emphasis(fill(text)),
    };
    said.iter().map(one).collect()
}

#[cfg(test)]
mod tests {
    use dojo_cluster::hsm::Client;

    use super::*;
    use crate::host::{ClientFiles, Flavour, MachineId, Preset, Session, World};

    fn fill(text: &str, world: &World) -> String {
        let session = Session::shell(Client(1), MachineId::Instance, world);
        filled(
            text,
            &Scene {
                world,
                session: Some(&session),
            },
        )
        .into_owned()
    }

    #[test]
    fn what_a_text_leaves_open_is_filled_in() {
        let world = &Preset::OutOfSync.world(Flavour::Linux, 1);
        let scene = Scene {
            world,
            session: None,
        };
        for (text, done) in [
            ("server {server 10.0.3.11}", "server 1"),
            (
                "{id example_user 10.0.2.9}, {id EXAMPLE_USER 10.0.1.12}",
                "4, 4",
            ),
            ("{id example_user 10.0.3.11}", NO_ID),
            ("{password admin other12 co12345}", "co12345"),
            ("{password example_officer password1}", YOURS),
            ("{server 10.9.9.9} {else} {", "{server 10.9.9.9} {else} {"),
        ] {
            assert_eq!(filled(text, &scene), done, "{text}");
        }
    }

    #[test]
    fn numbers_follow_the_configuration_and_then_the_cluster() {
        let mut world = Preset::ThreeHsms.world(Flavour::Linux, 1);
        let all = "{server 10.0.2.9}{server 10.0.3.11}{server 10.0.1.12}";
        assert_eq!(fill(all, &world), "012");
        let text = world.instance.configured_for(&["10.0.1.12", "10.0.2.9"]);
        world
            .put_file(MachineId::Instance, world.instance.cmu_config(), Some(text))
            .unwrap();
        assert_eq!(
            fill(all, &world),
            "110",
            "the one that is not listed has its number in the cluster"
        );
        assert_eq!(fill("{server 10.9.9.9}", &world), "{server 10.9.9.9}");
    }

    #[test]
    fn a_password_is_shown_only_if_it_is_the_users() {
        let world = &Preset::ThreeHsms.world(Flavour::Linux, 1);
        for (text, expected) in [
            ("{password admin co12345}", "co12345"),
            ("{password ADMIN other one co12345}", "co12345"),
            ("{password admin other}", YOURS),
            ("{password nobody any-1 any-2}", "any-1"),
            ("{password admin}", YOURS),
        ] {
            assert_eq!(fill(text, world), expected, "{text}");
        }
    }

    #[test]
    fn other_braces_stay() {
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
            assert_eq!(fill(text, world), text);
        }
        assert_eq!(
            fill("{ {server 10.0.2.9} {id app_user 10.0.2.9} }", world),
            "{ 0 2 }"
        );
    }
}
