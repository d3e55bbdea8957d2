//! The grammar of bash: turns lines into a [`Script`].
//!
//! The crate `brush-parser` reads the text. What it gives is a tree; a shell has to stop in the middle of a loop, be
//! saved there, and go on. So the tree becomes a list of steps with jumps, and a shell needs no more than the number of
//! its next step.

use std::{borrow::Cow, rc::Rc};

use brush_parser::{
    ParseError, ParserOptions, Token,
    ast::{
        AndOr, Assignment, AssignmentName, AssignmentValue, CaseItemPostAction, Command as Tree,
        CommandPrefixOrSuffixItem as Item, CompoundCommand, CompoundList, ElseClause,
        ExtendedTestExpr, IoFileRedirectKind, IoFileRedirectTarget, IoRedirect, Pipeline,
        SeparatorOperator, SimpleCommand, WhileOrUntilClauseCommand, Word,
    },
    parse_tokens, tokenize_str,
};
use serde::{Deserialize, Serialize};

/// Levels to which groups, pipes and functions may be nested.
const DEPTH_MAX: usize = 16;

/// Brackets and commands that may be open at the same time. The parser calls itself for each.
const OPEN_MAX: usize = 40;

/// Opening brackets that may follow each other. The parser takes twice as long with each more, because two of them may
/// begin a calculation.
const BRACKETS_MAX: usize = 8;

const TOO_DEEP: Problem = Problem::Unsupported("commands nested this deeply");

/// Steps in their order. It is shared, because loops and functions use it again and again.
pub type Script = Rc<[Step]>;

/// A step of a script.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Step {
    /// Carries out a simple command.
    Command(CommandStep),
    /// Runs scripts side by side. The output of each is the input of the next one.
    Pipeline(Vec<Script>),
    /// Runs a script in a shell of its own.
    Subshell(Script, Vec<Redirection>),
    /// Runs a script with other streams.
    Group(Script, Vec<Redirection>),
    /// Turns success into failure, and failure into success.
    Not,
    /// Goes to a step.
    Jump(usize),
    /// Goes to a step if the last command did not end in this way: true for success.
    Unless(bool, usize),
    /// Begins a loop, whose [`Step::EndLoop`] is at this place.
    Loop(usize),
    /// Begins a loop over words; over the arguments of the script where there are none.
    For {
        variable: String,
        words: Option<Vec<String>>,
        end: usize,
    },
    /// Takes the next word of a loop, or leaves the loop.
    NextWord,
    /// Goes back to the beginning of the loop.
    Repeat,
    /// Leaves a loop. Its status is that of the last command in it.
    EndLoop,
    /// Goes to the step of the first pattern that a word matches, or else to the last one.
    Case {
        word: String,
        patterns: Vec<(String, usize)>,
        end: usize,
    },
    /// Checks a condition of `[[ … ]]`: an operator and a word, or an operator between two.
    Test(Vec<String>),
    /// Calculates.
    Arithmetic(String),
    /// Defines a function.
    Define(String, Script),
    /// Sets the status.
    Status(i32),
    /// Begins to measure time.
    Timer,
    /// Says how long it has taken.
    Time,
    /// Says that the next command does not run in the background, as a real shell would have it.
    Foreground,
    /// Says that the shell does not have this.
    Unsupported(String),
    /// Says what is wrong with a text. What comes before the mistake was carried out.
    Mistake(String),
    /// Ends the shell.
    End,
    /// A command of its own ends. What follows is carried out even if a calculation in it has failed.
    Border,
}

/// A simple command: words, with what is in front of them and where its streams lead.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct CommandStep {
    /// Line of the script, from 1.
    pub line: usize,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub variables: Vec<Variable>,
    pub words: Vec<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub redirections: Vec<Redirection>,
}

/// `NAME=value` or `NAME+=value` in front of a command.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Variable {
    pub name: String,
    pub value: String,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub appends: bool,
}

/// Where a stream leads: 0 is standard input, 1 standard output, 2 standard error.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Redirection {
    /// `< file`
    Read(String),
    /// `> file`, or `>> file`, which appends. Both streams go there with `&>`.
    Write {
        streams: Vec<u8>,
        file: String,
        appends: bool,
    },
    /// `2>&1`
    Same { stream: u8, of: u8 },
    /// A here-document; its text is expanded unless its end was quoted.
    Document { text: String, expands: bool },
    /// `<<< word`
    Word(String),
}

