//! The parts of the program that come after the first screen, and the tables through which the page calls them.
//!
//! `scripts/seal` follows the calls from each `register_` function, and makes files of what only these reach. So
//! nothing else may name a function of these tables, or it is in the first file again. A part at the end includes
//! those before it, which keeps the number of shared files small.

use std::{cell::Cell, rc::Rc};

use dojo_cluster::assets::Certificates;
use dojo_machine::{Code, LINUX_CODE, OTHER_CODE, WINDOWS_CODE};
use yew::prelude::*;

use super::{
    addresses::{LabAddress, Route},
    dock, effects, lesson,
    network::{self, News},
    pages, platform,
    settings::{self, SettingsDialog},
    state::{LabHandle, Model, TimedAction, dock::DockTab},
    storage::{self, BrowserStorage, OpenedLab, OpenedRecord},
    teaching, terminal,
};
use crate::{
    course::{Exercise, Lesson},
    host::{Flavour, LATE_CODE, TOOL_CODE, extension},
    lab::{Lab, Own, TerminalId},
};

/// A part of the program. They are fetched in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// What a first line needs: [`ShellPart`], the shell of one system, and its most common programs.
    Shell(Flavour),
    /// The tools with the operations of the devices, and [`ToolsPart`].
    Tools,
    /// The other shell, all other programs, the account with its service, and [`RestPart`].
    Rest,
    /// The pages for instructors with the loader of lessons, [`TeachingPart`]. It comes only when it is needed.
    Teaching,
}

/// What it takes to work in a lab.
pub(super) struct ShellPart {
    pub carry_out: fn(&mut Model, TimedAction),
    pub complete: fn(&Lab, TerminalId, &str) -> Vec<String>,
}

static SHELL: ShellPart = ShellPart { carry_out: Model::carry_out, complete: Lab::complete };

/// What keeps work and sums it up. It comes with the tools, so nothing happens on an HSM that cannot be saved.
pub(super) struct ToolsPart {
    pub saving: fn(&LabHandle, &OpenedRecord) -> Html,
    pub leave: fn() -> bool,
    pub store_left: fn(Option<LabAddress>),
    pub of_lesson: fn(&LabHandle) -> Option<Html>,
    pub command_history: fn(&LabHandle) -> Html,
}

static TOOLS: ToolsPart = ToolsPart {
    saving: storage::saving,
    leave: storage::leave,
    store_left: storage::store_left,
    of_lesson: lesson::result,
    command_history: lesson::command_history,
};

/// The rest of the page. A saved lab may have any program in it, so what reads one is here.
pub(super) struct RestPart {
    pub restore: fn(LabAddress, Option<Rc<Lesson>>) -> OpenedLab,
    pub complete_file: fn(&BrowserStorage, &str, &str, Option<&str>) -> Option<String>,
    pub read_drill: fn(Exercise, &str) -> Option<Lesson>,
    pub jobs: fn(&LabHandle) -> Html,
    pub account: fn(&LabHandle) -> Html,
    pub dock_panel: fn(&LabHandle, DockTab) -> Vec<Html>,
    pub settings: fn(&SettingsDialog<'_>) -> Vec<Html>,
    pub page: fn(&Route, Option<Rc<Lesson>>) -> Html,
    pub around_lab: fn(LabAddress, Option<Rc<Lesson>>, Html) -> Html,
    pub task_form: fn(&LabHandle) -> Html,
    pub find: fn(&LabHandle, Callback<()>) -> Html,
    pub connect_platform: fn(&str, fn()),
    pub start_service_worker: fn(UseStateSetter<News>),
}

static REST: RestPart = RestPart {
    restore: OpenedLab::restore,
    complete_file: storage::complete_file,
    read_drill: |drill, text| drill.read(text).ok(),
    jobs: effects::jobs,
    account: dock::account,
    dock_panel: dock::contents,
    settings: settings::contents,
    page: pages::later,
    around_lab: pages::around_lab,
    task_form: lesson::task_form,
    find: terminal::find,
    connect_platform: platform::connect,
    start_service_worker: network::start_service_worker,
};

/// What only instructors and authors need.
pub(super) struct TeachingPart {
    pub page: fn(&str, Option<Rc<Certificates>>) -> Html,
    pub load_lesson: fn(&str, &str) -> Result<Rc<Own>, String>,
}

static TEACHING: TeachingPart = TeachingPart { page: teaching::page, load_lesson: teaching::load_lesson };

/// What has come.
#[derive(Clone, Copy, Default)]
struct Loaded {
    linux: bool,
    windows: bool,
    tools: Option<&'static ToolsPart>,
    shell: Option<&'static ShellPart>,
    rest: Option<&'static RestPart>,
    teaching: Option<&'static TeachingPart>,
}

thread_local! {
    static LOADED: Cell<Loaded> = Cell::default();
}

/// Returns true if a part has come.
pub fn has(part: Part) -> bool {
    let loaded = LOADED.get();
    match part {
        Part::Shell(Flavour::Linux) => loaded.linux,
        Part::Shell(Flavour::Windows) => loaded.windows,
        Part::Tools => loaded.tools.is_some(),
        Part::Rest => loaded.rest.is_some(),
        Part::Teaching => loaded.teaching.is_some(),
    }
}

pub(super) fn shell() -> Option<&'static ShellPart> {
    LOADED.get().shell
}

pub(super) fn tools() -> Option<&'static ToolsPart> {
    LOADED.get().tools
}

pub(super) fn rest() -> Option<&'static RestPart> {
    LOADED.get().rest
}

pub(super) fn teaching() -> Option<&'static TeachingPart> {
    LOADED.get().teaching
}

fn register(code: &'static [Code], loaded: Loaded) {
    extension::register_code(code);
    LOADED.set(Loaded { shell: Some(&SHELL), ..loaded });
}

/// Registers the shell of Linux.
pub fn register_linux() {
    register(LINUX_CODE, Loaded { linux: true, ..LOADED.get() });
}

/// Registers the shell of Windows.
pub fn register_windows() {
    register(WINDOWS_CODE, Loaded { windows: true, ..LOADED.get() });
}

/// Registers the tools.
pub fn register_tools() {
    register(TOOL_CODE, Loaded { tools: Some(&TOOLS), ..LOADED.get() });
}

/// Registers everything.
pub fn register_deferred() {
    register_rest();
    LOADED.set(Loaded { teaching: Some(&TEACHING), ..LOADED.get() });
}

/// Registers all that a learner needs.
pub fn register_rest() {
    if has(Part::Rest) {
        return;
    }
    register_linux();
    register_windows();
    register_tools();
    extension::register_code(LATE_CODE);
    register(OTHER_CODE, Loaded { rest: Some(&REST), ..LOADED.get() });
}
