//! `tail`: the end of each input. With `-f` it stays, and shows what has come since whenever Enter is pressed: a
//! machine here writes nothing of its own accord.

use dojo_base::{
    console::Prompt,
    program::{Event, Outcome, Waiting},
};
use serde::{Deserialize, Serialize};

use crate::{
    files::FileError,
    kernel::{
        context::ProgramContext,
        run::{Interactive, Run, View},
    },
    support::{
        filter::{BufferedInput, Filter, FilterProgram, Wants},
        head_tail::HeadTailRange,
        options::{flag, value},
        wording,
    },
};

/// `tail`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Tail {
    reads: FilterProgram<End>,
    /// The end of each file was shown, and what is written to them now is of interest.
    follows: bool,
}

/// The end of each input.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct End {
    extent: HeadTailRange,
    kept: BufferedInput,
    follows: bool,
    /// The files that are read, with the bytes of each that were shown.
    files: Vec<(String, usize)>,
}

impl Interactive for Tail {
    fn waiting(&self, view: View) -> Waiting {
        if self.follows {
            Waiting::Keyboard(Prompt::answer(""))
        } else {
            self.reads.waiting(view)
        }
    }
}

impl Run for Tail {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        if self.follows && matches!(event, Event::Line(_)) {
            self.reads.filter.show_news(context);
            return Outcome::Running;
        }
        let outcome = self.reads.handle(event, context);
        let end = &self.reads.filter;
        if self.follows || !end.follows || outcome == Outcome::Running {
            return outcome;
        }
        if end.files.is_empty() {
            context.error_line("tail: no files remaining");
            return outcome;
        }
        self.follows = true;
        Outcome::Running
    }
}

impl Filter for End {
    const NAME: &'static str = "tail";
    const OPENS_FOLDERS: bool = true;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let own = [
            flag('f', "follow"),
            flag('F', ""),
            flag('r', "retry").only_named(),
            value('s', "sleep-interval"),
        ];
        let (extent, options) = HeadTailRange::read(Self::NAME, arguments, &own, "z", context)?;
        self.extent = extent;
        self.follows = (options.has('f') || options.has('F')) && !options.operands.is_empty();
        Ok(options.operands)
    }

    fn begin(&mut self, file: Option<&str>, context: &mut ProgramContext) {
        self.extent.begin(file, context);
        self.files.extend(file.map(|file| (file.to_owned(), 0)));
    }

    fn take(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        self.kept.add(bytes, Self::NAME, context)
    }

    fn end(&mut self, context: &mut ProgramContext) {
        let kept = std::mem::take(&mut self.kept).bytes.0;
        let start = match self.extent.sign {
            // The count is that of the first line or byte that is shown.
            Some('+') => self
                .extent
                .first(self.extent.count.saturating_sub(1), &kept),
            _ => self.extent.last(&kept),
        };
        context.write(&kept[start..]);
        if let Some((_, shown)) = self.files.last_mut() {
            *shown = kept.len();
        }
    }

    fn finish(&mut self, _context: &mut ProgramContext) -> i32 {
        i32::from(self.kept.has_failed)
    }

    fn complaint(&self, file: &str, error: FileError) -> (String, i32) {
        (wording::unreadable(file, error), 1)
    }
}

impl End {
    /// Shows what was written to the files since.
    fn show_news(&mut self, context: &mut ProgramContext) {
        for (file, shown) in &mut self.files {
            let news = context
                .read(file)
                .unwrap_or_default()
                .get(*shown..)
                .unwrap_or_default()
                .to_vec();
            if !news.is_empty() {
                self.extent.begin(Some(file), context);
                context.write(&news);
                *shown += news.len();
            }
        }
    }
}