/// Why a text is no script.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Problem {
    /// It is not finished: a quote, a group or a list is open. A shell asks for the next line.
    Unfinished,
    /// A here-document is not finished: its end, and the line in which it begins.
    UnfinishedDocument { end: String, line: usize },
    /// An unexpected word, and its line.
    Unexpected { token: String, line: usize },
    /// The shell does not have this.
    Unsupported(&'static str),
}

/// Returns the steps of a text.
///
/// # Errors
/// [`Problem`].
pub fn script(text: &str) -> Result<Script, Problem> {
    if has_many_brackets(text) {
        return Err(Problem::Unsupported("this many nested parentheses"));
    }
    if depth(text) > OPEN_MAX {
        return Err(TOO_DEEP);
    }
    if has_open_brace_beside_document(text) {
        return Err(Problem::Unsupported(
            "a multiline ${…} expansion on the same line as a here-document",
        ));
    }
    let text = &*for_parser(text)?;
    let tokens = tokenize_str(text).map_err(|error| unfinished(text, &error))?;
    check_order(&tokens)?;
    match parse_tokens(&tokens, &ParserOptions::default()) {
        Ok(program) => {
            let mut steps = Steps::default();
            for list in &program.complete_commands {
                let before = steps.list.len();
                match steps.list(list) {
                    // A script runs up to what the shell does not have.
                    Err(Problem::Unsupported(what)) => {
                        steps.list.truncate(before);
                        steps.add(Step::Unsupported(what.to_owned()));
                    }
                    result => result?,
                }
                steps.add(Step::Border);
            }
            Ok(steps.list.into())
        }
        Err(ParseError::ParsingNear(position)) => {
            let at = tokens
                .iter()
                .find(|token| token.location().start.index >= position.index);
            let token = at.map_or("newline", |token| {
                if token.to_str() == "\n" {
                    "newline"
                } else {
                    token.to_str()
                }
            });
            Err(Problem::Unexpected {
                token: token.to_owned(),
                line: position.line,
            })
        }
        // No next line could name the file.
        Err(_) if tokens.last().is_some_and(|last| redirects(last.to_str())) => {
            Err(Problem::Unexpected {
                token: "newline".to_owned(),
                line: text.lines().count(),
            })
        }
        Err(_) => Err(Problem::Unfinished),
    }
}

/// Returns true for an operator after which a file or a word must come.
fn redirects(operator: &str) -> bool {
    matches!(
        operator,
        "<" | ">" | ">>" | "<<" | "<<-" | "<<<" | "<&" | ">&" | "&>" | "&>>" | "<>" | ">|"
    )
}

/// Returns how many brackets are open at the deepest place of a text, quoted or not.
fn depth(text: &str) -> usize {
    let (mut open, mut deepest) = (0usize, 0);
    for character in text.chars() {
        match character {
            '(' | '{' => open += 1,
            ')' | '}' => open = open.saturating_sub(1),
            _ => {}
        }
        deepest = deepest.max(open);
    }
    deepest
}

