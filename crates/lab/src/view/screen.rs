//! The screen of a terminal: a block for each command, with its prompt, its line, its output, and the answers to its
//! own prompts.

use std::rc::Rc;

use dojo_base::{
    console::{Effect, Prompt, PromptKind},
    text::{Meaning, Span, Text, undirected},
};
use serde::{Deserialize, Serialize};

/// Lines that a screen keeps. Older blocks are dropped; the latest one always stays.
pub const SCREEN_LINES: usize = 40_000;

/// Lines of a screen that are saved, and that an undo brings back after a clear.
pub const SAVED_LINES: usize = 2_000;

/// Bytes of text that a screen keeps.
const BYTES_MAX: usize = 4_000_000;

/// Blocks whose numbers, divided by this, are equal belong to one page.
pub const PAGE_BLOCKS: u64 = 64;

/// Lines from which a block is long: the next answer begins another one, because a block is drawn anew with every
/// answer.
const LINES_LONG: usize = 200;

/// A run of blocks. It is shared and drawn as one, so that a long scrollback costs no more than a short one.
pub type Page = Vec<Rc<Block>>;

/// The content of a screen. The last line of the last block may be incomplete.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Screen {
    /// No page is empty. The saved form is one list of blocks.
    #[serde(rename = "blocks", with = "saved_pages")]
    pages: Rc<Vec<Rc<Page>>>,
    next_id: u64,
    /// Earlier output was dropped.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_cut: bool,
    #[serde(skip)]
    prompt: Option<Prompt>,
}

mod saved_pages {
    use std::rc::Rc;

    use serde::{Deserialize, Deserializer, Serializer};

    use super::{Block, Page, pages_of};

    pub fn serialize<S: Serializer>(
        pages: &Rc<Vec<Rc<Page>>>,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(pages.iter().flat_map(|page| page.iter()))
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<Rc<Vec<Rc<Page>>>, D::Error> {
        Vec::<Rc<Block>>::deserialize(deserializer).map(|blocks| pages_of(&blocks))
    }
}

fn pages_of(blocks: &[Rc<Block>]) -> Rc<Vec<Rc<Page>>> {
    let pages = blocks.chunk_by(|one, other| one.id / PAGE_BLOCKS == other.id / PAGE_BLOCKS);
    Rc::new(pages.map(|page| Rc::new(page.to_vec())).collect())
}

/// A command with its output. Shared until it changes, so that a complete block is drawn once.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Block {
    /// Its number, which rises from block to block.
    pub id: u64,
    /// The lines. The last one is empty unless output ended within a line.
    pub lines: Vec<Text>,
}

impl Block {
    /// Returns the lines to draw: all but an empty last one.
    pub fn shown(&self) -> &[Text] {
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

    /// Returns true if a page of such blocks would be too large.
    fn is_large(&self) -> bool {
        self.lines.len() > LINES_LONG || self.bytes() > BYTES_MAX / PAGE_BLOCKS as usize
    }

    fn push(&mut self, text: &Text) {
        for Span { meaning, text } in &text.0 {
            let text = undirected(text);
            let mut parts = text.split('\n');
            if let Some(first) = parts.next() {
                self.last().push(*meaning, first);
            }
            for part in parts {
                self.lines.push(Text::of(*meaning, part));
            }
        }
    }

    fn end_line(&mut self) {
        self.last();
        self.lines.push(Text::default());
    }

    fn last(&mut self) -> &mut Text {
        if self.lines.is_empty() {
            self.lines.push(Text::default());
        }
        let last = self.lines.len() - 1;
        &mut self.lines[last]
    }
}

impl Screen {
    /// Returns the pages, oldest first.
    pub fn pages(&self) -> &[Rc<Page>] {
        &self.pages
    }

    /// Returns the blocks, oldest first.
    pub fn blocks(&self) -> impl DoubleEndedIterator<Item = &Rc<Block>> {
        self.pages.iter().flat_map(|page| page.iter())
    }

    /// Returns true if nothing has been printed since the last clear.
    pub fn is_empty(&self) -> bool {
        self.pages.is_empty()
    }

    /// Returns true if earlier output was dropped.
    pub fn is_cut(&self) -> bool {
        self.is_cut
    }

    /// Returns the last block.
    pub fn last(&self) -> Option<&Rc<Block>> {
        self.pages.last()?.last()
    }

    /// Returns the prompt; `None` while a program is busy.
    pub fn prompt(&self) -> Option<&Prompt> {
        self.prompt.as_ref()
    }

    /// Returns the output in front of the prompt on its line, which a program printed without a line break.
    pub fn open_line(&self) -> Text {
        self.last()
            .and_then(|block| block.lines.last())
            .cloned()
            .unwrap_or_default()
    }

