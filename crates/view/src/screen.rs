//! A terminal's scrollback, built by applying the effects that the lab returns.
//!
//! A [`Screen`] is a sequence of [`Block`]s, normally one per command, grouped into [`Page`]s. All
//! three are copy-on-write. That keeps undo snapshots cheap, and lets the web app skip rendering
//! any page or block that hasn't changed.

use std::rc::Rc;

use dojo_base::{
    console::{Effect, Prompt, PromptKind},
    text::{Meaning, Span, Text, escape_bidi},
};
use serde::{Deserialize, Serialize};

use super::simulator_lines;

/// The approximate scrollback limit, in lines. Older blocks are dropped to stay within it, but the
/// newest block is always kept whole.
pub const SCREEN_LINES: usize = 40_000;

/// The maximum number of lines to keep when saving a screen. Undo also restores at most this many
/// lines of a cleared screen.
pub const SAVED_LINES: usize = 2_000;

/// The approximate size limit for a screen's scrollback text, in bytes.
const MAX_BYTES: usize = 4_000_000;

/// The maximum number of blocks in a [`Page`]. A block belongs to page number `id / PAGE_BLOCKS`.
pub const PAGE_BLOCKS: u64 = 64;

/// A block with more than this many lines counts as long.
///
/// Answering a prompt rerenders its whole block, so once a block is long, the next answer starts a
/// new one. Starting a block after a long one also trims the scrollback.
const LONG_BLOCK_LINES: usize = 200;

/// A batch of consecutive scrollback blocks (commands with their output). Each page is shared and
/// rendered as a unit, so that a long scrollback doesn't slow down updates.
pub type Page = Vec<Rc<Block>>;

/// A terminal's output and current prompt. The last line of output may be unfinished.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Screen {
    /// The scrollback in batches of blocks, oldest first. No batch is ever empty.
    #[serde(rename = "blocks", with = "saved_pages")]
    pages: Rc<Vec<Rc<Page>>>,
    next_id: u64,
    #[serde(rename = "is_cut", default, skip_serializing_if = "std::ops::Not::not")]
    truncated: bool,
    #[serde(skip)]
    prompt: Option<Prompt>,
}

/// A position in a [`Screen`]'s output, which undo can later rewind to.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ScreenPosition {
    /// The screen's next unused block ID when this position was recorded.
    pub next_id: u64,
    /// The number of lines in the screen's last block when this position was recorded.
    pub line_count: usize,
}

/// A command and its output, including any prompts and their answers.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Block {
    /// An ID that increases with each new block. IDs can be reused after an undo.
    pub id: u64,
    /// The block's lines, without line breaks. Output that ends with a newline leaves an empty last
    /// line.
    pub lines: Vec<Text>,
}

impl Block {
    /// Returns the lines to render, omitting the last one if it's empty.
    pub fn visible_lines(&self) -> &[Text] {
        match self.lines.split_last() {
            Some((last, rest)) if last.is_empty() => rest,
            _ => &self.lines,
        }
    }

    fn bytes(&self) -> usize {
        self.lines
            .iter()
            .flat_map(|line| &line.0)
            .map(|span| span.text.len())
            .sum()
    }

    /// Returns `true` if a full page of blocks this size would take up too much of the scrollback.
    fn is_large(&self) -> bool {
        self.lines.len() > LONG_BLOCK_LINES || self.bytes() > MAX_BYTES / PAGE_BLOCKS as usize
    }

    fn push(&mut self, text: &Text) {
        for Span { meaning, text } in &text.0 {
            let text = escape_bidi(text);
            let mut lines = text.split('\n');
            if let Some(first) = lines.next() {
                self.current_line().push(*meaning, first);
            }
            for line in lines {
                self.lines.push(Text::of(*meaning, line));
            }
        }
    }

    fn end_line(&mut self) {
        // Make sure that there's a line to end, even if the block is empty.
        self.current_line();
        self.lines.push(Text::default());
    }

    fn current_line(&mut self) -> &mut Text {
        if self.lines.is_empty() {
            self.lines.push(Text::default());
        }
        let last = self.lines.len() - 1;
        &mut self.lines[last]
    }
}

