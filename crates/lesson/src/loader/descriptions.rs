//! What each fact and event means, for the JSON Schema and `docs/lesson-reference.md`.
//!
//! These are separate from [`crate::FACTS`] and [`crate::EVENTS`] so that the web app doesn't
//! include the text twice.

/// Each fact's name, its required fields, and when it's true.
pub(super) const FACT_DESCRIPTIONS: &[(&str, &[&str], &str)] = &[
    (
        "cluster-state",
        &["is"],
        "The cluster is `UNINITIALIZED`, `INITIALIZED`, or `ACTIVE`.",
    ),
    ("region", &["is"], "The cluster is in this Region."),
    (
        "file-digest",
        &["is"],
        "The file has this SHA-256 digest. Without `name`, any file on the instance counts.",
    ),
    (
        "cli-version",
        &["is"],
        "The instance has this version of CloudHSM CLI, such as `5.18.1`.",
    ),
    ("healthy", &[], "No HSM has a fault."),
    (
        "planned",
        &["is", "on"],
        "This fault is pending at the IP address in `on`.",
    ),
    (
        "servers-agree",
        &["in"],
        "All HSMs agree on `users` (names and types), `ids` as well, or `passwords` as well. \
         `name` compares only one user.",
    ),
    (
        "road",
        &["is"],
        "Cluster setup has reached a milestone, such as `hsm-ready` or `ports-open`. The error \
         for an invalid one lists them all.",
    ),
    (
        "original",
        &["is"],
        "Like `road`, for the original cluster, which must exist.",
    ),
    (
        "restored",
        &["is"],
        "Like `road`, for the restored cluster, which must exist.",
    ),
    ("newest", &["is"], "Like `road`, for the newest cluster."),
    ("user", &["name", "type"], "The user exists."),
    (
        "no-other-users",
        &["names"],
        "No HSM has users other than these (separated by spaces) and the appliance user.",
    ),
    (
        "officers",
        &["least"],
        "At least this many crypto officers can log in.",
    ),
    ("password", &["name", "is"], "The user has this password."),
    (
        "placeholder-password",
        &["name"],
        "The user's password is in angle brackets.",
    ),
    (
        "miscopied-password",
        &["name"],
        "The user's password is quoted or has a word processor's punctuation.",
    ),
    (
        "well-known-password",
        &["name"],
        "The user has a default or example password.",
    ),
    (
        "user-id",
        &["name", "is"],
        "The user has this ID. A recreated user gets a new one.",
    ),
    ("locked", &["name"], "The user is locked out."),
    (
        "failures",
        &["name", "least"],
        "The user has at least this many failed logins.",
    ),
    (
        "logged-in",
        &[],
        "The terminal is logged in on every connected HSM.",
    ),
    (
        "logged-in-as",
        &["name", "type"],
        "The terminal is logged in as the user.",
    ),
    (
        "logged-in-elsewhere",
        &["name", "type"],
        "The user is logged in from another session.",
    ),
    (
        "officer-here",
        &[],
        "The terminal is logged in as a crypto officer.",
    ),
    (
        "officer-logged-in",
        &[],
        "A crypto officer is logged in from any session.",
    ),
    (
        "key-registered",
        &["name", "for"],
        "The user has a public key registered for `quorum` or `login` (two-factor \
         authentication). `file` requires a specific key.",
    ),
    (
        "m-value",
        &["service", "is"],
        "The service has this quorum minimum value.",
    ),
    (
        "enough-approvers",
        &[],
        "Every HSM has enough registered approvers for each service's quorum.",
    ),
    (
        "approvers",
        &["least"],
        "On every HSM, at least this many users have registered different quorum keys.",
    ),
    (
        "token",
        &["service"],
        "The terminal has a quorum token with at least this many approvals.",
    ),
    (
        "key",
        &["with"],
        "A key has these attributes, such as `label=\"card data\" sign=true owner=alice \
         shared=bob unshared=carol quorum=2`. Add `count=2` to require two keys.",
    ),
    (
        "connected",
        &[],
        "The running tool is connected to the HSMs.",
    ),
    (
        "server-number",
        &["on", "is"],
        "CMU has this server number for the IP address in `on`.",
    ),
    (
        "mode",
        &["is"],
        "CMU's mode is `global`, `server`, or `limited` (no end-to-end encryption).",
    ),
    (
        "restorable",
        &[],
        "CMU is offering a rollback that would restore a deleted user.",
    ),
    (
        "program",
        &["is"],
        "This program is in the foreground, such as `shell`, `cloudhsm_mgmt_util`, or \
         `cloudhsm-cli`.",
    ),
    (
        "prompt",
        &["is"],
        "The prompt is `command`, `hidden` (no echo), `confirm`, `retry`, `rollback`, `answer`, \
         `host-key`, `rest` (a continuation line), or `input` (a program such as `cat` is \
         reading).",
    ),
    (
        "place",
        &["is"],
        "The terminal is on the `laptop` or the client `instance`.",
    ),
    (
        "folder",
        &["is"],
        "The shell's working directory has this full path.",
    ),
    (
        "configured",
        &[],
        "CMU's configuration lists exactly the cluster's HSMs.",
    ),
    (
        "client-works",
        &["is"],
        "This client (`cli`, `pkcs11`, `cmu`, `daemon`, `openssl-provider`, or `openssl-engine`) \
         could connect, log in, and use a key. It's slow, so use it with `by_word`.",
    ),
    (
        "installed",
        &["name"],
        "The instance has this program or library, such as `cloudhsm-cli`.",
    ),
    (
        "setting",
        &["client", "is"],
        "The `cli` or `pkcs11` client has `skip-availability-check` or `allow-weak-hashes` on \
         for any cluster.",
    ),
    (
        "local-file",
        &["name"],
        "The home directory on the local computer has this file.",
    ),
    (
        "cli-configured",
        &[],
        "CloudHSM CLI is configured with an HSM and the correct issuing certificate.",
    ),
    (
        "certificate-right",
        &[],
        "The client instance has the cluster's issuing certificate.",
    ),
    (
        "trust-anchor",
        &["at"],
        "The issuing certificate is at this path on the instance.",
    ),
    (
        "file",
        &[],
        "The file contains `with` and is at least as recent as the file `newer`. Without `name`, \
         any file on the instance counts.",
    ),
    (
        "private-key",
        &["is"],
        "A file on the instance has the private key with this fingerprint, as PEM, DER, Base64, \
         or hex. `ca` means any key in an initialized cluster's CA chain.",
    ),
    (
        "certificate",
        &["name", "is"],
        "The PEM file has the certificate with this fingerprint.",
    ),
    (
        "common-name",
        &["file", "is"],
        "The PEM certificate or CSR has this subject common name.",
    ),
    (
        "alt-name",
        &["file", "is"],
        "The certificate or CSR has a DNS subject alternative name that covers this host.",
    ),
    (
        "issued-by",
        &["file", "ca"],
        "The certificate's issuer name and any authority key identifier match the certificate in \
         the file `ca`. Only `chain-verified` checks the signature.",
    ),
    (
        "mtls-root-key",
        &["file"],
        "The file has the private key of a trust anchor that's registered for mutual TLS.",
    ),
    (
        "copied",
        &["path", "in"],
        "The file at `path` was copied to the directory `in`.",
    ),
    (
        "lines-saved",
        &["with"],
        "Every line of some file on the instance contains this text.",
    ),
    (
        "private-key-as-public",
        &[],
        "A `.pub` file on the instance contains a private key.",
    ),
    (
        "key-unprotected",
        &[],
        "Other users can read the SSH key on the learner's local computer.",
    ),
    ("binary-file", &["name"], "The file contains binary data."),
    (
        "public-key-of",
        &["label", "file"],
        "The PEM file (a public key, certificate, CSR, or reference key) matches the private key \
         with this label.",
    ),
    (
        "hsms",
        &["count"],
        "The cluster, or one Availability Zone, has this many `ACTIVE` HSMs.",
    ),
    (
        "zones",
        &["count"],
        "The cluster has `ACTIVE` HSMs in this many Availability Zones.",
    ),
    (
        "clusters",
        &["count"],
        "The account has this many clusters that aren't deleted or being deleted.",
    ),
    (
        "cluster-deleted",
        &[],
        "This cluster, or any cluster, is deleted or being deleted. It must still be listed or \
         have a backup.",
    ),
    (
        "ingress",
        &["source"],
        "Rules for exactly this CIDR block or security group open all of the TCP ports. The \
         defaults are `2223-2225` and the cluster's group.",
    ),
    (
        "no-ingress",
        &["source"],
        "None of the ports is open to the whole source, whether by one rule or several together.",
    ),
    (
        "members-only",
        &[],
        "The cluster's security group opens the HSM ports only to its own members.",
    ),
    (
        "group-attached",
        &[],
        "The client instance is in this security group, or in the cluster's.",
    ),
    (
        "retention",
        &["days"],
        "The cluster keeps its backups for this long, such as `\"90\"` or `\"30+\"`.",
    ),
    (
        "backups",
        &["count"],
        "The account has this many backups that are `ready` (the default), `protected` (never \
         expire), `unprotected`, or `deleted`. With `region`, `id` also matches copies of that \
         backup.",
    ),
    (
        "test-backups",
        &["count"],
        "The lab's Region has this many backups of clusters other than the original one.",
    ),
    (
        "key-store",
        &["name"],
        "This AWS KMS custom key store exists. `state` is `connected` or `disconnected`.",
    ),
    (
        "production-ready",
        &[],
        "The readiness review has nothing that must be fixed.",
    ),
    (
        "review",
        &["check", "is"],
        "The readiness review's check is `must-fix`, `warning`, `passed`, or `not-applicable`.",
    ),
    (
        "all-simulated",
        &[],
        "Every command and option that the learner used, and didn't undo, is simulated.",
    ),
];

