//! The records of the `key` and `crypto` commands, with descriptions copied from their
//! published help (`docs/reference/cloudhsm-cli-keys.md` §4 and 5).

use dojo_base::arguments::{CommandSpec, HelpLayout, Opt, Value};

use super::attributes::{Criterion, Setting, parse_attribute, parse_hex, validate};
use crate::{
    cloudhsm_cli::{
        CloudhsmCli, help,
        record::{Affects, CliCommand, command, spec_only, with_subcommands},
        table::{
            APPROVAL, CLUSTER_ID, DESTINATION_CLUSTER_ID, HELP_PAGE, ROLE, SOURCE_CLUSTER_ID, flag,
            number, option, plain, published, required, subcommand, with_help, with_usage,
        },
    },
    inferred,
};

/// Defines a required key filter option. `$target` describes the key in the help text, such as
/// "a key to unwrap with".
macro_rules! filter {
    ($name:literal, $value:literal, $target:literal) => {
        Opt {
            value: Value::ZeroOrMore($value),
            required: true,
            validator: Some(|text| validate(text, Criterion::parse)),
            ..with_help(
                flag($name),
                concat!(
                    "Key reference (e.g. key-reference=0xabc) or space separated list of key \
                     attributes in the form of attr.KEY_ATTRIBUTE_NAME=KEY_ATTRIBUTE_VALUE to \
                     select ",
                    $target
                ),
            )
        }
    };
}

/// Defines an option that sets a new key's attributes. The first form is for generated keys, and
/// the second is for imported or unwrapped keys.
macro_rules! attributes {
    ($name:literal, $value:literal, generated $($key:literal),*) => {
        attributes($name, $value, concat!(
            "Space separated list of key attributes to set for the generated ", $($key,)*
            " key in the form of KEY_ATTRIBUTE_NAME=KEY_ATTRIBUTE_VALUE"
        ))
    };
    ($value:literal, $key:literal) => {
        attributes("attributes", $value, concat!(
            "Space separated list of key attributes in the form of \
             KEY_ATTRIBUTE_NAME=KEY_ATTRIBUTE_VALUE for the ",
            $key, " key"
        ))
    };
}

/// Defines `--share-crypto-users`. `$key` describes the new key in the help text.
macro_rules! share_with {
    ($key:literal) => {
        Opt {
            value: Value::ZeroOrMore("SHARE_CRYPTO_USERS"),
            ..with_help(
                flag("share-crypto-users"),
                concat!(
                    "Space separated list of Crypto User usernames to share the ",
                    $key,
                    " key with"
                ),
            )
        }
    };
}

/// Defines a `key generate-symmetric` subcommand. `$key` names the key type in the help text.
macro_rules! generate_symmetric {
    ($name:literal, $about:literal, $key:literal) => {
        subcommand($name, $about, const { &[
            CLUSTER_ID,
            with_help(required("label", "LABEL"), "Label for the key"),
            SESSION,
            number(with_help(
                required("key-length-bytes", "KEY_LENGTH_BYTES"),
                "Key length in bytes",
            )),
            attributes!("attributes", "KEY_ATTRIBUTES", generated $key),
            share_with!($key),
            with_help(MANAGE_QUORUM, "The quorum value for key management operations"),
            with_help(USE_QUORUM, "The quorum value for key usage operations"),
        ] })
    };
}

/// Defines a `key generate-asymmetric-pair` subcommand. `$key` names the key type in the help for
/// the attribute options, and `$shared` names it in the help for `--share-crypto-users`. `$extra`
/// lists the algorithm-specific options.
macro_rules! generate_pair {
    ($name:literal, $about:literal, $key:literal, $shared:literal, $($extra:expr),*) => {
        subcommand($name, $about, const { &[
            CLUSTER_ID,
            with_help(required("public-label", "PUBLIC_LABEL"), "Label for the public key"),
            with_help(required("private-label", "PRIVATE_LABEL"), "Label for the private key"),
            with_help(
                SESSION,
                "Creates a session key pair that exists only in the current session. The key \
                 cannot be recovered after the session ends",
            ),
            $($extra,)*
            attributes!("public-attributes", "PUBLIC_KEY_ATTRIBUTES", generated $key, " public"),
            attributes!("private-attributes", "PRIVATE_KEY_ATTRIBUTES", generated $key, " private"),
            share_with!($shared),
            with_help(
                MANAGE_PRIVATE_QUORUM,
                "The quorum value for key management operations for the private key",
            ),
            with_help(
                USE_PRIVATE_QUORUM,
                "The quorum value for key usage operations for the private key",
            ),
        ] })
    };
}