impl Screen {
    /// Returns the scrollback as pages (batches of blocks that render as a unit), oldest first.
    pub fn pages(&self) -> &[Rc<Page>] {
        &self.pages
    }

    /// Returns the scrollback's blocks (commands with their output), oldest first.
    pub fn blocks(&self) -> impl DoubleEndedIterator<Item = &Rc<Block>> {
        self.pages.iter().flat_map(|page| page.iter())
    }

    /// Returns `true` if nothing has been printed since the screen was created or cleared.
    pub fn is_empty(&self) -> bool {
        self.pages.is_empty()
    }

    /// Returns `true` if older output was dropped to stay within a size limit.
    pub fn is_truncated(&self) -> bool {
        self.truncated
    }

    /// Returns the newest block, or `None` if the screen is empty.
    pub fn last(&self) -> Option<&Rc<Block>> {
        self.pages.last()?.last()
    }

    /// Returns the current prompt, or `None` while a program is busy.
    pub fn prompt(&self) -> Option<&Prompt> {
        self.prompt.as_ref()
    }

    /// Returns any output after the last line break. That output shares a line with the prompt.
    pub fn partial_line(&self) -> Text {
        self.last()
            .and_then(|block| block.lines.last())
            .cloned()
            .unwrap_or_default()
    }

    /// Returns `true` if the block IDs are increasing and a new ID can still be allocated. Check
    /// this after loading a screen from saved data.
    pub fn is_valid(&self) -> bool {
        let ids_increase = self
            .blocks()
            .zip(self.blocks().skip(1))
            .all(|(block, next)| block.id < next.id);
        ids_increase
            && self.next_id < u64::MAX
            && self.last().is_none_or(|last| last.id < self.next_id)
    }

    /// Updates the screen for one effect. Effects that aren't terminal output, such as notices and
    /// coach notes, are ignored.
    pub fn apply(&mut self, effect: &Effect) {
        match effect {
            Effect::Typed { text, newline } => self.echo(text, *newline),
            Effect::Print(text) => self.current_block().push(text),
            Effect::Clear => {
                self.pages = Rc::default();
                self.truncated = false;
            }
            Effect::Prompt(prompt) => self.prompt = Some(prompt.clone()),
            Effect::WakeAt(_) | Effect::RunJob(_) | Effect::AwaitCode | Effect::Edit(_) => {
                self.prompt = None;
            }
            _ => {}
        }
    }

    /// Adds a message from the simulator on a line of its own, marked so that it can't be mistaken
    /// for a program's output.
    pub fn add_notice(&mut self, message: &str) {
        let block = self.current_block();
        let command = block.lines.first().into_iter().flat_map(|line| &line.0);
        let secrets: Vec<_> = command
            .filter(|span| span.meaning == Meaning::Secret)
            .map(|span| span.text.clone())
            .collect();
        if !block.current_line().is_empty() {
            block.end_line();
        }
        block.push(&simulator_lines::notice(message, &secrets));
    }

    /// Returns a copy that's safe to save, with secrets masked and at most `max_lines` lines.
    #[must_use]
    pub fn masked_tail(&self, max_lines: usize) -> Self {
        self.tail_with(max_lines, |block, first_line| {
            Rc::new(Block {
                id: block.id,
                lines: block.lines[first_line..].iter().map(Text::masked).collect(),
            })
        })
    }

    /// Returns a copy with at most the last `max_lines` lines, sharing blocks where possible.
    #[must_use]
    pub fn tail(&self, max_lines: usize) -> Self {
        self.tail_with(max_lines, |block, first_line| {
            if first_line == 0 {
                return Rc::clone(block);
            }
            Rc::new(Block {
                id: block.id,
                lines: block.lines[first_line..].to_vec(),
            })
        })
    }

