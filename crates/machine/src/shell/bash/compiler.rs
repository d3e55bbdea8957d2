//! Compiles a `brush-parser` syntax tree into a [`Script`].

use brush_parser::ast::{
    self, AndOr, ArithmeticForClauseCommand, AssignmentName, AssignmentValue, CaseClauseCommand,
    CaseItemPostAction, Command, CommandPrefixOrSuffixItem, CompoundCommand, CompoundList,
    ElseClause, ExtendedTestExpr, ForClauseCommand, IfClauseCommand, IoFileRedirectKind,
    IoFileRedirectTarget, IoRedirect, Pipeline, ProcessSubstitutionKind, Program,
    SeparatorOperator, SimpleCommand, SourceLocation, SubshellCommand, WhileOrUntilClauseCommand,
    Word,
};

use super::{
    built_ins::is_declaration,
    extglob,
    parser::{ParseError, unmask},
    script::{Assignment, CommandStep, Script, Step},
};
use crate::shell::redirection::{Redirection, STDERR, STDIN, STDOUT};

/// The maximum nesting depth of subshells, redirected groups, pipelines, and function definitions.
const DEPTH_MAX: usize = 16;

/// A placeholder for a forward jump target, which [`Compiler::patch`] fills in later.
const UNPATCHED: usize = 0;

const UNSUPPORTED_DESCRIPTOR: ParseError =
    ParseError::Unsupported("file descriptors other than 0, 1, and 2");

/// Compiles a whole script. A top-level command that uses an unsupported feature becomes a
/// [`Step::Unsupported`], so the commands before it still run.
pub fn compile(program: &Program, text: &str) -> Result<Script, ParseError> {
    let source: Vec<char> = text.chars().collect();
    let mut compiler = Compiler {
        source: &source,
        ..Compiler::default()
    };
    for list in &program.complete_commands {
        let start = compiler.steps.len();
        match compiler.list(list) {
            Err(ParseError::Unsupported(feature)) => {
                compiler.steps.truncate(start);
                compiler.emit(Step::Unsupported(feature.to_owned()));
            }
            // Inserting a step would shift the jump targets, so compile the command again.
            Ok(()) if extglob::is_required(&compiler.steps[start..]) => {
                compiler.steps.truncate(start);
                compiler.emit(Step::RequireExtglob);
                compiler.list(list)?;
            }
            result => result?,
        }
        compiler.emit(Step::Boundary);
    }
    Ok(compiler.steps.into())
}

/// Builds one [`Script`]. Most methods compile one kind of syntax and append its steps to `steps`.
#[derive(Default)]
struct Compiler<'a> {
    /// The script's text. Locations in the syntax tree count characters, not bytes.
    source: &'a [char],
    steps: Vec<Step>,
    /// The nesting depth of the script being compiled, which is 0 at the top level.
    depth: usize,
}