/// Defines a `key wrap` subcommand. `$extra` lists the options specific to its mechanism.
macro_rules! wrap {
    ($name:literal $(, $extra:expr)*) => {
        mechanism($name, inferred::ABOUT_WRAP, const { &[
            CLUSTER_ID,
            filter!("payload-filter", "PAYLOAD_FILTER", "a payload key"),
            filter!("wrapping-filter", "WRAPPING_FILTER", "a wrapping key"),
            with_help(
                option("path", "PATH"),
                "Path to the binary file where the wrapped key data will be saved",
            ),
            with_help(
                option("wrapping-approval", "WRAPPING_APPROVALR"),
                "File path of signed quorum token file to approve operation for wrapping key",
            ),
            with_help(
                option("payload-approval", "PAYLOAD_APPROVALR"),
                "File path of signed quorum token file to approve operation for payload key",
            ),
            $($extra,)*
        ] })
    };
}

/// Defines a `key unwrap` subcommand. `$extra` lists the options specific to its mechanism. `$late`
/// is an additional option that appears later in the help, just before `--approval`.
macro_rules! unwrap {
    ($name:literal $(, $extra:expr)* $(; $late:expr)?) => {
        mechanism($name, inferred::ABOUT_UNWRAP, const { &[
            CLUSTER_ID,
            filter!("filter", "FILTER", "a key to unwrap with"),
            with_help(DATA_PATH, "Path to the binary file containing the wrapped key data"),
            with_help(DATA, "Base64 encoded wrapped key data"),
            attributes!("UNWRAPPED_KEY_ATTRIBUTES", "unwrapped"),
            share_with!("unwrapped"),
            with_help(
                MANAGE_QUORUM,
                "The quorum value for key management operations for the unwrapped key",
            ),
            with_help(
                USE_QUORUM,
                "The quorum value for key usage operations for the unwrapped key",
            ),
            $($extra,)*
            Opt {
                possible_values: &["aes", "des3", "ec-private", "generic-secret", "rsa-private"],
                ..with_help(
                    required("key-type-class", "KEY_TYPE_CLASS"),
                    "Key type and class of wrapped key",
                )
            },
            with_help(required("label", "LABEL"), "Label for the unwrapped key"),
            SESSION,
            $($late,)?
            APPROVAL,
        ] })
    };
}

pub(crate) const KEY: CliCommand = with_subcommands!(
    spec_only(plain("key", inferred::ABOUT_KEY)),
    [
        LIST,
        GENERATE_SECRET,
        GENERATE_PAIR,
        DELETE_KEY,
        SHARE,
        UNSHARE,
        SET_ATTRIBUTE,
        GENERATE_FILE,
        IMPORT,
        WRAP,
        UNWRAP,
        REPLICATE
    ]
);

const LIST: CliCommand = CliCommand {
    spec: subcommand(
        "list",
        "List the keys the current user owns, shares, and all public keys in the HSM cluster",
        &[
            CLUSTER_ID,
            Opt {
                required: false,
                ..filter!("filter", "FILTER", "matching key(s) to list")
            },
            number(with_help(
                option("max-items", "MAX_ITEMS"),
                "The total number of items to return in the command's output. If the total number of \
             items available is more than the value specified, a next-token is provided in the \
             command's output. To resume pagination, provide the next-token value in the \
             starting-token argument of a subsequent command [default: 10]",
            )),
            number(with_help(
                option("starting-token", "STARTING_TOKEN"),
                "A token to specify where to start paginating. This is the next-token from a \
             previously truncated response",
            )),
            Opt {
                short: Some('v'),
                ..with_help(
                    flag("verbose"),
                    "If included, prints all attributes and key information for each matched key. By \
                 default each matched key only displays its key-reference and label attribute. \
                 This flag when used by Admins has no effect",
                )
            },
        ],
    ),
    ..command("list-keys", CloudhsmCli::list_keys)
};

