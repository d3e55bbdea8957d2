//! The library's configuration file, `cloudhsm-pkcs11.cfg` (§2).

use dojo_base::saved::{self, Value};
use dojo_cluster::{
    client::{
        ClientOptions, Server,
        log::{Level, suffix_format},
    },
    cloudhsm_cli::{ADDRESS_PLACEHOLDER, ClusterConfig as SharedConfig, Config as ConfigFile},
};

use crate::{Code, Result};

/// Where the library looks for its configuration unless [`PATH_VARIABLE`] is set.
pub const PATH: &str = "/opt/cloudhsm/etc/cloudhsm-pkcs11.cfg";

/// The environment variable that names a different configuration file.
pub const PATH_VARIABLE: &str = "CLOUDHSM_CONFIG_FILENAME";

/// The default log file, before the date is appended to its name.
pub const LOG_PATH: &str = "/opt/cloudhsm/run/cloudhsm-pkcs11.log";

/// The keys in a cluster's `options` object.
pub mod option {
    /// Allows token keys that are on only one HSM.
    pub const SKIP_AVAILABILITY_CHECK: &str = "disable_key_availability_check";
    /// Allows ECDSA with a hash that's weaker than the key.
    pub const WEAK_HASHES: &str = "enable_ecdsa_with_weak_hash";
    /// Allows ECDH with `CKD_NULL`.
    pub const ECDH_WITHOUT_KDF: &str = "ecdh_without_kdf";
    /// Allows certificate objects. The name is inferred.
    pub const CERTIFICATE_STORAGE: &str = "enable_certificate_storage";
    /// Stops the `Init` functions from checking that the key can be used. The name is inferred.
    pub const SKIP_VALIDATION_AT_INIT: &str = "disable_validate_key_at_init";
}

/// The parsed configuration.
#[derive(Clone, Debug)]
pub struct Config {
    pub(crate) clusters: Vec<ClusterConfig>,
    /// Where the log goes and how much it includes.
    pub logging: Logging,
}

/// The settings for one cluster, which becomes one slot.
#[derive(Clone, Debug)]
pub(crate) struct ClusterConfig {
    pub servers: Vec<Server>,
    pub trust_anchor_path: String,
    /// The paths of the mutual TLS certificate and private key.
    pub client_paths: Option<[String; 2]>,
    pub options: Options,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Options {
    pub client: ClientOptions,
    pub ecdh_without_kdf: bool,
    pub certificate_storage: bool,
    pub validates_at_init: bool,
}

/// The `logging` section.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Logging {
    /// The log file's path without its date, or `None` to log to the terminal.
    pub file: Option<String>,
    /// The least severe level to include.
    pub level: Level,
    /// The `strftime` format of the suffix on the file's name, which depends on how often the log
    /// is rotated.
    pub suffix_format: &'static str,
}

impl Default for Logging {
    fn default() -> Self {
        Self {
            file: Some(LOG_PATH.to_owned()),
            level: Level::Info,
            suffix_format: ".%Y-%m-%d",
        }
    }
}

impl Config {
    /// Parses the contents of the configuration file at `path`.
    ///
    /// # Errors
    /// Fails with `CKR_GENERAL_ERROR` if the file is invalid or hasn't been configured yet.
    pub fn parse(path: &str, text: &str) -> Result<Self> {
        let invalid = |cause: String| {
            Code::GENERAL_ERROR.because(format!(
                "{path} isn't a valid configuration file ({cause}). Fix or delete it, and then run \
                 'configure-pkcs11 -a' with an HSM's IP address."
            ))
        };
        if text.contains(ADDRESS_PLACEHOLDER) {
            return Err(Code::GENERAL_ERROR.because(
                "The PKCS #11 library hasn't been configured. It has its own configuration file, \
                 so configure-cli doesn't affect it. Run 'configure-pkcs11 -a' with an HSM's IP \
                 address.",
            ));
        }
        let json = saved::parse(text).map_err(|error| invalid(error.to_string()))?;
        let file = ConfigFile::parse(text).map_err(|error| invalid(error.to_string()))?;
        let servers_by_cluster = file.all_servers().map_err(invalid)?;
        let clusters = servers_by_cluster.into_iter().enumerate();
        Ok(Self {
            clusters: clusters
                .map(|(index, servers)| {
                    ClusterConfig::new(servers, &json["clusters"][index]["cluster"])
                })
                .collect(),
            logging: Logging::new(&json["logging"]),
        })
    }
}

impl ClusterConfig {
    fn new(servers: Vec<Server>, json: &Value) -> Self {
        let shared = SharedConfig::new(json);
        let is_set = |option: &str| json["options"][option] == true;
        Self {
            servers,
            trust_anchor_path: shared.trust_anchor,
            client_paths: shared.client_files,
            options: Options {
                client: ClientOptions {
                    skip_availability_check: shared.skip_availability_check,
                    allow_weak_hashes: is_set(option::WEAK_HASHES),
                },
                ecdh_without_kdf: is_set(option::ECDH_WITHOUT_KDF),
                certificate_storage: is_set(option::CERTIFICATE_STORAGE),
                validates_at_init: !is_set(option::SKIP_VALIDATION_AT_INIT),
            },
        }
    }
}

impl Logging {
    fn new(json: &Value) -> Self {
        let file = json["log_file"]
            .as_str()
            .filter(|_| json["log_type"] != "term");
        Self {
            file: file.map(str::to_owned),
            level: Level::from_setting(json["log_level"].as_str().unwrap_or_default()),
            suffix_format: suffix_format(json["log_interval"].as_str().unwrap_or_default()),
        }
    }
}