impl Compiler<'_> {
    /// Appends a step and returns its index.
    fn emit(&mut self, step: Step) -> usize {
        self.steps.push(step);
        self.steps.len() - 1
    }

    /// Patches the step at `index` to jump to whichever step is emitted next.
    fn patch(&mut self, index: usize) {
        let next = self.steps.len();
        match &mut self.steps[index] {
            Step::Jump(target)
            | Step::JumpUnless(_, target)
            | Step::Loop(target)
            | Step::Condition(target)
            | Step::Negation(target) => *target = next,
            Step::For { end, .. } | Step::Case { end, .. } | Step::CountedLoop { end, .. } => {
                *end = next;
            }
            _ => {}
        }
    }

    /// Compiles a separate script to embed in a step, such as the body of a subshell.
    fn nested(
        &self,
        build: impl FnOnce(&mut Self) -> Result<(), ParseError>,
    ) -> Result<Script, ParseError> {
        let mut compiler = Self {
            source: self.source,
            steps: Vec::new(),
            depth: self.depth + 1,
        };
        if compiler.depth > DEPTH_MAX {
            return Err(ParseError::Unsupported("command groups nested this deeply"));
        }
        build(&mut compiler)?;
        Ok(compiler.steps.into())
    }

    /// Compiles commands whose failure doesn't trigger `set -e`.
    fn condition(
        &mut self,
        build: impl FnOnce(&mut Self) -> Result<(), ParseError>,
    ) -> Result<(), ParseError> {
        let start = self.emit(Step::Condition(UNPATCHED));
        build(self)?;
        self.patch(start);
        Ok(())
    }

    /// Compiles one pipeline of a list. `is_tested` is set if `&&` or `||` follows it.
    fn list_item(&mut self, pipeline: &Pipeline, is_tested: bool) -> Result<(), ParseError> {
        if is_tested {
            self.condition(|compiler| compiler.pipeline(pipeline))
        } else if pipeline.bang {
            let start = self.emit(Step::Negation(UNPATCHED));
            self.pipeline(pipeline)?;
            self.patch(start);
            Ok(())
        } else {
            self.pipeline(pipeline)
        }
    }

    fn list(&mut self, list: &CompoundList) -> Result<(), ParseError> {
        for ast::CompoundListItem(and_or, separator) in &list.0 {
            if matches!(separator, SeparatorOperator::Async) {
                self.emit(Step::ForegroundNotice);
            }
            self.list_item(&and_or.first, !and_or.additional.is_empty())?;
            for (index, next) in and_or.additional.iter().enumerate() {
                let (needs_success, pipeline) = match next {
                    AndOr::And(pipeline) => (true, pipeline),
                    AndOr::Or(pipeline) => (false, pipeline),
                };
                let skip = self.emit(Step::JumpUnless(needs_success, UNPATCHED));
                self.list_item(pipeline, index + 1 < and_or.additional.len())?;
                self.patch(skip);
            }
        }
        Ok(())
    }

    fn pipeline(&mut self, pipeline: &Pipeline) -> Result<(), ParseError> {
        if pipeline.timed.is_some() {
            self.emit(Step::StartTimer);
        }

        if !matches!(
            pipeline.seq.as_slice(),
            [Command::Simple(_) | Command::Compound(CompoundCommand::BraceGroup(_), _)]
        ) && let Some(span) = pipeline.seq.last().and_then(SourceLocation::location)
        {
            self.emit(Step::Line(span.start.line));
        }

        if let [command] = pipeline.seq.as_slice() {
            self.command(command)?;
        } else {
            let stages = pipeline
                .seq
                .iter()
                .map(|command| self.nested(|compiler| compiler.command(command)))
                .collect::<Result<_, _>>()?;
            self.emit(Step::Pipeline(stages));
        }

        if pipeline.bang {
            self.emit(Step::Not);
        }
        if let Some(timed) = &pipeline.timed {
            self.emit(if timed.is_posix_output() {
                Step::PrintPosixTime
            } else {
                Step::PrintTime
            });
        }
        Ok(())
    }

    fn command(&mut self, command: &Command) -> Result<(), ParseError> {
        match command {
            Command::Simple(simple) => self.simple_command(simple)?,
            Command::Compound(compound, redirects) => {
                let redirections = redirects
                    .iter()
                    .flat_map(|list| &list.0)
                    .map(|it| convert_redirection(it, self.source))
                    .collect::<Result<Vec<_>, _>>()?;

                if let CompoundCommand::Subshell(subshell) = compound {
                    let script = self.nested(|compiler| compiler.list(&subshell.list))?;
                    self.emit(Step::Subshell(script, redirections));
                } else if redirections.is_empty() {
                    self.compound_command(compound)?;
                } else {
                    let script = self.nested(|compiler| compiler.compound_command(compound))?;
                    self.emit(Step::Group(script, redirections));
                }
            }
            Command::Function(function) => {
                let name = source_text(&function.fname);
                if name.contains(['$', '`', '\'', '"', '\\']) {
                    return Err(ParseError::Unsupported(
                        "quotes or expansions in a function's name",
                    ));
                }
                let body = Command::Compound(function.body.0.clone(), function.body.1.clone());
                let script = self.nested(|compiler| compiler.command(&body))?;
                self.emit(Step::DefineFunction(name, script));
            }
            Command::ExtendedTest(test, Some(redirects)) if !redirects.0.is_empty() => {
                let redirections = redirects
                    .0
                    .iter()
                    .map(|it| convert_redirection(it, self.source));
                let plain = Command::ExtendedTest(test.clone(), None);
                let script = self.nested(|compiler| compiler.command(&plain))?;
                self.emit(Step::Group(script, redirections.collect::<Result<_, _>>()?));
            }
            Command::ExtendedTest(test, _) => {
                let start = self.emit(Step::Condition(UNPATCHED));
                self.extended_test(&test.expr);
                self.patch(start);
                self.emit(Step::CheckStatus);
            }
        }
        Ok(())
    }

    fn extended_test(&mut self, test: &ExtendedTestExpr) {
        match test {
            ExtendedTestExpr::And(left, right) | ExtendedTestExpr::Or(left, right) => {
                let needs_success = matches!(test, ExtendedTestExpr::And(..));
                self.extended_test(left);
                let skip = self.emit(Step::JumpUnless(needs_success, UNPATCHED));
                self.extended_test(right);
                self.patch(skip);
            }
            ExtendedTestExpr::Not(inner) => {
                self.extended_test(inner);
                self.emit(Step::Not);
            }
            ExtendedTestExpr::Parenthesized(inner) => self.extended_test(inner),
            ExtendedTestExpr::UnaryTest(operator, word) => {
                self.emit(Step::Test(vec![operator.to_string(), source_text(word)]));
            }
            ExtendedTestExpr::BinaryTest(operator, left, right) => {
                let words = vec![source_text(left), operator.to_string(), source_text(right)];
                self.emit(Step::Test(words));
            }
        }
    }

    fn compound_command(&mut self, compound: &CompoundCommand) -> Result<(), ParseError> {
        match compound {
            CompoundCommand::BraceGroup(group) => self.list(&group.list),
            CompoundCommand::IfClause(clause) => self.if_clause(clause),
            CompoundCommand::WhileClause(clause) => self.conditional_loop(clause, true),
            CompoundCommand::UntilClause(clause) => self.conditional_loop(clause, false),
            CompoundCommand::ForClause(clause) => self.for_loop(clause),
            CompoundCommand::CaseClause(clause) => self.case_clause(clause),
            CompoundCommand::Arithmetic(arithmetic) => {
                self.emit(Step::Arithmetic(unmask(&arithmetic.expr.value)));
                Ok(())
            }
            CompoundCommand::Subshell(subshell) => {
                let script = self.nested(|compiler| compiler.list(&subshell.list))?;
                self.emit(Step::Subshell(script, Vec::new()));
                Ok(())
            }
            CompoundCommand::ArithmeticForClause(clause) => self.counted_loop(clause),
            CompoundCommand::Coprocess(_) => Err(ParseError::Unsupported("coproc")),
        }
    }

    fn if_clause(&mut self, clause: &IfClauseCommand) -> Result<(), ParseError> {
        let first = ElseClause {
            condition: Some(clause.condition.clone()),
            body: clause.then.clone(),
        };
        let branches = std::iter::once(&first).chain(clause.elses.iter().flatten());

        let mut exits = Vec::new();
        let mut has_else = false;
        for ElseClause { condition, body } in branches {
            let skip = if let Some(condition) = condition {
                self.condition(|compiler| compiler.list(condition))?;
                Some(self.emit(Step::JumpUnless(true, UNPATCHED)))
            } else {
                has_else = true;
                None
            };
            self.list(body)?;
            exits.push(self.emit(Step::Jump(UNPATCHED)));
            if let Some(skip) = skip {
                self.patch(skip);
            }
        }

        // If no condition is true and there's no `else`, the exit status is 0.
        if !has_else {
            self.emit(Step::SetStatus(0));
        }
        for exit in exits {
            self.patch(exit);
        }
        Ok(())
    }

    /// Compiles a `while` loop if `needs_success` is `true`, or an `until` loop otherwise.
    fn conditional_loop(
        &mut self,
        clause: &WhileOrUntilClauseCommand,
        needs_success: bool,
    ) -> Result<(), ParseError> {
        let WhileOrUntilClauseCommand(condition, body, ..) = clause;
        let start = self.emit(Step::Loop(UNPATCHED));
        self.condition(|compiler| compiler.list(condition))?;
        let exit = self.emit(Step::JumpUnless(needs_success, UNPATCHED));
        self.list(&body.list)?;
        self.emit(Step::Repeat);
        self.patch(start);
        self.patch(exit);
        self.emit(Step::EndLoop);
        Ok(())
    }

    fn for_loop(&mut self, clause: &ForClauseCommand) -> Result<(), ParseError> {
        let words = clause
            .values
            .as_ref()
            .map(|words| words.iter().map(source_text).collect());
        let start = self.emit(Step::For {
            variable: unmask(&clause.variable_name),
            words,
            end: UNPATCHED,
        });
        self.emit(Step::NextWord);
        self.list(&clause.body.list)?;
        self.emit(Step::Repeat);
        self.patch(start);
        self.emit(Step::EndLoop);
        Ok(())
    }

    fn counted_loop(&mut self, clause: &ArithmeticForClauseCommand) -> Result<(), ParseError> {
        // An omitted expression counts as true.
        let [initializer, condition, updater] =
            [&clause.initializer, &clause.condition, &clause.updater].map(|expression| {
                let text = expression.as_ref().map(|it| it.value.trim());
                Step::Evaluate(unmask(text.filter(|text| !text.is_empty()).unwrap_or("1")))
            });

        self.emit(initializer);
        let start = self.emit(Step::CountedLoop {
            first: self.steps.len() + 3,
            end: UNPATCHED,
        });
        self.emit(Step::Line(clause.loc.start.line));
        self.emit(updater);
        self.emit(condition);
        let exit = self.emit(Step::JumpUnless(true, UNPATCHED));
        self.list(&clause.body.list)?;
        self.emit(Step::Repeat);
        self.patch(start);
        self.patch(exit);
        self.emit(Step::EndLoop);
        Ok(())
    }

    fn case_clause(&mut self, clause: &CaseClauseCommand) -> Result<(), ParseError> {
        let dispatch = self.emit(Step::Case {
            word: source_text(&clause.value),
            patterns: Vec::new(),
            end: UNPATCHED,
        });

        let mut targets = Vec::new();
        let mut exits = Vec::new();
        for case in &clause.cases {
            if matches!(
                case.post_action,
                CaseItemPostAction::ContinueEvaluatingCases
            ) {
                return Err(ParseError::Unsupported("the ;;& case terminator"));
            }
            for pattern in &case.patterns {
                targets.push((source_text(pattern), self.steps.len()));
            }
            match &case.cmd {
                Some(body) => self.list(body)?,
                None => _ = self.emit(Step::SetStatus(0)),
            }
            if matches!(case.post_action, CaseItemPostAction::ExitCase) {
                exits.push(self.emit(Step::Jump(UNPATCHED)));
            }
        }
        exits.push(self.emit(Step::Jump(UNPATCHED)));

        self.patch(dispatch);
        if let Step::Case { patterns, .. } = &mut self.steps[dispatch] {
            *patterns = targets;
        }

        // If no pattern matches, the exit status is 0.
        self.emit(Step::SetStatus(0));
        for exit in exits {
            self.patch(exit);
        }
        Ok(())
    }

    fn simple_command(&mut self, simple: &SimpleCommand) -> Result<(), ParseError> {
        let mut command = CommandStep {
            line: 1,
            ..CommandStep::default()
        };
        for item in simple.prefix.iter().flat_map(|prefix| &prefix.0) {
            if let CommandPrefixOrSuffixItem::AssignmentWord(assignment, word) = item {
                command.line = word.loc.as_ref().map_or(command.line, |span| span.end.line);
                command.assignments.push(convert_assignment(assignment));
            } else {
                add_item(&mut command, item, self.source)?;
            }
        }
        if let Some(word) = &simple.word_or_name {
            // Bash has read one word past the command's name by the time it notes the line.
            let last_read = match simple.suffix.as_ref().and_then(|suffix| suffix.0.first()) {
                Some(CommandPrefixOrSuffixItem::Word(argument)) => argument,
                _ => word,
            };
            command.line = last_read.loc.as_ref().map_or(1, |span| span.end.line);
            command.words.push(source_text(word));
        }
        for item in simple.suffix.iter().flat_map(|suffix| &suffix.0) {
            add_item(&mut command, item, self.source)?;
        }
        self.emit(Step::Command(command));
        Ok(())
    }
}