const GENERATE_SECRET: CliCommand = CliCommand {
    spec: CommandSpec {
        subcommands: &[
            generate_symmetric!("aes", "Generate an AES key", "AES"),
            generate_symmetric!(
                "generic-secret",
                "Generate a generic secret key",
                "generic secret"
            ),
        ],
        ..plain("generate-symmetric", inferred::ABOUT_GENERATE_SYMMETRIC)
    },
    affects: Some(Affects::NewKey),
    ..command("generate-secret", CloudhsmCli::generate)
};

const GENERATE_PAIR: CliCommand = CliCommand {
    spec: CommandSpec {
        subcommands: PAIR_ALGORITHMS,
        ..plain("generate-asymmetric-pair", inferred::ABOUT_GENERATE_PAIR)
    },
    newer_than_5_15: &["ed25519", "ml-dsa"],
    affects: Some(Affects::NewKey),
    ..command("generate-pair", CloudhsmCli::generate)
};

const PAIR_ALGORITHMS: &[CommandSpec] = &[
    generate_pair!(
        "rsa",
        "Generate an RSA key pair",
        "RSA",
        "RSA",
        number(with_help(
            required("modulus-size-bits", "MODULUS_SIZE_BITS"),
            "Modulus size in bits used to generate the RSA key pair"
        )),
        number(with_help(
            required("public-exponent", "PUBLIC_EXPONENT"),
            "Public exponent used to generate the RSA key pair"
        ))
    ),
    generate_pair!(
        "ec",
        "Generate an Elliptic-Curve Cryptography (ECC) key pair",
        "EC",
        "EC private",
        Opt {
            possible_values: &[
                "prime256v1",
                "secp256r1",
                "secp224r1",
                "secp384r1",
                "secp256k1",
                "secp521r1",
                "ed25519"
            ],
            ..with_help(
                required("curve", "CURVE"),
                "Elliptic curve used to generate the key pair"
            )
        }
    ),
    generate_pair!(
        "ml-dsa",
        "Generate an ML-DSA key pair",
        "ML-DSA",
        "ML-DSA",
        Opt {
            possible_values: &["ML-DSA-44", "ML-DSA-65", "ML-DSA-87"],
            ..with_help(
                required("mldsa-algorithm", "MLDSA_ALGORITHM"),
                "ML-DSA algorithm"
            )
        }
    ),
];

/// The `key delete` command.
pub const DELETE_KEY: CliCommand = CliCommand {
    spec: subcommand(
        "delete",
        "Delete a key in the HSM cluster",
        const {
            &[
                CLUSTER_ID,
                filter!("filter", "FILTER", "a matching key for deletion"),
            ]
        },
    ),
    irreversible: Some("You can recover a deleted key only from a backup."),
    affects: Some(Affects::Key),
    ..command("delete-key", CloudhsmCli::delete_key)
};

const SHARE: CliCommand = CliCommand {
    spec: with_usage(
        "key share --filter [<FILTER>...] --username <USERNAME> --role <ROLE>",
        subcommand(
            "share",
            "Share a key in the HSM cluster with another user",
            &[
                CLUSTER_ID,
                filter!("filter", "FILTER", "a matching key for sharing"),
                with_help(
                    required("username", "USERNAME"),
                    "A username with which the key will be shared",
                ),
                ROLE,
                APPROVAL,
            ],
        ),
    ),
    affects: Some(Affects::Key),
    ..command("share-key", CloudhsmCli::share_key)
};

const UNSHARE: CliCommand = CliCommand {
    spec: with_usage(
        "key unshare --filter [<FILTER>...] --username <USERNAME> --role <ROLE>",
        subcommand(
            "unshare",
            "Unshare a key in the HSM cluster with another user",
            &[
                CLUSTER_ID,
                filter!("filter", "FILTER", "a matching key for unsharing"),
                with_help(
                    required("username", "USERNAME"),
                    "A username with which the key will be unshared",
                ),
                ROLE,
                APPROVAL,
            ],
        ),
    ),
    ..command("unshare-key", CloudhsmCli::unshare_key)
};

