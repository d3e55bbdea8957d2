//! The glossary, and the search that finds its terms in lesson text.

/// A glossary entry.
#[derive(Debug, PartialEq, Eq)]
pub struct Term {
    /// The heading in the glossary.
    pub name: &'static str,
    /// The case-sensitive spellings to look for in lesson text. Plurals match too.
    spellings: &'static [&'static str],
    /// Two or three sentences, which mark code with backticks.
    pub definition: &'static str,
}

const fn term(
    name: &'static str,
    spellings: &'static [&'static str],
    definition: &'static str,
) -> Term {
    Term {
        name,
        spellings,
        definition,
    }
}

/// Every term, in alphabetical order.
pub static GLOSSARY: &[Term] = &[
    term(
        "Activation",
        &["activation"],
        "Setting a cluster's first admin password, which changes the cluster's state from \
         `INITIALIZED` to `ACTIVE`. It happens once, and no one can recover the password.",
    ),
    term(
        "Admin",
        &["crypto officer", "CO"],
        "An HSM user who creates, deletes, and unlocks other users but can't use keys. CMU calls \
         this user a crypto officer (CO). Keep at least two, so that one can reset the other's \
         password.",
    ),
    term(
        "Appliance user (AU)",
        &["appliance user", "AU"],
        "The built-in user `app_user`, which AWS CloudHSM uses to copy keys between HSMs in \
         encrypted form. It can't use your keys, and you can't delete it.",
    ),
    term(
        "Audit log",
        &["audit log"],
        "An HSM's record of logins and management commands, which AWS CloudHSM sends to Amazon \
         CloudWatch Logs. It doesn't record signing or encryption.",
    ),
    term(
        "Availability Zone",
        &["Availability Zone"],
        "One or more data centers in an AWS Region, with their own power and networking. With HSMs \
         in three zones, your cluster keeps working if one zone fails.",
    ),
    term(
        "Backup",
        &["backup"],
        "An encrypted copy of a cluster's users, keys, and certificates. AWS CloudHSM makes one at \
         least daily. You restore it by creating a new cluster, where the same passwords apply.",
    ),
    term(
        "Certificate",
        &[],
        "A public key and its holder's name, signed by a certificate authority. The holder is \
         called the subject, and the signer is called the issuer.",
    ),
    term(
        "Certificate authority (CA)",
        &["certificate authority", "CA"],
        "A private key that signs certificates, together with a certificate that lets others check \
         those signatures. You create your own CA and use it to prove that you own your cluster. \
         AWS never sees its private key.",
    ),
    term(
        "Certificate chain",
        &["certificate chain"],
        "A series of certificates, each signed with the key of the next, that ends at a root \
         certificate. An HSM has two chains that prove it's genuine, one from AWS and one from \
         the manufacturer.",
    ),
    term(
        "Certificate signing request (CSR)",
        &["certificate signing request", "CSR"],
        "A file that contains a public key and asks a certificate authority to sign it. Your first \
         HSM generates one for its own key. Signing it produces the cluster certificate.",
    ),
    term(
        "Client instance",
        &["client instance"],
        "An Amazon EC2 instance that can reach your HSMs over the network. You run the CloudHSM \
         tools and your applications there.",
    ),
    term(
        "CloudHSM CLI",
        &["CloudHSM CLI"],
        "The current tool for managing HSM users and keys, from Client SDK 5. It's separate from \
         the AWS CLI, which manages clusters but can't see inside an HSM.",
    ),
    term(
        "CloudHSM Management Utility (CMU)",
        &["CloudHSM Management Utility", "CMU"],
        "The older tool for managing HSM users, `cloudhsm_mgmt_util`. CloudHSM CLI replaces it.",
    ),
    term(
        "Cluster",
        &[],
        "A group of HSMs that share the same users and keys. AWS CloudHSM keeps their keys in sync, \
         but not their users.",
    ),
    term(
        "Cluster certificate",
        &["cluster certificate"],
        "The certificate that you create by signing the cluster's CSR with your CA. Each HSM shows \
         it to clients to prove that it belongs to you. It can't be replaced after initialization.",
    ),
    term(
        "Crypto officer (CO)",
        &[],
        "CMU's name for an admin: an HSM user who manages other users but can't use keys. The \
         PRECO becomes the first crypto officer when you activate the cluster.",
    ),
    term(
        "Crypto user (CU)",
        &["crypto user", "CU"],
        "An HSM user who creates, owns, shares, and uses keys but can't manage other users. \
         Applications log in as crypto users.",
    ),
    term(
        "Custom key store",
        &["custom key store"],
        "An AWS KMS feature that keeps the material for your KMS keys in your own cluster. AWS KMS \
         logs in as the crypto user `kmsuser`.",
    ),
    term(
        "Elastic network interface (ENI)",
        &["elastic network interface", "ENI"],
        "The network connection that gives an HSM an IP address in your subnet. The API calls that \
         address `EniIp`.",
    ),
    term(
        "Extractable",
        &["extractable"],
        "Describes a key that can be exported from the HSMs by wrapping it. Once a key is \
         non-extractable, you can't change it back.",
    ),
    term(
        "FIPS mode",
        &["FIPS"],
        "A cluster in `FIPS` mode allows only the keys and algorithms approved under FIPS 140, the \
         US government's standard for cryptographic modules. `NON_FIPS` mode allows others too, \
         and you can't change the mode. Only `FIPS` mode is covered by the HSM's FIPS 140-3 Level 3 \
         validation (NIST certificate #4703), which applies to the HSM but not your application.",
    ),
    term(
        "Hardware security module (HSM)",
        &["hardware security module", "HSM"],
        "A tamper-resistant device that stores keys and performs cryptography with them, so that \
         the keys never have to leave it. AWS runs the hardware, but only you have passwords for \
         it.",
    ),
    term(
        "IAM",
        &["IAM"],
        "AWS Identity and Access Management, which controls who can create and delete clusters, \
         HSMs, and backups. It has no effect inside an HSM, which has its own users.",
    ),
    term(
        "Initialization",
        &["initialization"],
        "Giving AWS CloudHSM the cluster certificate and your CA certificate, which permanently \
         ties the cluster to your CA. It comes before activation.",
    ),
    term(
        "Intermediate CA",
        &["intermediate CA"],
        "A certificate authority whose certificate was signed by your root CA, so that the root \
         key can stay offline. If one signs your CSR, your trust anchor is a file with both \
         certificates, and you have two keys to protect.",
    ),
    term(
        "Key availability check",
        &["key availability check", "availability check"],
        "A Client SDK 5 setting that rejects a key until it exists on at least two HSMs, so that \
         one failed HSM can't take the only copy with it. It's on by default. If one of two \
         HSMs fails, an application keeps the keys that it holds until it restarts.",
    ),
    term(
        "Key Management Utility (KMU)",
        &[],
        "The older tool for creating and using keys, `key_mgmt_util`. It needs the Client SDK 3 \
         daemon. CloudHSM CLI replaces it.",
    ),
    term(
        "Key pair",
        &["key pair"],
        "A private key that makes signatures, and a public key that anyone can use to check them. \
         A valid signature proves that the private key's holder signed the data and that it \
         hasn't changed.",
    ),
    term(
        "Mutual TLS (mTLS)",
        &["mutual TLS"],
        "A connection in which the HSM also checks the client's certificate, against a trust \
         anchor that you register. Once you enforce it, clients without a certificate can't \
         connect.",
    ),
    term(
        "Partition",
        &["partition"],
        "An isolated section of a physical card in an AWS data center. Each of your HSMs is one \
         partition. In a CSR's subject, `HSM:` names the card and `PARTN:` names the partition.",
    ),
    term(
        "PKCS #11",
        &["PKCS #11"],
        "A standard C interface that applications use to work with keys in an HSM. With the AWS \
         CloudHSM library, the PIN is a crypto user's `username:password`. Its error codes start \
         with `CKR_`.",
    ),
    term(
        "Precrypto officer (PRECO)",
        &["precrypto officer", "PRECO"],
        "The temporary user on a new cluster's first HSM. It has a publicly known password, and it \
         becomes an admin when you change that password. CloudHSM CLI calls its role \
         `unactivated-admin`.",
    ),
    term(
        "Private subnet",
        &["private subnet"],
        "A range of IP addresses in your VPC that has no direct route to the internet. HSMs belong \
         in private subnets, and a cluster's subnets can't be changed.",
    ),
    term(
        "Quorum authentication",
        &["quorum authentication", "quorum"],
        "A rule that an operation needs approval from several users, also called M of N access \
         control. Each approver signs a token with their own private key. Keep at least one more \
         approver than the quorum requires.",
    ),
    term(
        "Root certificate",
        &["root certificate"],
        "A self-signed certificate at the top of a chain. No one else vouches for it, so you \
         trust it only because you got it straight from its owner.",
    ),
    term(
        "Security group",
        &["security group"],
        "A firewall that you attach to network interfaces. Each cluster has its own, which lets \
         only the group's members reach the HSMs on TCP ports 2223 through 2225.",
    ),
    term(
        "Session key",
        &["session key"],
        "A temporary key that exists on one HSM and is deleted when its session ends. A token key, \
         by contrast, is stored on every HSM and included in backups.",
    ),
    term(
        "Trust anchor",
        &["trust anchor", "issuing certificate"],
        "Your CA certificate, usually named `customerCA.crt`. A client uses it to check the cluster \
         certificate, so it knows that it's talking to your HSM. It isn't secret, and every client \
         needs a copy. In mutual TLS, a second trust anchor lets the HSMs check client certificates.",
    ),
    term(
        "Virtual private cloud (VPC)",
        &["virtual private cloud", "VPC"],
        "Your own isolated network in AWS. Your client instances and your HSMs' IP addresses are \
         in it.",
    ),
    term(
        "Wrapping",
        &["wrapping key", "wrapping"],
        "Encrypting a key with another key so that it can leave the HSM without being exposed. \
         Unwrapping imports it again.",
    ),
    term(
        "Zeroize",
        &["zeroize", "zeroized"],
        "To erase all of an HSM's users and keys. It doesn't require a login, so only instances that \
         you trust should be able to reach an HSM.",
    ),
];