/// Returns a text in a form that the parser can take: without the blanks behind `<<`, at which it loops for ever, and
/// with `$NAME` in place of `${NAME}` behind that on its line, at which it panics.
///
/// # Errors
/// [`Problem::Unsupported`] for other expansions there, and for a here-document within `${…}`.
fn for_parser(text: &str) -> Result<Cow<'_, str>, Problem> {
    const BESIDE: Problem =
        Problem::Unsupported("combining this kind of expansion with a here-document");
    if !text.contains("<<") {
        return Ok(text.into());
    }
    if text.split("${").skip(1).any(|inner| {
        inner
            .split('}')
            .next()
            .is_some_and(|inner| inner.contains("<<"))
    }) {
        return Err(BESIDE);
    }
    let has_commands = text.contains("$(") || text.contains('`');
    let (mut whole, mut rest, mut quote) = (String::with_capacity(text.len()), text, None);
    // A here-document begins on this line, or has begun on an earlier one.
    let (mut is_beside, mut has_document) = (false, false);
    while let Some(at) = rest.find(['<', '\'', '"', '\\', '\n', '$']) {
        let (before, after) = rest.split_at(at);
        whole += before;
        let length = match after.as_bytes()[0] {
            b'\\' if quote != Some('\'') => 1 + after[1..].chars().next().map_or(0, char::len_utf8),
            b'<' if after.starts_with("<<<") => 3,
            b'<' if after.starts_with("<<")
                && (quote.is_none() || quote == Some('"') && has_commands) =>
            {
                (is_beside, has_document) = (true, true);
                let length = if after.starts_with("<<-") { 3 } else { 2 };
                whole += &after[..length];
                rest = after[length..].trim_start_matches([' ', '\t']);
                continue;
            }
            // A quote in the text of a here-document is none.
            b'\n' => {
                is_beside = false;
                quote = quote.filter(|_| !has_document);
                1
            }
            b'$' if is_beside && quote != Some('\'') && after[1..].starts_with(['{', '(']) => {
                let (name, behind) = after[2..].split_once('}').ok_or(BESIDE)?;
                let is_within = |c: char| c.is_ascii_alphanumeric() || c == '_';
                if after.starts_with("$(")
                    || name.is_empty()
                    || !name.chars().all(is_within)
                    || behind.starts_with(is_within)
                {
                    return Err(BESIDE);
                }
                whole += "$";
                whole += name;
                rest = behind;
                continue;
            }
            sign @ (b'\'' | b'"') => {
                let sign = char::from(sign);
                quote = if quote == Some(sign) {
                    None
                } else {
                    quote.or(Some(sign))
                };
                1
            }
            _ => 1,
        };
        whole += &after[..length];
        rest = &after[length..];
    }
    Ok(Cow::Owned(whole + rest))
}

fn has_many_brackets(text: &str) -> bool {
    text.split(|c: char| c != '(' && c != ' ')
        .any(|run| run.matches('(').count() > BRACKETS_MAX)
}

/// Returns true for a text that the tokenizer could not take: a line has both `<<` and a `${` without its end.
fn has_open_brace_beside_document(text: &str) -> bool {
    let is_open = |rest: &str| rest.matches("${").count() > rest.matches('}').count();
    let text = text.replace("\\\n", "");
    let mut lines = text.lines().filter(|line| line.contains("<<"));
    lines.any(|line| line.match_indices("${").any(|(at, _)| is_open(&line[at..])))
}

fn unfinished(text: &str, error: &brush_parser::TokenizerError) -> Problem {
    match error {
        brush_parser::TokenizerError::UnterminatedHereDocuments(end, _) => {
            let line = text
                .lines()
                .position(|line| line.contains("<<"))
                .map_or(1, |index| index + 1);
            Problem::UnfinishedDocument {
                end: end.trim().replace(['\'', '"', '\\'], ""),
                line,
            }
        }
        _ => Problem::Unfinished,
    }
}

/// Checks that each reserved word that ends something comes behind its beginning. The parser would ask for more.
///
/// # Errors
/// The first word that does not, or [`TOO_DEEP`].
fn check_order(tokens: &[Token]) -> Result<(), Problem> {
    let (mut open, mut is_first, mut is_name) = (Vec::new(), true, false);
    for token in tokens {
        if std::mem::take(&mut is_name) {
            continue;
        }
        let word = token.to_str();
        let is_operator = matches!(token, Token::Operator(..));
        let fits = match word {
            _ if is_operator || !is_first => true,
            "then" | "elif" | "else" => open.last() == Some(&"fi"),
            "do" => open.last() == Some(&"done"),
            "fi" | "done" | "esac" | "}" => open.pop() == Some(word),
            _ => true,
        };
        if !fits {
            return Err(Problem::Unexpected {
                token: word.to_owned(),
                line: token.location().start.line,
            });
        }
        match word {
            _ if !is_first => {}
            "if" => open.push("fi"),
            "for" | "while" | "until" => open.push("done"),
            "case" => open.push("esac"),
            "{" => open.push("}"),
            _ => {}
        }
        if open.len() > OPEN_MAX {
            return Err(TOO_DEEP);
        }
        // The name of a function is no command either.
        if word == "function" && is_first {
            is_name = true;
            continue;
        }
        let opens = [
            "if", "then", "elif", "else", "while", "until", "do", "{", "!", "time",
        ];
        is_first = match is_operator {
            true => !redirects(word),
            false => is_first && opens.contains(&word),
        };
        // The words of a loop are no commands, and `do` may follow them on the next line.
        if word == "in" && open.last() == Some(&"done") {
            is_first = false;
        }
    }
    Ok(())
}

