//! The report's tables, apart from the keys.

use std::collections::BTreeMap;

use dojo_base::clock::LabTime;
use dojo_world::review::{
    Guidance, List, Review, check_label,
    evidence::{Backup, Certificate, Client, Extent, Hsm, Member, Provenance, Role},
};

use super::{
    evidence::{self, Runs},
    format_time,
};

/// A list of things of one kind.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Table {
    /// The heading.
    pub title: &'static str,
    /// Says whether the list is complete. It marks code with backticks.
    pub caption: String,
    /// The columns' headings.
    pub columns: &'static [&'static str],
    /// The rows.
    pub rows: Vec<Vec<Cell>>,
}

/// One value in a [`Table`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cell {
    /// How to show it.
    pub style: Style,
    /// The value.
    pub text: String,
}

/// How a [`Cell`] is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Style {
    /// As ordinary text.
    Plain,
    /// As code. The text comes from the user, so it can have any characters.
    Name,
    /// As text that marks code with backticks.
    MarkedUp,
    /// So that it stands out.
    Alert,
    /// As a link. The text is a URL that HSM Dojo wrote.
    Link,
}

impl Style {
    pub(super) fn cell(self, text: impl Into<String>) -> Cell {
        let text = text.into();
        Cell { style: self, text }
    }
}

/// Says whether `list` is complete. `scope` qualifies a complete one.
fn completeness<T>(list: &List<T>, scope: &str) -> String {
    format!("{} listed. {}", list.items.len(), reliability(list, scope))
}

/// Like [`completeness`], without the count. The report's questions give the reason for a doubt.
pub(super) fn reliability<T>(list: &List<T>, scope: &str) -> String {
    let changes = if list.is_changed {
        " It includes changes on the copy."
    } else {
        ""
    };
    if list.doubts.is_empty() {
        return format!("The list is complete{scope}.{changes}");
    }
    format!("The list may be incomplete.{changes}")
}

fn yes_or_no(extent: Extent, style_if_yes: Style) -> Cell {
    match extent {
        Extent::Nowhere => Style::Plain.cell("No"),
        Extent::Everywhere => style_if_yes.cell("Yes"),
        Extent::Somewhere | Extent::Only(_) => Style::Alert.cell("On some HSMs"),
    }
}

pub(super) fn users(users: &List<Member>) -> Table {
    let row = |user: &Member| {
        vec![
            Style::Name.cell(&user.name),
            match user.role {
                Role::Admin => Style::Plain.cell("Admin"),
                Role::CryptoUser => Style::Plain.cell("Crypto user"),
                Role::Appliance => Style::Plain.cell("AWS's appliance user"),
                Role::UnactivatedAdmin => Style::Alert.cell("Unactivated admin"),
                Role::Inconsistent => Style::Alert.cell("Differs between HSMs"),
            },
            yes_or_no(user.mfa_key, Style::Plain),
            yes_or_no(user.quorum_key, Style::Plain),
            yes_or_no(user.locked, Style::Alert),
            if user.is_on_every_hsm {
                Style::Plain.cell("No")
            } else {
                Style::Alert.cell("Yes")
            },
        ]
    };
    Table {
        title: "Users",
        caption: completeness(users, "")
            + " An approver is a user who has registered a quorum key.",
        columns: &[
            "Name",
            "Role",
            "MFA",
            "Approver",
            "Locked",
            "Missing from an HSM",
        ],
        rows: users.items.iter().map(row).collect(),
    }
}

pub(super) fn hsms(hsms: &List<Hsm>) -> Table {
    let row = |hsm: &Hsm| {
        vec![
            Style::Name.cell(&hsm.id),
            Style::Plain.cell(&hsm.zone),
            Style::Plain.cell(hsm.addresses.join(", ")),
            match hsm.state.as_str() {
                "ACTIVE" => Style::Plain.cell("ACTIVE"),
                state => Style::Alert.cell(state),
            },
        ]
    };
    Table {
        title: "HSMs",
        caption: completeness(hsms, ""),
        columns: &[
            "ID",
            "Availability Zone",
            "IP addresses",
            "State that AWS reports",
        ],
        rows: hsms.items.iter().map(row).collect(),
    }
}

