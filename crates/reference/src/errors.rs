//! The error catalog, from the files in `static/errors/`, which `build.rs` merges.

use std::sync::LazyLock;

use dojo_base::saved;
use serde::Deserialize;

/// What to tell someone who might apply an entry's advice to a real cluster.
pub const UNTESTED_ADVICE: &str = "This advice wasn't tested on AWS. Check it against AWS's \
                                   documentation before you use it in production.";

/// One error as a person meets it, which can have several causes. Text marks code with backticks.
#[derive(Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ErrorEntry {
    /// A stable name, which appears in the entry's link.
    pub id: String,
    /// The best-known wording, or a short description. It has no backticks.
    pub title: String,
    /// What the error means, and what to look at first.
    pub summary: String,
    /// Everyday phrases that should find the entry, such as `forgot password`.
    #[serde(default)]
    pub keywords: Vec<String>,
    /// What each tool or library prints.
    pub wordings: Vec<Wording>,
    /// The possible causes.
    pub causes: Vec<Cause>,
    /// URLs, or sections of the files in `docs/reference/`.
    pub sources: Vec<String>,
    /// The ID of the lesson or scenario that comes closest to the error.
    pub practice: Option<String>,
}

/// How one tool or library words an error.
#[derive(Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Wording {
    /// The tool's display name, such as `CMU` or `JCE`.
    pub tool: String,
    /// The message, with the parts that vary in braces, such as `{cluster}`.
    pub text: String,
    /// Whether a public source shows this wording. Otherwise, it's inferred.
    pub attested: bool,
    /// Whether other problems or programs print the same line, so that it can't identify the error.
    #[serde(default, rename = "generic")]
    pub(super) is_generic: bool,
}

/// One explanation for an error.
#[derive(Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Cause {
    /// A name that's unique within the entry.
    pub id: String,
    /// The rejection reasons that this cause can explain. It's empty if a lab can't report it.
    #[serde(default)]
    pub(super) reasons: Vec<String>,
    /// Limits the cause to these programs. By default, it applies to the HSM tools and `aws`.
    #[serde(default)]
    pub(super) programs: Vec<String>,
    /// Limits the cause to these commands. An empty string stands for the tool's startup.
    #[serde(default)]
    pub(super) commands: Vec<String>,
    /// What the lab must show for the cause to apply.
    pub(super) when: Option<Finding>,
    /// For a PKCS #11 return code, a phrase in the explanation that the library logs.
    pub(super) logged: Option<String>,
    /// The state or error code of a failed resource that this cause explains.
    pub(super) state: Option<String>,
    /// How to tell this cause from the others, as a phrase with no final period.
    pub sign: String,
    /// What's wrong, in one sentence.
    pub cause: String,
    /// What to do about it.
    pub fix: String,
    /// What the fix can break in production, such as an application's login or a key's protection.
    pub caution: Option<String>,
}

impl Cause {
    /// Looks up a cause by its entry's ID and its own.
    pub fn find(entry: &str, cause: &str) -> Option<&'static Self> {
        let entry = errors().iter().find(|it| it.id == entry)?;
        entry.causes.iter().find(|it| it.id == cause)
    }

    /// Returns the IDs of the rejection reasons that this cause can explain.
    pub fn reasons(&self) -> &[String] {
        &self.reasons
    }

    /// Returns the cause, the fix, and any caution as one paragraph.
    pub fn advice(&self) -> String {
        let Self { cause, fix, .. } = self;
        match &self.caution {
            Some(caution) => format!("{cause} {fix} Caution: {caution}"),
            None => format!("{cause} {fix}"),
        }
    }
}

/// Something about a lab that tells one cause from its siblings.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Finding {
    AddressPlaceholder,
    AlreadyActivated,
    ClosedPort,
    DaemonStopped,
    HiddenKey,
    HsmDown,
    HsmNotReady,
    InjectedFault,
    KeyStore,
    LockedOut,
    LoggedIn,
    MutualTls,
    NoCsr,
    NoHsms,
    NoMatch,
    NoUser,
    NotActivated,
    OneHsm,
    PasswordDiffers,
    SecondFactor,
    ShellCommand,
    SomeHsms,
    TooFewQuorumKeys,
    ToolCommand,
    ToolElsewhere,
    ToolMissing,
    ToolPath,
    WrongAddress,
    WrongPassword,
    WrongPin,
    WrongPort,
    WrongType,
}

/// Returns the whole catalog, which is parsed on first use.
pub fn errors() -> &'static [ErrorEntry] {
    static ERRORS: LazyLock<Vec<ErrorEntry>> = LazyLock::new(|| {
        saved::read(include_str!(concat!(env!("OUT_DIR"), "/errors.json")))
            .expect("the error catalog should be valid")
    });
    &ERRORS
}
