//! The commands `key` and `crypto` with their options, in the words of their published help
//! (`docs/reference/cloudhsm-cli-keys.md` 4 and 5).

use dojo_base::arguments::{CommandSpec, Opt, Page, Value};

use super::attributes::{Criterion, Setting, TEMPLATES, attribute, hexadecimal};
use crate::{
    cloudhsm_cli::{
        help,
        table::{
            APPROVAL, CLUSTER_ID, CLUSTER_IDS, PAGE, ROLE, flag, number, option, paged, plain,
            published, required, told, with_usage,
        },
    },
    inferred,
};

/// An option that chooses keys. Its help ends with these words.
macro_rules! filter {
    ($name:literal, $value:literal, $end:literal) => {
        Opt {
            value: Value::Any($value),
            required: true,
            check: Some(|text| Criterion::read(text).map(drop)),
            ..told(
                flag($name),
                concat!(
                    "Key reference (e.g. key-reference=0xabc) or space separated list of key attributes in the form \
                     of attr.KEY_ATTRIBUTE_NAME=KEY_ATTRIBUTE_VALUE to select ",
                    $end
                ),
            )
        }
    };
}

/// An option with the attributes of a key that is generated, or that comes from outside.
macro_rules! attributes {
    ($name:literal, $value:literal, generated $($key:literal),*) => {
        attributes($name, $value, concat!(
            "Space separated list of key attributes to set for the generated ", $($key,)*
            " key in the form of KEY_ATTRIBUTE_NAME=KEY_ATTRIBUTE_VALUE"
        ))
    };
    ($value:literal, $key:literal) => {
        attributes("attributes", $value, concat!(
            "Space separated list of key attributes in the form of KEY_ATTRIBUTE_NAME=KEY_ATTRIBUTE_VALUE for the ",
            $key, " key"
        ))
    };
}