    /// Builds a screen from at most the last `max_lines` lines. `copy` receives each retained block
    /// and the index of that block's first retained line.
    fn tail_with(&self, max_lines: usize, copy: impl Fn(&Rc<Block>, usize) -> Rc<Block>) -> Self {
        let mut remaining = max_lines;
        let mut blocks = Vec::new();
        let mut truncated = self.truncated;
        for block in self.blocks().rev() {
            let first_line = block.lines.len().saturating_sub(remaining);
            // Only the newest block can be truncated. Older ones are kept whole or dropped.
            let is_newest = blocks.is_empty();
            if remaining == 0 || (first_line > 0 && !is_newest) {
                truncated = true;
                break;
            }
            truncated |= first_line > 0;
            remaining -= block.lines.len() - first_line;
            blocks.push(copy(block, first_line));
        }

        blocks.reverse();
        Self {
            pages: pages_of(&blocks),
            next_id: self.next_id,
            truncated,
            prompt: None,
        }
    }

    /// Returns the position at the end of the output. Pass it to [`Screen::up_to`] to rewind later.
    pub fn end(&self) -> ScreenPosition {
        ScreenPosition {
            next_id: self.next_id,
            line_count: self.last().map_or(0, |block| block.lines.len()),
        }
    }

    /// Returns a copy that's rewound to a position from [`Screen::end`].
    ///
    /// Output that has since been dropped isn't restored. If the block at `position` has grown,
    /// it's truncated to its old length and its last line is cleared.
    #[must_use]
    pub fn up_to(&self, position: ScreenPosition) -> Self {
        let ScreenPosition {
            next_id,
            line_count,
        } = position;
        let mut pages: Vec<_> = self
            .pages
            .iter()
            .filter(|page| page[0].id < next_id)
            .cloned()
            .collect();

        // Check before each change, to avoid copying a page that can stay shared.
        if let Some(page) = pages.last_mut() {
            if page.iter().any(|block| block.id >= next_id) {
                Rc::make_mut(page).retain(|block| block.id < next_id);
            }
            if page
                .last()
                .is_some_and(|block| block.lines.len() > line_count)
            {
                let block = last_block_mut(page);
                block.lines.truncate(line_count.saturating_sub(1));
                block.lines.push(Text::default());
            }
        }

        Self {
            pages: Rc::new(pages),
            next_id: self.next_id.min(next_id),
            truncated: self.truncated,
            prompt: None,
        }
    }

    /// Returns `true` if this screen is a continuation of `earlier`, meaning that it still contains
    /// `earlier`'s last block. Every screen continues an empty one.
    pub fn continues(&self, earlier: &Self) -> bool {
        let Some(last) = earlier.last() else {
            return true;
        };
        // After an undo, a different command can reuse the ID, so compare the first line too.
        self.blocks()
            .any(|block| block.id == last.id && block.lines.first() == last.lines.first())
    }

    /// Removes and returns all of the blocks, leaving the prompt and the next block ID unchanged.
    pub fn take_blocks(&mut self) -> Vec<Rc<Block>> {
        let blocks = self.blocks().cloned().collect();
        self.pages = Rc::default();
        blocks
    }

    /// Inserts older blocks before the existing ones. Their IDs aren't checked.
    pub fn prepend_blocks(&mut self, mut blocks: Vec<Rc<Block>>) {
        blocks.extend(self.take_blocks());
        self.pages = pages_of(&blocks);
    }

    /// Appends the current prompt to the scrollback, followed by the input typed at it.
    fn echo(&mut self, input: &Text, newline: bool) {
        let Some(prompt) = self.prompt.take() else {
            // With no prompt showing, the input is a keypress that interrupted a program, such as
            // Ctrl-C.
            let block = self.current_block();
            block.push(input);
            block.end_line();
            return;
        };

        let should_split = self.last().is_some_and(|block| {
            block.lines.len() > LONG_BLOCK_LINES && block.lines.last().is_some_and(Text::is_empty)
        });
        if prompt.kind == PromptKind::Command || should_split {
            self.new_block();
        }
        // A single-key prompt and its answer aren't echoed.
        if prompt.kind == PromptKind::Key {
            return;
        }

        let block = self.current_block();
        block.push(&Text::of(Meaning::Prompt, prompt.text));
        block.push(input);
        if newline {
            block.end_line();
        }
    }