const SET_ATTRIBUTE: CliCommand = CliCommand {
    spec: with_usage(
        "cloudhsm-cli key set-attribute [OPTIONS] --filter [<FILTER>...] --name <KEY_ATTRIBUTE> \
     --value <KEY_ATTRIBUTE_VALUE>",
        subcommand(
            "set-attribute",
            "Set an attribute for a key in the HSM cluster",
            &[
                CLUSTER_ID,
                filter!("filter", "FILTER", "a matching key to modify"),
                Opt {
                    validator: Some(|name| validate(name, parse_attribute)),
                    ..with_help(
                        required("name", "KEY_ATTRIBUTE"),
                        "Name of attribute to be set",
                    )
                },
                Opt {
                    value: Value::OneOrMore("KEY_ATTRIBUTE_VALUE"),
                    ..with_help(required("value", ""), "Attribute value to be set")
                },
                APPROVAL,
            ],
        ),
    ),
    allows_admins: true,
    affects: Some(Affects::Key),
    ..command("set-attribute", CloudhsmCli::set_attribute)
};

const GENERATE_FILE: CliCommand = CliCommand {
    spec: with_usage(
        "key generate-file --encoding <ENCODING> --path <PATH> --filter [<FILTER>...]",
        subcommand(
            "generate-file",
            "Generate a key file from a key in the HSM cluster. This command does not export any \
         private key data from the HSM",
            &[
                CLUSTER_ID,
                Opt {
                    possible_values: &["reference-pem", "pem", "cloudhsm-reference-pem"],
                    ..with_help(
                        required("encoding", "ENCODING"),
                        "Encoding format for the key file\n\nPossible values:\n\
                     - reference-pem:          PEM formatted key reference (supports private \
                     keys)\n\
                     - pem:                    PEM format (supports public keys)\n\
                     - cloudhsm-reference-pem: CloudHSM reference PEM format (supports private \
                     keys)",
                    )
                },
                with_help(
                    required("path", "PATH"),
                    "Filepath where the key file will be written",
                ),
                filter!("filter", "FILTER", "a matching key for file generation"),
            ],
        ),
    ),
    newer_than_5_15: &["cloudhsm-reference-pem"],
    ..command("generate-file", CloudhsmCli::generate_file)
};

const IMPORT: CliCommand = CliCommand {
    spec: CommandSpec {
        subcommands: &[IMPORT_PEM],
        ..plain("import", inferred::ABOUT_IMPORT)
    },
    affects: Some(Affects::NewKey),
    ..command("import-key", CloudhsmCli::import)
};

const IMPORT_PEM: CommandSpec = CommandSpec {
    layout: Some(HelpLayout {
        omit_blank_line: true,
        ..HELP_PAGE
    }),
    ..subcommand(
        "pem",
        "Import key from a PEM file",
        &[
            CLUSTER_ID,
            with_help(
                required("path", "PATH"),
                "Path where the key is located in PEM format",
            ),
            with_help(required("label", "LABEL"), "Label for the imported key"),
            Opt {
                possible_values: &["ec-public", "rsa-public"],
                ..with_help(
                    required("key-type-class", "KEY_TYPE_CLASS"),
                    "Key type and class of the imported key",
                )
            },
            attributes!("IMPORT_KEY_ATTRIBUTES", "imported"),
        ],
    )
};

const WRAP: CliCommand = CliCommand {
    spec: CommandSpec {
        subcommands: WRAP_MECHANISMS,
        ..plain("wrap", inferred::ABOUT_WRAP)
    },
    ..command("wrap", CloudhsmCli::wrap)
};

const WRAP_MECHANISMS: &[CommandSpec] = &[
    wrap!("aes-gcm", AAD, TAG_LENGTH),
    wrap!("aes-no-pad"),
    wrap!("aes-pkcs5-pad"),
    wrap!("aes-zero-pad"),
    wrap!("cloudhsm-aes-gcm", AAD, TAG_LENGTH),
    wrap!("rsa-aes", WRAPPING_HASH, WRAPPING_MGF),
    wrap!("rsa-oaep", WRAPPING_HASH, WRAPPING_MGF),
    wrap!("rsa-pkcs"),
];

const UNWRAP: CliCommand = CliCommand {
    spec: CommandSpec {
        subcommands: UNWRAP_MECHANISMS,
        ..plain("unwrap", inferred::ABOUT_UNWRAP)
    },
    affects: Some(Affects::NewKey),
    ..command("unwrap", CloudhsmCli::unwrap)
};

