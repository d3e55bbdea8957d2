//! Parses CMU's configuration file, which lists the servers to connect to
//! (`docs/reference/cmu.md` §2.2).

use dojo_base::saved;
use serde::Deserialize;

use crate::client::{CMU_PORT, Server, is_valid_host};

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
    CMU_PORT
}

impl From<Entry> for Server {
    fn from(entry: Entry) -> Self {
        let owner_cert_path = match entry.e2e_encryption {
            Some(encryption) => encryption.owner_cert_path,
            None => Server::default_owner_cert_path(),
        };
        Self::new(entry.name, entry.hostname, entry.port, owner_cert_path)
    }
}

/// Returns the servers in a configuration file, in order, skipping any whose `enable` is `no`.
///
/// # Errors
/// Returns a description of the problem if the file is malformed, has no enabled servers, or has an
/// enabled server with an invalid hostname.
pub fn parse(text: &str) -> Result<Vec<Server>, String> {
    let tree = saved::parse(text).map_err(|error| error.to_string())?;

    // Require JSON objects explicitly, because serde would also deserialize a struct from an array.
    let mut entries = tree["servers"].as_array().into_iter().flatten();
    if tree.is_array() || entries.any(saved::Value::is_array) {
        return Err("found an array where an object belongs".to_owned());
    }

    let file: File = saved::from_value(&tree).map_err(|error| error.to_string())?;
    let servers: Vec<_> = file
        .servers
        .into_iter()
        .filter(|entry| entry.enable.as_deref() != Some("no"))
        .map(Server::from)
        .collect();
    if servers.is_empty() {
        return Err("no servers are enabled".to_owned());
    }
    if let Some(invalid) = servers
        .iter()
        .find(|server| !is_valid_host(&server.hostname))
    {
        return Err(format!(
            "'{}' isn't a valid IP address or hostname",
            invalid.hostname
        ));
    }
    Ok(servers)
}

/// Returns `true` if a configuration file is well formed, but no one has put an address in it.
pub(super) fn lacks_address(text: &str) -> bool {
    saved::read::<File>(text)
        .is_ok_and(|file| file.servers.iter().all(|entry| entry.hostname.is_empty()))
}

/// Returns the hostnames of the enabled servers in a CMU configuration file, in order. The list is
/// empty if the file is invalid.
pub fn configured_hosts(text: &str) -> Vec<String> {
    parse(text)
        .unwrap_or_default()
        .into_iter()
        .map(|server| server.hostname)
        .collect()
}

/// Returns the distinct trust anchor paths in a CMU configuration file, sorted. The list is empty
/// if the file is invalid.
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

/// Describes the problem with a CMU configuration file, or returns `None` if it's valid.
pub fn config_error(text: &str) -> Option<String> {
    parse(text).err()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keeps_server_order_and_skips_disabled_servers() {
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
    fn rejects_malformed_files() {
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
    fn rejects_an_array_in_place_of_an_object() {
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
    fn error_message_identifies_the_problem() {
        let server = r#"{"name": "a", "hostname": "10.0.0.1", "port": 2225}"#;
        for (from, to, expected) in [
            ("2225", "\"2225\"", "servers.0.port"),
            ("\"name\": \"a\",", "", "name"),
            ("10.0.0.1", "10.0.0.1 ", "'10.0.0.1 '"),
            ("2225}", "2225},", "trailing comma at line 1"),
            ("2225", "2225, \"enable\": \"no\"", "no servers are enabled"),
        ] {
            let error =
                config_error(&format!("{{\"servers\": [{}]}}", server.replace(from, to))).unwrap();
            assert!(error.contains(expected), "{expected}: {error}");
        }
    }

    #[test]
    fn hostname_must_be_an_ip_address_or_dns_name() {
        let host_count = |host: &str, enable: &str| {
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
            assert_eq!(host_count(host, "yes"), 1, "{host}");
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
            assert_eq!(host_count(host, "yes"), 0, "{host:?}");

            let two_servers = format!(
                concat!(
                    r#"{{"servers": [{{"name": "a", "hostname": "10.0.1.12"}}, "#,
                    r#"{{"name": "b", "hostname": "{host}"}}]}}"#,
                ),
                host = host
            );
            assert!(
                configured_hosts(&two_servers).is_empty(),
                "{host:?}: one invalid server should make the whole file invalid"
            );

            let disabled = two_servers.replace("\"b\"", "\"b\", \"enable\": \"no\"");
            assert_eq!(configured_hosts(&disabled), ["10.0.1.12"], "{host:?}");
        }
    }
}
