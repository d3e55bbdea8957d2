//! Generates the client's configuration files in the same format as the `configure` tool
//! (`docs/reference/host.md` §3).

use dojo_base::saved;
use dojo_cluster::cloudhsm_cli::{ADDRESS_PLACEHOLDER, Config};
use dojo_machine::Flavour;

use super::ClientPaths;

/// Returns CloudHSM CLI's configuration for the HSMs at these IP addresses.
pub(crate) fn cli(flavour: Flavour, addresses: &[&str]) -> Config {
    Config::new(flavour.customer_ca(), flavour.cli_log(), addresses)
}

/// Returns the configuration file that ships with CloudHSM CLI, which has a placeholder instead of
/// an IP address (`docs/reference/cloudhsm-cli.md` §2.4).
pub(crate) fn cli_as_installed(flavour: Flavour) -> String {
    cli(flavour, &[ADDRESS_PLACEHOLDER]).to_json()
}

/// Generates the PKCS #11 library's configuration file for the HSMs at these IP addresses.
pub(crate) fn pkcs11(flavour: Flavour, addresses: &[&str]) -> String {
    let log = dojo_pkcs11::config::LOG_PATH;
    Config::new(flavour.customer_ca(), log, addresses).to_json()
}

fn json(text: &str) -> String {
    saved::write(text)
}

/// Generates CMU's configuration file from `(server name, IP address)` pairs. Like the real file,
/// it has four-space indentation and no trailing newline (`docs/reference/host.md` §3.3).
pub(crate) fn cmu(flavour: Flavour, servers: &[(String, String)]) -> String {
    let server = |(name, hostname): &(String, String)| {
        format!(
            r#"        {{
            "CAfile": "",
            "CApath": {ca_path},
            "certificate": {certificate},
            "e2e_encryption": {{
                "enable": "yes",
                "owner_cert_path": {owner}
            }},
            "enable": "yes",
            "hostname": {hostname},
            "name": {name},
            "pkey": {key},
            "port": 2225,
            "server_ssl": "yes",
            "ssl_ciphers": ""
        }}"#,
            ca_path = json(&format!("{}certs", flavour.etc())),
            certificate = json(&format!("{}client.crt", flavour.etc())),
            owner = json(flavour.customer_ca()),
            hostname = json(hostname),
            name = json(name),
            key = json(&format!("{}client.key", flavour.etc())),
        )
    };
    let servers: Vec<_> = servers.iter().map(server).collect();
    format!(
        r#"{{
    "scard": {{
        "certificate": "cert-sc",
        "enable": "no",
        "pkey": "pkey-sc",
        "port": 2225
    }},
    "servers": [
{}
    ]
}}"#,
        servers.join(",\n")
    )
}

/// Generates the client daemon's configuration file, which lists only the first of `servers`
/// (`docs/reference/host.md` §3.2). `sucess_rate_weight` is misspelled in the real file too.
pub(crate) fn daemon(flavour: Flavour, servers: &[(String, String)]) -> String {
    let hostname = servers.first().map_or("", |(_, hostname)| hostname);
    let socket = match flavour {
        Flavour::Linux => "UNIXSOCKET",
        Flavour::Windows => "TCPSOCKET",
    };
    format!(
        r#"{{
    "client": {{
        "CriticalAlertScript": "",
        "create_object_minimum_nodes": 1,
        "daemon_id": 1,
        "e2e_owner_crt_path": {owner},
        "enable_3des_key_reuse": "no",
        "log_level": "INFO",
        "reconnect_attempts": -1,
        "reconnect_interval": 3,
        "socket_type": "{socket}",
        "sslreneg": 0,
        "tcp_port": 1111,
        "workers": 1,
        "zoneid": 0
    }},
    "dualfactor": {{
        "certificate": "certificate.crt",
        "dualfactor_ch_ssl_ciphers": "default",
        "dualfactor_ssl": "yes",
        "enable": "no",
        "pkey": "pkey.pem",
        "port": 2225
    }},
    "loadbalance": {{
        "enable": "yes",
        "prefer_same_zone": "no",
        "relative_idleness_weight": 1,
        "sucess_rate_weight": 1
    }},
    "server": {{
        "hostname": {hostname},
        "port": 2223
    }},
    "ssl": {{
        "CApath": {ca_path},
        "certificate": {certificate},
        "pkey": {key},
        "server_ch_ssl_ciphers": "default",
        "server_ssl": "yes"
    }}
}}"#,
        owner = json(flavour.customer_ca()),
        hostname = json(hostname),
        ca_path = json(&format!("{}certs", flavour.etc())),
        certificate = json(&format!("{}client.crt", flavour.etc())),
        key = json(&format!("{}client.key", flavour.etc())),
    )
}