const UNWRAP_MECHANISMS: &[CommandSpec] = &[
    unwrap!("aes-gcm", AAD, TAG_LENGTH; IV),
    unwrap!("aes-no-pad"),
    unwrap!("aes-pkcs5-pad"),
    unwrap!("aes-zero-pad"),
    unwrap!("cloudhsm-aes-gcm", AAD, TAG_LENGTH),
    unwrap!("rsa-aes", WRAPPING_HASH, WRAPPING_MGF),
    unwrap!("rsa-oaep", WRAPPING_HASH, WRAPPING_MGF),
    unwrap!("rsa-pkcs"),
];

const REPLICATE: CliCommand = CliCommand {
    spec: subcommand(
        "replicate",
        "Replicate a key from a source to a destination cluster",
        &[
            filter!("filter", "FILTER", "matching key on the source cluster"),
            with_help(
                required(SOURCE_CLUSTER_ID, "SOURCE_CLUSTER_ID"),
                "Source cluster ID",
            ),
            with_help(
                required(DESTINATION_CLUSTER_ID, "DESTINATION_CLUSTER_ID"),
                "Destination cluster ID",
            ),
        ],
    ),
    allows_admins: true,
    affects: Some(Affects::Key),
    ..command("replicate-key", CloudhsmCli::replicate_key)
};

pub(crate) const CRYPTO: CliCommand = with_subcommands!(
    spec_only(plain("crypto", inferred::ABOUT_CRYPTO)),
    [SIGN, VERIFY]
);

const SIGN: CliCommand = CliCommand {
    spec: CommandSpec {
        subcommands: SIGN_MECHANISMS,
        ..plain("sign", inferred::ABOUT_SIGN)
    },
    newer_than_5_15: &["ed25519", "ml-dsa", "--data-type"],
    ..command("sign", CloudhsmCli::sign)
};

const SIGN_MECHANISMS: &[CommandSpec] = &[
    next_line_help(with_usage(
        "crypto sign ecdsa --key-filter [<KEY_FILTER>...] --hash-function <HASH_FUNCTION> \
         <--data-path <DATA_PATH>|--data <DATA>>",
        subcommand("ecdsa", "Sign with the ECDSA mechanism", SIGN_OPTIONS),
    )),
    next_line_help(with_usage(
        "crypto sign rsa-pkcs --key-filter [<KEY_FILTER>...] --hash-function <HASH_FUNCTION> \
         <--data-path <DATA_PATH>|--data <DATA>>",
        subcommand("rsa-pkcs", "Sign with the RSA-PKCS mechanism", SIGN_OPTIONS),
    )),
    subcommand(
        "rsa-pkcs-pss",
        "Sign with the RSA-PKCS-PSS mechanism",
        &[
            CLUSTER_ID,
            KEY_FILTER,
            HASH,
            SIGN_DATA_PATH,
            SIGN_DATA,
            PSS_MGF,
            SALT_LENGTH,
            APPROVAL,
            DATA_TYPE,
        ],
    ),
    next_line_help(subcommand(
        "ed25519",
        "Sign with the Ed25519 mechanism",
        &[CLUSTER_ID, KEY_FILTER, SIGN_DATA_PATH, SIGN_DATA, APPROVAL],
    )),
    next_line_help(subcommand(
        "ed25519ph",
        "Sign with the Ed25519ph mechanism",
        &[
            CLUSTER_ID,
            KEY_FILTER,
            SIGN_DATA_PATH,
            SIGN_DATA,
            APPROVAL,
            REQUIRED_DATA_TYPE,
            ED25519PH_HASH,
        ],
    )),
    CommandSpec {
        options: &[
            KEY_FILTER,
            ML_DSA_DATA_TYPE,
            ML_DSA_HASH,
            DATA,
            DATA_PATH,
            APPROVAL,
        ],
        ..published("ml-dsa", help::CRYPTO_SIGN_ML_DSA)
    },
];

const SIGN_OPTIONS: &[Opt] = &[
    CLUSTER_ID,
    KEY_FILTER,
    HASH,
    SIGN_DATA_PATH,
    SIGN_DATA,
    APPROVAL,
    DATA_TYPE,
];

/// The `crypto verify` command.
pub const VERIFY: CliCommand = CliCommand {
    spec: CommandSpec {
        subcommands: VERIFY_MECHANISMS,
        ..plain("verify", inferred::ABOUT_VERIFY)
    },
    newer_than_5_15: &["ed25519", "ml-dsa", "--data-type"],
    ..command("verify", CloudhsmCli::verify)
};

