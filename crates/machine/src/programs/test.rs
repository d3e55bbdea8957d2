//! `test` and `[`, which evaluate a condition. Both are Bash builtins, so they report errors in
//! Bash's format.

use std::cmp::Ordering;

use brush_parser::{
    ast::{BinaryPredicate, TestExpr, UnaryPredicate},
    test_command::parse,
};
use dojo_base::SIMULATOR;
use serde::{Deserialize, Serialize};

use crate::{
    files::Entry,
    kernel::{
        context::ProgramContext,
        run::SimpleProgram,
        streams::{PipeRole, Sink, Source},
    },
    shell::BashVersion,
    support::{
        integer,
        permissions::{SETGID, SETUID, STICKY},
    },
};

/// The maximum number of arguments in a condition. The limit keeps the parser from overflowing the
/// stack. Realistic conditions have only a handful of arguments.
const MAX_ARGUMENTS: usize = 100;

const EXIT_INVALID: i32 = 2;

const READ_PERMISSION: u16 = 4;
const WRITE_PERMISSION: u16 = 2;
const EXECUTE_PERMISSION: u16 = 1;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Test;

impl SimpleProgram for Test {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        evaluate_condition("test", arguments, context)
    }
}

/// The `[` command, which is `test` with a required closing `]`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Bracket;

impl SimpleProgram for Bracket {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        match arguments.split_last() {
            Some((last, condition)) if last == "]" => evaluate_condition("[", condition, context),
            _ => {
                context.print_shell_error("[: missing `]'");
                EXIT_INVALID
            }
        }
    }
}

/// Evaluates a condition and returns the exit status: 0 if it's true, 1 if it's false, or 2 if it's
/// invalid. `name` is the command name to show in error messages.
pub(crate) fn evaluate_condition(
    name: &str,
    arguments: &[String],
    context: &mut ProgramContext,
) -> i32 {
    if let [.., operator, path] = arguments
        && matches!(operator.as_str(), "-c" | "-e" | "-r" | "-w")
        && context.is_unsupported_device(path)
    {
        return context.report_unsupported(&format!("file tests on {path}"));
    }
    if BashVersion::of(context) == BashVersion::V4_2 && ends_with_unary_operator(arguments) {
        context.console.not_simulated(format!(
            "This machine has Bash 4.2, which can misread a test that ends with two operators. \
             {SIMULATOR} doesn't simulate that bug."
        ));
    }
    warn_about_system_paths(arguments, context);
    let tree = if arguments.len() > MAX_ARGUMENTS {
        None
    } else {
        parse(arguments).ok()
    };
    let result = tree
        .ok_or_else(|| syntax_error(arguments))
        .and_then(|tree| evaluate(&tree, context));

    match result {
        Ok(is_true) => i32::from(!is_true),
        Err(TestError::Invalid(message)) => {
            context.print_shell_error(&format!("{name}: {message}"));
            EXIT_INVALID
        }
        Err(TestError::Unsupported(operator)) => {
            context.report_unsupported(&format!("{name} {operator}"))
        }
    }
}

/// Returns `true` for a condition such as `-z a -o -z`, whose last operand was an empty variable.
fn ends_with_unary_operator(arguments: &[String]) -> bool {
    let [_, _, .., previous, last] = arguments else {
        return false;
    };
    matches!(previous.as_str(), "-a" | "-o" | "!") && last.len() == 2 && last.starts_with('-')
}

/// Shows a notice for each file test on a path that only a real machine has.
fn warn_about_system_paths(arguments: &[String], context: &mut ProgramContext) {
    for [operator, path] in arguments.array_windows() {
        match (operator.as_str(), path.as_str()) {
            ("-c" | "-f" | "-s", "/dev/stdin" | "/dev/stdout" | "/dev/stderr")
            | ("-p", "/dev/stdout" | "/dev/stderr") => context.report_partial_path(path),
            ("-b" | "-c" | "-d" | "-e" | "-f" | "-r" | "-s" | "-w" | "-x", _)
                if !exists(path, context) =>
            {
                context.report_missing_system_path(path);
            }
            _ => {}
        }
    }
}