/// Splits `text` into consecutive pieces, pairing the first mention of each term with its entry.
///
/// Terms in `seen` aren't marked, and each marked term is added to it. Reuse `seen` for a whole
/// passage, so that a term is marked only once.
pub fn mark_terms<'a>(
    text: &'a str,
    seen: &mut Vec<&'static Term>,
) -> Vec<(&'a str, Option<&'static Term>)> {
    let mut pieces = Vec::new();
    let mut unmarked_from = 0;
    let mut position = 0;
    while let Some(character) = text[position..].chars().next() {
        let starts_word = !text[..position].ends_with(is_word_character);
        let Some((term, length)) = starts_word.then(|| term_at(&text[position..])).flatten() else {
            position += character.len_utf8();
            continue;
        };
        if !seen.contains(&term) {
            seen.push(term);
            pieces.push((&text[unmarked_from..position], None));
            pieces.push((&text[position..position + length], Some(term)));
            unmarked_from = position + length;
        }
        position += length;
    }
    pieces.push((&text[unmarked_from..], None));
    pieces.retain(|(piece, _)| !piece.is_empty());
    pieces
}

fn is_word_character(character: char) -> bool {
    character.is_alphanumeric() || matches!(character, '_' | '-')
}

/// Returns the longest term that `text` starts with, along with its length in bytes.
fn term_at(text: &str) -> Option<(&'static Term, usize)> {
    let length_of = |spelling: &str| {
        let rest = text.strip_prefix(spelling)?;
        let rest = rest.strip_prefix('s').unwrap_or(rest);
        (!rest.starts_with(is_word_character)).then(|| text.len() - rest.len())
    };
    GLOSSARY
        .iter()
        .flat_map(|term| term.spellings.iter().map(move |spelling| (term, spelling)))
        .filter_map(|(term, spelling)| Some((term, length_of(spelling)?)))
        .max_by_key(|(_, length)| *length)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn marked(text: &str) -> Vec<&str> {
        let pieces = mark_terms(text, &mut Vec::new());
        let rejoined: String = pieces.iter().map(|(piece, _)| *piece).collect();
        assert_eq!(rejoined, text);
        let terms = pieces.into_iter().filter(|(_, term)| term.is_some());
        terms.map(|(piece, _)| piece).collect()
    }

    #[test]
    fn marks_the_first_mention_of_each_term() {
        assert_eq!(
            marked(
                "Sign the certificate signing request (CSR) with your CA. Both HSMs, é, an HSM."
            ),
            ["certificate signing request", "CA", "HSMs"]
        );
    }

    #[test]
    fn marks_only_whole_words() {
        assert_eq!(
            marked("CAUTION: CloudHSM, NON_FIPS, non-extractable"),
            [""; 0]
        );
        assert_eq!(marked("Use CloudHSM CLI."), ["CloudHSM CLI"]);
    }

    #[test]
    fn terms_are_in_alphabetical_order() {
        assert!(GLOSSARY.is_sorted_by_key(|term| term.name.to_lowercase()));
    }
}
