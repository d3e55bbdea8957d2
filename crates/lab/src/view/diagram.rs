//! Lays out the cluster diagram: the two machines, the HSMs, and the links between them.
//!
//! All coordinates are integers in SVG user units, and the front end renders the shapes. There are
//! separate layouts for narrow and wide panes, so that the text doesn't have to be scaled.

use dojo_cluster::{
    cloud::Node,
    hsm::{Client, Hsm, User, UserType},
    hsm_text::user_type_name,
};

use crate::{
    host::{MachineId, Session, keys},
    lab::{FIRST_TERMINAL, Lab, TerminalId},
    view::{
        commands::tool_name,
        hsm::{
            important_users, is_highlighted, is_logged_in, login_origins, quorum_status,
            slow_or_unreachable,
        },
        pluralize, pulse,
    },
};

const NARROW_WIDTH: usize = 216;
const WIDE_WIDTH: usize = 480;

const MACHINE_WIDTH: usize = 100;
const MACHINE_HEIGHT: usize = 52;

/// The y coordinate of the horizontal line that links the client instance to the HSMs.
const BUS_Y: usize = MACHINE_HEIGHT + 8;
/// The y coordinate of the first row of HSMs.
const GRID_Y: usize = BUS_Y + 8;
/// The width of the left margin, which holds the vertical line that links multiple rows of HSMs.
const TRUNK_WIDTH: usize = 8;
const ROW_GAP: usize = 12;
const COLUMN_GAP: usize = 6;

/// The distance from the edge of a card to its text.
const PADDING: usize = 7;
/// The distance from the top of a card to the baseline of its first line.
const FIRST_BASELINE: usize = 17;
const LINE_HEIGHT: usize = 14;
const CHAR_WIDTH: usize = 6;

/// The width and height of the HSM icon at 100% scale.
const ICON_SIZE: usize = 32;

/// The maximum number of user lines when a card grows to fit logged-in and locked-out users.
const MAX_USER_LINES: usize = 3;
/// The maximum number of user lines on the card in a single-HSM cluster. That card also lists users
/// who aren't logged in or locked out.
const MAX_USER_LINES_SINGLE_HSM: usize = 6;

/// A rectangle in diagram coordinates, whose origin is at the top left.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Area {
    /// The x coordinate of the left edge, in SVG user units.
    pub x: usize,
    /// The y coordinate of the top edge, in SVG user units.
    pub y: usize,
    /// The width in SVG user units.
    pub width: usize,
    /// The height in SVG user units.
    pub height: usize,
}

/// A line of text in the diagram.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Label {
    /// The x coordinate of the text's left edge, unless the CSS class centers or right-aligns it.
    pub x: usize,
    /// The y coordinate of the text's baseline.
    pub y: usize,
    /// The CSS class that styles and aligns the text, such as `address` or `locked`.
    pub class: &'static str,
    /// The text to render, already shortened to fit its card.
    pub text: String,
}

/// The box that represents a machine or an HSM in the diagram.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Card {
    /// The card's position and size within the diagram.
    pub area: Area,
    /// The text on the card, positioned relative to the whole diagram.
    pub labels: Vec<Label>,
    /// The HSM's icon, or `None` for a machine.
    pub icon: Option<HsmIcon>,
    /// SVG path data for the link to this card from the laptop or the client instance. The laptop's
    /// own card has no link, so its path is empty.
    pub link: String,
    /// Whether the link that leads to this card has an open connection.
    pub connected: bool,
}

/// An HSM's icon: a gate with a keyhole, whose appearance reflects the HSM's state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HsmIcon {
    /// The x coordinate of the icon's left edge, in SVG user units.
    pub x: usize,
    /// The y coordinate of the icon's top edge, in SVG user units.
    pub y: usize,
    /// The icon's scale as a percentage. At 100%, the icon is 32 SVG user units square.
    pub scale_percent: usize,
    /// Whether the HSM has been activated, which means that it no longer has a precrypto officer
    /// (PRECO).
    pub activated: bool,
    /// Whether any user is logged in.
    pub open: bool,
    /// Whether any user is locked out.
    pub locked: bool,
}