enum TestError {
    /// The condition is malformed. The string is Bash's error message.
    Invalid(String),
    /// An operator that Bash supports but the simulator doesn't.
    Unsupported(UnaryPredicate),
}

/// Picks Bash's error message for arguments that can't be parsed as a condition.
fn syntax_error(arguments: &[String]) -> TestError {
    TestError::Invalid(match arguments {
        [operator, _] => format!("{operator}: unary operator expected"),
        [_, operator, _] => format!("{operator}: binary operator expected"),
        _ => "too many arguments".to_owned(),
    })
}

fn evaluate(tree: &TestExpr, context: &ProgramContext) -> Result<bool, TestError> {
    Ok(match tree {
        TestExpr::False => false,
        TestExpr::Literal(text) => !text.is_empty(),
        // Don't short-circuit, so that an invalid integer on either side is reported.
        TestExpr::And(left, right) => evaluate(left, context)? & evaluate(right, context)?,
        TestExpr::Or(left, right) => evaluate(left, context)? | evaluate(right, context)?,
        TestExpr::Not(inner) => !evaluate(inner, context)?,
        TestExpr::Parenthesized(inner) => evaluate(inner, context)?,
        TestExpr::UnaryTest(operator, operand) => unary_test(operator, operand, context)?,
        TestExpr::BinaryTest(operator, left, right) => binary_test(operator, left, right, context)?,
    })
}

fn unary_test(
    operator: &UnaryPredicate,
    operand: &str,
    context: &ProgramContext,
) -> Result<bool, TestError> {
    use UnaryPredicate as Unary;
    let user = &context.user;
    let entry_is = |predicate: fn(&Entry, &str) -> bool| {
        context
            .find(operand)
            .is_ok_and(|entry| predicate(entry, user))
    };

    Ok(match operator {
        Unary::StringHasZeroLength => operand.is_empty(),
        Unary::StringHasNonZeroLength => !operand.is_empty(),
        Unary::FileExists => exists(operand, context),
        Unary::FileExistsAndIsRegularFile
        | Unary::FileExistsAndIsReadable
        | Unary::FileExistsAndIsExecutable
        | Unary::FileExistsAndIsNotZeroLength
            if context.is_standard_path(operand) =>
        {
            true
        }
        Unary::FileExistsAndIsCharSpecialFile => {
            context.is_null_device(operand) || context.is_random_device(operand)
        }
        Unary::FileExistsAndIsFifo if operand == "/dev/stdin" => match context.streams.input {
            Source::Pipe(pipe) => context.pipes.role(pipe) != Some(PipeRole::File),
            _ => false,
        },
        Unary::FileExistsAndIsFifo => context.pipes.find_path(operand).is_some(),
        Unary::FileExistsAndIsReadable | Unary::FileExistsAndIsWritable
            if context.device(operand).is_some() || context.is_random_device(operand) =>
        {
            true
        }
        Unary::FileExistsAndIsReadable
        | Unary::FileExistsAndIsExecutable
        | Unary::FileExistsAndIsNotZeroLength
            if context.is_root(operand) =>
        {
            true
        }
        Unary::FileExistsAndIsWritable if context.is_root(operand) => user == "root",
        Unary::FileExistsAndIsDir => {
            context.is_root(operand) || entry_is(|entry, _| entry.is_directory())
        }
        Unary::FileExistsAndIsRegularFile => entry_is(|entry, _| !entry.is_directory()),
        Unary::FileExistsAndIsReadable => {
            entry_is(|entry, user| entry.allows(user, READ_PERMISSION))
        }
        Unary::FileExistsAndIsWritable => {
            entry_is(|entry, user| entry.allows(user, WRITE_PERMISSION))
        }
        Unary::FileExistsAndIsExecutable => {
            entry_is(|entry, user| entry.allows(user, EXECUTE_PERMISSION))
        }
        Unary::FileExistsAndIsNotZeroLength => entry_is(|entry, _| entry.size() > 0),
        Unary::FileExistsAndOwnedByEffectiveUserId
        | Unary::FileExistsAndOwnedByEffectiveGroupId => {
            entry_is(|entry, user| entry.owner == user)
        }
        Unary::FdIsOpenTerminal => match parse_integer(operand) {
            Ok(0) => context.streams.input == Source::Terminal,
            Ok(1) => context.streams.output == Sink::Terminal,
            Ok(2) => context.streams.errors == Sink::Terminal,
            _ => false,
        },
        // The emulated file system has only ordinary files and directories.
        Unary::FileExistsAndIsBlockSpecialFile
        | Unary::FileExistsAndIsSocket
        | Unary::FileExistsAndIsSymlink => false,
        Unary::FileExistsAndIsSetuid => entry_is(|entry, _| entry.mode & SETUID != 0),
        Unary::FileExistsAndIsSetgid => entry_is(|entry, _| entry.mode & SETGID != 0),
        Unary::FileExistsAndHasStickyBit => entry_is(|entry, _| entry.mode & STICKY != 0),
        Unary::FileExistsAndModifiedSinceLastRead
        | Unary::ShellOptionEnabled
        | Unary::ShellVariableIsSetAndAssigned
        | Unary::ShellVariableIsSetAndNameRef => {
            return Err(TestError::Unsupported(operator.clone()));
        }
    })
}

