//! CloudHSM CLI command lines and error messages that several test modules use.

use serde_json::Value;

use crate::support::aws_shell::Shell;

/// The start of a command that generates a 256-bit AES key. The label comes next.
pub(super) const GENERATE_AES: &str = "key generate-symmetric aes --key-length-bytes 32 --label";
pub(super) const INVALID: &str = "Invalid input data/params";
pub(super) const DENIED: &str = "This operation is not permitted for this user";

/// Returns a command that signs fixed data with ECDSA and SHA-384.
pub(super) fn sign(label: &str) -> String {
    format!("crypto sign ecdsa --hash-function sha384 --data YWJj --key-filter attr.label={label}")
}

pub(super) fn set_attribute(label: &str, name: &str, value: &str) -> String {
    format!("key set-attribute --filter attr.label={label} --name {name} --value {value}")
}

/// Returns a command that wraps one key with another, using `aes-zero-pad`.
pub(super) fn wrap(payload_label: &str, wrapping_label: &str) -> String {
    format!(
        "key wrap aes-zero-pad --payload-filter attr.label={payload_label} \
         --wrapping-filter attr.label={wrapping_label}"
    )
}

pub(super) fn share(label: &str, user: &str) -> String {
    format!("key share --filter attr.label={label} --username {user} --role crypto-user")
}

/// Runs `key list` with the filter option and returns the total number of matching keys.
pub(super) fn count(shell: &mut Shell, filter: &str) -> Value {
    shell.data(&format!("key list {filter}"))["total_key_count"].take()
}
