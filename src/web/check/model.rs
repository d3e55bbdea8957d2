//! The added files and their review. They're kept only in memory, so they outlast a visit to
//! another page but not a reload.

use std::{cell::RefCell, rc::Rc, time::Duration};

use dojo_import::{
    BYTES_MAX, FILES_MAX, HEAD_BYTES, ImportError, Imported, Importer, Summary, UNRELATED,
    is_unrelated,
};
use dojo_view::report::Report;
use dojo_world::{
    World,
    review::{Review, evidence::SAMPLE_FILE},
};
use yew::{
    platform::{spawn_local, time::sleep},
    prelude::*,
};

use super::{files, report};
use crate::web::browser;

/// The seed is fixed so that the same files always give the same copy.
const SEED: u64 = 1;

/// What the script saved on a simulated cluster, and a Unix time soon after it did.
const SAMPLE: &str = include_str!("../../../examples/own-cluster/sample-collection.txt");
const SAMPLE_TIME: u64 = 1_789_398_000;

/// How long to work before showing progress again.
const TIME_SLICE_MICROS: u64 = 100_000;

/// Long enough for the browser to paint.
const FRAME: Duration = Duration::from_millis(30);

#[derive(Clone)]
pub(super) struct AddedFile {
    pub name: String,
    /// `None` for a large file that's unrelated.
    bytes: Option<Rc<Vec<u8>>>,
    /// A Unix time in seconds.
    modified: u64,
}

impl AddedFile {
    /// Reads `file`, unless it's large and unrelated or it has more than `room` bytes.
    async fn read(file: &web_sys::File, room: usize) -> Result<Self, String> {
        let name = file.name();
        let failed = |reason: String| format!("Couldn't add {name}: {reason}.");
        let head = (file.slice_with_f64_and_f64(0.0, HEAD_BYTES as f64).ok())
            .filter(|_| file.size() > HEAD_BYTES as f64);
        let bytes = match head {
            Some(head) if is_unrelated(&browser::read_whole_file(&head).await.map_err(failed)?) => {
                None
            }
            _ if file.size() > room as f64 => {
                let limit = format!(
                    "the limit is {} MB for all of the files together",
                    BYTES_MAX >> 20
                );
                return Err(failed(limit));
            }
            _ => Some(Rc::new(
                browser::read_whole_file(file).await.map_err(failed)?,
            )),
        };
        Ok(Self {
            name,
            bytes,
            modified: (file.last_modified() / 1_000.0) as u64,
        })
    }

    fn size(&self) -> usize {
        self.bytes.as_ref().map_or(0, |bytes| bytes.len())
    }

    fn add_to(&self, importer: &mut Importer) -> Result<(), String> {
        match &self.bytes {
            Some(bytes) => importer
                .add(&self.name, bytes, Some(self.modified))
                .map_err(|it| it.to_string())?,
            None => importer.skip(&self.name, UNRELATED),
        }
        Ok(())
    }
}

/// A cluster that the files describe.
pub(super) struct Checked {
    /// The working copy.
    pub world: World,
    pub summary: Summary,
    pub report: Report,
}

impl Checked {
    fn outcome(Imported { world, summary }: Imported) -> Outcome {
        Outcome::Checked(Rc::new(Self {
            report: Report::of(&world, world.cluster.current(), &Review::of(&world)),
            world,
            summary,
        }))
    }
}

#[derive(Clone, Default)]
pub(super) enum Outcome {
    #[default]
    NoFiles,
    NeedsChoice,
    /// Each file is readable, but together they don't describe one cluster.
    Failed(String),
    Checked(Rc<Checked>),
}

impl Outcome {
    pub(super) fn checked(&self) -> Option<&Rc<Checked>> {
        match self {
            Self::Checked(checked) => Some(checked),
            _ => None,
        }
    }
}

#[derive(Clone)]
pub(super) struct Progress {
    pub label: String,
    pub done: usize,
    pub total: usize,
}

#[derive(Clone, Default)]
pub(super) struct Model {
    pub files: Vec<AddedFile>,
    /// The IDs to choose from, if the files describe several clusters.
    pub clusters: Vec<String>,
    pub chosen: Option<String>,
    pub outcome: Outcome,
    /// Why some of the latest files weren't added.
    pub errors: Vec<String>,
    /// The names of the files that the latest ones replaced.
    pub replaced: Vec<String>,
    /// Set while files are being read or checked.
    pub progress: Option<Progress>,
    /// How many changes have finished. The focus moves after each one.
    pub finished_count: usize,
    pub focus: Option<&'static str>,
}

thread_local! {
    static MODEL: RefCell<Model> = RefCell::default();
    /// Re-renders the page, which may have been reopened since the work in progress began.
    static RERENDER: RefCell<Option<UseForceUpdateHandle>> = const { RefCell::new(None) };
}

/// Returns the model, and re-renders the component whenever it changes.
#[hook]
pub(super) fn use_model() -> Model {
    RERENDER.set(Some(use_force_update()));
    use_effect_with((), |()| || MODEL.with_borrow_mut(|it| it.focus = None));
    model()
}

fn model() -> Model {
    MODEL.with_borrow(Clone::clone)
}

fn update(change: impl FnOnce(&mut Model)) {
    MODEL.with_borrow_mut(change);
    if let Some(rerender) = RERENDER.with_borrow(Clone::clone) {
        rerender.force_update();
    }
}