/// The laid-out cluster diagram, ready for a front end to render.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Diagram {
    /// The width in SVG user units. It depends only on whether the layout is narrow or wide.
    pub width: usize,
    /// The height in SVG user units. It grows with the number of HSMs and the text on their cards.
    pub height: usize,
    /// The cards for the laptop and the client instance, followed by one per HSM in cluster order.
    pub cards: Vec<Card>,
    /// A text alternative for screen readers.
    pub summary: String,
}

impl Card {
    fn add_label(&mut self, x: usize, y: usize, class: &'static str, text: String) {
        self.labels.push(Label { x, y, class, text });
    }
}

/// The arrangement and size of the boxes that represent HSMs. They shrink as the cluster grows.
struct Layout {
    columns: usize,
    card_height: usize,
    icon_percent: usize,
    /// The number of lines available for listing users. If it's 0, a card shows only an icon and an
    /// IP address.
    user_lines: usize,
}

impl Layout {
    /// Chooses a layout for the number of HSMs, then makes the cards taller to fit their contents.
    fn new(nodes: &[Node], wide: bool) -> Self {
        let (columns, card_height, icon_percent, user_lines) = match (nodes.len(), wide) {
            (0 | 1, _) => (1, 84, 170, 3),
            (2..=4, false) => (1, 52, 100, 1),
            (2 | 4, true) => (2, 66, 130, 2),
            (3, true) => (3, 66, 100, 2),
            (5..=12, false) => (3, 46, 70, 0),
            (5..=12, true) => (4, 52, 70, 1),
            (_, false) => (4, 40, 60, 0),
            (_, true) => (7, 40, 60, 0),
        };
        let mut layout = Self {
            columns,
            card_height,
            icon_percent,
            user_lines,
        };
        if layout.is_compact() {
            return layout;
        }

        let extra_lines = user_lines_needed(nodes).saturating_sub(layout.user_lines);
        layout.user_lines += extra_lines;
        layout.card_height += extra_lines * LINE_HEIGHT;
        if nodes.iter().any(|node| quorum_status(node.hsm()).is_some()) {
            layout.card_height += LINE_HEIGHT;
        }
        layout
    }

    fn is_compact(&self) -> bool {
        self.user_lines == 0
    }

    fn icon_size(&self) -> usize {
        ICON_SIZE * self.icon_percent / 100
    }

    fn icon_x(&self, card: Area) -> usize {
        if self.is_compact() {
            card.x + (card.width - self.icon_size()) / 2
        } else {
            card.x + 8
        }
    }
}

fn user_lines_needed(nodes: &[Node]) -> usize {
    if let [only] = nodes {
        return only.hsm().users().len().min(MAX_USER_LINES_SINGLE_HSM);
    }

    let highlighted_users = |node: &Node| {
        let hsm = node.hsm();
        hsm.users()
            .iter()
            .filter(|user| is_highlighted(hsm, user))
            .count()
    };
    let most = nodes.iter().map(highlighted_users).max().unwrap_or(0);
    most.min(MAX_USER_LINES)
}

