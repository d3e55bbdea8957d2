//! Named value types and constraints (shapes) used in the [operation table](super::table).

use super::model::{Bounds, Member, Pattern, Shape};

pub(super) const STRING: Shape = Shape::String {
    length: Bounds::ANY,
    pattern: None,
    is_sensitive: false,
};
pub(super) const STRINGS: Shape = Shape::List {
    item: &STRING,
    length: Bounds::ANY,
};
pub(super) const INTEGER: Shape = Shape::Integer(Bounds::ANY);

pub(super) const fn string(min: i64, max: i64) -> Shape {
    Shape::String {
        length: Bounds::between(min, max),
        pattern: None,
        is_sensitive: false,
    }
}

pub(super) const fn integer(min: i64, max: i64) -> Shape {
    Shape::Integer(Bounds::between(min, max))
}

pub(super) const fn matching(length: Bounds, pattern: &'static str) -> Shape {
    Shape::String {
        length,
        pattern: Some(Pattern::Regex(pattern)),
        is_sensitive: false,
    }
}

const fn pattern(pattern: &'static str) -> Shape {
    matching(Bounds::ANY, pattern)
}

const fn list(item: &'static Shape) -> Shape {
    Shape::List {
        item,
        length: Bounds::ANY,
    }
}

pub(super) mod cloudhsm {
    use super::{Bounds, Member, Pattern, STRINGS, Shape, matching, pattern};

    pub(crate) const CLUSTER_ID: Shape = pattern("cluster-[2-7a-zA-Z]{11,16}");
    pub(crate) const BACKUP_ID: Shape = pattern("backup-[2-7a-zA-Z]{11,16}");
    pub(crate) const HSM_ID: Shape = pattern("hsm-[2-7a-zA-Z]{11,16}");
    pub(crate) const ENI_ID: Shape = pattern("eni-[0-9a-fA-F]{8,17}");
    pub(crate) const RESOURCE_ID: Shape = pattern("(?:cluster|backup)-[2-7a-zA-Z]{11,16}");
    pub(crate) const BACKUP_ID_OR_ARN: Shape = pattern(concat!(
        "^(arn:aws(-(us-gov))?:cloudhsm:",
        "([a-z]{2}(-(gov|isob|iso))?-(east|west|north|south|central){1,2}-[0-9]{1})",
        ":[0-9]{12}:backup/)?backup-[2-7a-zA-Z]{11,16}",
    ));
    pub(crate) const ARN: Shape = pattern(concat!(
        "arn:aws(-(us-gov))?:cloudhsm:",
        "([a-z]{2}(-(gov|isob|iso))?-(east|west|north|south|central){1,2}-[0-9]{1})",
        ":[0-9]{12}:(backup/backup|cluster/cluster|hsm/hsm)-[2-7a-zA-Z]{11,16}",
    ));
    pub(crate) const REGION: Shape =
        pattern(r"[a-z]{2}(-(gov))?-(east|west|north|south|central){1,2}-\d");
    pub(crate) const ZONE: Shape =
        pattern(r"[a-z]{2}(-(gov))?-(east|west|north|south|central){1,2}-\d[a-z]");
    pub(crate) const IP_ADDRESS: Shape = pattern(r"\d{1,3}\.\d{1,3}\.\d{1,3}\.\d{1,3}");
    pub(crate) const HSM_TYPE: Shape =
        matching(Bounds::at_most(32), r"((p|)hsm[0-9][a-z.]*\.[a-zA-Z]+)");
    pub(crate) const CERTIFICATE: Shape = matching(Bounds::at_most(20_000), r"[a-zA-Z0-9+-/=\s]*");
    pub(crate) const NEXT_TOKEN: Shape = matching(Bounds::at_most(256), ".*");
    pub(crate) const SUBNET_IDS: Shape = Shape::List {
        item: &pattern("subnet-[0-9a-fA-F]{8,17}"),
        length: Bounds::between(1, 10),
    };
    pub(crate) const FILTERS: Shape = Shape::Map {
        key: &pattern("[a-zA-Z0-9_-]+"),
        value: &STRINGS,
        length: Bounds::at_most(30),
    };
    pub(crate) const RETENTION_POLICY: Shape = Shape::Structure(&[
        Member::optional("Type", Shape::Enum(&["DAYS"])),
        Member::optional("Value", matching(Bounds::between(1, 3), "[0-9]+")),
    ]);
    pub(crate) const TAG_KEYS: Shape = Shape::List {
        item: &TAG_KEY,
        length: Bounds::between(1, 50),
    };
    pub(crate) const TAGS: Shape = Shape::List {
        item: &Shape::Structure(&[
            Member::required("Key", TAG_KEY),
            Member::required("Value", tag_text(0, 256)),
        ]),
        length: Bounds::between(1, 50),
    };