/// Adds each usable file, replacing any earlier one that has the same name.
pub(super) fn add(new: Vec<web_sys::File>) {
    let model = model();
    let error = match model.progress {
        Some(_) => Some("Add those files again when the check finishes.".to_owned()),
        None => over_limit(&model.files, &new),
    };
    match error {
        Some(error) => update(|model| model.errors = vec![error]),
        None => start(model.files, new, model.chosen),
    }
}

pub(super) fn remove(name: &str) {
    let mut model = model();
    model.files.retain(|file| file.name != name);
    start(model.files, Vec::new(), model.chosen);
}

pub(super) fn remove_all() {
    replace(Outcome::NoFiles, "main");
}

/// Shows the sample's report instead of any files.
pub(super) fn show_sample() {
    let mut importer = Importer::default();
    let imported = (importer.add(SAMPLE_FILE, SAMPLE.as_bytes(), None))
        .and_then(|()| importer.build(None, SEED, SAMPLE_TIME));
    let imported = imported.expect("the sample should be valid");
    replace(Checked::outcome(imported), report::ID);
}

fn replace(outcome: Outcome, focus: &'static str) {
    update(|model| {
        if model.progress.is_none() {
            *model = Model {
                outcome,
                finished_count: model.finished_count + 1,
                focus: Some(focus),
                ..Model::default()
            };
        }
    });
}

pub(super) fn choose(cluster_id: String) {
    start(model().files, Vec::new(), Some(cluster_id));
}

fn over_limit(old: &[AddedFile], new: &[web_sys::File]) -> Option<String> {
    let kept = (old.iter()).filter(|old| new.iter().all(|new| new.name() != old.name));
    (kept.count() + new.len() > FILES_MAX).then(|| {
        format!("Nothing was added, because the limit is {FILES_MAX} files. Choose fewer files.")
    })
}

fn start(old: Vec<AddedFile>, new: Vec<web_sys::File>, chosen: Option<String>) {
    if model().progress.is_some() {
        return;
    }
    let mut meter = Meter {
        done: 0,
        total: old.len() + new.len() + 1,
        shown_at: browser::micros(),
    };
    // After a removal, the focus stays with the list of files.
    let is_removal = new.is_empty() && old.len() < model().files.len();
    update(|model| model.errors.clear());
    meter.show("Reading the files…");
    spawn_local(async move {
        let mut next = Model::default();
        let importer = read(&mut next, old, new, &mut meter).await;
        if !next.files.is_empty() {
            meter.show("Checking the cluster…");
            sleep(FRAME).await;
            build(&mut next, &importer, chosen).await;
            sleep(FRAME).await;
        }
        next.focus = Some(match next.outcome {
            Outcome::Checked(_) if next.errors.is_empty() && !is_removal => report::ID,
            _ => files::ID,
        });
        update(|model| {
            next.errors.append(&mut model.errors);
            next.finished_count = model.finished_count + 1;
            *model = next;
        });
    });
}

/// Fills in the model's files. An old file is dropped only if its replacement is usable.
async fn read(
    model: &mut Model,
    mut old: Vec<AddedFile>,
    new: Vec<web_sys::File>,
    meter: &mut Meter,
) -> Importer {
    let mut importer = Importer::default();
    for file in new {
        let name = file.name();
        meter.advance(&name).await;
        let others = model
            .files
            .iter()
            .chain(old.iter().filter(|it| it.name != name));
        let room = BYTES_MAX.saturating_sub(others.map(AddedFile::size).sum());
        let result = if model.files.iter().any(|it| it.name == name) {
            Err(format!(
                "Two of the files are named {name}. Rename the second one, and add it again."
            ))
        } else {
            let file = AddedFile::read(&file, room).await;
            file.and_then(|file| file.add_to(&mut importer).map(|()| file))
        };
        match result {
            Ok(file) => {
                let replaced = old.extract_if(.., |it| it.name == name);
                model.replaced.extend(replaced.map(|it| it.name));
                model.files.push(file);
            }
            Err(error) => model.errors.push(error),
        }
    }
    for file in old {
        meter.advance(&file.name).await;
        model.errors.extend(file.add_to(&mut importer).err());
        model.files.push(file);
    }
    model.files.sort_by(|a, b| a.name.cmp(&b.name));
    importer
}

async fn build(model: &mut Model, importer: &Importer, chosen: Option<String>) {
    let now = browser::now_millis() / 1_000;
    let mut result = importer.build(None, SEED, now);
    if let Err(ImportError::SeveralClusters(ids)) = &result {
        model.clusters.clone_from(ids);
        model.chosen = chosen.filter(|id| ids.contains(id));
    }
    if let Some(id) = &model.chosen {
        result = importer.build(Some(id), SEED, now);
    }
    model.outcome = match result {
        Ok(imported) => {
            sleep(FRAME).await;
            Checked::outcome(imported)
        }
        Err(ImportError::SeveralClusters(_)) => Outcome::NeedsChoice,
        Err(ImportError::Other(message)) => Outcome::Failed(message),
    };
}

/// Counts the files as they're read, and lets the browser paint during a long import.
struct Meter {
    done: usize,
    total: usize,
    shown_at: u64,
}

impl Meter {
    fn show(&mut self, label: &str) {
        self.shown_at = browser::micros();
        update(|model| {
            model.progress = Some(Progress {
                label: label.to_owned(),
                done: self.done,
                total: self.total,
            });
        });
    }

    async fn advance(&mut self, name: &str) {
        if browser::micros() > self.shown_at + TIME_SLICE_MICROS {
            self.show(&format!("Reading {name}…"));
            sleep(FRAME).await;
        }
        self.done += 1;
    }
}
