//! Builds the command's environment, in which no AWS client can find a real account.

use std::{
    borrow::Cow,
    env,
    ffi::{OsStr, OsString},
    path::Path,
    process::Command,
    sync::LazyLock,
};

use dojo_cluster::service::network::REGION;
use dojo_store::{environment::variable, installation::path_error};
use regex_lite::Regex;

use super::lab::{Lab, Layout};
use crate::{aws_link::ENDPOINT, failure::Failure};

/// The variable that holds the URL of the lab's own endpoint. It's how the `aws` link and a nested
/// run tell that URL from one that the user set.
pub(crate) const LAB_ENDPOINT: &str = "HSM_DOJO_ENDPOINT";

/// The lab's settings file already has these, and they could conflict with its options.
const RESOLVED: [&str; 3] = ["HSM_DOJO_PRESET", "HSM_DOJO_SEED", "HSM_DOJO_STRICT"];

const LIBRARY: &str = "PKCS11_MODULE";

/// A `-Daws.*` option, which outranks the environment in a JVM. Each build tool has its own variable
/// for such options, so every variable is searched.
static JVM_PROPERTY: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r#""-Daws\.[^"]*"|'-Daws\.[^']*'|-Daws\.(?:="[^"]*"|='[^']*'|[^\s"'])*"#)
        .expect("the pattern is valid")
});

/// Points `command` at `lab`, whose endpoint is at `url`.
pub(super) fn isolate(command: &mut Command, lab: &Lab, url: &str) -> Result<(), Failure> {
    let outer_url = variable(LAB_ENDPOINT);
    for (name, value) in env::vars_os() {
        let text = name.to_string_lossy();
        if text.starts_with(ENDPOINT) {
            if Some(value) == outer_url {
                command.env(&name, url);
            }
        } else if is_removed(&text, &value, &lab.layout) {
            command.env_remove(&name);
        } else if let Cow::Owned(rest) = JVM_PROPERTY.replace_all(&value.to_string_lossy(), "") {
            command.env(&name, rest);
        }
    }
    if variable(ENDPOINT).is_none() {
        command.env(ENDPOINT, url);
    }
    // A top-level Bash whose input is a socket, as under Node.js, reads `~/.bashrc`.
    if variable("SHLVL").is_none_or(|level| level == "0") {
        command.env("SHLVL", "1");
    }
    set_credentials(command, &lab.layout);
    bypass_proxy(command);

    command
        .env("PATH", search_path(&lab.layout, variable("PATH"))?)
        .env("AWS_ENDPOINT_URL_CLOUDHSM", url)
        .env("AWS_ENDPOINT_URL_CLOUDHSM_V2", url)
        // `AWS_REGION` would override a script that sets only this one. The SDKs that ignore this
        // variable get the Region from the configuration file.
        .env("AWS_DEFAULT_REGION", REGION)
        // Without this, every zsh script would read the caller's `~/.zshenv`.
        .env("ZDOTDIR", lab.layout.home())
        .env(LAB_ENDPOINT, url)
        .env("HSM_DOJO_RUN_LOG", lab.log.path())
        .env("HSM_DOJO_STATE", &lab.state)
        .envs(lab.library.as_ref().map(|path| (LIBRARY, path)));
    Ok(())
}

/// Returns `true` for a variable that has the caller's credentials or tools, or could restore them.
fn is_removed(name: &str, value: &OsStr, layout: &Layout) -> bool {
    match name {
        "BASH_ENV" | LIBRARY => true,
        // This is a shell's startup file, but applications also use it for values such as `test`.
        "ENV" => value.to_string_lossy().contains(['/', '$']) || Path::new(value).is_file(),
        _ if let Some(function) = name.strip_prefix("BASH_FUNC_") => {
            let tool = function.trim_end_matches(['%', '(', ')']);
            layout.bin().join(tool).exists()
        }
        _ => name.starts_with("AWS_") || name.starts_with("TF_AWS_") || RESOLVED.contains(&name),
    }
}

/// Sets made-up credentials, and turns off every other place that an SDK looks for them.
pub(super) fn set_credentials(command: &mut Command, layout: &Layout) {
    command
        .env("AWS_ACCESS_KEY_ID", "practice")
        .env("AWS_SECRET_ACCESS_KEY", "practice")
        .env("AWS_CONFIG_FILE", layout.aws_config())
        .env("AWS_SHARED_CREDENTIALS_FILE", layout.aws_credentials())
        .env("AWS_EC2_METADATA_DISABLED", "true")
        .env("BOTO_CONFIG", "/dev/null");
}

/// Returns a `PATH` that has the lab's tools first, and then `rest` or the standard directories.
pub(super) fn search_path(layout: &Layout, rest: Option<OsString>) -> Result<OsString, Failure> {
    const STANDARD: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    let rest = rest.unwrap_or_else(|| STANDARD.into());
    env::join_paths([layout.bin()].into_iter().chain(env::split_paths(&rest))).map_err(|_| {
        let reason = "a directory in PATH can't contain a colon. Set TMPDIR to another directory";
        path_error(&layout.bin(), reason).into()
    })
}

/// Exempts the endpoint from any HTTP proxy, which couldn't reach this computer's loopback address.
fn bypass_proxy(command: &mut Command) {
    let hosts = match variable("no_proxy").or_else(|| variable("NO_PROXY")) {
        Some(hosts) if hosts == "*" => hosts,
        Some(mut hosts) => {
            hosts.push(",127.0.0.1");
            hosts
        }
        None => "127.0.0.1".into(),
    };
    command.env("no_proxy", &hosts).env("NO_PROXY", &hosts);
}