fn binary_test(
    operator: &BinaryPredicate,
    left: &str,
    right: &str,
    context: &ProgramContext,
) -> Result<bool, TestError> {
    use BinaryPredicate as Binary;
    let compare_integers = || Ok(parse_integer(left)?.cmp(&parse_integer(right)?));
    let modified = |path| context.find(path).ok().map(|entry| entry.modified);

    Ok(match operator {
        Binary::ArithmeticEqualTo => compare_integers()? == Ordering::Equal,
        Binary::ArithmeticNotEqualTo => compare_integers()? != Ordering::Equal,
        Binary::ArithmeticLessThan => compare_integers()? == Ordering::Less,
        Binary::ArithmeticLessThanOrEqualTo => compare_integers()? != Ordering::Greater,
        Binary::ArithmeticGreaterThan => compare_integers()? == Ordering::Greater,
        Binary::ArithmeticGreaterThanOrEqualTo => compare_integers()? != Ordering::Less,
        Binary::StringDoesNotExactlyMatchString => left != right,
        Binary::LeftSortsBeforeRight => left < right,
        Binary::LeftSortsAfterRight => left > right,
        Binary::LeftFileIsNewerOrExistsWhenRightDoesNot => modified(left) > modified(right),
        Binary::LeftFileIsOlderOrDoesNotExistWhenRightDoes => modified(left) < modified(right),
        Binary::FilesReferToSameDeviceAndInodeNumbers => {
            exists(left, context) && context.resolve(left) == context.resolve(right)
        }
        // Only `=` and `==` reach this arm. The other unmatched variants are specific to `[[`, so
        // the `test` parser never produces them.
        _ => left == right,
    })
}

fn parse_integer(text: &str) -> Result<i64, TestError> {
    integer::parse_integer(text)
        .map_err(|_| TestError::Invalid(format!("{text}: integer expression expected")))
}

/// Returns `true` if `path` exists. `/`, standard programs, and devices count as existing, even
/// though they have no entry in the file system.
fn exists(path: &str, context: &ProgramContext) -> bool {
    context.find(path).is_ok()
        || context.device(path).is_some()
        || context.is_random_device(path)
        || context.is_standard_path(path)
        || context.is_root(path)
}