/// Lays out the diagram of a lab's current cluster, for either a wide or a narrow pane.
pub fn diagram(lab: &Lab, wide: bool) -> Diagram {
    let cluster = &lab.world().cluster;
    let nodes = cluster.nodes();
    let width = if wide { WIDE_WIDTH } else { NARROW_WIDTH };

    let mut layout = Layout::new(nodes, wide);
    let key_summaries = if !layout.is_compact() && cluster.has_keys() {
        keys::summaries(cluster)
    } else {
        Vec::new()
    };
    if !key_summaries.is_empty() {
        layout.card_height += LINE_HEIGHT;
    }

    let laptop = machine_card(lab, MachineId::Laptop, width);
    let instance = machine_card(lab, MachineId::Instance, width);
    let link_start_x = instance.area.x + instance.area.width / 2;
    let mut cards = vec![laptop, instance];

    let has_trunk = nodes.len() > layout.columns;
    let margin = if has_trunk { TRUNK_WIDTH } else { 0 };
    let column_pitch = (width - margin + COLUMN_GAP) / layout.columns;
    let row_pitch = layout.card_height + ROW_GAP;
    for (index, node) in nodes.iter().enumerate() {
        let area = Area {
            x: margin + (index % layout.columns) * column_pitch,
            y: GRID_Y + (index / layout.columns) * row_pitch,
            width: column_pitch - COLUMN_GAP,
            height: layout.card_height,
        };
        let link = hsm_link(link_start_x, area, &layout, has_trunk);
        let mut card = hsm_card(node, area, link, &layout);
        if layout.is_compact() {
            add_compact_labels(&mut card, lab, node);
        } else {
            add_detailed_labels(&mut card, lab, node, &layout, key_summaries.get(index));
        }
        cards.push(card);
    }

    let height = cards
        .last()
        .map_or(0, |last| last.area.y + last.area.height);
    Diagram {
        width,
        height,
        cards,
        summary: summary(lab),
    }
}

/// Returns the SVG path from the bottom of the client instance to an HSM's card.
///
/// With a single row of HSMs, the path drops straight to the icon from the horizontal line at
/// [`BUS_Y`]. With more rows, it first follows a vertical line (the trunk) down the left margin.
fn hsm_link(start_x: usize, card: Area, layout: &Layout, has_trunk: bool) -> String {
    let Area { x, y, .. } = card;
    let icon_center = layout.icon_x(card) + layout.icon_size() / 2;
    let branch = if !has_trunk {
        format!("H{icon_center}V{y}")
    } else if layout.columns == 1 {
        format!("H2V{}H{x}", y + card.height / 2)
    } else {
        format!("H2V{}H{icon_center}V{y}", y - ROW_GAP / 2)
    };
    format!("M{start_x} {MACHINE_HEIGHT}V{BUS_Y}{branch}")
}

fn machine_card(lab: &Lab, id: MachineId, diagram_width: usize) -> Card {
    const ADDRESS_CHARS: usize = 15;
    const PROGRAM_CHARS: usize = 17;

    let terminals: Vec<_> = lab
        .terminals()
        .filter(|terminal| {
            lab.session(*terminal)
                .is_some_and(|session| machine_of(session) == id)
        })
        .collect();
    let (x, title, link) = match id {
        MachineId::Laptop => (0, "Local computer", String::new()),
        MachineId::Instance => {
            let x = diagram_width - MACHINE_WIDTH;
            (x, "Client instance", format!("M{MACHINE_WIDTH} 26H{x}"))
        }
    };
    let mut card = Card {
        area: Area {
            x,
            y: 0,
            width: MACHINE_WIDTH,
            height: MACHINE_HEIGHT,
        },
        link,
        connected: id == MachineId::Instance && !terminals.is_empty(),
        ..Card::default()
    };

    let address = truncate(&lab.world().machine(id).address, ADDRESS_CHARS);
    let programs = truncate(&running_programs(lab, &terminals), PROGRAM_CHARS);
    card.add_label(x + PADDING, FIRST_BASELINE, "title", title.to_owned());
    card.add_label(x + PADDING, 31, "address", address);
    card.add_label(x + PADDING, 44, "program", programs);
    card
}

fn machine_of(session: &Session) -> MachineId {
    if session.is_connected() {
        MachineId::Instance
    } else {
        MachineId::Laptop
    }
}

