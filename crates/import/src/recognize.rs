//! Works out what a file is from its contents.

use std::collections::BTreeMap;

use dojo_base::{crypto::x509::Certificate, text_file::decode_lossy};
use serde::{
    Deserialize,
    de::{self, DeserializeOwned, IgnoredAny},
};
use serde_json::{Deserializer, Value};

use crate::{
    aws::{self, Page, Scope},
    certificates,
    cli::{self, Config, Extent, KeyPage, ListedAnchor, QuorumValue, QuorumValues, Role},
    collection::{Collection, HEADER},
    plain,
};

pub(crate) const SDK_3: &str = "is from CloudHSM Management Utility (CMU) or another Client SDK 3 \
    tool. Only Client SDK 5 is supported, so save the files with CloudHSM CLI.";

/// An HSM has two trust anchors, but HSMs can disagree about them.
const ANCHORS_MAX: usize = 8;

pub(crate) const TRUNCATED: &str = "is truncated or corrupted. Save it again.";

/// The top-level members that identify a response or a configuration file.
const MEMBERS: [&str; 13] = [
    "UserId",
    "error_code",
    "Clusters",
    "Backups",
    "Subnets",
    "Vpcs",
    "RouteTables",
    "SecurityGroups",
    "CustomKeyStores",
    "Reservations",
    "clusters",
    "scard",
    "loadbalance",
];

/// One command's response, or one configuration or certificate file.
pub(crate) enum Document {
    /// The account ID from `aws sts get-caller-identity`.
    Account(String),
    Clusters(Page<aws::Cluster>),
    Backups(Page<aws::Backup>),
    Subnets(Page<aws::Subnet>),
    Vpcs(Page<aws::Vpc>),
    RouteTables(Page<aws::RouteTable>),
    SecurityGroups(Page<aws::SecurityGroup>),
    Instances(Page<aws::Instance>),
    KeyStores(Page<aws::KeyStore>),
    Users(Vec<cli::User>),
    /// Each HSM that responded.
    HsmInfo(Vec<cli::HsmInfo>),
    QuorumValues(QuorumValues),
    Enforcement(Extent),
    TrustAnchors(Vec<ListedAnchor>),
    Keys(KeyPage),
    Config(Config),
    Sdk3Config,
    Certificates(Vec<Certificate>),
    /// A command that failed for a reason that could be the cluster's, so an older answer is void.
    Withdrawn(Kind),
    /// What `hsm-info` amounts to when a client reaches no HSM.
    Outage,
}

/// The question that a [`Document`] answers.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Kind {
    Account,
    Clusters,
    Backups,
    Subnets,
    Vpcs,
    RouteTables,
    SecurityGroups,
    Instances,
    KeyStores,
    Users,
    HsmInfo,
    QuorumValues,
    Enforcement,
    TrustAnchors,
    Keys,
    Config,
    Certificates,
}

impl Kind {
    pub(crate) const fn is_from_cli(self) -> bool {
        matches!(
            self,
            Self::Users
                | Self::HsmInfo
                | Self::QuorumValues
                | Self::Enforcement
                | Self::TrustAnchors
                | Self::Keys
        )
    }
}