    /// Returns true if it has a secret or a mask in place of one.
    pub fn has_secrets(&self) -> bool {
        let secret = |line: &Text| line.0.iter().any(|span| span.meaning == Meaning::Secret);
        self.blocks().any(|block| block.lines.iter().any(secret))
    }

    /// Returns true if the numbers of the blocks rise and leave room for the next one. A screen from a file may violate
    /// this.
    pub fn is_sound(&self) -> bool {
        let rises = self
            .blocks()
            .zip(self.blocks().skip(1))
            .all(|(one, next)| one.id < next.id);
        rises && self.next_id < u64::MAX && self.last().is_none_or(|last| last.id < self.next_id)
    }

    /// Applies an effect. Notices, notes and requests do not change the screen.
    pub fn apply(&mut self, effect: &Effect) {
        match effect {
            Effect::Typed { text, newline } => self.typed(text, *newline),
            Effect::Print(text) => self.open_block().push(text),
            Effect::Clear => (self.pages, self.is_cut) = (Rc::default(), false),
            Effect::Prompt(prompt) => self.prompt = Some(prompt.clone()),
            Effect::WakeAt(_) | Effect::RunJob(_) | Effect::AwaitCode | Effect::Edit(_) => {
                self.prompt = None
            }
            _ => {}
        }
    }

    /// Returns the screen for saving: with masked secrets, and at most `lines_max` lines.
    #[must_use]
    pub fn masked_tail(&self, lines_max: usize) -> Self {
        let masked = |lines: &[Text]| lines.iter().map(Text::masked).collect();
        self.tail_with(lines_max, |block, from| {
            Rc::new(Block {
                id: block.id,
                lines: masked(&block.lines[from..]),
            })
        })
    }

    /// Returns the screen with at most `lines_max` lines. It shares their blocks.
    #[must_use]
    pub fn tail(&self, lines_max: usize) -> Self {
        self.tail_with(lines_max, |block, from| match from {
            0 => block.clone(),
            from => Rc::new(Block {
                id: block.id,
                lines: block.lines[from..].to_vec(),
            }),
        })
    }

    /// Returns the last lines; `copy` returns a block from one of its lines on.
    fn tail_with(&self, lines_max: usize, copy: impl Fn(&Rc<Block>, usize) -> Rc<Block>) -> Self {
        let mut room = lines_max;
        let (mut blocks, mut is_cut) = (Vec::new(), self.is_cut);
        for block in self.blocks().rev() {
            let from = block.lines.len().saturating_sub(room);
            is_cut |= room == 0 || from > 0;
            // Only the newest block may be cut. Others are kept whole or dropped.
            if room == 0 || (from > 0 && !blocks.is_empty()) {
                break;
            }
            room -= block.lines.len() - from;
            blocks.push(copy(block, from));
        }
        blocks.reverse();
        Self {
            pages: pages_of(&blocks),
            next_id: self.next_id,
            is_cut,
            prompt: None,
        }
    }

    /// Returns where it ends: the number of the next block, and the number of lines of the last one.
    pub fn end(&self) -> [usize; 2] {
        // A screen never has so many blocks that the number does not fit.
        [
            self.next_id as usize,
            self.last().map_or(0, |block| block.lines.len()),
        ]
    }

    /// Returns the screen as it was when it ended there, without what was dropped since. What ended within a line then
    /// is left out.
    #[must_use]
    pub fn up_to(&self, [next_id, lines]: [usize; 2]) -> Self {
        let next_id = next_id as u64;
        let mut pages: Vec<_> = self
            .pages
            .iter()
            .filter(|page| page[0].id < next_id)
            .cloned()
            .collect();
        if let Some(last) = pages.last_mut() {
            if last.iter().any(|block| block.id >= next_id) {
                Rc::make_mut(last).retain(|block| block.id < next_id);
            }
            if last.last().is_some_and(|block| block.lines.len() > lines) {
                let last = last_mut(last);
                last.lines.truncate(lines.saturating_sub(1));
                last.lines.push(Text::default());
            }
        }
        Self {
            pages: Rc::new(pages),
            next_id: self.next_id.min(next_id),
            is_cut: self.is_cut,
            prompt: None,
        }
    }

    /// Returns true if it has the end of an earlier screen.
    pub fn continues(&self, earlier: &Self) -> bool {
        // After an undo, another command may have the same number.
        let is_same = |one: &Block, other: &Block| {
            one.id == other.id && one.lines.first() == other.lines.first()
        };
        earlier
            .last()
            .is_none_or(|last| self.blocks().any(|block| is_same(block, last)))
    }

