//! Recognizes commands that can't be undone on a real cluster.

pub(super) fn reason(command: &str) -> Option<&'static str> {
    [
        (
            regex!(r"\bcreate-cluster\b"),
            "You can't change a cluster's mode or subnets later.",
        ),
        (
            regex!(r"\binitialize-cluster\b"),
            "You can't replace the cluster's certificate or trust anchor later.",
        ),
        (
            regex!(r"\bcluster activate\b|\bchangePswd PRECO\b"),
            "Activation happens once, and AWS can't recover the password.",
        ),
        (
            regex!(r"\bdelete-(cluster|hsm)\b"),
            "Once the last HSM is deleted, the keys exist only in backups.",
        ),
        (
            regex!(r"\bdelete-backup\b"),
            "A deleted backup is gone permanently after seven days.",
        ),
        (
            regex!(r"\buser delete\b|\bdeleteUser\b"),
            "You lose a deleted user and any keys that they own.",
        ),
        (
            regex!(r"\bkey delete\b|\bdeleteKey\b"),
            "You can recover a deleted key only from a backup.",
        ),
        (
            regex!(r"\bset-quorum-value\b|\bsetMValue\b"),
            "Changing the quorum again requires that many approvals.",
        ),
        (
            regex!(r"^(sudo )?(rm|del|shred) .*\.key\b"),
            "You can't recover a deleted key file without a copy.",
        ),
    ]
    .into_iter()
    .find_map(|(pattern, reason)| pattern.is_match(command).then_some(reason))
}