/// Adds an argument or redirection to `command`. A `NAME=value` after the command name, as in
/// `export A=1`, is added as an ordinary argument.
fn add_item(
    command: &mut CommandStep,
    item: &CommandPrefixOrSuffixItem,
    source: &[char],
) -> Result<(), ParseError> {
    match item {
        CommandPrefixOrSuffixItem::AssignmentWord(assignment, _)
            if matches!(assignment.value, AssignmentValue::Array(_)) =>
        {
            if !command
                .words
                .first()
                .is_some_and(|name| is_declaration(name))
            {
                return Err(ParseError::Unsupported(
                    "an array literal in this command's arguments",
                ));
            }
            let operator = if assignment.append { "+=" } else { "=" };
            command
                .words
                .push(unmask(&assignment.name.to_string()) + operator);
            command.arrays.push(convert_assignment(assignment));
        }
        CommandPrefixOrSuffixItem::Word(word)
        | CommandPrefixOrSuffixItem::AssignmentWord(_, word) => {
            command.words.push(source_text(word));
        }
        CommandPrefixOrSuffixItem::IoRedirect(redirect) => {
            command
                .redirections
                .push(convert_redirection(redirect, source)?);
        }
        CommandPrefixOrSuffixItem::ProcessSubstitution(kind, subshell) => {
            command
                .words
                .push(process_substitution(kind, subshell, source));
        }
    }
    Ok(())
}