    fn new_block(&mut self) {
        let block = Rc::new(Block {
            id: self.next_id,
            lines: Vec::new(),
        });

        // Trimming scans the whole scrollback, so do it only at a new page or after a large block.
        let starts_page = self.next_id.is_multiple_of(PAGE_BLOCKS);
        if starts_page || self.last().is_some_and(|last| last.is_large()) {
            self.trim();
        }

        let pages = Rc::make_mut(&mut self.pages);
        match pages.last_mut() {
            Some(page) if !starts_page => Rc::make_mut(page).push(block),
            _ => pages.push(Rc::new(vec![block])),
        }
        self.next_id += 1;
    }

    fn current_block(&mut self) -> &mut Block {
        if self.pages.is_empty() {
            self.new_block();
        }
        let pages = Rc::make_mut(&mut self.pages);
        let last = pages.len() - 1;
        last_block_mut(&mut pages[last])
    }

    /// Drops the oldest blocks until the screen is within its limits, always keeping the newest.
    fn trim(&mut self) {
        let mut oldest_kept_id = self.last().map_or(0, |block| block.id);
        let mut lines = 0;
        let mut bytes = 0;
        for block in self.blocks().rev() {
            lines += block.lines.len();
            bytes += block.bytes();
            if lines > SCREEN_LINES || bytes > MAX_BYTES {
                break;
            }
            oldest_kept_id = block.id;
        }

        if self
            .blocks()
            .next()
            .is_some_and(|oldest| oldest.id < oldest_kept_id)
        {
            self.truncated = true;
            let pages = Rc::make_mut(&mut self.pages);
            pages.retain(|page| page.iter().any(|block| block.id >= oldest_kept_id));
            Rc::make_mut(&mut pages[0]).retain(|block| block.id >= oldest_kept_id);
        }
    }
}

/// Serializes the pages as one flat list of blocks.
mod saved_pages {
    use std::rc::Rc;

    use serde::{Deserialize, Deserializer, Serializer};

    use super::{Block, Page, pages_of};

    pub(super) fn serialize<S: Serializer>(
        pages: &Rc<Vec<Rc<Page>>>,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(pages.iter().flat_map(|page| page.iter()))
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<Rc<Vec<Rc<Page>>>, D::Error> {
        Vec::<Rc<Block>>::deserialize(deserializer).map(|blocks| pages_of(&blocks))
    }
}

fn pages_of(blocks: &[Rc<Block>]) -> Rc<Vec<Rc<Page>>> {
    let pages = blocks.chunk_by(|a, b| a.id / PAGE_BLOCKS == b.id / PAGE_BLOCKS);
    Rc::new(pages.map(|page| Rc::new(page.to_vec())).collect())
}

fn last_block_mut(page: &mut Rc<Page>) -> &mut Block {
    let page = Rc::make_mut(page);
    let last = page.len() - 1;
    Rc::make_mut(&mut page[last])
}

#[cfg(test)]
mod tests {
    use dojo_base::saved;

    use super::*;

    fn plain(screen: &Screen) -> Vec<Vec<String>> {
        let lines = |block: &Rc<Block>| block.visible_lines().iter().map(Text::plain).collect();
        screen.blocks().map(lines).collect()
    }

    fn output(text: &str) -> Effect {
        Effect::Print(Text::of(Meaning::Output, text))
    }

    fn typed(text: &str, newline: bool) -> Effect {
        Effect::Typed {
            text: Text::of(Meaning::Typed, text),
            newline,
        }
    }

    fn run_command(screen: &mut Screen, text: &str) {
        for effect in [
            Effect::Prompt(Prompt::command("$ ")),
            typed("x", true),
            output(text),
        ] {
            screen.apply(&effect);
        }
    }

    fn line_count(screen: &Screen) -> usize {
        screen.blocks().map(|block| block.lines.len()).sum()
    }

    #[test]
    fn prompt_answers_stay_in_their_command_block() {
        let mut screen = Screen::default();
        for effect in [
            output("welcome\n"),
            Effect::Prompt(Prompt::command("$ ")),
            typed("change", true),
            output("\nbox\n\n"),
            Effect::Prompt(Prompt::answer("sure?")),
            typed("y", true),
            output("done\n"),
            Effect::Prompt(Prompt::command("$ ")),
        ] {
            screen.apply(&effect);
        }
        assert_eq!(
            plain(&screen),
            [
                vec!["welcome"],
                vec!["$ change", "", "box", "", "sure?y", "done"]
            ]
        );
        assert_eq!(screen.prompt(), Some(&Prompt::command("$ ")));
    }