/// The option that shares a new key.
macro_rules! shares {
    ($key:literal) => {
        Opt {
            value: Value::Any("SHARE_CRYPTO_USERS"),
            ..told(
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

/// A command that generates a secret key.
macro_rules! secret {
    ($name:literal, $about:literal, $key:literal) => {
        paged($name, $about, const { &[
            CLUSTER_ID,
            told(required("label", "LABEL"), "Label for the key"),
            SESSION,
            number(told(required("key-length-bytes", "KEY_LENGTH_BYTES"), "Key length in bytes")),
            attributes!("attributes", "KEY_ATTRIBUTES", generated $key),
            shares!($key),
            told(MANAGE, "The quorum value for key management operations"),
            told(USE, "The quorum value for key usage operations"),
        ] })
    };
}

/// A command that generates a pair, with its own options.
macro_rules! pair {
    ($name:literal, $about:literal, $key:literal, $shared:literal, $($own:expr),*) => {
        paged($name, $about, const { &[
            CLUSTER_ID,
            told(required("public-label", "PUBLIC_LABEL"), "Label for the public key"),
            told(required("private-label", "PRIVATE_LABEL"), "Label for the private key"),
            told(SESSION, "Creates a session key pair that exists only in the current session. The key cannot be recovered after the session ends"),
            $($own,)*
            attributes!("public-attributes", "PUBLIC_KEY_ATTRIBUTES", generated $key, " public"),
            attributes!("private-attributes", "PRIVATE_KEY_ATTRIBUTES", generated $key, " private"),
            shares!($shared),
            told(MANAGE_PRIVATE, "The quorum value for key management operations for the private key"),
            told(USE_PRIVATE, "The quorum value for key usage operations for the private key"),
        ] })
    };
}

/// A mechanism of `key wrap`, with its own options.
macro_rules! wrap {
    ($name:literal $(, $own:expr)*) => {
        mechanism($name, inferred::ABOUT_WRAP, const { &[
            CLUSTER_ID,
            filter!("payload-filter", "PAYLOAD_FILTER", "a payload key"),
            filter!("wrapping-filter", "WRAPPING_FILTER", "a wrapping key"),
            told(option("path", "PATH"), "Path to the binary file where the wrapped key data will be saved"),
            told(option("wrapping-approval", "WRAPPING_APPROVALR"), "File path of signed quorum token file to approve operation for wrapping key"),
            told(option("payload-approval", "PAYLOAD_APPROVALR"), "File path of signed quorum token file to approve operation for payload key"),
            $($own,)*
        ] })
    };
}

/// A mechanism of `key unwrap`, with its own options in the middle, and those before the last one.
macro_rules! unwrap {
    ($name:literal $(, $own:expr)* $(; $late:expr)?) => {
        mechanism($name, inferred::ABOUT_UNWRAP, const { &[
            CLUSTER_ID,
            filter!("filter", "FILTER", "a key to unwrap with"),
            told(DATA_PATH, "Path to the binary file containing the wrapped key data"),
            told(DATA, "Base64 encoded wrapped key data"),
            attributes!("UNWRAPPED_KEY_ATTRIBUTES", "unwrapped"),
            shares!("unwrapped"),
            told(MANAGE, "The quorum value for key management operations for the unwrapped key"),
            told(USE, "The quorum value for key usage operations for the unwrapped key"),
            $($own,)*
            Opt {
                possible: &["aes", "des3", "ec-private", "generic-secret", "rsa-private"],
                ..told(required("key-type-class", "KEY_TYPE_CLASS"), "Key type and class of wrapped key")
            },
            told(required("label", "LABEL"), "Label for the unwrapped key"),
            SESSION,
            $($late,)?
            APPROVAL,
        ] })
    };
}

pub const KEY: CommandSpec = CommandSpec {
    commands: &[
        LIST,
        CommandSpec {
            commands: &[
                secret!("aes", "Generate an AES key", "AES"),
                secret!(
                    "generic-secret",
                    "Generate a generic secret key",
                    "generic secret"
                ),
            ],
            ..plain("generate-symmetric", inferred::ABOUT_GENERATE_SYMMETRIC)
        },
        CommandSpec {
            commands: &PAIRS,
            ..plain("generate-asymmetric-pair", inferred::ABOUT_GENERATE_PAIR)
        },
        paged(
            "delete",
            "Delete a key in the HSM cluster",
            const {
                &[
                    CLUSTER_ID,
                    filter!("filter", "FILTER", "a matching key for deletion"),
                ]
            },
        ),
        SHARE,
        UNSHARE,
        SET_ATTRIBUTE,
        GENERATE_FILE,
        CommandSpec {
            commands: &[IMPORT_PEM],
            ..plain("import", inferred::ABOUT_IMPORT)
        },
        CommandSpec {
            commands: &WRAP,
            ..plain("wrap", inferred::ABOUT_WRAP)
        },
        CommandSpec {
            commands: &UNWRAP,
            ..plain("unwrap", inferred::ABOUT_UNWRAP)
        },
        REPLICATE,
    ],
    ..plain("key", inferred::ABOUT_KEY)
};

const LIST: CommandSpec = paged(
    "list",
    "List the keys the current user owns, shares, and all public keys in the HSM cluster",
    &[
        CLUSTER_ID,
        Opt {
            required: false,
            ..filter!("filter", "FILTER", "matching key(s) to list")
        },
        number(told(
            option("max-items", "MAX_ITEMS"),
            "The total number of items to return in the command's output. If the total number of items available is \
             more than the value specified, a next-token is provided in the command's output. To resume pagination, \
             provide the next-token value in the starting-token argument of a subsequent command [default: 10]",
        )),
        number(told(
            option("starting-token", "STARTING_TOKEN"),
            "A token to specify where to start paginating. This is the next-token from a previously truncated response",
        )),
        Opt {
            short: Some('v'),
            ..told(
                flag("verbose"),
                "If included, prints all attributes and key information for each matched key. By default each matched \
                 key only displays its key-reference and label attribute. This flag when used by Admins has no effect",
            )
        },
    ],
);

const PAIRS: [CommandSpec; 3] = [
    pair!(
        "rsa",
        "Generate an RSA key pair",
        "RSA",
        "RSA",
        number(told(
            required("modulus-size-bits", "MODULUS_SIZE_BITS"),
            "Modulus size in bits used to generate the RSA key pair"
        )),
        number(told(
            required("public-exponent", "PUBLIC_EXPONENT"),
            "Public exponent used to generate the RSA key pair"
        ))
    ),
    pair!(
        "ec",
        "Generate an Elliptic-Curve Cryptography (ECC) key pair",
        "EC",
        "EC private",
        Opt {
            possible: &[
                "prime256v1",
                "secp256r1",
                "secp224r1",
                "secp384r1",
                "secp256k1",
                "secp521r1",
                "ed25519"
            ],
            ..told(
                required("curve", "CURVE"),
                "Elliptic curve used to generate the key pair"
            )
        }
    ),
    pair!(
        "ml-dsa",
        "Generate an ML-DSA key pair",
        "ML-DSA",
        "ML-DSA",
        Opt {
            possible: &["ML-DSA-44", "ML-DSA-65", "ML-DSA-87"],
            ..told(
                required("mldsa-algorithm", "MLDSA_ALGORITHM"),
                "ML-DSA algorithm"
            )
        }
    ),
];

const SHARE: CommandSpec = with_usage(
    "key share --filter [<FILTER>...] --username <USERNAME> --role <ROLE>",
    paged(
        "share",
        "Share a key in the HSM cluster with another user",
        &[
            CLUSTER_ID,
            filter!("filter", "FILTER", "a matching key for sharing"),
            told(
                required("username", "USERNAME"),
                "A username with which the key will be shared",
            ),
            ROLE,
            APPROVAL,
        ],
    ),
);

const UNSHARE: CommandSpec = with_usage(
    "key unshare --filter [<FILTER>...] --username <USERNAME> --role <ROLE>",
    paged(
        "unshare",
        "Unshare a key in the HSM cluster with another user",
        &[
            CLUSTER_ID,
            filter!("filter", "FILTER", "a matching key for unsharing"),
            told(
                required("username", "USERNAME"),
                "A username with which the key will be unshared",
            ),
            ROLE,
            APPROVAL,
        ],
    ),
);

const SET_ATTRIBUTE: CommandSpec = with_usage(
    "cloudhsm-cli key set-attribute [OPTIONS] --filter [<FILTER>...] --name <KEY_ATTRIBUTE> --value <KEY_ATTRIBUTE_VALUE>",
    paged(
        "set-attribute",
        "Set an attribute for a key in the HSM cluster",
        &[
            CLUSTER_ID,
            filter!("filter", "FILTER", "a matching key to modify"),
            Opt {
                check: Some(|name| {
                    if TEMPLATES.contains(&name) {
                        Ok(())
                    } else {
                        attribute(name).map(drop)
                    }
                }),
                ..told(
                    required("name", "KEY_ATTRIBUTE"),
                    "Name of attribute to be set",
                )
            },
            Opt {
                value: Value::Several("KEY_ATTRIBUTE_VALUE"),
                ..told(required("value", ""), "Attribute value to be set")
            },
            APPROVAL,
        ],
    ),
);

const GENERATE_FILE: CommandSpec = with_usage(
    "key generate-file --encoding <ENCODING> --path <PATH> --filter [<FILTER>...]",
    paged(
        "generate-file",
        "Generate a key file from a key in the HSM cluster. This command does not export any private key data from the HSM",
        &[
            CLUSTER_ID,
            Opt {
                possible: &["reference-pem", "pem", "cloudhsm-reference-pem"],
                ..told(
                    required("encoding", "ENCODING"),
                    "Encoding format for the key file\n\nPossible values:\n\
                     - reference-pem:          PEM formatted key reference (supports private keys)\n\
                     - pem:                    PEM format (supports public keys)\n\
                     - cloudhsm-reference-pem: CloudHSM reference PEM format (supports private keys)",
                )
            },
            told(
                required("path", "PATH"),
                "Filepath where the key file will be written",
            ),
            filter!("filter", "FILTER", "a matching key for file generation"),
        ],
    ),
);

const IMPORT_PEM: CommandSpec = CommandSpec {
    page: Some(Page {
        is_tight: true,
        ..PAGE
    }),
    ..paged(
        "pem",
        "Import key from a PEM file",
        &[
            CLUSTER_ID,
            told(
                required("path", "PATH"),
                "Path where the key is located in PEM format",
            ),
            told(required("label", "LABEL"), "Label for the imported key"),
            Opt {
                possible: &["ec-public", "rsa-public"],
                ..told(
                    required("key-type-class", "KEY_TYPE_CLASS"),
                    "Key type and class of the imported key",
                )
            },
            attributes!("IMPORT_KEY_ATTRIBUTES", "imported"),
        ],
    )
};

const WRAP: [CommandSpec; 8] = [
    wrap!("aes-gcm", AAD, TAG),
    wrap!("aes-no-pad"),
    wrap!("aes-pkcs5-pad"),
    wrap!("aes-zero-pad"),
    wrap!("cloudhsm-aes-gcm", AAD, TAG),
    wrap!("rsa-aes", WRAPPING_HASH, WRAPPING_MGF),
    wrap!("rsa-oaep", WRAPPING_HASH, WRAPPING_MGF),
    wrap!("rsa-pkcs"),
];

const UNWRAP: [CommandSpec; 8] = [
    unwrap!("aes-gcm", AAD, TAG; in_hex(told(required("iv", "IV"), "Initial value used to wrap the key, in hex"))),
    unwrap!("aes-no-pad"),
    unwrap!("aes-pkcs5-pad"),
    unwrap!("aes-zero-pad"),
    unwrap!("cloudhsm-aes-gcm", AAD, TAG),
    unwrap!("rsa-aes", WRAPPING_HASH, WRAPPING_MGF),
    unwrap!("rsa-oaep", WRAPPING_HASH, WRAPPING_MGF),
    unwrap!("rsa-pkcs"),
];

const REPLICATE: CommandSpec = paged(
    "replicate",
    "Replicate a key from a source to a destination cluster",
    &[
        filter!("filter", "FILTER", "matching key on the source cluster"),
        told(
            required(CLUSTER_IDS[0], "SOURCE_CLUSTER_ID"),
            "Source cluster ID",
        ),
        told(
            required(CLUSTER_IDS[1], "DESTINATION_CLUSTER_ID"),
            "Destination cluster ID",
        ),
    ],
);

pub const CRYPTO: CommandSpec = CommandSpec {
    commands: &[
        CommandSpec {
            commands: &SIGN,
            ..plain("sign", inferred::ABOUT_SIGN)
        },
        CommandSpec {
            commands: &VERIFY,
            ..plain("verify", inferred::ABOUT_VERIFY)
        },
    ],
    ..plain("crypto", inferred::ABOUT_CRYPTO)
};

const SIGN: [CommandSpec; 6] = [
    in_lines(with_usage(
        "crypto sign ecdsa --key-filter [<KEY_FILTER>...] --hash-function <HASH_FUNCTION> <--data-path <DATA_PATH>|--data <DATA>>",
        paged("ecdsa", "Sign with the ECDSA mechanism", SIGNING),
    )),
    in_lines(with_usage(
        "crypto sign rsa-pkcs --key-filter [<KEY_FILTER>...] --hash-function <HASH_FUNCTION> <--data-path <DATA_PATH>|--data <DATA>>",
        paged("rsa-pkcs", "Sign with the RSA-PKCS mechanism", SIGNING),
    )),
    paged(
        "rsa-pkcs-pss",
        "Sign with the RSA-PKCS-PSS mechanism",
        &[
            CLUSTER_ID,
            KEY_FILTER,
            HASH,
            SIGNED_PATH,
            SIGNED,
            PSS_MGF,
            SALT,
            APPROVAL,
            DATA_TYPE,
        ],
    ),
    in_lines(paged(
        "ed25519",
        "Sign with the Ed25519 mechanism",
        &[CLUSTER_ID, KEY_FILTER, SIGNED_PATH, SIGNED, APPROVAL],
    )),
    in_lines(paged(
        "ed25519ph",
        "Sign with the Ed25519ph mechanism",
        &[
            CLUSTER_ID,
            KEY_FILTER,
            SIGNED_PATH,
            SIGNED,
            APPROVAL,
            NEEDED_DATA_TYPE,
            SHA_512,
        ],
    )),
    CommandSpec {
        options: &[KEY_FILTER, MU, SHAKE, DATA, DATA_PATH, APPROVAL],
        ..published("ml-dsa", help::CRYPTO_SIGN_ML_DSA)
    },
];

const SIGNING: &[Opt] = &[
    CLUSTER_ID,
    KEY_FILTER,
    HASH,
    SIGNED_PATH,
    SIGNED,
    APPROVAL,
    DATA_TYPE,
];

const VERIFY: [CommandSpec; 6] = [
    with_usage(
        "crypto verify ecdsa --key-filter [<KEY_FILTER>...] --hash-function <HASH_FUNCTION> <--data-path <DATA_PATH>|--data <DATA>> <--signature-path <SIGNATURE_PATH>|--signature <SIGNATURE>>",
        paged("ecdsa", "Verify with the ECDSA mechanism", VERIFYING),
    ),
    paged("rsa-pkcs", "Verify with the RSA-PKCS mechanism", VERIFYING),
    paged(
        "rsa-pkcs-pss",
        "Verify with the RSA-PKCS-PSS mechanism",
        &[
            CLUSTER_ID,
            KEY_FILTER,
            HASH,
            VERIFIED_PATH,
            VERIFIED,
            SIGNATURE_PATH,
            SIGNATURE,
            PSS_MGF,
            SALT,
            DATA_TYPE,
        ],
    ),
    paged(
        "ed25519",
        "Verify with the Ed25519 mechanism",
        &[
            CLUSTER_ID,
            KEY_FILTER,
            VERIFIED_PATH,
            VERIFIED,
            SIGNATURE_PATH,
            SIGNATURE,
        ],
    ),
    paged(
        "ed25519ph",
        "Verify with the Ed25519ph mechanism",
        &[
            CLUSTER_ID,
            KEY_FILTER,
            VERIFIED_PATH,
            VERIFIED,
            SIGNATURE_PATH,
            SIGNATURE,
            NEEDED_DATA_TYPE,
            SHA_512,
        ],
    ),
    paged(
        "ml-dsa",
        inferred::ABOUT_VERIFY_ML_DSA,
        &[
            KEY_FILTER,
            MU,
            SHAKE,
            VERIFIED_PATH,
            VERIFIED,
            SIGNATURE_PATH,
            SIGNATURE,
        ],
    ),
];

const VERIFYING: &[Opt] = &[
    CLUSTER_ID,
    KEY_FILTER,
    HASH,
    VERIFIED_PATH,
    VERIFIED,
    SIGNATURE_PATH,
    SIGNATURE,
    DATA_TYPE,
];

/// The option that names the key of a quorum token.
pub const TOKEN_FILTER: Opt = Opt {
    required: false,
    ..filter!("filter", "FILTER", "a matching key")
};

const SESSION: Opt = told(
    flag("session"),
    "Creates a session key that exists only in the current session. The key cannot be recovered after the session ends",
);
const MANAGE: Opt = quorum(
    "manage-key-quorum-value",
    "MANAGE_KEY_QUORUM_VALUE",
    "use-key-quorum-value",
);
const USE: Opt = quorum(
    "use-key-quorum-value",
    "USE_KEY_QUORUM_VALUE",
    "manage-key-quorum-value",
);
const MANAGE_PRIVATE: Opt = quorum(
    "manage-private-key-quorum-value",
    "MANAGE_PRIVATE_KEY_QUORUM_VALUE",
    "use-private-key-quorum-value",
);
const USE_PRIVATE: Opt = quorum(
    "use-private-key-quorum-value",
    "USE_PRIVATE_KEY_QUORUM_VALUE",
    "manage-private-key-quorum-value",
);
const AAD: Opt = in_hex(told(
    option("aad", "AAD"),
    "Aes GCM Additional Authenticated Data (AAD) value, in hex",
));
const TAG: Opt = number(told(
    required("tag-length-bits", "TAG_LENGTH_BITS"),
    "Aes GCM tag length in bits",
));
const HASH: Opt = Opt {
    possible: &["sha1", "sha224", "sha256", "sha384", "sha512"],
    ..required("hash-function", "HASH_FUNCTION")
};
const MGF: Opt = Opt {
    possible: &[
        "mgf1-sha1",
        "mgf1-sha224",
        "mgf1-sha256",
        "mgf1-sha384",
        "mgf1-sha512",
    ],
    ..required("mgf", "MGF")
};
const WRAPPING_HASH: Opt = told(HASH, "Hash algorithm");
const WRAPPING_MGF: Opt = told(MGF, "Mask Generation Function algorithm");
const PSS_MGF: Opt = told(MGF, "The mask generation function");
const SHA_512: Opt = Opt {
    possible: &["sha512"],
    ..told(HASH, "Hash function")
};
const SHAKE: Opt = Opt {
    possible: &["shake256"],
    ..told(HASH, "The hash function to use with ML-DSA.")
};
const SALT: Opt = number(told(
    required("salt-length", "SALT_LENGTH"),
    "The salt length",
));
const KEY_FILTER: Opt = filter!("key-filter", "KEY_FILTER", "a matching key");
const DATA_PATH: Opt = Opt {
    either: Some("data"),
    ..option("data-path", "DATA_PATH")
};
const DATA: Opt = Opt {
    either: Some("data"),
    ..option("data", "DATA")
};
const SIGNED_PATH: Opt = told(
    DATA_PATH,
    "The path to the file containing the data to be signed",
);
const SIGNED: Opt = told(DATA, "Base64 Encoded data to be signed");
const VERIFIED_PATH: Opt = told(
    DATA_PATH,
    "The path to the file containing the data to be verified",
);
const VERIFIED: Opt = told(DATA, "Base64 encoded data to be verified");
const SIGNATURE_PATH: Opt = Opt {
    either: Some("signature"),
    ..told(
        option("signature-path", "SIGNATURE_PATH"),
        "The path to where the signature is located",
    )
};
const SIGNATURE: Opt = Opt {
    either: Some("signature"),
    ..told(
        option("signature", "SIGNATURE"),
        "Base64 encoded signature to be verified",
    )
};
const DATA_TYPE: Opt = Opt {
    possible: &["raw", "digest"],
    ..told(
        option("data-type", "DATA_TYPE"),
        "The type of data passed in, either raw or digest",
    )
};
const NEEDED_DATA_TYPE: Opt = Opt {
    required: true,
    ..DATA_TYPE
};
const MU: Opt = Opt {
    possible: &["raw", "external-mu"],
    ..told(
        NEEDED_DATA_TYPE,
        "Specifies if the data is raw or has been processed using external mu.",
    )
};

const fn attributes(name: &'static str, value: &'static str, help: &'static str) -> Opt {
    Opt {
        value: Value::Any(value),
        check: Some(|text| Setting::read(text).map(drop)),
        ..told(flag(name), help)
    }
}

/// Returns one of the two values of a quorum, which are given together.
const fn quorum(name: &'static str, value: &'static str, other: &'static str) -> Opt {
    Opt {
        needs: Some(other),
        ..number(option(name, value))
    }
}

const fn in_hex(option: Opt) -> Opt {
    Opt {
        check: Some(|text| hexadecimal(text).map(drop)),
        ..option
    }
}

const fn mechanism(
    name: &'static str,
    about: &'static str,
    options: &'static [Opt],
) -> CommandSpec {
    CommandSpec {
        page: Some(Page {
            is_bare: true,
            ..PAGE
        }),
        ..paged(name, about, options)
    }
}

const fn in_lines(command: CommandSpec) -> CommandSpec {
    let Some(page) = command.page else {
        return command;
    };
    CommandSpec {
        page: Some(Page {
            in_lines: true,
            ..page
        }),
        ..command
    }
}
