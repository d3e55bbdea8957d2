//! Finds where in the runbook a recorded command is written.

use std::rc::Rc;

use dojo_base::record::{Kind, ROOT};
use dojo_lab::ReplayRunner;
use dojo_world::Tool;

use super::{StepRun, tree::Tree};
use crate::{Source, invocation::Invocation};

/// How far past a tool's command to look for a line of its input.
const DOCUMENT_LINES_MAX: usize = 200;

/// A statement as the runbook has it, which can define functions for later ones.
#[derive(Clone, Debug, Default)]
pub(super) struct Written {
    /// The statement's first line in the runbook.
    pub line: usize,
    pub lines: Rc<[String]>,
}

impl Written {
    pub(super) fn new<'a>(line: usize, lines: impl Iterator<Item = &'a str>) -> Self {
        Self {
            line,
            lines: lines.map(str::to_owned).collect(),
        }
    }

    /// Returns the line and text of the command that includes the line at `offset`.
    fn command_at(&self, offset: usize) -> Option<(usize, String)> {
        let continues = |line: &&String| regex!(r"(\\|\||&&)$").is_match(line.trim_end());
        let earlier = self.lines.get(..offset)?.iter().rev();
        let start = offset - earlier.take_while(continues).count();
        let count = 1 + self.lines[start..].iter().take_while(continues).count();
        let text = self.lines.get(start..start + count)?.join("\n");
        Some((self.line + start, text.trim_start().to_owned()))
    }

    /// Finds the line of a here-document, starting at `offset`, that a tool read as `call`.
    fn find_input(&self, offset: usize, call: &Invocation) -> Option<(usize, String)> {
        let lines = self.lines.iter().enumerate().skip(offset + 1);
        let (offset, text) = lines.take(DOCUMENT_LINES_MAX).find(|(_, line)| {
            let mut pairs = line.split_whitespace().zip(&call.words);
            !line.trim().is_empty()
                && pairs.all(|(written, read)| {
                    written == read || written.contains(['$', '<', '{', '\'', '"'])
                })
        })?;
        Some((self.line + offset, text.trim().to_owned()))
    }
}

/// What a result is reported about: one command that ran, or a statement that didn't.
#[derive(Clone, Debug, Default)]
pub(super) struct Site {
    pub line: usize,
    /// The command as the runbook has it.
    pub written: String,
    pub output: String,
    pub calls: Vec<Invocation>,
    /// The HSM tool whose prompt the command is for.
    pub tool: Option<Tool>,
    pub is_cloudhsm: bool,
    /// Whether `calls` are known to be commands, so that a misspelling in them is a mistake.
    pub is_certain: bool,
    /// Whether the arguments are free of variables, which could have other values on a real machine.
    pub is_literal: bool,
}

/// Returns `true` for a command that leaves an HSM tool at its prompt.
pub(super) fn opens_tool(call: &Invocation) -> bool {
    call.started_tool()
        .is_some_and(|tool| tool != Tool::Cli || call.has("interactive"))
}

impl<R: ReplayRunner> StepRun<'_, R> {
    /// Describes the current statement as a whole.
    pub(super) fn statement(&self) -> Site {
        let preview = &self.trace.preview;
        Site {
            line: self.trace.line,
            written: self.trace.source.lines.join("\n"),
            output: self.trace.output.clone(),
            calls: preview.iter().map(|call| call.invocation.clone()).collect(),
            tool: self.tool,
            is_cloudhsm: self.tool.is_some() || preview.iter().any(|call| call.is_cloudhsm()),
            is_certain: preview.iter().all(|call| call.is_literal),
            is_literal: true,
        }
    }

    /// Returns the text that the command at `index` is part of, if the runbook has it.
    pub(super) fn source_of(&self, tree: &Tree, index: usize) -> Option<&Written> {
        tree[index].line?;
        match &tree[index].function {
            Some(name) => self.state.functions.get(name),
            None => Some(&self.trace.source),
        }
    }

    /// Returns the call to a short function such as `die` if `index` is its `exit`, or else `index`.
    pub(super) fn caller_of_helper(&self, tree: &Tree, index: usize) -> usize {
        const LINES_MAX: usize = 5;
        let parent = tree[index].parent;
        let is_short = |source: &Written| source.lines.len() <= LINES_MAX;
        let is_helper = tree.calls[index].program() == "exit"
            && tree[parent].kind == Kind::Call
            && self.source_of(tree, index).is_some_and(is_short);
        if is_helper { parent } else { index }
    }

    pub(super) fn site(&self, tree: &Tree, index: usize) -> Site {
        // A PowerShell cmdlet's arguments aren't recorded.
        if index == ROOT || (tree[index].words == ["cmdlet"] && tree.has_failed(index)) {
            return self.statement();
        }
        let (command, call) = (&tree[index], &tree.calls[index]);
        let place = tree.lineage(index).find_map(|at| {
            // A function that passes on its arguments is less helpful than the line that calls it.
            let source = self
                .source_of(tree, at)
                .filter(|_| !tree[at].source.contains("$@"))?;
            let first = if self.state.read_as == Source::BashScript {
                source.line
            } else {
                1
            };
            let offset = tree[at].line?.checked_sub(first)?;
            let (line, text) = source.command_at(offset)?;
            Some(match command.kind {
                Kind::ToolLine => source
                    .find_input(offset, call)
                    .unwrap_or((line, command.source.clone())),
                _ => (line, text),
            })
        });
        let (line, written) =
            place.unwrap_or_else(|| (self.trace.line, self.trace.source.lines.join("\n")));
        let adds_words =
            |at: usize| tree[at].source.contains('$') || tree.calls[at].program() == "xargs";
        let is_literal = !tree.lineage(index).any(adds_words)
            && (command.kind != Kind::ToolLine || self.state.source.contains(&command.source));
        Site {
            line,
            written,
            output: command.output.clone(),
            calls: vec![call.clone()],
            tool: tree.tool(index),
            is_cloudhsm: tree.is_cloudhsm(index),
            is_certain: true,
            is_literal,
        }
    }
}
