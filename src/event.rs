//! Events of the tools: the second stream of events, beside the audit logs of the devices.
//!
//! Tools report them as they run, and lessons read them. They are not saved. An event never holds the password of a
//! command that was understood.

/// Name of the event [`ToolEvent::Printed`].
pub const PRINTED: &str = "printed";

/// Who did something on a server, and on which one.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Place {
    /// The program that did it.
    pub program: &'static str,
    /// Name of the user who was logged in; empty where nobody was.
    pub by: String,
    /// Address of the server.
    pub address: String,
    /// The command went to this server alone: in server mode.
    pub alone: bool,
    /// The program was started for this one command.
    pub single: bool,
}

impl Place {
    fn fields(&self) -> [(&'static str, String); 5] {
        [
            ("program", self.program.to_owned()),
            ("by", self.by.clone()),
            ("address", self.address.clone()),
            ("alone", self.alone.to_string()),
            ("single", self.single.to_string()),
        ]
    }
}

/// Something that happened in a tool.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ToolEvent {
    /// The learner's terminal has reached the client instance.
    Connected,
    /// The learner has left the client instance again.
    Disconnected,
    /// A program is up: for CMU, once it has connected to every server.
    ProgramStarted {
        /// Name of the program.
        program: &'static str,
    },
    /// A program has ended.
    ProgramEnded {
        /// Name of the program.
        program: &'static str,
        /// Exit status.
        status: i32,
    },
    /// A program has ended that took its input from a file, a pipe or a here-document.
    ScriptEnded {
        /// Name of the program.
        program: &'static str,
    },
    /// A command or a program has printed on the terminal. Lessons that ask for it get it.
    Printed(String),
    /// A line for a shell has a word in angle brackets, as manuals mark what is to be replaced.
    PlaceholderTyped,
    /// A line has a password that the screen shows.
    PasswordShown {
        /// The line is nothing but a word that is a password, or looks like one. Otherwise it is behind `--password`.
        alone: bool,
    },
    /// A line for a tool is a command of a shell.
    ShellCommandTyped,
    /// A shell has given a here-document to a command.
    HereDocument,
    /// A line of a here-document looks like its end, and is not.
    DocumentEndMissed,
    /// `openssl` has written a key.
    KeyWritten,
    /// The terminal had a quorum token, and has none any more.
    TokenGone,
    /// The shell was asked for the exit status of the last command.
    StatusRead {
        /// That command has failed.
        failed: bool,
    },
    /// The users of a server were listed.
    UsersListed {
        /// The program that has listed them.
        program: &'static str,
        /// Its address.
        address: String,
    },
    /// A tool has created a user on a server.
    UserCreated {
        /// Type of the user as typed.
        user_type: String,
        /// Name of the user as typed.
        user: String,
        /// Who did it and where.
        place: Place,
        /// The password was written in angle brackets.
        placeholder: bool,
    },
    /// A tool has deleted a user from a server.
    UserDeleted {
        /// Type of the user as typed.
        user_type: String,
        /// Name of the user as typed.
        user: String,
        /// Who did it and where.
        place: Place,
    },
    /// A server has refused a login because the user is locked.
    LockedOut {
        /// Type of the user as typed.
        user_type: String,
        /// Name of the user as typed.
        user: String,
        /// This login has locked the user. Otherwise the user was locked before.
        new: bool,
    },
    /// CMU has rolled the deletion of a user back on a server.
    UserRestored {
        /// Name of the user.
        user: String,
        /// Who did it and where.
        place: Place,
    },
    /// CMU has copied a user to another server.
    UserSynced {
        /// Id of the user on the source.
        id: u32,
        /// Name of the user.
        user: String,
        /// Who did it, and the destination.
        place: Place,
    },
    /// An officer has registered a public key for quorum on a server.
    QuorumKeyRegistered {
        /// Name of the officer.
        user: String,
        /// Who did it and where.
        place: Place,
    },
    /// A tool has set the number of approvals that a service needs on a server.
    MValueSet {
        /// Number of the service.
        service: u16,
        /// The new value.
        value: u32,
        /// Who did it and where.
        place: Place,
    },
    /// A tool has shown that number.
    MValueShown {
        /// Number of the service.
        service: u16,
        /// Address of the server.
        address: String,
    },
    /// A server has issued a quorum token.
    TokenIssued {
        /// Number of the service.
        service: u16,
        /// Who asked for it and where.
        place: Place,
    },
    /// A server has accepted the approvals of a quorum token.
    TokenApproved {
        /// The number of approvals.
        approvals: usize,
        /// Who handed them in and where.
        place: Place,
    },
    /// A quorum token was deleted on a server.
    TokenDeleted {
        /// Who did it and where.
        place: Place,
    },
    /// The quorum tokens of a server were listed.
    TokensListed {
        /// The program that has listed them.
        program: &'static str,
        /// Its address.
        address: String,
    },
    /// CMU has shown address, state and login of a server.
    ServerInfoShown {
        /// Its address.
        address: String,
    },
    /// A tool has shown the hardware of a server.
    HsmInfoShown,
    /// CMU has saved a certificate.
    CertificateSaved {
        /// Which one, by its number.
        kind: u32,
    },
    /// CMU has changed its mode: `server`, or `global`.
    ModeEntered {
        /// Address of the server of server mode.
        address: Option<String>,
    },
    /// CMU has encrypted its sessions end to end.
    E2eEnabled,
    /// A tool has changed a password on a server.
    PasswordSet {
        /// Type of the user as typed.
        user_type: String,
        /// Name of the user as typed.
        user: String,
        /// Who did it and where.
        place: Place,
        /// The new password equals the old one.
        unchanged: bool,
        /// The new password was written in angle brackets, as manuals write a placeholder.
        placeholder: bool,
    },
    /// A question was answered.
    PromptAnswered {
        /// Which question: `confirm`, `retry`, `rollback`, `host-key`, or `answer` for one of a command's own.
        prompt: &'static str,
        /// The answer understood, in lower case, or `invalid`. An answer to a question of a command's own is `given` or
        /// `blank`.
        answer: &'static str,
    },
    /// A command was refused before or by the device.
    CommandRefused {
        /// The program that refused: `cloudhsm_mgmt_util`, `cloudhsm-cli`, `shell`, `ssh`.
        program: &'static str,
        /// The command as the program names it; empty when it is not known.
        command: String,
        /// Why, as a stable id (`docs/reference/errors.md` 4).
        reason: &'static str,
        /// The user type as typed, where the command has one.
        user_type: Option<String>,
        /// The user name as typed, where the command has one.
        user: Option<String>,
        /// The password was written in angle brackets.
        placeholder: bool,
        /// The password typed is the one that the user has on some server.
        right_password: bool,
    },
}