/// Returns a word as it appears in the script, including any quotes.
fn source_text(word: &Word) -> String {
    unmask(&word.value)
}

/// Returns the word that stands for `<(...)` or `>(...)`. The expander recognizes it by its first
/// characters.
fn process_substitution(
    kind: &ProcessSubstitutionKind,
    subshell: &SubshellCommand,
    source: &[char],
) -> String {
    let direction = match kind {
        ProcessSubstitutionKind::Read => '<',
        ProcessSubstitutionKind::Write => '>',
    };
    let range = subshell.loc.start.index + 1..subshell.loc.end.index - 1;
    let command = String::from_iter(source.get(range).unwrap_or_default());
    format!("{direction}(\n{command}\n)")
}

fn convert_assignment(assignment: &ast::Assignment) -> Assignment {
    let (name, subscript) = match &assignment.name {
        AssignmentName::VariableName(name) => (name, None),
        AssignmentName::ArrayElementName(name, subscript) => (name, Some(unmask(subscript))),
    };
    let (value, elements) = match &assignment.value {
        AssignmentValue::Scalar(value) => (source_text(value), None),
        AssignmentValue::Array(words) => {
            let words = words.iter();
            let elements =
                words.map(|(key, word)| (key.as_ref().map(source_text), source_text(word)));
            (String::new(), Some(elements.collect()))
        }
    };
    Assignment {
        name: name.clone(),
        subscript,
        value,
        elements,
        appends: assignment.append,
    }
}

