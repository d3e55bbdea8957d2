//! Routes, prompts, and commands for the two activation lessons.

/// CMU's prompt in global mode, where commands go to every HSM in the cluster.
pub const CMU_PROMPT: &str = "aws-cloudhsm>";
/// CMU's confirmation prompt for a critical command, such as `changePswd`.
pub const CONFIRM_PROMPT: &str = "Do you want to continue(y/n)?";
/// CMU's prompt after a command fails on an HSM.
pub const RETRY_PROMPT: &str = "Retry/Ignore/Abort?(R/I/A):";
/// CMU's prompt for a password that isn't echoed (`-hpswd`).
pub const PASSWORD_PROMPT: &str = "Enter password: ";
/// The prompt of `cloudhsm-cli interactive`.
pub const CLI_PROMPT: &str = "aws-cloudhsm > ";
/// The prompt that `ssh` shows the first time it connects to a host.
pub const HOST_KEY_PROMPT: &str =
    "Are you sure you want to continue connecting (yes/no/[fingerprint])? ";
/// The accessible name of the button that completes a lesson's connection step.
pub const CONNECT_BUTTON: &str = "Connect to the client instance";

/// The URL fragment of the CloudHSM CLI activation, whose first step is the same as [`LINUX`]'s.
pub const CLI_ROUTE: &str = "#/lesson/activate-cloudhsm-cli-linux";

/// The learner's new admin password. It appears nowhere else in the app, so tests can search for it
/// to detect leaks.
pub const PASSWORD: &str = "Kiyomizu7-dera";

/// The details of an activation lesson that differ between operating systems.
pub struct Lesson {
    /// The URL fragment that opens the lesson.
    pub route: &'static str,
    pub title: &'static str,
    /// The shell prompt on the learner's own computer.
    pub laptop_prompt: &'static str,
    /// The commands and responses that connect to the client instance, as `(input, next prompt)`
    /// pairs.
    pub connect_lines: &'static [(&'static str, &'static str)],
    /// The shell prompt on the client instance.
    pub instance_prompt: &'static str,
    pub cmu_command: &'static str,
    /// The whitespace that the shell prints between a program's output and the next prompt.
    pub prompt_gap: &'static str,
}

impl Lesson {
    /// Returns the commands and responses to type on the client instance to activate the cluster,
    /// as `(input, next prompt)` pairs.
    pub fn activation_lines(&self) -> [(String, &'static str); 7] {
        [
            (self.cmu_command.to_owned(), CMU_PROMPT),
            ("listUsers".to_owned(), CMU_PROMPT),
            ("loginHSM PRECO admin password".to_owned(), CMU_PROMPT),
            (format!("changePswd PRECO admin {PASSWORD}"), CONFIRM_PROMPT),
            ("y".to_owned(), CMU_PROMPT),
            ("listUsers".to_owned(), CMU_PROMPT),
            ("quit".to_owned(), self.instance_prompt),
        ]
    }

    /// Returns the input that logs in to CMU and then quits, as `(input, next prompt)` pairs. The
    /// new password is entered at a hidden prompt.
    pub fn login_lines(&self) -> [(String, &'static str); 4] {
        [
            (self.cmu_command.to_owned(), CMU_PROMPT),
            ("loginHSM CO admin -hpswd".to_owned(), PASSWORD_PROMPT),
            (PASSWORD.to_owned(), CMU_PROMPT),
            ("quit".to_owned(), self.instance_prompt),
        ]
    }

    /// Returns the activation lines followed by the login lines, which together finish the lesson.
    pub fn all_lines(&self) -> impl Iterator<Item = (String, &'static str)> {
        self.activation_lines()
            .into_iter()
            .chain(self.login_lines())
    }
}

/// The lesson on activating a cluster with CMU from an Amazon Linux instance.
pub const LINUX: Lesson = Lesson {
    route: "#/lesson/activate-linux",
    title: "Activate a cluster from Linux",
    laptop_prompt: "learner@laptop:~$ ",
    connect_lines: &[
        (
            "ssh -i cloudhsm-client.pem ec2-user@10.0.0.10",
            HOST_KEY_PROMPT,
        ),
        ("yes", "[ec2-user@ip-10-0-0-10 ~]$ "),
    ],
    instance_prompt: "[ec2-user@ip-10-0-0-10 ~]$ ",
    cmu_command: "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg",
    prompt_gap: "",
};

/// The lesson on activating a cluster with CMU from a Windows Server instance.
pub const WINDOWS: Lesson = Lesson {
    route: "#/lesson/activate-windows",
    title: "Activate a cluster from Windows",
    laptop_prompt: r"C:\Users\learner>",
    connect_lines: &[("mstsc /v:10.0.0.11", r"C:\Program Files\Amazon\CloudHSM>")],
    instance_prompt: r"C:\Program Files\Amazon\CloudHSM>",
    cmu_command: r"cloudhsm_mgmt_util.exe C:\ProgramData\Amazon\CloudHSM\data\cloudhsm_mgmt_util.cfg",
    prompt_gap: "\n",
};