    /// Removes the blocks, and returns them.
    pub fn take_blocks(&mut self) -> Vec<Rc<Block>> {
        let blocks = self.blocks().cloned().collect();
        self.pages = Rc::default();
        blocks
    }

    /// Puts blocks in front of the others.
    pub fn put_front(&mut self, mut front: Vec<Rc<Block>>) {
        front.extend(self.take_blocks());
        self.pages = pages_of(&front);
    }

    fn typed(&mut self, text: &Text, newline: bool) {
        let Some(prompt) = self.prompt.take() else {
            return self.interrupted(text);
        };
        let is_long = |last: &Rc<Block>| {
            last.lines.len() > LINES_LONG && last.lines.last().is_some_and(Text::is_empty)
        };
        if prompt.kind == PromptKind::Command || self.last().is_some_and(is_long) {
            self.new_block();
        }
        if prompt.kind == PromptKind::Key {
            return;
        }
        let block = self.open_block();
        block.push(&Text::of(Meaning::Prompt, prompt.text));
        block.push(text);
        if newline {
            block.end_line();
        }
    }

    /// Shows the key that has interrupted a program at work.
    fn interrupted(&mut self, key: &Text) {
        let block = self.open_block();
        block.push(key);
        block.end_line();
    }

    fn new_block(&mut self) {
        let block = Rc::new(Block {
            id: self.next_id,
            lines: Vec::new(),
        });
        let begins_page = self.next_id.is_multiple_of(PAGE_BLOCKS);
        // To count all lines at every command would cost more than the command.
        if begins_page || self.last().is_some_and(|last| last.is_large()) {
            self.trim();
        }
        let pages = Rc::make_mut(&mut self.pages);
        match pages.last_mut() {
            Some(page) if !begins_page => Rc::make_mut(page).push(block),
            _ => pages.push(Rc::new(vec![block])),
        }
        self.next_id += 1;
    }

    fn open_block(&mut self) -> &mut Block {
        if self.pages.is_empty() {
            self.new_block();
        }
        let pages = Rc::make_mut(&mut self.pages);
        let last = pages.len() - 1;
        last_mut(&mut pages[last])
    }

    /// Drops the oldest blocks of a screen that has grown too large.
    fn trim(&mut self) {
        let (mut lines, mut bytes) = (SCREEN_LINES, BYTES_MAX);
        let fits = |block: &&Rc<Block>| {
            let room = (
                lines.checked_sub(block.lines.len()),
                bytes.checked_sub(block.bytes()),
            );
            (lines, bytes) = (room.0.unwrap_or(0), room.1.unwrap_or(0));
            room.0.is_some() && room.1.is_some()
        };
        let first = self
            .blocks()
            .rev()
            .take_while(fits)
            .last()
            .or(self.last())
            .map_or(0, |block| block.id);
        if self.blocks().next().is_some_and(|oldest| oldest.id < first) {
            self.is_cut = true;
            let pages = Rc::make_mut(&mut self.pages);
            pages.retain(|page| page.iter().any(|block| block.id >= first));
            Rc::make_mut(&mut pages[0]).retain(|block| block.id >= first);
        }
    }
}

fn last_mut(page: &mut Rc<Page>) -> &mut Block {
    let page = Rc::make_mut(page);
    let last = page.len() - 1;
    Rc::make_mut(&mut page[last])
}

#[cfg(test)]
mod tests {
    use dojo_base::saved;

    use super::*;

