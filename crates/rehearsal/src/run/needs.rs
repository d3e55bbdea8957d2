//! Works out what a failed command needed, and what an untested step could have supplied. A failure
//! is in doubt only if the two have something in common.

use dojo_base::{
    event::{Clue, ToolEvent},
    reason::Reason,
};
use dojo_cluster::{cloudhsm_cli::Affects, service::KMS_USER};

use super::outside::OTHER_CLIENTS;
use crate::{
    Step,
    document::Command,
    invocation::{Invocation, file_name},
    placeholders,
};

/// Something that one step supplies and a later one uses.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Need {
    /// A file or directory, by the last part of its path.
    File(String),
    /// Files that a step describes without naming them, such as "the certificate."
    DescribedFiles,
    Csr,
    SecurityGroup,
    /// The contents of an archive, repository, or build, which only other programs use.
    ProjectFiles,
    WorkingDirectory,
    Variable(String),
    /// An HSM user with the right password, by lowercase name.
    User(String),
    Login,
    RunningTool,
    Key,
    Quorum,
    /// Anything on the HSMs, which another program changed through a tool's prompt.
    Contents,
    /// A cluster or a related AWS resource, in the right state.
    Cluster,
    /// Time for AWS to finish, which a script may get from a program that the lab lacks.
    Wait,
    Network,
    /// Installed and configured client software.
    Client,
}

impl Need {
    pub(super) fn describe(&self) -> String {
        match self {
            Self::File(name) => return format!("the file `{name}`"),
            Self::Variable(name) if name == "?" => "an exit status",
            Self::Variable(name) => return format!("the variable `{name}`"),
            Self::User(name) => return format!("the user `{name}`"),
            Self::Csr | Self::DescribedFiles | Self::ProjectFiles => "a file",
            Self::WorkingDirectory => "the working directory",
            Self::Login => "a login",
            Self::RunningTool => "a running HSM tool",
            Self::Key => "a key",
            Self::Quorum => "a quorum key or token",
            Self::Wait => "a wait",
            Self::Cluster | Self::Contents => "a change to the cluster",
            Self::Network | Self::SecurityGroup => "a change to the network",
            Self::Client => "a working client",
        }
        .to_owned()
    }
}

/// Returns the variables that `text` reads.
pub(super) fn variables(text: &str) -> impl Iterator<Item = Need> {
    placeholders::variables(text).map(|name| Need::Variable(name.to_owned()))
}

/// Returns every word in `text` that could be a variable's name.
pub(super) fn names(text: &str) -> impl Iterator<Item = Need> {
    (regex!(r"\w+").find_iter(text)).map(|name| Need::Variable(name.as_str().to_owned()))
}

/// Returns what the results of `call` depend on. `source` is its text before expansion.
pub(super) fn inputs(call: &Invocation, source: &str) -> Vec<Need> {
    let replaced = replaced_by(call);
    let files = paths(call).map(file).filter(|it| !replaced.contains(it));
    let mut needs: Vec<_> = variables(source).chain(files).collect();
    if call.has_any(&["describe-clusters", "describe-backups"]) {
        needs.extend([Need::Cluster, Need::Wait]);
    }
    needs.extend(call.started_tool().map(|_| Need::Contents));
    needs
}

/// Returns what `calls` would have supplied. They presumably only read a file that isn't missing.
pub(super) fn left_undone(
    calls: &[Invocation],
    is_in_tool: bool,
    is_missing: impl Fn(&str) -> bool,
) -> Vec<Need> {
    let mut needs = Vec::new();
    for call in calls {
        needs.extend(if is_in_tool || call.is_cloudhsm() {
            of_cloudhsm_command(call)
        } else {
            of_other_program(call)
        });
        needs.extend(replaced_by(call));
        let is_editor = ["vi", "vim", "nano", "notepad"].contains(&call.program());
        let paths = paths(call).filter(|path| is_editor || is_missing(path));
        needs.extend(
            paths
                .filter(|path| !is_in_tool || path.contains(['.', '/']))
                .map(file),
        );
    }
    needs
}

