//! Checks that a reader's value is the kind of thing that its variable holds.

use core::net::{IpAddr, Ipv4Addr};

use dojo_cluster::hsm::LABEL_MAX;
use serde::Deserialize;

const USERNAME_LENGTH_MAX: usize = 31;

/// The users that a new cluster has, and the ones that AWS KMS and the build runbook need.
const TAKEN_USERNAMES: [&str; 4] = ["admin", "app_user", "kmsuser", "restore_test"];

/// The Client SDK components that have a `configure-` tool.
const COMPONENTS: [&str; 6] = ["cli", "dyn", "jce", "ksp", "openssl-provider", "pkcs11"];

/// The URL schemes that curl can download a package from.
const SCHEMES: [&str; 6] = ["https", "http", "file", "ftp", "ftps", "sftp"];

/// What a variable's value has to look like.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Form {
    AccountId,
    BackupId,
    Checksum,
    ClusterId,
    Component,
    Count,
    /// Anything that SSH or Remote Desktop can connect to.
    Host,
    InstanceId,
    IpAddress,
    Ipv4Address,
    /// A key's label, which may be any text.
    Label,
    Mode,
    /// The name of a user that the runbook creates.
    NewUsername,
    Path,
    Region,
    /// A distinguished name, as OpenSSL's `-subj` option takes it.
    Subject,
    SubnetId,
    Url,
    Username,
    Version,
}

impl Form {
    /// Returns a message for the reader unless `value` has this form.
    pub(super) fn check(self, value: &str) -> Result<(), String> {
        let (is_valid, advice) = match self {
            Self::AccountId => (
                value.len() == 12 && is_number(value),
                "Enter the account ID as 12 digits, with no hyphens or spaces.",
            ),
            Self::BackupId => (
                is_cloudhsm_id(value, "backup-"),
                "Enter a backup ID: backup- and then 11 to 16 letters or digits from 2 to 7.",
            ),
            Self::Checksum => (
                value.len() == 64 && is_hex(value),
                "Enter only the SHA-256 checksum, which has 64 hexadecimal digits.",
            ),
            Self::ClusterId if value.starts_with("hsm-") => (
                false,
                "That's an HSM's ID. Enter the cluster's ID, which starts with cluster-.",
            ),
            Self::ClusterId => (
                is_cloudhsm_id(value, "cluster-"),
                "Enter a cluster ID: cluster- and then 11 to 16 letters or digits from 2 to 7.",
            ),
            Self::Component if COMPONENTS.contains(&value) => return Ok(()),
            Self::Component => return Err(format!("Enter one of {}.", COMPONENTS.join(", "))),
            Self::Count => (is_number(value), "Enter a whole number, such as 3."),
            Self::Host => (
                is_host(value),
                "Enter only an IP address or a host name, such as 10.0.0.10.",
            ),
            Self::InstanceId => (
                is_ec2_id(value, "i-"),
                "Enter an instance ID: i- and then 8 or 17 hexadecimal digits.",
            ),
            Self::IpAddress => (
                value.parse::<IpAddr>().is_ok(),
                "Enter only an IP address, such as 10.0.1.12.",
            ),
            Self::Ipv4Address => (
                value.parse::<Ipv4Addr>().is_ok(),
                "Enter only an IPv4 address, such as 10.0.0.10.",
            ),
            Self::Label if value.len() > LABEL_MAX => {
                return Err(format!("A key's label has at most {LABEL_MAX} bytes."));
            }
            Self::Label | Self::Path => return Ok(()),
            Self::Mode => (
                matches!(value, "FIPS" | "NON_FIPS"),
                "Enter FIPS or NON_FIPS, in uppercase.",
            ),
            Self::NewUsername => return check_new_username(value),
            Self::Region => return check_region(value),
            Self::Subject => (
                value.starts_with('/') && value.contains('='),
                "Start each part of the name with a slash, as in /O=Example/CN=Example.",
            ),
            Self::SubnetId => (
                is_ec2_id(value, "subnet-"),
                "Enter a subnet ID: subnet- and then 8 or 17 hexadecimal digits.",
            ),
            Self::Url => (is_url(value), "Enter the whole URL, including https://."),
            Self::Username => (
                is_plain_word(value),
                "Use only letters, digits, and underscores, with periods or hyphens between them.",
            ),
            Self::Version => (
                is_version(value),
                "Enter only the version number, such as 5.18.1.",
            ),
        };
        if is_valid { Ok(()) } else { Err(advice.into()) }
    }
}