const VERIFY_MECHANISMS: &[CommandSpec] = &[
    with_usage(
        "crypto verify ecdsa --key-filter [<KEY_FILTER>...] --hash-function <HASH_FUNCTION> \
         <--data-path <DATA_PATH>|--data <DATA>> \
         <--signature-path <SIGNATURE_PATH>|--signature <SIGNATURE>>",
        subcommand("ecdsa", "Verify with the ECDSA mechanism", VERIFY_OPTIONS),
    ),
    subcommand(
        "rsa-pkcs",
        "Verify with the RSA-PKCS mechanism",
        VERIFY_OPTIONS,
    ),
    subcommand(
        "rsa-pkcs-pss",
        "Verify with the RSA-PKCS-PSS mechanism",
        &[
            CLUSTER_ID,
            KEY_FILTER,
            HASH,
            VERIFY_DATA_PATH,
            VERIFY_DATA,
            SIGNATURE_PATH,
            SIGNATURE,
            PSS_MGF,
            SALT_LENGTH,
            DATA_TYPE,
        ],
    ),
    subcommand(
        "ed25519",
        "Verify with the Ed25519 mechanism",
        &[
            CLUSTER_ID,
            KEY_FILTER,
            VERIFY_DATA_PATH,
            VERIFY_DATA,
            SIGNATURE_PATH,
            SIGNATURE,
        ],
    ),
    subcommand(
        "ed25519ph",
        "Verify with the Ed25519ph mechanism",
        &[
            CLUSTER_ID,
            KEY_FILTER,
            VERIFY_DATA_PATH,
            VERIFY_DATA,
            SIGNATURE_PATH,
            SIGNATURE,
            REQUIRED_DATA_TYPE,
            ED25519PH_HASH,
        ],
    ),
    subcommand(
        "ml-dsa",
        inferred::ABOUT_VERIFY_ML_DSA,
        &[
            KEY_FILTER,
            ML_DSA_DATA_TYPE,
            ML_DSA_HASH,
            VERIFY_DATA_PATH,
            VERIFY_DATA,
            SIGNATURE_PATH,
            SIGNATURE,
        ],
    ),
];

const VERIFY_OPTIONS: &[Opt] = &[
    CLUSTER_ID,
    KEY_FILTER,
    HASH,
    VERIFY_DATA_PATH,
    VERIFY_DATA,
    SIGNATURE_PATH,
    SIGNATURE,
    DATA_TYPE,
];

/// The `--filter` option for `quorum token-sign generate`. It selects the key the token is for.
pub(crate) const TOKEN_FILTER: Opt = Opt {
    required: false,
    ..filter!("filter", "FILTER", "a matching key")
};