    const TAG_KEY: Shape = tag_text(1, 128);

    const fn tag_text(min: i64, max: i64) -> Shape {
        Shape::String {
            length: Bounds::between(min, max),
            pattern: Some(Pattern::Tag),
            is_sensitive: false,
        }
    }
}

pub(super) mod ec2 {
    use super::{INTEGER, Member, STRING, STRINGS, Shape, list};

    pub(crate) const DEFAULT_VPC: &str = "referring to a security group by name instead of by ID";
    const VPC_PEERING: &str = "VPC peering";

    pub(crate) const FILTERS: Shape = list(&Shape::Structure(&[
        Member::optional("Name", STRING),
        Member::optional("Values", STRINGS),
    ]));
    pub(crate) const BOOLEAN_ATTRIBUTE: Shape =
        Shape::Structure(&[Member::optional("Value", Shape::Boolean)]);
    pub(crate) const STRING_ATTRIBUTE: Shape =
        Shape::Structure(&[Member::optional("Value", STRING)]);
    pub(crate) const BLOB_ATTRIBUTE: Shape =
        Shape::Structure(&[Member::optional("Value", Shape::Blob)]);
    pub(crate) const ENCLAVE_OPTIONS: Shape =
        Shape::Structure(&[Member::optional("Enabled", Shape::Boolean)]);
    pub(crate) const ATTRIBUTE_NAME: Shape = Shape::Enum(&[
        "instanceType",
        "kernel",
        "ramdisk",
        "userData",
        "disableApiTermination",
        "instanceInitiatedShutdownBehavior",
        "rootDeviceName",
        "blockDeviceMapping",
        "productCodes",
        "sourceDestCheck",
        "groupSet",
        "ebsOptimized",
        "sriovNetSupport",
        "enaSupport",
        "enclaveOptions",
        "disableApiStop",
    ]);
    pub(crate) const BLOCK_DEVICE_MAPPINGS: Shape = list(&Shape::Structure(&[
        Member::optional("DeviceName", STRING),
        Member::optional("Ebs", EBS_VOLUME),
        Member::optional("VirtualName", STRING),
        Member::optional("NoDevice", STRING),
    ]));
    /// The shape of the tags to apply to a new EC2 resource. The handler checks
    /// `ResourceType`, so this accepts any string instead of the model's hundred or so values.
    pub(crate) const TAG_SPECIFICATIONS: Shape = list(&Shape::Structure(&[
        Member::optional("ResourceType", STRING),
        Member::optional("Tags", TAGS),
    ]));
    pub(crate) const TAGS: Shape = list(&TAG);
    pub(crate) const IP_PERMISSIONS: Shape = list(&Shape::Structure(&[
        Member::optional("IpProtocol", STRING),
        Member::optional("FromPort", INTEGER),
        Member::optional("ToPort", INTEGER),
        Member::optional("UserIdGroupPairs", list(&GROUP_PAIR)),
        Member::optional("IpRanges", list(&IP_RANGE)),
        Member::optional("Ipv6Ranges", list(&IPV6_RANGE)).needs("IPv6 addresses"),
        Member::optional("PrefixListIds", list(&PREFIX_LIST)).needs("prefix lists"),
    ]));

    const DESCRIPTION: Member = Member::optional("Description", STRING);
    const TAG: Shape = Shape::Structure(&[
        Member::optional("Key", STRING),
        Member::optional("Value", STRING),
    ]);
    const EBS_VOLUME: Shape = Shape::Structure(&[
        Member::optional("VolumeId", STRING),
        Member::optional("DeleteOnTermination", Shape::Boolean),
    ]);
    const IP_RANGE: Shape = Shape::Structure(&[DESCRIPTION, Member::optional("CidrIp", STRING)]);
    const IPV6_RANGE: Shape =
        Shape::Structure(&[DESCRIPTION, Member::optional("CidrIpv6", STRING)]);
    const PREFIX_LIST: Shape =
        Shape::Structure(&[DESCRIPTION, Member::optional("PrefixListId", STRING)]);
    const GROUP_PAIR: Shape = Shape::Structure(&[
        DESCRIPTION,
        Member::optional("UserId", STRING),
        Member::optional("GroupName", STRING).needs(DEFAULT_VPC),
        Member::optional("GroupId", STRING),
        Member::optional("VpcId", STRING).needs(VPC_PEERING),
        Member::optional("VpcPeeringConnectionId", STRING).needs(VPC_PEERING),
        Member::optional("PeeringStatus", STRING).needs(VPC_PEERING),
    ]);
}