/// Returns the words that could be paths. A subcommand or an option's value often isn't one, so
/// with the programs that have them, a path needs a period or a slash.
pub(super) fn paths(call: &Invocation) -> impl Iterator<Item = &str> {
    let is_plain = !call.is_cloudhsm() && !["aws", "openssl"].contains(&call.program());
    let arguments = call.words.iter().zip(call.arguments());
    arguments
        .filter(move |(previous, word)| {
            is_plain
                || word.contains(['.', '/'])
                || ["-in", "-out", "-key"].contains(&previous.as_str())
                || previous.ends_with("path")
        })
        .map(|(_, word)| word)
        .chain(&call.inputs)
        .filter_map(|word| word.rsplit('=').next())
        .map(|word| {
            word.trim_start_matches("file://")
                .trim_start_matches("fileb://")
        })
        .filter(|word| !word.is_empty() && !word.starts_with('-'))
}

pub(super) fn file(path: &str) -> Need {
    Need::File(file_name(path.trim_end_matches(['/', '\\'])).to_owned())
}

/// Returns the HSM users that a failed command names or logged in as.
pub(super) fn users<'a>(
    call: &'a Invocation,
    events: &'a [ToolEvent],
) -> impl Iterator<Item = &'a str> {
    call.username()
        .into_iter()
        .chain(super::coach::rejections(events).flat_map(|rejection| {
            let logins = rejection.clues.iter().filter_map(|clue| match clue {
                Clue::Login { user, .. } => Some(user.as_str()),
                _ => None,
            });
            logins.chain(rejection.user.as_deref())
        }))
}

/// Returns `true` for a command that creates a user or gives one a new password.
pub(super) fn sets_password(call: &Invocation) -> bool {
    ["createUser", "changePswd"].contains(&call.program())
        || call.affects(&[Affects::Activation, Affects::Password])
}

/// Returns the state that a command depends on if it's rejected for `reason`, or `None` if the
/// problem is with one of its files.
pub(super) fn of_rejection(reason: Reason) -> Option<Vec<Need>> {
    use Reason as R;
    Some(match reason {
        R::LoginFailure | R::UserMissing | R::UserExists | R::Environment => {
            vec![Need::Variable("CLOUDHSM_PIN".into())]
        }
        R::NotLoggedIn | R::LoggedIn | R::UserBusy => vec![Need::Login],
        R::NotPermitted | R::UserTypeDenied | R::LimitedMode => {
            vec![Need::Login, Need::User("admin".into())]
        }
        R::NoKey
        | R::NoObject
        | R::BadObjectHandle
        | R::KeyAccessDenied
        | R::KeyUseDenied
        | R::SeveralKeys => {
            vec![Need::Key, Need::Login]
        }
        R::QuorumMissing
        | R::BadMValue
        | R::TokenMissing
        | R::TokenNotNeeded
        | R::ApprovalTooFew
        | R::ApproverUnknown
        | R::KeyQuorum => vec![Need::Quorum],
        R::NoDaemon
        | R::NoModule
        | R::ConfigFile
        | R::NoCertificateFile
        | R::WrongCertificate
        | R::Certificate
        | R::NoSuchService
        | R::CommandNotFound
        | R::NoCertificate
        | R::NotMutual => vec![Need::Client],
        R::NoHsm | R::ServerUnreachable | R::NoSlot | R::ConnectionLost | R::NoClusterInfo => {
            vec![Need::Client, Need::Network, Need::Cluster, Need::Wait]
        }
        R::KeyUnavailable
        | R::WrongState
        | R::NotFound
        | R::NotActivated
        | R::HsmsLeft
        | R::ClusterInUse
        | R::OneZone
        | R::NoLogGroup
        | R::BadServerNumber => vec![Need::Cluster, Need::Wait],
        R::Ec2 | R::NoSubnet | R::Subnets => vec![Need::Network],
        _ => return None,
    })
}

/// Returns what could make `command` print the wrong thing, even though it succeeds.
pub(super) fn of_check(command: &Command) -> Vec<Need> {
    let mut needs: Vec<_> = variables(&command.text).collect();
    for call in command.invocations() {
        needs.extend(paths(&call).map(file));
        if call.program() == "aws" {
            needs.extend([Need::Cluster, Need::Network]);
        } else if call.has("key") || call.has("findKey") {
            needs.push(Need::Key);
        }
    }
    needs
}