impl ToolEvent {
    /// Returns the refusal of a command that has no user and no password.
    pub fn refused(program: &'static str, command: &str, reason: &'static str) -> Self {
        Self::CommandRefused {
            program,
            command: command.to_owned(),
            reason,
            user_type: None,
            user: None,
            placeholder: false,
            right_password: false,
        }
    }

    /// Returns the name of the event in lessons.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Connected => "connected",
            Self::Disconnected => "disconnected",
            Self::ProgramStarted { .. } => "program-started",
            Self::ProgramEnded { .. } => "program-ended",
            Self::ScriptEnded { .. } => "script-ended",
            Self::Printed(_) => PRINTED,
            Self::PlaceholderTyped => "placeholder-typed",
            Self::PasswordShown { .. } => "password-shown",
            Self::ShellCommandTyped => "shell-command-typed",
            Self::HereDocument => "here-document",
            Self::DocumentEndMissed => "document-end-missed",
            Self::KeyWritten => "key-written",
            Self::TokenGone => "token-gone",
            Self::StatusRead { .. } => "status-read",
            Self::UsersListed { .. } => "users-listed",
            Self::UserCreated { .. } => "user-created",
            Self::UserDeleted { .. } => "user-deleted",
            Self::LockedOut { .. } => "locked-out",
            Self::UserRestored { .. } => "user-restored",
            Self::UserSynced { .. } => "user-synced",
            Self::QuorumKeyRegistered { .. } => "quorum-key-registered",
            Self::MValueSet { .. } => "m-value-set",
            Self::MValueShown { .. } => "m-value-shown",
            Self::TokenIssued { .. } => "token-issued",
            Self::TokenApproved { .. } => "token-approved",
            Self::TokenDeleted { .. } => "token-deleted",
            Self::TokensListed { .. } => "tokens-listed",
            Self::ServerInfoShown { .. } => "server-info-shown",
            Self::HsmInfoShown => "hsm-info-shown",
            Self::CertificateSaved { .. } => "certificate-saved",
            Self::ModeEntered { .. } => "mode-entered",
            Self::E2eEnabled => "e2e-enabled",
            Self::PasswordSet { .. } => "password-set",
            Self::PromptAnswered { .. } => "prompt-answered",
            Self::CommandRefused { .. } => "command-refused",
        }
    }

    /// Returns the fields of the event in lessons, with their values as text.
    pub fn fields(&self) -> Vec<(&'static str, String)> {
        let word = |name, value: &str| (name, value.to_owned());
        match self {
            Self::Connected
            | Self::Disconnected
            | Self::PlaceholderTyped
            | Self::ShellCommandTyped
            | Self::HereDocument
            | Self::DocumentEndMissed
            | Self::KeyWritten
            | Self::TokenGone
            | Self::HsmInfoShown
            | Self::E2eEnabled => Vec::new(),
            Self::UserCreated { user_type, user, place, placeholder } => {
                let user = [word("user-type", user_type), word("user", user), ("placeholder", placeholder.to_string())];
                user.into_iter().chain(place.fields()).collect()
            }
            Self::UserDeleted { user_type, user, place } => {
                [word("user-type", user_type), word("user", user)].into_iter().chain(place.fields()).collect()
            }
            Self::UserSynced { id, user, place } => {
                [("id", id.to_string()), word("user", user)].into_iter().chain(place.fields()).collect()
            }
            Self::LockedOut { user_type, user, new } => {
                vec![word("user-type", user_type), word("user", user), ("new", new.to_string())]
            }
            Self::UserRestored { user, place } | Self::QuorumKeyRegistered { user, place } => {
                [word("user", user)].into_iter().chain(place.fields()).collect()
            }
            Self::MValueSet { service, value, place } => {
                let set = [("service", service.to_string()), ("value", value.to_string())];
                set.into_iter().chain(place.fields()).collect()
            }
            Self::MValueShown { service, address } => vec![("service", service.to_string()), word("address", address)],
            Self::TokenIssued { service, place } => {
                [("service", service.to_string())].into_iter().chain(place.fields()).collect()
            }
            Self::TokenApproved { approvals, place } => {
                [("approvals", approvals.to_string())].into_iter().chain(place.fields()).collect()
            }
            Self::TokenDeleted { place } => place.fields().into(),
            Self::UsersListed { program, address } | Self::TokensListed { program, address } => {
                vec![word("program", program), word("address", address)]
            }
            Self::ServerInfoShown { address } => vec![word("address", address)],
            Self::CertificateSaved { kind } => vec![("kind", kind.to_string())],
            Self::ModeEntered { address: None } => vec![word("mode", "global")],
            Self::ModeEntered { address: Some(address) } => vec![word("mode", "server"), word("address", address)],
            Self::ProgramStarted { program } | Self::ScriptEnded { program } => vec![word("program", program)],
            Self::Printed(text) => vec![word("line", text), word("lines", text), word("result", text)],
            Self::PasswordShown { alone } => vec![("alone", alone.to_string())],
            Self::StatusRead { failed } => vec![("failed", failed.to_string())],
            Self::ProgramEnded { program, status } => vec![word("program", program), ("status", status.to_string())],
            Self::PasswordSet { user_type, user, place, unchanged, placeholder } => {
                let how = [("unchanged", unchanged.to_string()), ("placeholder", placeholder.to_string())];
                let user = [word("user-type", user_type), word("user", user)];
                user.into_iter().chain(how).chain(place.fields()).collect()
            }
            Self::PromptAnswered { prompt, answer } => vec![word("prompt", prompt), word("answer", answer)],
            Self::CommandRefused { program, command, reason, user_type, user, placeholder, right_password } => {
                let typed = [("placeholder", placeholder), ("right-password", right_password)];
                let typed = typed.map(|(name, truth)| (name, truth.to_string()));
                let refused = [word("program", program), word("command", command), word("reason", reason)];
                let user_type = user_type.as_ref().map(|typed| word("user-type", typed));
                let user = user.as_ref().map(|typed| word("user", typed));
                refused.into_iter().chain(typed).chain(user_type).chain(user).collect()
            }
        }
    }
}