pub(super) fn certificates(certificates: &List<(&'static str, Certificate)>) -> Table {
    let row = |(role, certificate): &(&str, Certificate)| {
        let expires = certificate.expires.map(LabTime::from_unix_seconds);
        vec![
            Style::Plain.cell(*role),
            Style::Plain.cell(&certificate.name),
            Style::Plain.cell(expires.map_or("Unknown".to_owned(), |it| it.format("%F"))),
        ]
    };
    Table {
        title: "Certificates",
        caption: completeness(certificates, ", apart from the clients' own certificates"),
        columns: &["Purpose", "Name", "Expires"],
        rows: certificates.items.iter().map(row).collect(),
    }
}

pub(super) fn backups(backups: &List<Backup>, review: &Review) -> Table {
    let mut newest_first: Vec<_> = backups.items.iter().collect();
    newest_first.sort_by_key(|backup| std::cmp::Reverse(backup.created));
    let row = |backup: &Backup| {
        vec![
            Style::Name.cell(&backup.id),
            Style::Plain.cell(&backup.region),
            Style::Plain.cell(format_time(backup.created)),
            match (backup.is_ready, backup.is_deleted) {
                (true, _) => Style::Plain.cell("Ready"),
                (_, true) => Style::Alert.cell("Pending deletion"),
                _ => Style::Plain.cell("In progress"),
            },
        ]
    };
    let scope = review.imported_at().map_or(
        "",
        |_| " for the Regions that the files cover. A copy in another Region isn't shown",
    );
    Table {
        title: "Backups",
        caption: completeness(backups, scope),
        columns: &["ID", "Region", "Created", "State"],
        rows: newest_first.into_iter().map(row).collect(),
    }
}

pub(super) fn clients(clients: &List<(Client, bool)>) -> Table {
    let row = |(client, skips_check): &(Client, bool)| {
        vec![
            Style::Name.cell(&client.config.file),
            Style::Name.cell(client.hosts.join(", ")),
            if *skips_check {
                Style::Alert.cell("Off")
            } else {
                Style::Plain.cell("On")
            },
        ]
    };
    Table {
        title: "Clients",
        caption: completeness(clients, " for the instances that were examined"),
        columns: &[
            "Configuration file",
            "HSMs that it lists",
            "Key availability check",
        ],
        rows: clients.items.iter().map(row).collect(),
    }
}

pub(super) fn other_checks(review: &Review) -> Table {
    const COLUMNS: [&str; 4] = ["Check", "Result", "Detail", "Evidence"];

    let others = (review.findings.iter()).filter(|(_, it)| !it.is_problem() && it.need.is_none());
    let columns = &COLUMNS[..review.imported_at().map_or(3, |_| 4)];
    let rows = others.map(|(check, finding)| {
        let cells = [
            Style::Plain.cell(check_label(*check)),
            Style::Plain.cell(finding.label()),
            Style::MarkedUp.cell(&finding.title),
            Style::MarkedUp.cell(evidence::brief(&finding.evidence)),
        ];
        cells[..columns.len()].to_vec()
    });
    Table {
        title: "Other checks",
        caption: "These checks passed, or had nothing to check.".to_owned(),
        columns,
        rows: rows.collect(),
    }
}

pub(super) fn guidance(review: &Review) -> Table {
    let mut checks = BTreeMap::<_, Vec<_>>::new();
    for (check, _) in &review.findings {
        (checks.entry(Guidance::of(*check)).or_default()).push(check_label(*check));
    }
    let rows = checks.into_iter().map(|(Guidance { name, url }, checks)| {
        vec![
            Style::Plain.cell(checks.join(", ")),
            Style::Plain.cell(name),
            url.map_or(Style::Plain.cell("None"), |url| Style::Link.cell(url)),
        ]
    });
    Table {
        title: "Guidance",
        caption: "This is the advice that each check is based on.".to_owned(),
        columns: &["Checks", "Source", "Link"],
        rows: rows.collect(),
    }
}

/// Lists the script's commands that the checks read, or returns `None` if there aren't any.
pub(super) fn commands(review: &Review) -> Option<Table> {
    let mut files = BTreeMap::<_, BTreeMap<_, _>>::new();
    for source in review.findings.iter().flat_map(|(_, it)| &it.evidence) {
        let commands = source.commands.iter().map(|it| ((it.time, &it.text), it));
        files.entry(&source.file).or_default().extend(commands);
    }
    let rows = files.into_iter().flat_map(|(file, commands)| {
        Runs::group(commands.into_values())
            .into_iter()
            .map(move |runs| {
                vec![
                    Style::MarkedUp.cell(runs.label()),
                    Style::Plain.cell(runs.period().unwrap_or_else(|| "Unknown".to_owned())),
                    Style::Name.cell(file),
                ]
            })
    });
    let table = Table {
        title: "Commands",
        caption: "To see a command's output, search its file for the words in code font."
            .to_owned(),
        columns: &["Command", "Time", "File"],
        rows: rows.collect(),
    };
    (!table.rows.is_empty()).then_some(table)
}

pub(super) fn files(provenance: &Provenance) -> Table {
    let rows = provenance.files.iter().map(|file| {
        vec![
            Style::Name.cell(&file.name),
            Style::Plain.cell(file.saved.map_or_else(
                || "Unknown".to_owned(),
                |time| format!("{} {}", file.dating.label(), format_time(time)),
            )),
            Style::Name.cell(&file.checksum),
        ]
    });
    Table {
        title: "Files and checksums",
        caption: "The report is based only on these files.".to_owned(),
        columns: &["File", "Time", "SHA-256"],
        rows: rows.collect(),
    }
}