/// Returns the variables that `call` assigns.
pub(super) fn assigned(call: &Invocation) -> impl Iterator<Item = Need> {
    let assignments = call.assignments.iter();
    assignments.map(|(name, _)| Need::Variable(name.clone()))
}

/// Returns what `call` replaces when it succeeds, so that no earlier step matters anymore.
pub(super) fn replaced_by(call: &Invocation) -> Vec<Need> {
    let written = call
        .outputs
        .iter()
        .map(String::as_str)
        .chain(call.option("-out"));
    let mut needs: Vec<_> = assigned(call).chain(written.map(file)).collect();
    match call.program() {
        "login" | "loginHSM" | "logout" | "logoutHSM" => needs.push(Need::Login),
        "cloudhsm-cli" if !call.has("interactive") => {}
        "cloudhsm-cli" | "cloudhsm_mgmt_util" | "key_mgmt_util" => {
            needs.extend([Need::RunningTool, Need::Login]);
        }
        "cd" | "pushd" => needs.push(Need::WorkingDirectory),
        "read" => needs.extend(call.words.last().cloned().map(Need::Variable)),
        _ => {}
    }
    needs
}

/// Returns what a CloudHSM command would have supplied, apart from files and [`replaced_by`].
pub(crate) fn of_cloudhsm_command(call: &Invocation) -> Vec<Need> {
    let is_in_name = |word: &&String| call.program() == "aws" || !word.starts_with("--");
    let name = Invocation::new(call.words.iter().take_while(is_in_name));
    // Prefixes match the commands that have no record, such as SDK 3's and misspelled ones.
    let starts = |prefixes: &[&str]| {
        name.words
            .iter()
            .any(|word| prefixes.iter().any(|prefix| word.starts_with(prefix)))
    };
    let mut needs = Vec::new();
    if call.program() == "aws" {
        let only_reads = starts(&["describe-", "list-", "get-", "tag-", "untag-"]);
        needs.extend((!only_reads).then_some(Need::Cluster));
        // Connecting logs this user in, and disconnecting logs it out.
        if call.mentions("connect-custom-key-store") {
            needs.push(Need::User(KMS_USER.into()));
        }
    } else if call.program().starts_with("configure") || call.affects(&[Affects::Clients]) {
        needs.extend((!OTHER_CLIENTS.contains(&call.program())).then_some(Need::Client));
    } else if sets_password(call) || call.has("deleteUser") || call.affects(&[Affects::User]) {
        needs.push(Need::User(
            call.username().unwrap_or("admin").to_lowercase(),
        ));
        let activates = call.affects(&[Affects::Activation]) || call.has("PRECO");
        needs.extend(activates.then_some(Need::Cluster));
    } else if name.affects(&[Affects::Quorum])
        || starts(&[
            "quorum",
            "change-quorum",
            "register",
            "setMValue",
            "getToken",
            "approve",
        ])
    {
        needs.push(Need::Quorum);
    } else if name.affects(&[Affects::NewKey, Affects::Key])
        || starts(&[
            "gen",
            "im",
            "unwrap",
            "unWrap",
            "share",
            "set",
            "replicate",
            "delete",
        ])
        || call.has_any(&["--keypairgen", "--keygen"])
    {
        needs.push(Need::Key);
    }
    needs
}