/// The steps that were made so far.
#[derive(Default)]
struct Steps {
    list: Vec<Step>,
    depth: usize,
}

impl Steps {
    fn add(&mut self, step: Step) -> usize {
        self.list.push(step);
        self.list.len() - 1
    }

    /// Adds a step that needs the number of a later one, which [`Steps::aim`] sets.
    fn aim(&mut self, from: usize) {
        let here = self.list.len();
        match &mut self.list[from] {
            Step::Jump(to) | Step::Unless(_, to) | Step::Loop(to) => *to = here,
            Step::For { end, .. } | Step::Case { end, .. } => *end = here,
            _ => {}
        }
    }

    /// Makes a script of its own.
    fn apart(
        &self,
        make: impl FnOnce(&mut Self) -> Result<(), Problem>,
    ) -> Result<Script, Problem> {
        let mut steps = Self {
            list: Vec::new(),
            depth: self.depth + 1,
        };
        if steps.depth > DEPTH_MAX {
            return Err(Problem::Unsupported("command groups nested this deeply"));
        }
        make(&mut steps)?;
        Ok(steps.list.into())
    }

    fn list(&mut self, list: &CompoundList) -> Result<(), Problem> {
        for item in &list.0 {
            if matches!(item.1, SeparatorOperator::Async) {
                self.add(Step::Foreground);
            }
            self.pipeline(&item.0.first)?;
            for more in &item.0.additional {
                let (success, pipeline) = match more {
                    AndOr::And(pipeline) => (true, pipeline),
                    AndOr::Or(pipeline) => (false, pipeline),
                };
                let skip = self.add(Step::Unless(success, 0));
                self.pipeline(pipeline)?;
                self.aim(skip);
            }
        }
        Ok(())
    }

    fn pipeline(&mut self, pipeline: &Pipeline) -> Result<(), Problem> {
        if pipeline.timed.is_some() {
            self.add(Step::Timer);
            self.pipeline(&Pipeline {
                timed: None,
                ..pipeline.clone()
            })?;
            self.add(Step::Time);
            return Ok(());
        }
        match &*pipeline.seq {
            [only] => self.command(only)?,
            several => {
                let stages = several
                    .iter()
                    .map(|command| self.apart(|steps| steps.command(command)));
                let stages = stages.collect::<Result<_, _>>()?;
                self.add(Step::Pipeline(stages));
            }
        }
        if pipeline.bang {
            self.add(Step::Not);
        }
        Ok(())
    }

    fn command(&mut self, command: &Tree) -> Result<(), Problem> {
        match command {
            Tree::Simple(simple) => self.simple(simple),
            Tree::Compound(compound, redirections) => {
                let redirections = redirections
                    .iter()
                    .flat_map(|list| &list.0)
                    .map(redirection);
                let redirections = redirections.collect::<Result<Vec<_>, _>>()?;
                match compound {
                    CompoundCommand::Subshell(subshell) => {
                        let script = self.apart(|steps| steps.list(&subshell.list))?;
                        self.add(Step::Subshell(script, redirections));
                        Ok(())
                    }
                    compound if redirections.is_empty() => self.compound(compound),
                    compound => {
                        let script = self.apart(|steps| steps.compound(compound))?;
                        self.add(Step::Group(script, redirections));
                        Ok(())
                    }
                }
            }
            Tree::Function(function) => {
                let script = self.apart(|steps| {
                    steps.command(&Tree::Compound(
                        function.body.0.clone(),
                        function.body.1.clone(),
                    ))
                })?;
                self.add(Step::Define(function.fname.value.clone(), script));
                Ok(())
            }
            Tree::ExtendedTest(test, _) => {
                self.test(&test.expr);
                Ok(())
            }
        }
    }