/// Each event's name, and when it occurs.
pub(super) const EVENT_DESCRIPTIONS: &[(&str, &str)] = &[
    ("connected", "The terminal connects to the client instance."),
    (
        "disconnected",
        "The terminal disconnects from the client instance.",
    ),
    (
        "program-started",
        "A tool finishes starting, or `openssl-provider` or `openssl-engine` logs in.",
    ),
    ("program-ended", "A tool exits."),
    (
        "script-ended",
        "A program exits after reading a file, pipe, or here-document as input.",
    ),
    (
        "printed",
        "A command's output has the words in `line` on one line, has those in `lines` on every \
         line, or ends with the word in `result`. Even `echo` counts.",
    ),
    ("status-read", "The learner checks an exit status."),
    ("here-document", "A command uses a here-document."),
    (
        "document-end-missed",
        "A here-document's closing delimiter is mistyped.",
    ),
    ("key-written", "An `openssl` command writes a key."),
    (
        "public-key-shown",
        "OpenSSL's `req` or `x509` command (`of`) outputs a public key.",
    ),
    (
        "public-keys-equal",
        "`diff` or `cmp` finds that two public keys are identical.",
    ),
    (
        "chain-verified",
        "`openssl verify` accepts a chain of `length` certificates. `root` is the root's common \
         name.",
    ),
    (
        "signature-verified",
        "`openssl` or `pkcs11-tool` accepts a signature on the `laptop` or the `instance`. Only \
         OpenSSL reports `key` (a fingerprint) and `digest`.",
    ),
    (
        "signature-rejected",
        "`openssl` or `pkcs11-tool` rejects a signature.",
    ),
    (
        "checksum-computed",
        "`sha256sum`, `md5sum`, or `openssl dgst` hashes its input.",
    ),
    (
        "checksum-matched",
        "`sha256sum -c` or `md5sum -c` accepts a file.",
    ),
    ("port-reached", "`nc` connects to a port."),
    (
        "certificate-shown",
        "OpenSSL's `x509` or `req` command (`of`) outputs the `subject` or `expiration` \
         (`part`). `common-name` matches by words.",
    ),
    ("script-exited", "A Bash script with this file name exits."),
    (
        "script-ran-tool",
        "A CloudHSM tool, `pkcs11-tool`, or `aws` exits inside a Bash script, even a sourced \
         one.",
    ),
    (
        "service-answered",
        "An AWS CLI command, such as `describe-clusters`, gets a response.",
    ),
    (
        "clusters-listed",
        "`describe-clusters` succeeds without a `clusterIds` filter.",
    ),
    (
        "file-named",
        "An argument names this existing file or directory. Write the absolute path.",
    ),
    (
        "placeholder-typed",
        "A shell command contains a word in angle brackets.",
    ),
    (
        "password-shown",
        "The learner types a visible password, on its own line (`alone`) or after `--password`.",
    ),
    (
        "shell-command-typed",
        "The learner enters a shell command at a tool's prompt.",
    ),
    (
        "miscopied",
        "A line was damaged by copying: `prompt`, `call-operator` (PowerShell's `&` in Command \
         Prompt), `quoted-password`, `curly-quote`, `long-dash`, or `nonbreaking-space`.",
    ),
    (
        "prompt-answered",
        "A prompt gets the answer `y`, `n`, `a`, `r`, `i`, `b`, or `invalid`, or for a host key, \
         `yes` or `no`.",
    ),
    ("command-refused", "A command fails."),
    (
        "locked-out",
        "A login fails because of a lockout, or causes one (`new`).",
    ),
    ("mode-entered", "CMU switches to `global` or `server` mode."),
    ("e2e-enabled", "The learner runs `enable_e2e` in CMU."),
    ("users-listed", "The learner lists an HSM's users."),
    ("server-info-shown", "The learner runs `info` in CMU."),
    ("hsm-info-shown", "The learner displays an HSM's details."),
    (
        "certificate-saved",
        "CMU's `getCert` saves a certificate with this type number.",
    ),
    (
        "m-value-shown",
        "The learner displays a quorum minimum value.",
    ),
    ("tokens-listed", "The learner lists an HSM's quorum tokens."),
    ("token-gone", "The terminal's quorum token is gone."),
    ("review-finding", "A readiness check becomes `must-fix`."),
    ("review-warning", "A readiness check becomes `warning`."),
    ("keys-listed", "The learner lists keys."),
    ("user-created", "A user is created."),
    ("user-deleted", "A user is deleted."),
    ("user-restored", "CMU rolls back a user's deletion."),
    ("user-synced", "A user is copied to the HSM at `address`."),
    ("password-set", "A password is set."),
    (
        "quorum-key-registered",
        "A crypto officer registers a quorum key.",
    ),
    ("m-value-set", "A quorum minimum value is set."),
    ("token-issued", "A quorum token is issued."),
    ("token-approved", "A quorum token is approved."),
    ("token-deleted", "A quorum token is deleted."),
    (
        "key-generated",
        "A key is generated. For a pair, the fields describe the private key.",
    ),
    ("key-imported", "A key is imported."),
    ("key-unwrapped", "A key is unwrapped."),
    ("key-deleted", "A key is deleted."),
    ("key-shared", "A key is shared."),
    ("key-unshared", "A key is unshared."),
    ("key-changed", "A key's attribute is changed."),
    ("key-synced", "A key is copied to another HSM."),
    ("key-signed", "A key signs data."),
    ("key-verified", "A key verifies a signature."),
    ("key-wrapped", "This key is wrapped with another."),
    ("key-saved", "A key is written to a file."),
];