/// Lists the program running in each of `terminals`, such as `1: CMU, 2: shell`. The terminal
/// number is omitted if the lab has only one terminal.
fn running_programs(lab: &Lab, terminals: &[TerminalId]) -> String {
    let has_one_terminal = lab.terminals().count() == 1;
    let programs: Vec<_> = terminals
        .iter()
        .map(|id| {
            let program = lab
                .session(*id)
                .map_or("", |session| tool_name(session.program()));
            if has_one_terminal {
                program.to_owned()
            } else {
                format!("{id}: {program}")
            }
        })
        .collect();
    programs.join(", ")
}

fn hsm_card(node: &Node, area: Area, link: String, layout: &Layout) -> Card {
    let hsm = node.hsm();
    let has_local_session = hsm
        .sessions()
        .any(|(client, _)| client != Client::ELSEWHERE);
    let has_preco = hsm
        .users()
        .iter()
        .any(|user| user.user_type() == UserType::Preco);
    Card {
        area,
        labels: Vec::new(),
        icon: Some(HsmIcon {
            x: layout.icon_x(area),
            y: area.y + 6,
            scale_percent: layout.icon_percent,
            activated: !has_preco,
            open: has_login(hsm),
            locked: has_lockout(hsm),
        }),
        link,
        connected: node.faults().is_reachable() && has_local_session,
    }
}

fn has_login(hsm: &Hsm) -> bool {
    hsm.logged_in_users().next().is_some()
}

fn has_lockout(hsm: &Hsm) -> bool {
    hsm.users().iter().any(|user| hsm.is_locked(user))
}

fn add_compact_labels(card: &mut Card, lab: &Lab, node: &Node) {
    let Area {
        x,
        y,
        width,
        height,
    } = card.area;
    // Each character is about 5.5 units wide, so `width * 2 / 11` of them fit.
    let address = shorten_address(lab, &node.eni_ip, width * 2 / 11);
    card.add_label(x + width / 2, y + height - PADDING, "tile-label", address);

    if let Some((symbol, _)) = slow_or_unreachable(node) {
        card.add_label(x + width - 11, y + 12, "fault", symbol.to_owned());
    }
}

fn add_detailed_labels(
    card: &mut Card,
    lab: &Lab,
    node: &Node,
    layout: &Layout,
    key_summary: Option<&String>,
) {
    let hsm = node.hsm();
    let area = card.area;
    let right = area.x + area.width;
    let x = layout.icon_x(area) + layout.icon_size() + 10;
    // Leave one character's width as a right margin.
    let max_chars = (right - x) / CHAR_WIDTH - 1;

    let mut y = area.y + FIRST_BASELINE;
    card.add_label(
        x,
        y,
        "address",
        shorten_address(lab, &node.eni_ip, max_chars),
    );
    // Omit the user count if it doesn't fit, because the Users tab also shows it.
    let user_count = hsm.users().len();
    let count_label = pluralize(user_count, "user");
    if node.eni_ip.len() + count_label.len() <= max_chars {
        card.add_label(right - PADDING, y, "count", count_label);
    }

    // In a single-HSM cluster, the card normally lists every user. If they don't all fit, use the
    // last line to say how many were left out.
    let overflows =
        layout.user_lines == MAX_USER_LINES_SINGLE_HSM && user_count > layout.user_lines;
    let listed = if overflows {
        layout.user_lines - 1
    } else {
        layout.user_lines
    };
    for user in important_users(hsm, listed) {
        y += LINE_HEIGHT;
        let (class, text) = user_label(lab, hsm, user, max_chars);
        card.add_label(x, y, class, text);
    }
    if overflows {
        y += LINE_HEIGHT;
        card.add_label(x, y, "more", format!("and {} more", user_count - listed));
    }
    if let Some(status) = quorum_status(hsm) {
        card.add_label(x, y + LINE_HEIGHT, "quorum", truncate(&status, max_chars));
    }

    let bottom = area.y + area.height - PADDING;
    if let Some(summary) = key_summary {
        card.add_label(
            x,
            bottom - LINE_HEIGHT,
            "quorum",
            truncate(summary, max_chars),
        );
    }
    if let Some((symbol, fault)) = slow_or_unreachable(node) {
        card.add_label(x, bottom, "fault", format!("{symbol} {fault}"));
    } else {
        let event = truncate(pulse::last_event_label(hsm), max_chars);
        card.add_label(x, bottom, "event", event);
    }
}