pub(crate) enum Recognized {
    Documents(Vec<Document>),
    Collection(Collection),
    /// Holds the reason that the file is skipped.
    Unrelated(&'static str),
}

/// Returns `true` if a file that starts with `head` could be a response or have certificates.
pub(crate) fn could_be_related(head: &[u8]) -> bool {
    let (text, _) = decode_lossy(head);
    text.contains("-----BEGIN") || MEMBERS.iter().any(|it| text.contains(&format!("\"{it}\"")))
}

/// Recognizes a file. An error is the rest of a sentence that starts with the file's name.
pub(crate) fn file(name: &str, bytes: &[u8]) -> Result<Recognized, String> {
    let (text, _) = decode_lossy(bytes);
    let text = text.trim();
    if text.starts_with(HEADER) {
        return Collection::read(text).map(Recognized::Collection);
    }
    if text.starts_with("#!") {
        return Ok(Recognized::Unrelated("It's a script, not its output."));
    }
    reject_private_key(text)?;
    if text.is_empty() && !name.starts_with('.') {
        return Err(
            "is empty, so the command that saved it probably failed. Save it again, or \
                    remove it."
                .to_owned(),
        );
    }

    let is_json = text.starts_with('{');
    if !is_json && (text.contains('\0') || text.contains("```")) {
        return Ok(Recognized::Unrelated("It isn't a command's output."));
    }
    let documents = responses(name, None, text)?;
    if !documents.is_empty() {
        return Ok(Recognized::Documents(documents));
    }
    if is_json || text.starts_with('[') {
        return Ok(Recognized::Unrelated(
            "It isn't a response that the review uses. If it should be, save it without `--query`.",
        ));
    }
    other_text(text)
}

pub(crate) fn reject_private_key(text: &str) -> Result<(), String> {
    let is_key =
        |line: &str| line.trim_start().starts_with("-----BEGIN") && line.contains("PRIVATE KEY");
    if text.contains("PRIVATE KEY") && text.lines().any(is_key) {
        return Err(
            "has a private key, which an import never needs. Remove it from the files that \
             you import."
                .to_owned(),
        );
    }
    Ok(())
}

/// Recognizes what `command` printed. `name` is the file that it read, if any.
pub(crate) fn output(name: &str, command: &str, text: &str) -> Result<Vec<Document>, String> {
    if text
        .trim_start_matches('\u{feff}')
        .trim_start()
        .starts_with("-----BEGIN")
    {
        let chain = certificates::read(text).ok_or(TRUNCATED)?;
        return Ok(vec![Document::Certificates(chain)]);
    }
    responses(name, Some(command), text)
}

fn other_text(text: &str) -> Result<Recognized, String> {
    const SDK_3_OUTPUT: [&str; 6] = [
        "aws-cloudhsm>",
        "Users on server",
        "Number of users found",
        "Keys on server",
        "Total number of keys present",
        "Cfm3",
    ];
    const FAILURES: [&str; 7] = [
        "An error occurred",
        "Unable to locate credentials",
        "You must specify a region",
        "Could not connect to the endpoint",
        "aws: ",
        "error: ",
        "command not found",
    ];

    let mut lines = text.lines().map(str::trim_start);
    if lines.any(|line| SDK_3_OUTPUT.iter().any(|start| line.starts_with(start))) {
        return Err(SDK_3.to_owned());
    }
    if text.contains("-----BEGIN CERTIFICATE-----") {
        let chain = certificates::read(text).ok_or(TRUNCATED)?;
        return Ok(Recognized::Documents(vec![Document::Certificates(chain)]));
    }
    let first = text.lines().next().unwrap_or_default();
    if FAILURES.iter().any(|failure| first.contains(failure)) {
        return Err(failed(first));
    }
    Ok(Recognized::Unrelated(
        "It isn't JSON or a certificate. If it's from the AWS CLI, save it with `--output json`.",
    ))
}

fn failed(message: &str) -> String {
    format!(
        "has a failed command's output (`{}`). Fix the error and save it again, or remove it.",
        plain(message)
    )
}

/// Reads each JSON document in `text`. Without a `command`, it may be a session's transcript.
fn responses(name: &str, command: Option<&str>, mut text: &str) -> Result<Vec<Document>, String> {
    #[derive(Deserialize)]
    struct KeyList {
        error_code: u32,
        data: KeyPage,
    }

    let mut documents = Vec::new();
    let mut viewer = None;
    while let Some(start) = next_response(text) {
        let (typed, rest) = text.split_at(start);
        let typed = command.unwrap_or(typed);
        // A key list can be huge, so it's read one key at a time instead of as one JSON value.
        if let Ok((
            KeyList {
                error_code: 0,
                mut data,
            },
            rest,
        )) = first_document(rest)
        {
            data.viewer.clone_from(&viewer);
            let has_filter = typed.contains("--filter");
            data.is_filtered = (has_filter || typed.contains("key list")).then_some(has_filter);
            documents.push(Document::Keys(data));
            text = rest;
            continue;
        }

        // Parsing takes many times a document's size, so one that's unrelated is only scanned.
        let (members, after): (BTreeMap<String, IgnoredAny>, _) =
            first_document(rest).map_err(|_| TRUNCATED)?;
        if !MEMBERS.iter().any(|it| members.contains_key(*it)) {
            text = after;
            continue;
        }
        let json: Value;
        (json, text) = first_document(rest).map_err(|_| TRUNCATED)?;
        let data = &json["data"];
        let document = match json.get("error_code") {
            Some(code) if code != 0 => return Err(failed(data.as_str().unwrap_or("error"))),
            Some(_) if data["role"].is_string() => {
                viewer = cli::username(data).zip(Role::deserialize(&data["role"]).ok());
                continue;
            }
            Some(_) => cli_response(data),
            None => other_json(name, &json, Scope::of(typed)),
        };
        documents.extend(document.map_err(|error| {
            format!(
                "isn't in the expected format ({}). Save the command's full output, with no \
                 `--query` or edits.",
                plain(&error.to_string())
            )
        })?);
    }
    Ok(documents)
}

/// Returns the offset of the next document, skipping any prompts and typed commands.
fn next_response(text: &str) -> Option<usize> {
    let first = text.len() - text.trim_start().len();
    let mut braces = text.match_indices('{').map(|(index, _)| index);
    braces.find(|&index| {
        let follows_aws = || {
            let before = text[..index].strip_suffix('\n').unwrap_or_default();
            let line = before.trim_end().rsplit('\n').next().unwrap_or_default();
            line.starts_with("aws ") || line.contains("$ aws ")
        };
        index == first
            || text[index + 1..].trim_start().starts_with("\"error_code\"")
            || follows_aws()
    })
}

fn first_document<T: DeserializeOwned>(text: &str) -> serde_json::Result<(T, &str)> {
    let mut stream = Deserializer::from_str(text).into_iter();
    let document = stream.next().unwrap_or_else(|| serde_json::from_str(""))?;
    Ok((document, &text[stream.byte_offset()..]))
}

fn cli_response(data: &Value) -> serde_json::Result<Option<Document>> {
    Ok(Some(if let Some(users) = data.get("users") {
        Document::Users(Deserialize::deserialize(users)?)
    } else if data.get("matched_keys").is_some() {
        // This reports why the list couldn't be read the first time.
        Document::Keys(KeyPage::deserialize(data)?)
    } else if let Some(hsms) = data["hsms"].as_array() {
        Document::HsmInfo(hsms.iter().map(cli::HsmInfo::read).collect())
    } else if let Some(anchors) = data["trust_anchors"].as_array() {
        let anchor = |row: &Value| {
            Some(ListedAnchor {
                is_on_every_hsm: row["cluster-coverage"] == "full",
                reference: cli::reference(&row["certificate-reference"])?
                    .try_into()
                    .ok()?,
                pem: certificates::read(row["certificate"].as_str()?)
                    .map(|it| certificates::to_pem(&it)),
            })
        };
        let anchors: Option<_> = anchors.iter().take(ANCHORS_MAX).map(anchor).collect();
        Document::TrustAnchors(
            anchors.ok_or_else(|| de::Error::custom("a trust anchor is invalid"))?,
        )
    } else if let Some(level) = data["mtls-enforcement-level"].as_str() {
        Document::Enforcement(match level.to_ascii_lowercase().as_str() {
            "none" => Extent::Nowhere,
            "cluster" => Extent::Everywhere,
            cli::INCONSISTENT => Extent::Somewhere,
            _ => return Ok(None),
        })
    } else if QuorumValue::read(&data["user"]) != QuorumValue::Unlisted {
        Document::QuorumValues(["user", "quorum", "cluster"].map(|it| QuorumValue::read(&data[it])))
    } else {
        return Ok(None);
    }))
}

fn other_json(
    name: &str,
    json: &Value,
    scope: Option<Scope>,
) -> serde_json::Result<Option<Document>> {
    fn page<T: DeserializeOwned>(
        items: &Value,
        json: &Value,
        scope: Option<Scope>,
    ) -> serde_json::Result<Page<T>> {
        Ok(Page {
            items: Deserialize::deserialize(items)?,
            has_more: json["NextToken"].is_string() || json["Truncated"] == true,
            scope,
        })
    }

    for (member, items) in json.as_object().into_iter().flatten() {
        return Ok(Some(match member.as_str() {
            "Account" => match items.as_str().filter(|id| aws::is_account_id(id)) {
                Some(id) => Document::Account(id.to_owned()),
                None => continue,
            },
            "Clusters" => Document::Clusters(page(items, json, scope)?),
            "Backups" => Document::Backups(page(items, json, scope)?),
            "Subnets" => Document::Subnets(page(items, json, scope)?),
            "Vpcs" => Document::Vpcs(page(items, json, scope)?),
            "RouteTables" => Document::RouteTables(page(items, json, scope)?),
            "SecurityGroups" => Document::SecurityGroups(page(items, json, scope)?),
            "CustomKeyStores" => Document::KeyStores(page(items, json, scope)?),
            "Reservations" => {
                let Page {
                    items,
                    has_more,
                    scope,
                } = page::<aws::Reservation>(items, json, scope)?;
                let items = items.into_iter().flat_map(|it| it.instances).collect();
                Document::Instances(Page {
                    items,
                    has_more,
                    scope,
                })
            }
            "clusters" if items[0]["cluster"]["servers"].is_array() => {
                Document::Config(Config::read(name, json))
            }
            "scard" | "loadbalance" => Document::Sdk3Config,
            _ => continue,
        }));
    }
    Ok(None)
}

impl Document {
    /// Returns `false` for a file that's copied instead of saved, and so can be old but still right.
    pub(crate) fn is_response(&self) -> bool {
        !matches!(
            self,
            Self::Config(_) | Self::Sdk3Config | Self::Certificates(_)
        )
    }

    pub(crate) const fn is_withdrawal(&self) -> bool {
        matches!(self, Self::Withdrawn(_))
    }

    pub(crate) const fn kind(&self) -> Kind {
        match self {
            Self::Account(_) => Kind::Account,
            Self::Clusters(_) => Kind::Clusters,
            Self::Backups(_) => Kind::Backups,
            Self::Subnets(_) => Kind::Subnets,
            Self::Vpcs(_) => Kind::Vpcs,
            Self::RouteTables(_) => Kind::RouteTables,
            Self::SecurityGroups(_) => Kind::SecurityGroups,
            Self::Instances(_) => Kind::Instances,
            Self::KeyStores(_) => Kind::KeyStores,
            Self::Users(_) => Kind::Users,
            Self::QuorumValues(_) => Kind::QuorumValues,
            Self::Enforcement(_) => Kind::Enforcement,
            Self::TrustAnchors(_) => Kind::TrustAnchors,
            Self::Keys(_) => Kind::Keys,
            Self::Certificates(_) => Kind::Certificates,
            Self::HsmInfo(_) | Self::Outage => Kind::HsmInfo,
            Self::Config(_) | Self::Sdk3Config => Kind::Config,
            Self::Withdrawn(kind) => *kind,
        }
    }
}