/// Like [`of_cloudhsm_command`], for any other program.
pub(super) fn of_other_program(call: &Invocation) -> Vec<Need> {
    let names_client = call
        .arguments()
        .iter()
        .chain(&call.outputs)
        .any(|word| word.to_lowercase().contains("cloudhsm"));
    match call.program() {
        "terraform" | "tofu" | "cdk" | "pulumi" | "sam" | "aws"
            if call.has_any(&["apply", "deploy", "up", "create-stack", "update-stack"]) =>
        {
            vec![Need::Cluster, Need::Network, Need::ProjectFiles]
        }
        "aws" if call.has("ec2") && !call.words.iter().any(|it| it.starts_with("describe-")) => {
            vec![Need::Network]
        }
        "git" | "tar" | "unzip" | "make" | "cmake" | "mvn" | "gradle" | "javac" | "npm" => {
            vec![Need::ProjectFiles]
        }
        "keytool" | "certreq" => vec![Need::Key],
        "yum" | "dnf" | "rpm" | "apt" | "apt-get" | "dpkg" | "msiexec" | "Start-Process"
        | "systemctl" | "service" | "start" | "net" | "cp" | "mv" | "copy" | "ln" | "tee"
        | "sed" | "vi" | "vim" | "nano" | "aws"
            if names_client =>
        {
            vec![Need::Client]
        }
        "yum" | "dnf" | "apt" | "apt-get" => vec![Need::ProjectFiles],
        // All that's known about someone's own script is its name and arguments.
        _ if call.is_script() => {
            let words = call.words.join(" ");
            let mut needs = of_prose(&format!("{words} {}", words.replace(['_', '-'], " ")));
            needs.push(Need::ProjectFiles);
            needs
        }
        _ => Vec::new(),
    }
}

/// Returns what a person could supply by following the instructions in `text`.
pub(super) fn of_prose(text: &str) -> Vec<Need> {
    let topics = [
        (regex!(r"(?i)\bdownload\b[^.]*\bcsr\b"), Need::Csr),
        (
            regex!(
                r"(?i)\b(creat|initiali[sz]|activat|add|delet|restor|provision|deploy|launch)\w* (\S+ ){0,3}(clusters?|hsms?|backup|stack|key store)\b"
            ),
            Need::Cluster,
        ),
        (
            regex!(r"(?i)\b(security groups?|subnets?|vpc|inbound|peering)\b"),
            Need::Network,
        ),
        (
            regex!(
                r"(?i)\b(install|configur|bootstrap|start|set ?up)\w* (\S+ ){0,4}(client|cli|sdk|daemon|cmu|library)\b|/opt/cloudhsm/etc"
            ),
            Need::Client,
        ),
        (
            regex!(r"(?i)\b(generat|creat|import|shar)\w* (\S+ ){0,3}keys?\b"),
            Need::Key,
        ),
        (
            regex!(r"(?i)\b(quorum|tokens?|each (co|officer|admin))\b"),
            Need::Quorum,
        ),
        (
            regex!(r"(?i)\bactivate (\S+ ){0,3}cluster\b"),
            Need::User("admin".into()),
        ),
        (
            regex!(
                r"(?i)\b(csr|certs?|certificates?|(private|public) key|trust anchor|package|(a|the) file)\b"
            ),
            Need::DescribedFiles,
        ),
    ];
    let mut needs: Vec<_> = topics
        .into_iter()
        .filter_map(|(pattern, need)| pattern.is_match(text).then_some(need))
        .collect();
    let names = regex!(r"[\w.-]*\w\.[A-Za-z]\w*|`[^`\s]+`").find_iter(text);
    needs.extend(names.map(|name| file(name.as_str().trim_matches('`'))));
    if regex!(r"(?i)\b(users?|officers?|cu)\b").is_match(text) {
        let words = regex!(r"\w+").find_iter(text);
        needs.extend(words.map(|word| Need::User(word.as_str().to_lowercase())));
    }
    needs
}

/// Returns what a step's prose leaves to the reader, even though it doesn't ask for a change.
pub(super) fn of_remarks(step: &Step) -> Vec<Need> {
    let mut needs = Vec::new();
    for text in step.text.lines().chain([step.title.as_str()]) {
        if regex!(r"(?i)\b(replac\w+|place|put|save|paste)\b[^.]*\byour\b").is_match(text) {
            let names = regex!(r"[\w.-]*\w\.[A-Za-z]\w*").find_iter(text);
            needs.extend(names.map(|name| file(name.as_str())));
        }
        if !step.commands.is_empty() {
            continue;
        }
        if regex!(r"(?i)\blog ?in (\S+ ){0,4}(hsms?|co|cu|officer|crypto)\b").is_match(text) {
            needs.push(Need::Login);
        }
        if regex!(r"(?i)\bsecurity groups?\b").is_match(text) {
            needs.extend([Need::SecurityGroup, Need::Network]);
        }
    }
    needs
}