/// Returns the CSS class and text for a user's line, such as `admin CO logged in`.
fn user_label(lab: &Lab, hsm: &Hsm, user: &User, max_chars: usize) -> (&'static str, String) {
    let name = user.name();
    let user_type = user_type_name(user.user_type());
    let is_locked = hsm.is_locked(user);
    let origins = if is_locked {
        String::new()
    } else {
        login_origins(lab, hsm, user)
    };

    // Alternative wordings of the user's status, from longest to shortest.
    let (class, statuses): (_, &[&str]) = if is_locked {
        ("locked", &[" locked"])
    } else if !is_logged_in(hsm, user) {
        ("user", &[""])
    } else if origins.is_empty() {
        ("has-login", &[" logged in", " in"])
    } else {
        ("has-login", &[" logged in", " in", ""])
    };

    // Use the longest status that leaves room for the whole name. If none does, use the shortest
    // and truncate the name.
    let room_for_name =
        |status: &str| max_chars.saturating_sub(1 + user_type.len() + status.len() + origins.len());
    let status = statuses
        .iter()
        .find(|status| name.chars().count() <= room_for_name(status))
        .or(statuses.last())
        .copied()
        .unwrap_or_default();

    let text = truncate(name, room_for_name(status)) + " " + user_type + status + &origins;
    (class, text)
}

/// Shortens `text` to `max_chars` characters, including an ellipsis if anything was removed.
fn truncate(text: &str, max_chars: usize) -> String {
    if text.chars().count() <= max_chars {
        text.to_owned()
    } else {
        text.chars()
            .take(max_chars.saturating_sub(1))
            .chain(['…'])
            .collect()
    }
}

/// Fits an IP address into `max_chars` characters. Leading octets common to all HSMs are replaced
/// with an ellipsis first. If the address is still too long, its end is truncated.
fn shorten_address(lab: &Lab, address: &str, max_chars: usize) -> String {
    let nodes = lab.world().cluster.nodes();
    if address.len() <= max_chars || nodes.len() <= 1 {
        return truncate(address, max_chars);
    }

    let mut shortened = address.to_owned();
    for (dot, _) in address.match_indices('.') {
        let (prefix, rest) = address.split_at(dot + 1);
        if !nodes.iter().all(|node| node.eni_ip.starts_with(prefix)) {
            break;
        }
        shortened = format!("…{rest}");
        if shortened.chars().count() <= max_chars {
            break;
        }
    }
    truncate(&shortened, max_chars)
}

fn summary(lab: &Lab) -> String {
    let nodes = lab.world().cluster.nodes();
    let count_hsms =
        |predicate: fn(&Hsm) -> bool| nodes.iter().filter(|node| predicate(node.hsm())).count();

    let is_connected = lab
        .session(FIRST_TERMINAL)
        .is_some_and(|session| session.is_connected());
    let machine = if is_connected {
        "the client instance"
    } else {
        "your local computer"
    };

    let degraded = nodes.iter().filter_map(slow_or_unreachable).count();
    let faults = match degraded {
        0 => String::new(),
        1 => " 1 HSM is slow or unreachable.".to_owned(),
        _ => format!(" {degraded} HSMs are slow or unreachable."),
    };

    format!(
        "You're on {machine}. The cluster has {}. HSMs with an open session: {}. HSMs with a user \
         logged in: {}. HSMs with a user locked out: {}.{faults}",
        pluralize(nodes.len(), "HSM"),
        count_hsms(|hsm| hsm.sessions().next().is_some()),
        count_hsms(has_login),
        count_hsms(has_lockout),
    )
}