pub(super) mod kms {
    use super::{Bounds, Member, Pattern, Shape, list, matching, string};

    pub(crate) const STORE_ID: Shape = string(1, 64);
    pub(crate) const STORE_NAME: Shape = string(1, 256);
    pub(crate) const STORE_TYPE: Shape = Shape::Enum(&["AWS_CLOUDHSM", "EXTERNAL_KEY_STORE"]);
    pub(crate) const CLUSTER_ID: Shape =
        matching(Bounds::between(19, 24), "cluster-[2-7a-zA-Z]{11,16}");
    pub(crate) const PASSWORD: Shape = Shape::String {
        length: Bounds::between(7, 32),
        pattern: None,
        is_sensitive: true,
    };
    pub(crate) const MARKER: Shape = matching(Bounds::between(1, 1_024), r"[\u0020-\u00FF]*");
    pub(crate) const POLICY: Shape = matching(
        Bounds::between(1, 131_072),
        r"[\u0009\u000A\u000D\u0020-\u00FF]+",
    );
    pub(crate) const GRANT_TOKENS: Shape = Shape::List {
        item: &string(1, 8_192),
        length: Bounds::between(0, 10),
    };
    pub(crate) const TAGS: Shape = list(&Shape::Structure(&[
        Member::required("TagKey", string(1, 128)),
        Member::required("TagValue", string(0, 256)),
    ]));
    pub(crate) const ORIGIN: Shape =
        Shape::Enum(&["AWS_KMS", "EXTERNAL", "AWS_CLOUDHSM", "EXTERNAL_KEY_STORE"]);
    pub(crate) const KEY_USAGE: Shape = Shape::Enum(&[
        "SIGN_VERIFY",
        "ENCRYPT_DECRYPT",
        "GENERATE_VERIFY_MAC",
        "KEY_AGREEMENT",
    ]);
    pub(crate) const KEY_SPEC: Shape = Shape::Enum(KEY_SPECS);
    /// The shape of `CustomerMasterKeySpec`, the deprecated predecessor of `KeySpec`. It doesn't
    /// accept the last four values in `KEY_SPECS`.
    pub(crate) const CUSTOMER_MASTER_KEY_SPEC: Shape =
        Shape::Enum(KEY_SPECS.split_at(KEY_SPECS.len() - 4).0);

    const KEY_SPECS: &[&str] = &[
        "RSA_2048",
        "RSA_3072",
        "RSA_4096",
        "ECC_NIST_P256",
        "ECC_NIST_P384",
        "ECC_NIST_P521",
        "ECC_SECG_P256K1",
        "SYMMETRIC_DEFAULT",
        "HMAC_224",
        "HMAC_256",
        "HMAC_384",
        "HMAC_512",
        "SM2",
        "ML_DSA_44",
        "ML_DSA_65",
        "ML_DSA_87",
        "ECC_NIST_EDWARDS25519",
    ];

    pub(crate) const XKS_KEY_ID: Shape = matching(Bounds::between(1, 128), "^[a-zA-Z0-9-_.]+$");
    pub(crate) const XKS_ENDPOINT: Shape =
        matching(Bounds::between(10, 128), "^https://[a-zA-Z0-9.-]+$");
    pub(crate) const XKS_PATH: Shape = matching(
        Bounds::between(10, 128),
        r"^(/[a-zA-Z0-9\/_-]+/kms/xks/v\d{1,2})$|^(/kms/xks/v\d{1,2})$",
    );
    pub(crate) const XKS_SERVICE_NAME: Shape = matching(
        Bounds::between(20, 64),
        r"^(com|eu)\.amazonaws\.vpce\.([a-z]+-){2,3}\d+\.vpce-svc-[0-9a-z]+$",
    );
    pub(crate) const XKS_SERVICE_OWNER: Shape = matching(Bounds::between(12, 12), "[0-9]{12}");
    pub(crate) const XKS_CONNECTIVITY: Shape =
        Shape::Enum(&["PUBLIC_ENDPOINT", "VPC_ENDPOINT_SERVICE"]);
    pub(crate) const XKS_CREDENTIAL: Shape = Shape::Structure(&[
        Member::required(
            "AccessKeyId",
            credential(Bounds::between(20, 30), "^[A-Z2-7]+$"),
        ),
        Member::required(
            "RawSecretAccessKey",
            credential(Bounds::between(43, 64), r"^[a-zA-Z0-9\/+=]+$"),
        ),
    ]);

    const fn credential(length: Bounds, pattern: &'static str) -> Shape {
        Shape::String {
            length,
            pattern: Some(Pattern::Regex(pattern)),
            is_sensitive: true,
        }
    }
}
