//! CloudHSM CLI commands and error messages shared by several test modules.

use serde_json::Value;

use crate::support::aws_shell::Shell;

/// A command that generates a 256-bit AES key. Append the key's label to complete it.
pub(super) const GENERATE_AES: &str = "key generate-symmetric aes --key-length-bytes 32 --label";
pub(super) const INVALID: &str = "Invalid input data/params";
pub(super) const DENIED: &str = "This operation is not permitted for this user";

/// Returns a command that signs fixed test data with the ECDSA key named `label`.
pub(super) fn sign(label: &str) -> String {
    format!("crypto sign ecdsa --hash-function sha384 --data YWJj --key-filter attr.label={label}")
}

pub(super) fn set_attribute(label: &str, name: &str, value: &str) -> String {
    format!("key set-attribute --filter attr.label={label} --name {name} --value {value}")
}

pub(super) fn wrap(payload_label: &str, wrapping_label: &str) -> String {
    format!(
        "key wrap aes-zero-pad --payload-filter attr.label={payload_label} \
         --wrapping-filter attr.label={wrapping_label}"
    )
}

pub(super) fn share(label: &str, user: &str) -> String {
    format!("key share --filter attr.label={label} --username {user} --role crypto-user")
}

/// Returns how many keys `key list` finds. `filter` is a whole option, such as
/// `--filter attr.class=public-key`, or an empty string to count every key.
pub(super) fn count(shell: &mut Shell, filter: &str) -> Value {
    shell.data(&format!("key list {filter}"))["total_key_count"].take()
}