    /// Adds a condition of `[[ … ]]`.
    fn test(&mut self, test: &ExtendedTestExpr) {
        match test {
            ExtendedTestExpr::And(left, right) | ExtendedTestExpr::Or(left, right) => {
                self.test(left);
                let skip = self.add(Step::Unless(matches!(test, ExtendedTestExpr::And(..)), 0));
                self.test(right);
                self.aim(skip);
            }
            ExtendedTestExpr::Not(inner) => {
                self.test(inner);
                self.add(Step::Not);
            }
            ExtendedTestExpr::Parenthesized(inner) => self.test(inner),
            ExtendedTestExpr::UnaryTest(operator, word) => {
                self.add(Step::Test(vec![operator.to_string(), written(word)]));
            }
            ExtendedTestExpr::BinaryTest(operator, left, right) => {
                self.add(Step::Test(vec![
                    written(left),
                    operator.to_string(),
                    written(right),
                ]));
            }
        }
    }

    fn compound(&mut self, compound: &CompoundCommand) -> Result<(), Problem> {
        match compound {
            CompoundCommand::BraceGroup(group) => self.list(&group.list),
            CompoundCommand::IfClause(clause) => {
                let branches = [ElseClause {
                    condition: Some(clause.condition.clone()),
                    body: clause.then.clone(),
                }];
                self.branches(branches.iter().chain(clause.elses.iter().flatten()))
            }
            CompoundCommand::WhileClause(clause) => self.repeat(clause, true),
            CompoundCommand::UntilClause(clause) => self.repeat(clause, false),
            CompoundCommand::ForClause(clause) => {
                let words = clause
                    .values
                    .as_ref()
                    .map(|words| words.iter().map(written).collect());
                let begin = self.add(Step::For {
                    variable: clause.variable_name.clone(),
                    words,
                    end: 0,
                });
                self.add(Step::NextWord);
                self.list(&clause.body.list)?;
                self.add(Step::Repeat);
                self.aim(begin);
                self.add(Step::EndLoop);
                Ok(())
            }
            CompoundCommand::CaseClause(clause) => {
                let begin = self.add(Step::Case {
                    word: written(&clause.value),
                    patterns: Vec::new(),
                    end: 0,
                });
                let (mut targets, mut leave) = (Vec::new(), Vec::new());
                for case in &clause.cases {
                    if !matches!(case.post_action, CaseItemPostAction::ExitCase) {
                        return Err(Problem::Unsupported("the ;& and ;;& case terminators"));
                    }
                    targets.extend(
                        case.patterns
                            .iter()
                            .map(|pattern| (written(pattern), self.list.len())),
                    );
                    self.add(Step::Status(0));
                    case.cmd.iter().try_for_each(|list| self.list(list))?;
                    leave.push(self.add(Step::Jump(0)));
                }
                self.aim(begin);
                if let Step::Case { patterns, .. } = &mut self.list[begin] {
                    *patterns = targets;
                }
                self.add(Step::Status(0));
                leave.into_iter().for_each(|jump| self.aim(jump));
                Ok(())
            }
            CompoundCommand::Arithmetic(arithmetic) => {
                self.add(Step::Arithmetic(arithmetic.expr.value.as_str().into()));
                Ok(())
            }
            CompoundCommand::Subshell(subshell) => {
                let script = self.apart(|steps| steps.list(&subshell.list))?;
                self.add(Step::Subshell(script, Vec::new()));
                Ok(())
            }
            CompoundCommand::ArithmeticForClause(_) => Err(Problem::Unsupported("for ((…)) loops")),
            CompoundCommand::Coprocess(_) => Err(Problem::Unsupported("coproc")),
        }
    }

