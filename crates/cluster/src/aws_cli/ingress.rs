//! The options that the AWS CLI adds to EC2's security group operations, such as `--protocol` and
//! `--port`. They aren't part of the API, so the CLI combines them into one `IpPermissions` entry.

use serde_json::{Map, Value, json};

use super::{
    failure::Failure,
    options::{Meaning, Options, last_value},
    scan::parse_integer,
};
use crate::service::{Request, table::Operation};

pub(super) const PERMISSIONS: &str = "IpPermissions";

/// An option that sets one part of a security group rule, as an alternative to `--ip-permissions`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Shortcut {
    Protocol,
    Port,
    Cidr,
    SourceGroup,
    GroupOwner,
}

impl Shortcut {
    pub(super) const ALL: [(&str, Self); 5] = [
        ("protocol", Self::Protocol),
        ("port", Self::Port),
        ("cidr", Self::Cidr),
        ("source-group", Self::SourceGroup),
        ("group-owner", Self::GroupOwner),
    ];
}

pub(super) fn applies_to(operation: &Operation) -> bool {
    operation
        .members
        .iter()
        .any(|member| member.name == PERMISSIONS)
}

/// Builds an `IpPermissions` entry from shortcut options such as `--port` and adds it to `request`.
pub(super) fn apply(options: &Options, request: &mut Request) -> Result<(), Failure> {
    let has_permissions = request
        .get(PERMISSIONS)
        .is_some_and(|value| *value != json!([]));

    let mut permission = Map::new();
    let mut group = Map::new();
    for (name, shortcut) in Shortcut::ALL {
        let Some(value) =
            last_value(options, Meaning::Ingress(shortcut)).filter(|value| !value.is_empty())
        else {
            continue;
        };
        if has_permissions {
            let name = name.replace('-', "_");
            return Err(Failure::Value(format!(
                "The --{name} option is not compatible with the --ip-permissions option "
            )));
        }
        match shortcut {
            Shortcut::Protocol => {
                permission.insert("IpProtocol".to_owned(), protocol(value)?.into())
            }
            Shortcut::Port => {
                let (from, to) = ports(value)?;
                permission.insert("FromPort".to_owned(), from.into());
                permission.insert("ToPort".to_owned(), to.into())
            }
            Shortcut::Cidr => {
                permission.insert("IpRanges".to_owned(), json!([{ "CidrIp": value }]))
            }
            Shortcut::SourceGroup if value.starts_with("sg-") => {
                group.insert("GroupId".to_owned(), value.into())
            }
            Shortcut::SourceGroup => group.insert("GroupName".to_owned(), value.into()),
            Shortcut::GroupOwner => group.insert("UserId".to_owned(), value.into()),
        };
    }

    if !group.is_empty() {
        permission.insert("UserIdGroupPairs".to_owned(), json!([group]));
    }
    if !permission.is_empty() {
        request.insert(
            PERMISSIONS.to_owned(),
            Value::Array(vec![permission.into()]),
        );
    }
    Ok(())
}

fn protocol(value: &str) -> Result<&str, Failure> {
    let text = match (parse_integer(value), value) {
        (Some(-1..=255), _) | (None, "tcp" | "udp" | "icmp") => return Ok(value),
        (None, "all") => return Ok("-1"),
        (Some(_), _) => {
            "protocol numbers must be in the range 0-255 or -1 to specify all protocols"
        }
        (None, _) => {
            "protocol parameter should be one of: tcp|udp|icmp|all or any valid protocol number."
        }
    };
    Err(Failure::Value(text.to_owned()))
}

fn ports(value: &str) -> Result<(i64, i64), Failure> {
    let (from, to) = match value {
        "-1" | "all" => ("-1", "-1"),
        _ => value.split_once('-').unwrap_or((value, value)),
    };
    let malformed = || {
        Failure::Value(
            "port parameter should be of the form <from[-to]> (e.g. 22 or 22-25)".to_owned(),
        )
    };
    parse_integer(from)
        .zip(parse_integer(to))
        .ok_or_else(malformed)
}