/// Returns `true` if neither a shell nor an HSM tool could take `text` for anything but a name.
pub(super) fn is_plain_word(text: &str) -> bool {
    !text.starts_with(['-', '.'])
        && text
            .chars()
            .all(|c| c.is_ascii_alphanumeric() || "_.-".contains(c))
}

fn check_new_username(name: &str) -> Result<(), String> {
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || c == '_';
    if name.len() > USERNAME_LENGTH_MAX || !name.chars().all(is_allowed) {
        return Err(format!(
            "Use up to {USERNAME_LENGTH_MAX} letters, digits, and underscores."
        ));
    }
    if TAKEN_USERNAMES
        .iter()
        .any(|it| it.eq_ignore_ascii_case(name))
    {
        return Err("Another user has that name. Choose a different one.".into());
    }
    Ok(())
}

fn check_region(value: &str) -> Result<(), String> {
    if is_region(value) {
        return Ok(());
    }
    let zone_of = value.strip_suffix(|c: char| c.is_ascii_lowercase());
    Err(match zone_of.filter(|region| is_region(region)) {
        Some(region) => format!("That's an Availability Zone. Enter its Region, {region}."),
        None => "Enter a Region code, such as us-west-2.".into(),
    })
}

/// Checks only the shape, so that Regions that open later are accepted.
fn is_region(text: &str) -> bool {
    let is_word = |word: &str| !word.is_empty() && word.bytes().all(|c| c.is_ascii_lowercase());
    text.rsplit_once('-').is_some_and(|(name, number)| {
        name.contains('-') && name.split('-').all(is_word) && is_number(number)
    })
}

fn is_cloudhsm_id(text: &str, prefix: &str) -> bool {
    let is_allowed = |c: u8| c.is_ascii_alphabetic() || matches!(c, b'2'..=b'7');
    text.strip_prefix(prefix)
        .is_some_and(|rest| matches!(rest.len(), 11..=16) && rest.bytes().all(is_allowed))
}

fn is_ec2_id(text: &str, prefix: &str) -> bool {
    text.strip_prefix(prefix)
        .is_some_and(|rest| matches!(rest.len(), 8 | 17) && is_hex(rest))
}

/// Accepts a port, which Remote Desktop needs for a tunnel, and the brackets that `scp` needs
/// around an IPv6 address.
fn is_host(text: &str) -> bool {
    let is_address = |text: &str| text.trim_matches(['[', ']']).parse::<IpAddr>().is_ok();
    let host = (text.rsplit_once(':'))
        .filter(|(_, port)| is_number(port))
        .map_or(text, |(host, _)| host);
    let is_name = is_plain_word(host) && host.contains(|c: char| c.is_ascii_alphabetic());
    is_address(text) || is_address(host) || is_name
}

fn is_url(text: &str) -> bool {
    text.split_once("://").is_some_and(|(scheme, rest)| {
        SCHEMES.iter().any(|it| it.eq_ignore_ascii_case(scheme))
            && !rest.is_empty()
            && !rest.contains(' ')
    })
}

fn is_version(text: &str) -> bool {
    let number = text.split_once('-').map_or(text, |(number, _)| number);
    is_plain_word(text) && number.contains('.') && number.split('.').all(is_number)
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|c| c.is_ascii_digit())
}

fn is_hex(text: &str) -> bool {
    text.bytes().all(|c| c.is_ascii_hexdigit())
}
