//! The configuration file of CMU: which servers it connects to (`docs/reference/cmu.md` 2.2).

use dojo_base::saved;
use serde::Deserialize;

use crate::client::{PORT, Server, is_host};

#[derive(Deserialize)]
struct File {
    servers: Vec<Entry>,
}

#[derive(Deserialize)]
struct Entry {
    name: String,
    hostname: String,
    #[serde(default = "default_port")]
    port: u16,
    #[serde(default)]
    enable: Option<String>,
    #[serde(default)]
    e2e_encryption: Option<Encryption>,
}

#[derive(Deserialize)]
struct Encryption {
    #[serde(default = "Server::default_owner_cert_path")]
    owner_cert_path: String,
}

fn default_port() -> u16 {
    PORT
}

impl From<Entry> for Server {
    fn from(
        Entry {
            name,
            hostname,
            port,
            e2e_encryption,
            ..
        }: Entry,
    ) -> Self {
        let path = e2e_encryption.map_or_else(Server::default_owner_cert_path, |encryption| {
            encryption.owner_cert_path
        });
        Self::new(name, hostname, port, path)
    }
}

/// Parses the servers in their order; one whose `enable` is `no` is left out.
///
/// # Errors
/// What is wrong where the text is not a configuration, names no server, or names one by something that is neither an
/// address nor the name of a host.
pub fn parse(text: &str) -> Result<Vec<Server>, String> {
    let tree = saved::parse(text).map_err(|error| error.to_string())?;
    // serde would accept an array of field values in place of an object.
    let mut entries = tree["servers"].as_array().into_iter().flatten();
    if tree.is_array() || entries.any(saved::Value::is_array) {
        return Err("found an array where an object belongs".to_owned());
    }
    let file: File = saved::read_tree(&tree).map_err(|error| error.to_string())?;
    let enabled = file
        .servers
        .into_iter()
        .filter(|entry| entry.enable.as_deref() != Some("no"));
    let servers: Vec<_> = enabled.map(Server::from).collect();
    if servers.is_empty() {
        return Err("no servers are enabled".to_owned());
    }
    match servers.iter().find(|server| !is_host(&server.hostname)) {
        Some(wrong) => Err(format!(
            "'{}' isn't a valid IP address or hostname",
            wrong.hostname
        )),
        None => Ok(servers),
    }
}

/// Returns the addresses that a configuration file lists, in its order; empty where the text is not a configuration.
pub fn configured_hosts(text: &str) -> Vec<String> {
    parse(text)
        .unwrap_or_default()
        .into_iter()
        .map(|server| server.hostname)
        .collect()
}

/// Returns the paths of the trust anchors that a configuration file names, each once.
pub fn configured_trust_anchors(text: &str) -> Vec<String> {
    let mut paths: Vec<_> = parse(text)
        .unwrap_or_default()
        .into_iter()
        .map(|server| server.owner_cert_path)
        .collect();
    paths.sort();
    paths.dedup();
    paths
}

/// Returns what is wrong with a text that is no configuration.
pub fn config_error(text: &str) -> Option<String> {
    parse(text).err()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn servers_keep_their_order_and_disabled_ones_are_left_out() {
        let text = r#"{"servers": [
            {"name": "a", "hostname": "10.0.0.1", "enable": "yes", "port": 2225},
            {"name": "b", "hostname": "10.0.0.2", "enable": "no"},
            {"name": "c", "hostname": "10.0.0.3"}]}"#;
        let names: Vec<_> = parse(text)
            .unwrap()
            .into_iter()
            .map(|server| (server.name, server.port))
            .collect();
        assert_eq!(names, [("a".to_owned(), 2225), ("c".to_owned(), 2225)]);
    }

    #[test]
    fn text_that_is_not_a_configuration_gives_nothing() {
        for text in [
            "",
            "{}",
            "[]",
            "{\"servers\": []}",
            "{\"servers\": [{\"name\": 1}]}",
            "\u{0}",
        ] {
            assert!(parse(text).is_err(), "{text:?}");
        }
    }

    #[test]
    fn an_array_does_not_pass_for_an_object() {
        for text in [
            r#"{"servers": [["a", "10.0.2.9"]]}"#,
            r#"[[{"name": "a", "hostname": "10.0.2.9"}]]"#,
        ] {
            assert_eq!(
                parse(text).unwrap_err(),
                "found an array where an object belongs"
            );
        }
    }

    #[test]
    fn an_error_names_what_is_wrong() {
        let server = r#"{"name": "a", "hostname": "10.0.0.1", "port": 2225}"#;
        for (from, to, words) in [
            ("2225", "\"2225\"", "servers.0.port"),
            ("\"name\": \"a\",", "", "name"),
            ("10.0.0.1", "10.0.0.1 ", "'10.0.0.1 '"),
            ("2225}", "2225},", "trailing comma at line 1"),
            ("2225", "2225, \"enable\": \"no\"", "no servers are enabled"),
        ] {
            let error =
                config_error(&format!("{{\"servers\": [{}]}}", server.replace(from, to))).unwrap();
            assert!(error.contains(words), "{words}: {error}");
        }
    }

    #[test]
    fn a_hostname_is_an_address_or_a_name() {
        let parsed = |host: &str, enable: &str| {
            let text = format!(
                r#"{{"servers": [{{"name": "a", "hostname": "{host}", "enable": "{enable}"}}]}}"#
            );
            configured_hosts(&text).len()
        };
        for host in [
            "10.0.1.12",
            "hsm-1",
            "hsm-1.example.com",
            "fd00::1",
            "1a.example",
        ] {
            assert_eq!(parsed(host, "yes"), 1, "{host}");
        }
        let long = "a".repeat(64);
        for host in [
            "",
            " ",
            "10.0.1",
            "10.0.1.300",
            "10.0.1.12.",
            "10.0.1.12 ",
            "-a",
            "a-",
            "a..b",
            "a_b",
            "x:y",
            &long,
        ] {
            assert_eq!(parsed(host, "yes"), 0, "{host:?}");
            let other = format!(
                r#"{{"servers": [{{"name": "a", "hostname": "10.0.1.12"}}, {{"name": "b", "hostname": "{host}"}}]}}"#
            );
            assert!(
                configured_hosts(&other).is_empty(),
                "{host:?}: one wrong server makes the file wrong"
            );
            let disabled = other.replace("\"b\"", "\"b\", \"enable\": \"no\"");
            assert_eq!(configured_hosts(&disabled), ["10.0.1.12"], "{host:?}");
        }
    }
}