const SESSION: Opt = with_help(
    flag("session"),
    "Creates a session key that exists only in the current session. The key cannot be recovered \
     after the session ends",
);
const MANAGE_QUORUM: Opt = quorum(
    "manage-key-quorum-value",
    "MANAGE_KEY_QUORUM_VALUE",
    "use-key-quorum-value",
);
const USE_QUORUM: Opt = quorum(
    "use-key-quorum-value",
    "USE_KEY_QUORUM_VALUE",
    "manage-key-quorum-value",
);
const MANAGE_PRIVATE_QUORUM: Opt = quorum(
    "manage-private-key-quorum-value",
    "MANAGE_PRIVATE_KEY_QUORUM_VALUE",
    "use-private-key-quorum-value",
);
const USE_PRIVATE_QUORUM: Opt = quorum(
    "use-private-key-quorum-value",
    "USE_PRIVATE_KEY_QUORUM_VALUE",
    "manage-private-key-quorum-value",
);
const AAD: Opt = hex(with_help(
    option("aad", "AAD"),
    "Aes GCM Additional Authenticated Data (AAD) value, in hex",
));
const IV: Opt = hex(with_help(
    required("iv", "IV"),
    "Initial value used to wrap the key, in hex",
));
const TAG_LENGTH: Opt = number(with_help(
    required("tag-length-bits", "TAG_LENGTH_BITS"),
    "Aes GCM tag length in bits",
));
const HASH: Opt = Opt {
    possible_values: &["sha1", "sha224", "sha256", "sha384", "sha512"],
    ..required("hash-function", "HASH_FUNCTION")
};
const MGF: Opt = Opt {
    possible_values: &[
        "mgf1-sha1",
        "mgf1-sha224",
        "mgf1-sha256",
        "mgf1-sha384",
        "mgf1-sha512",
    ],
    ..required("mgf", "MGF")
};
const WRAPPING_HASH: Opt = with_help(HASH, "Hash algorithm");
const WRAPPING_MGF: Opt = with_help(MGF, "Mask Generation Function algorithm");
const PSS_MGF: Opt = with_help(MGF, "The mask generation function");
const ED25519PH_HASH: Opt = Opt {
    possible_values: &["sha512"],
    ..with_help(HASH, "Hash function")
};
const ML_DSA_HASH: Opt = Opt {
    possible_values: &["shake256"],
    ..with_help(HASH, "The hash function to use with ML-DSA.")
};
const SALT_LENGTH: Opt = number(with_help(
    required("salt-length", "SALT_LENGTH"),
    "The salt length",
));
const KEY_FILTER: Opt = filter!("key-filter", "KEY_FILTER", "a matching key");
const DATA_PATH: Opt = Opt {
    exclusive_group: Some("data"),
    ..option("data-path", "DATA_PATH")
};
const DATA: Opt = Opt {
    exclusive_group: Some("data"),
    ..option("data", "DATA")
};
const SIGN_DATA_PATH: Opt = with_help(
    DATA_PATH,
    "The path to the file containing the data to be signed",
);
const SIGN_DATA: Opt = with_help(DATA, "Base64 Encoded data to be signed");
const VERIFY_DATA_PATH: Opt = with_help(
    DATA_PATH,
    "The path to the file containing the data to be verified",
);
const VERIFY_DATA: Opt = with_help(DATA, "Base64 encoded data to be verified");
const SIGNATURE_PATH: Opt = Opt {
    exclusive_group: Some("signature"),
    ..with_help(
        option("signature-path", "SIGNATURE_PATH"),
        "The path to where the signature is located",
    )
};
const SIGNATURE: Opt = Opt {
    exclusive_group: Some("signature"),
    ..with_help(
        option("signature", "SIGNATURE"),
        "Base64 encoded signature to be verified",
    )
};
const DATA_TYPE: Opt = Opt {
    possible_values: &["raw", "digest"],
    ..with_help(
        option("data-type", "DATA_TYPE"),
        "The type of data passed in, either raw or digest",
    )
};
const REQUIRED_DATA_TYPE: Opt = Opt {
    required: true,
    ..DATA_TYPE
};
const ML_DSA_DATA_TYPE: Opt = Opt {
    possible_values: &["raw", "external-mu"],
    ..with_help(
        REQUIRED_DATA_TYPE,
        "Specifies if the data is raw or has been processed using external mu.",
    )
};

const fn attributes(name: &'static str, value: &'static str, help: &'static str) -> Opt {
    Opt {
        value: Value::ZeroOrMore(value),
        validator: Some(|text| validate(text, Setting::parse)),
        ..with_help(flag(name), help)
    }
}

/// Defines a key quorum option that requires the `counterpart` option to be given too.
const fn quorum(name: &'static str, value: &'static str, counterpart: &'static str) -> Opt {
    Opt {
        requires: Some(counterpart),
        ..number(option(name, value))
    }
}

const fn hex(option: Opt) -> Opt {
    Opt {
        validator: Some(|text| parse_hex(text).map(drop)),
        ..option
    }
}

/// Defines the `key wrap` or `key unwrap` subcommand for one mechanism. To match AWS's published
/// help, the subcommand's own help page leaves out the `about` summary.
const fn mechanism(
    name: &'static str,
    about: &'static str,
    options: &'static [Opt],
) -> CommandSpec {
    CommandSpec {
        layout: Some(HelpLayout {
            omit_about: true,
            ..HELP_PAGE
        }),
        ..subcommand(name, about, options)
    }
}

/// Changes a command's help layout so that each option's description appears below its name instead
/// of beside it.
const fn next_line_help(command: CommandSpec) -> CommandSpec {
    let Some(page) = command.layout else {
        return command;
    };
    CommandSpec {
        layout: Some(HelpLayout {
            next_line_help: true,
            ..page
        }),
        ..command
    }
}