fn convert_redirection(redirect: &IoRedirect, source: &[char]) -> Result<Redirection, ParseError> {
    match redirect {
        IoRedirect::OutputAndError(file, appends) => Ok(Redirection::Write {
            streams: vec![STDOUT, STDERR],
            file: source_text(file),
            appends: *appends,
        }),
        IoRedirect::HereDocument(descriptor, document) => {
            if standard_stream(*descriptor, STDIN)? != STDIN {
                return Err(UNSUPPORTED_DESCRIPTOR);
            }
            Ok(Redirection::HereDocument {
                text: source_text(&document.doc),
                expands: document.requires_expansion,
            })
        }
        IoRedirect::HereString(_, word) => Ok(Redirection::HereString(source_text(word))),
        IoRedirect::File(descriptor, kind, target) => {
            convert_file_redirection(*descriptor, kind, target, source)
        }
    }
}

fn convert_file_redirection(
    descriptor: Option<i32>,
    kind: &IoFileRedirectKind,
    target: &IoFileRedirectTarget,
    source: &[char],
) -> Result<Redirection, ParseError> {
    use IoFileRedirectKind as Kind;
    use IoFileRedirectTarget as Target;

    match (kind, target) {
        (Kind::Read, Target::Filename(file)) if standard_stream(descriptor, STDIN)? == STDIN => {
            Ok(Redirection::Read(source_text(file)))
        }
        (Kind::Write | Kind::Clobber | Kind::Append, Target::Filename(file)) => {
            Ok(Redirection::Write {
                streams: vec![standard_stream(descriptor, STDOUT)?],
                file: source_text(file),
                appends: matches!(kind, Kind::Append),
            })
        }
        (Kind::DuplicateOutput, Target::Fd(target)) => Ok(Redirection::Duplicate {
            stream: standard_stream(descriptor, STDOUT)?,
            target: standard_stream(Some(*target), STDOUT)?,
        }),
        (Kind::DuplicateOutput, Target::Duplicate(word)) => {
            let target = match word.value.as_str() {
                "1" => STDOUT,
                "2" => STDERR,
                _ => return Err(UNSUPPORTED_DESCRIPTOR),
            };
            Ok(Redirection::Duplicate {
                stream: standard_stream(descriptor, STDOUT)?,
                target,
            })
        }
        (_, Target::ProcessSubstitution(direction, subshell)) => {
            let word = Word::from(process_substitution(direction, subshell, source));
            convert_file_redirection(descriptor, kind, &Target::Filename(word), source)
        }
        _ => Err(UNSUPPORTED_DESCRIPTOR),
    }
}

/// Converts a redirection's file descriptor to a stream number, using `default` if there's no
/// descriptor. Fails for anything other than 0, 1, or 2.
fn standard_stream(descriptor: Option<i32>, default: u8) -> Result<u8, ParseError> {
    match descriptor.map(u8::try_from) {
        None => Ok(default),
        Some(Ok(stream @ STDIN..=STDERR)) => Ok(stream),
        Some(_) => Err(UNSUPPORTED_DESCRIPTOR),
    }
}