    /// Adds the branches of an `if`, of which the first one whose condition succeeds is carried out.
    fn branches<'a>(
        &mut self,
        branches: impl Iterator<Item = &'a ElseClause>,
    ) -> Result<(), Problem> {
        let (mut leave, mut has_else) = (Vec::new(), false);
        for ElseClause { condition, body } in branches {
            let skip = match condition {
                Some(condition) => {
                    self.list(condition)?;
                    Some(self.add(Step::Unless(true, 0)))
                }
                None => None,
            };
            has_else |= skip.is_none();
            self.list(body)?;
            leave.push(self.add(Step::Jump(0)));
            if let Some(skip) = skip {
                self.aim(skip);
            }
        }
        if !has_else {
            self.add(Step::Status(0));
        }
        leave.into_iter().for_each(|jump| self.aim(jump));
        Ok(())
    }

    fn repeat(&mut self, clause: &WhileOrUntilClauseCommand, success: bool) -> Result<(), Problem> {
        let begin = self.add(Step::Loop(0));
        self.list(&clause.0)?;
        let leave = self.add(Step::Unless(success, 0));
        self.list(&clause.1.list)?;
        self.add(Step::Repeat);
        self.aim(begin);
        self.aim(leave);
        self.add(Step::EndLoop);
        Ok(())
    }

    fn simple(&mut self, simple: &SimpleCommand) -> Result<(), Problem> {
        let mut command = CommandStep {
            line: 1,
            ..CommandStep::default()
        };
        for item in simple.prefix.iter().flat_map(|prefix| &prefix.0) {
            match item {
                Item::AssignmentWord(assignment, _) => {
                    command.variables.push(variable(assignment)?)
                }
                other => command.take(other)?,
            }
        }
        if let Some(word) = &simple.word_or_name {
            command.line = word.loc.as_ref().map_or(1, |span| span.start.line);
            command.words.push(written(word));
        }
        simple
            .suffix
            .iter()
            .flat_map(|suffix| &suffix.0)
            .try_for_each(|item| command.take(item))?;
        self.add(Step::Command(command));
        Ok(())
    }
}

impl CommandStep {
    fn take(&mut self, item: &Item) -> Result<(), Problem> {
        match item {
            Item::Word(word) | Item::AssignmentWord(_, word) => self.words.push(written(word)),
            Item::IoRedirect(redirect) => self.redirections.push(redirection(redirect)?),
            Item::ProcessSubstitution(..) => {
                return Err(Problem::Unsupported("process substitution"));
            }
        }
        Ok(())
    }
}

fn written(word: &Word) -> String {
    word.value.as_str().into()
}

fn variable(assignment: &Assignment) -> Result<Variable, Problem> {
    match (&assignment.name, &assignment.value) {
        (AssignmentName::VariableName(name), AssignmentValue::Scalar(value)) => Ok(Variable {
            name: name.clone(),
            value: written(value),
            appends: assignment.append,
        }),
        _ => Err(Problem::Unsupported("arrays")),
    }
}

fn redirection(redirect: &IoRedirect) -> Result<Redirection, Problem> {
    const OTHER: Problem = Problem::Unsupported("file descriptors other than 0, 1, and 2");
    let stream = |given: &Option<i32>, usual: u8| match given {
        None => Ok(usual),
        Some(number) => u8::try_from(*number)
            .ok()
            .filter(|number| *number <= 2)
            .ok_or(OTHER),
    };
    Ok(match redirect {
        IoRedirect::OutputAndError(file, appends) => Redirection::Write {
            streams: vec![1, 2],
            file: written(file),
            appends: *appends,
        },
        IoRedirect::HereDocument(given, document) => {
            if stream(given, 0)? != 0 {
                return Err(OTHER);
            }
            Redirection::Document {
                text: written(&document.doc),
                expands: document.requires_expansion,
            }
        }
        IoRedirect::HereString(_, word) => Redirection::Word(written(word)),
        IoRedirect::File(given, kind, target) => match (kind, target) {
            (IoFileRedirectKind::Read, IoFileRedirectTarget::Filename(file))
                if stream(given, 0)? == 0 =>
            {
                Redirection::Read(written(file))
            }
            (
                IoFileRedirectKind::Write
                | IoFileRedirectKind::Clobber
                | IoFileRedirectKind::Append,
                IoFileRedirectTarget::Filename(file),
            ) => Redirection::Write {
                streams: vec![stream(given, 1)?],
                file: written(file),
                appends: matches!(kind, IoFileRedirectKind::Append),
            },
            (IoFileRedirectKind::DuplicateOutput, IoFileRedirectTarget::Fd(of)) => {
                Redirection::Same {
                    stream: stream(given, 1)?,
                    of: stream(&Some(*of), 1)?,
                }
            }
            (IoFileRedirectKind::DuplicateOutput, IoFileRedirectTarget::Duplicate(word)) => {
                match &*word.value {
                    "1" | "2" => Redirection::Same {
                        stream: stream(given, 1)?,
                        of: if word.value == "1" { 1 } else { 2 },
                    },
                    _ => return Err(OTHER),
                }
            }
            (_, IoFileRedirectTarget::ProcessSubstitution(..)) => {
                return Err(Problem::Unsupported("process substitution"));
            }
            _ => return Err(OTHER),
        },
    })
}