    #[test]
    fn ctrl_c_appears_after_a_busy_programs_output() {
        let mut screen = Screen::default();
        for effect in [
            Effect::Prompt(Prompt::command("$ ")),
            typed("search", true),
            output("..."),
            typed("^C", true),
        ] {
            screen.apply(&effect);
        }
        assert_eq!(plain(&screen), [vec!["$ search", "...^C"]]);
    }

    #[test]
    fn hidden_input_shows_only_its_prompt() {
        let mut screen = Screen::default();
        for effect in [
            Effect::Prompt(Prompt::hidden("Enter password: ")),
            Effect::Typed {
                text: Text::default(),
                newline: false,
            },
            output("\n\nloginHSM success\n"),
        ] {
            screen.apply(&effect);
        }
        assert_eq!(
            plain(&screen),
            [vec!["Enter password: ", "", "loginHSM success"]]
        );
    }

    #[test]
    fn masked_tail_hides_secrets_and_limits_lines() {
        let mut screen = Screen::default();
        for number in 0..10 {
            screen.apply(&Effect::Prompt(Prompt::command("$ ")));
            let text =
                Text::of(Meaning::Typed, format!("{number} ")).with(Meaning::Secret, "hunter2");
            screen.apply(&Effect::Typed {
                text,
                newline: true,
            });
        }
        let tail = screen.masked_tail(6);
        assert_eq!(
            plain(&tail),
            [["$ 7 ********"], ["$ 8 ********"], ["$ 9 ********"]]
        );
        assert!(!saved::write(&tail).contains("hunter2"));
    }

    #[test]
    fn a_notice_has_its_own_lines_and_masks_the_commands_password() {
        let mut screen = Screen::default();
        screen.apply(&Effect::Prompt(Prompt::command("$ ")));
        let text = Text::of(Meaning::Typed, "login ").with(Meaning::Secret, "hunter2");
        let newline = true;
        screen.apply(&Effect::Typed { text, newline });
        screen.apply(&output("[Simulator] partial"));
        screen.add_notice("No hunter2 here.\nNothing ran.");

        let saved = screen.masked_tail(SAVED_LINES);
        let lines = saved.last().unwrap().visible_lines();
        let notices = lines.iter().filter(|line| simulator_lines::is_notice(line));
        assert_eq!(
            notices.map(Text::plain).collect::<Vec<_>>(),
            ["[Simulator] No ******** here.", "[Simulator] Nothing ran."]
        );
    }

    #[test]
    fn up_to_removes_later_output() {
        let mut screen = Screen::default();
        for effect in [
            output("welcome\n"),
            Effect::Prompt(Prompt::command("$ ")),
            typed("one", true),
            output("box\n"),
        ] {
            screen.apply(&effect);
        }
        let snapshot = screen.clone();
        let before_answer = screen.end();

        for effect in [
            Effect::Prompt(Prompt::answer("sure?")),
            typed("^C", true),
            output("gone\n"),
        ] {
            screen.apply(&effect);
        }
        let after_answer = screen.end();

        for effect in [Effect::Prompt(Prompt::command("$ ")), typed("two", true)] {
            screen.apply(&effect);
        }

        assert_eq!(plain(&screen.up_to(before_answer)), plain(&snapshot));
        assert_eq!(
            plain(&screen.up_to(after_answer)),
            [vec!["welcome"], vec!["$ one", "box", "sure?^C", "gone"]]
        );
        assert_eq!(
            plain(&screen.up_to(ScreenPosition {
                next_id: u64::MAX,
                line_count: usize::MAX
            })),
            plain(&screen)
        );
        assert!(screen.up_to(before_answer).is_valid());
        assert!(screen.up_to(ScreenPosition::default()).is_empty());
    }