    fn plain(screen: &Screen) -> Vec<Vec<String>> {
        let lines = |block: &Rc<Block>| block.shown().iter().map(Text::plain).collect();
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

    #[test]
    fn answers_belong_to_the_block_of_their_command() {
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
    fn ctrl_c_is_shown_behind_the_output_of_a_program_at_work() {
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
    fn a_hidden_entry_leaves_its_prompt_and_nothing_of_the_entry() {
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
    fn what_is_saved_is_masked_and_short() {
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
    fn an_earlier_end_leaves_out_what_came_later() {
        let mut screen = Screen::default();
        for effect in [
            output("welcome\n"),
            Effect::Prompt(Prompt::command("$ ")),
            typed("one", true),
            output("box\n"),
        ] {
            screen.apply(&effect);
        }
        let (one, then) = (screen.clone(), screen.end());
        for effect in [
            Effect::Prompt(Prompt::answer("sure?")),
            typed("^C", true),
            output("gone\n"),
        ] {
            screen.apply(&effect);
        }
        let within = screen.end();
        for effect in [Effect::Prompt(Prompt::command("$ ")), typed("two", true)] {
            screen.apply(&effect);
        }
        assert_eq!(plain(&screen.up_to(then)), plain(&one));
        assert_eq!(
            plain(&screen.up_to(within)),
            [vec!["welcome"], vec!["$ one", "box", "sure?^C", "gone"]]
        );
        assert_eq!(
            plain(&screen.up_to([usize::MAX, usize::MAX])),
            plain(&screen)
        );
        assert!(screen.up_to(then).is_sound() && screen.up_to([0, 0]).is_empty());
    }

    #[test]
    fn a_screen_whose_blocks_are_out_of_order_is_not_sound() {
        let mut screen = Screen::default();
        assert!(screen.is_sound());
        screen.apply(&output("one\n"));
        run(&mut screen, "");
        assert!(screen.is_sound() && screen.masked_tail(1).is_sound());
        let too_low = Screen {
            next_id: 1,
            ..screen.clone()
        };
        assert!(!too_low.is_sound());
        let mut blocks = screen.take_blocks();
        blocks.reverse();
        screen.put_front(blocks);
        assert!(!screen.is_sound());
    }

    #[test]
    fn the_end_of_a_block_that_is_too_long_is_saved() {
        let mut screen = Screen::default();
        screen.apply(&output("1\n2\n3\n4\n"));
        assert_eq!(plain(&screen.masked_tail(3)), [["3", "4"]]);
        assert_eq!(plain(&screen.masked_tail(0)), Vec::<Vec<String>>::new());
    }

    /// Enters a command that prints this.
    fn run(screen: &mut Screen, text: &str) {
        for effect in [
            Effect::Prompt(Prompt::command("$ ")),
            typed("x", true),
            output(text),
        ] {
            screen.apply(&effect);
        }
    }

    fn lines(screen: &Screen) -> usize {
        screen.blocks().map(|block| block.lines.len()).sum()
    }

    #[test]
    fn a_screen_keeps_a_bounded_number_of_lines_and_bytes() {
        let wide = "x".repeat(BYTES_MAX / 1_000) + "\n";
        let long = "row\n".repeat(SCREEN_LINES / 4);
        for text in ["row\n", &long, &wide, &wide.repeat(30)] {
            let (mut screen, mut printed) = (Screen::default(), 0);
            while printed < SCREEN_LINES * 3 / 2 {
                run(&mut screen, text);
                printed += text.lines().count() + text.len() * SCREEN_LINES / BYTES_MAX + 1;
            }
            // It is trimmed when the next page begins, or after a large command.
            let bytes: usize = screen.blocks().map(|block| block.bytes()).sum();
            assert!(lines(&screen) <= SCREEN_LINES * 5 / 4 + LINES_LONG * PAGE_BLOCKS as usize);
            assert!(bytes <= BYTES_MAX * 2 + text.len(), "{bytes}");
            assert!(screen.is_cut() && screen.is_sound());
            screen.apply(&Effect::Clear);
            assert!(!screen.is_cut() && screen.is_empty());
        }
    }

    #[test]
    fn the_latest_output_stays_whole() {
        let mut screen = Screen::default();
        run(&mut screen, "early\n");
        for _ in 0..3 {
            run(&mut screen, &"row\n".repeat(SCREEN_LINES * 2));
        }
        run(&mut screen, "late\n");
        assert_eq!(
            (lines(&screen), screen.blocks().count()),
            (SCREEN_LINES * 2 + 2 + 3, 2)
        );
    }

    #[test]
    fn a_question_that_is_answered_again_and_again_does_not_make_one_endless_block() {
        let mut screen = Screen::default();
        run(&mut screen, "");
        for _ in 0..LINES_LONG * 5 {
            for effect in [Effect::Prompt(Prompt::answer("sure?")), typed("what", true)] {
                screen.apply(&effect);
            }
        }
        let longest = screen.blocks().map(|block| block.lines.len()).max();
        assert_eq!(longest, Some(LINES_LONG + 1));
        assert_eq!(plain(&screen).concat().len(), LINES_LONG * 5 + 1);
    }

    #[test]
    fn a_change_copies_one_page() {
        let mut screen = Screen::default();
        (0..PAGE_BLOCKS * 5 / 2).for_each(|_| run(&mut screen, "row\n"));
        let before = screen.clone();
        run(&mut screen, "row\n");
        let earlier = screen.up_to(before.end());
        for later in [&screen, &earlier] {
            let shared = before
                .pages()
                .iter()
                .zip(later.pages())
                .map(|(one, other)| Rc::ptr_eq(one, other));
            assert_eq!(shared.collect::<Vec<_>>(), [true, true, false]);
        }
        assert_eq!(plain(&earlier), plain(&before));
    }
}