    #[test]
    fn out_of_order_block_ids_are_invalid() {
        let mut screen = Screen::default();
        assert!(screen.is_valid());
        screen.apply(&output("one\n"));
        run_command(&mut screen, "");
        assert!(screen.is_valid());
        assert!(screen.masked_tail(1).is_valid());

        let too_low = Screen {
            next_id: 1,
            ..screen.clone()
        };
        assert!(!too_low.is_valid());

        let mut blocks = screen.take_blocks();
        blocks.reverse();
        screen.prepend_blocks(blocks);
        assert!(!screen.is_valid());
    }

    #[test]
    fn masked_tail_keeps_the_end_of_an_oversized_block() {
        let mut screen = Screen::default();
        screen.apply(&output("1\n2\n3\n4\n"));
        assert_eq!(plain(&screen.masked_tail(3)), [["3", "4"]]);
        assert_eq!(plain(&screen.masked_tail(0)), Vec::<Vec<String>>::new());
    }

    #[test]
    fn scrollback_is_limited_in_lines_and_bytes() {
        let wide = "x".repeat(MAX_BYTES / 1_000) + "\n";
        let long = "row\n".repeat(SCREEN_LINES / 4);
        for text in ["row\n", &long, &wide, &wide.repeat(30)] {
            let mut screen = Screen::default();
            let mut printed = 0;
            while printed < SCREEN_LINES * 3 / 2 {
                run_command(&mut screen, text);
                // Count a long line as several lines, so that the loop also stops soon after the
                // output exceeds `MAX_BYTES`.
                let bytes_as_lines = text.len() * SCREEN_LINES / MAX_BYTES;
                printed += text.lines().count() + bytes_as_lines + 1;
            }

            // Trimming happens only at a new page or after a large block, so allow some slack.
            let bytes: usize = screen.blocks().map(|block| block.bytes()).sum();
            assert!(
                line_count(&screen)
                    <= SCREEN_LINES * 5 / 4 + LONG_BLOCK_LINES * PAGE_BLOCKS as usize
            );
            assert!(bytes <= MAX_BYTES * 2 + text.len(), "{bytes}");
            assert!(screen.is_truncated());
            assert!(screen.is_valid());

            screen.apply(&Effect::Clear);
            assert!(!screen.is_truncated());
            assert!(screen.is_empty());
        }
    }

    #[test]
    fn trimming_keeps_the_newest_block_whole() {
        let mut screen = Screen::default();
        run_command(&mut screen, "early\n");
        for _ in 0..3 {
            run_command(&mut screen, &"row\n".repeat(SCREEN_LINES * 2));
        }
        run_command(&mut screen, "late\n");
        // Only the last two commands' blocks remain. Besides its output, each block has a command
        // line and an empty last line.
        assert_eq!(line_count(&screen), SCREEN_LINES * 2 + 2 + 3);
        assert_eq!(screen.blocks().count(), 2);
    }

    #[test]
    fn repeated_prompts_are_split_across_blocks() {
        let mut screen = Screen::default();
        run_command(&mut screen, "");
        for _ in 0..LONG_BLOCK_LINES * 5 {
            for effect in [Effect::Prompt(Prompt::answer("sure?")), typed("what", true)] {
                screen.apply(&effect);
            }
        }
        let longest = screen.blocks().map(|block| block.lines.len()).max();
        assert_eq!(longest, Some(LONG_BLOCK_LINES + 1));
        assert_eq!(plain(&screen).concat().len(), LONG_BLOCK_LINES * 5 + 1);
    }

    #[test]
    fn new_output_copies_only_the_last_page() {
        let mut screen = Screen::default();
        for _ in 0..PAGE_BLOCKS * 5 / 2 {
            run_command(&mut screen, "row\n");
        }
        let before = screen.clone();
        run_command(&mut screen, "row\n");
        let earlier = screen.up_to(before.end());
        for later in [&screen, &earlier] {
            let shared = before
                .pages()
                .iter()
                .zip(later.pages())
                .map(|(old, new)| Rc::ptr_eq(old, new));
            assert_eq!(shared.collect::<Vec<_>>(), [true, true, false]);
        }
        assert_eq!(plain(&earlier), plain(&before));
    }
}
