//! `test` and `[`: conditions. Both are a part of bash, and complain as it does.

use std::cmp::Ordering;

use brush_parser::{
    ast::{BinaryPredicate, TestExpr, UnaryPredicate},
    test_command::parse,
};
use serde::{Deserialize, Serialize};

use crate::{
    files::Entry,
    kernel::{
        context::ProgramContext,
        run::SimpleProgram,
        streams::{Sink, Source},
    },
};

/// Words of a condition. Real ones have a handful; the parser needs stack for each.
const WORDS_MAX: usize = 100;

/// Exit status of a condition that makes no sense.
const TROUBLE: i32 = 2;

/// `test`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Test;

impl SimpleProgram for Test {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        status("test", arguments, context)
    }
}

/// `[`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Bracket;

impl SimpleProgram for Bracket {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        match arguments.split_last() {
            Some((last, condition)) if last == "]" => status("[", condition, context),
            _ => {
                context.complain("[: missing `]'");
                TROUBLE
            }
        }
    }
}

/// Returns the exit status of a condition.
pub fn status(name: &str, words: &[String], context: &mut ProgramContext) -> i32 {
    let tree = if words.len() > WORDS_MAX {
        None
    } else {
        parse(words).ok()
    };
    let result = tree
        .ok_or_else(|| complaint(words))
        .and_then(|tree| holds(&tree, context));
    match result {
        Ok(holds) => i32::from(!holds),
        Err(Problem::Wrong(words)) => {
            context.complain(&format!("{name}: {words}"));
            TROUBLE
        }
        Err(Problem::Unsupported(operator)) => {
            context.report_unsupported(&format!("{name} {operator}"))
        }
    }
}

/// Why a condition has no result.
enum Problem {
    /// It makes no sense, in the words of bash.
    Wrong(String),
    /// A real bash has this operator.
    Unsupported(UnaryPredicate),
}

/// Returns what bash says of words that are no condition.
fn complaint(words: &[String]) -> Problem {
    Problem::Wrong(match words {
        [operator, _] => format!("{operator}: unary operator expected"),
        [_, operator, _] => format!("{operator}: binary operator expected"),
        _ => "too many arguments".to_owned(),
    })
}

fn holds(tree: &TestExpr, context: &ProgramContext) -> Result<bool, Problem> {
    Ok(match tree {
        TestExpr::False => false,
        TestExpr::Literal(text) => !text.is_empty(),
        // Both sides are calculated, so that a wrong number is found in either.
        TestExpr::And(left, right) => holds(left, context)? & holds(right, context)?,
        TestExpr::Or(left, right) => holds(left, context)? | holds(right, context)?,
        TestExpr::Not(inner) => !holds(inner, context)?,
        TestExpr::Parenthesized(inner) => holds(inner, context)?,
        TestExpr::UnaryTest(operator, operand) => one(operator, operand, context)?,
        TestExpr::BinaryTest(operator, left, right) => two(operator, left, right, context)?,
    })
}

fn one(
    operator: &UnaryPredicate,
    operand: &str,
    context: &ProgramContext,
) -> Result<bool, Problem> {
    use UnaryPredicate as Is;
    let user = &context.user;
    let file = |has: fn(&Entry, &str) -> bool| {
        find(operand, context).is_some_and(|entry| has(entry, user))
    };
    Ok(match operator {
        Is::StringHasZeroLength => operand.is_empty(),
        Is::StringHasNonZeroLength => !operand.is_empty(),
        Is::FileExists => exists(operand, context),
        Is::FileExistsAndIsDir => is_root(operand, context) || file(|entry, _| entry.is_folder()),
        Is::FileExistsAndIsRegularFile => file(|entry, _| !entry.is_folder()),
        Is::FileExistsAndIsReadable => file(|entry, user| entry.allows(user, 4)),
        Is::FileExistsAndIsWritable => file(|entry, user| entry.allows(user, 2)),
        Is::FileExistsAndIsExecutable => file(|entry, user| entry.allows(user, 1)),
        Is::FileExistsAndIsNotZeroLength => file(|entry, _| entry.size() > 0),
        Is::FileExistsAndOwnedByEffectiveUserId | Is::FileExistsAndOwnedByEffectiveGroupId => {
            file(|entry, user| entry.owner == user)
        }
        Is::FdIsOpenTerminal => match number(operand)? {
            0 => context.streams.input == Source::Terminal,
            1 => context.streams.output == Sink::Terminal,
            2 => context.streams.errors == Sink::Terminal,
            _ => false,
        },
        // A machine has only plain files and folders here.
        Is::FileExistsAndIsBlockSpecialFile
        | Is::FileExistsAndIsCharSpecialFile
        | Is::FileExistsAndIsFifo
        | Is::FileExistsAndIsSocket
        | Is::FileExistsAndIsSymlink
        | Is::FileExistsAndIsSetgid
        | Is::FileExistsAndIsSetuid
        | Is::FileExistsAndHasStickyBit => false,
        Is::FileExistsAndModifiedSinceLastRead
        | Is::ShellOptionEnabled
        | Is::ShellVariableIsSetAndAssigned
        | Is::ShellVariableIsSetAndNameRef => return Err(Problem::Unsupported(operator.clone())),
    })
}

fn two(
    operator: &BinaryPredicate,
    left: &str,
    right: &str,
    context: &ProgramContext,
) -> Result<bool, Problem> {
    use BinaryPredicate as Are;
    let numbers = || Ok(number(left)?.cmp(&number(right)?));
    let changed = |path| find(path, context).map(|entry| entry.modified);
    Ok(match operator {
        Are::ArithmeticEqualTo => numbers()? == Ordering::Equal,
        Are::ArithmeticNotEqualTo => numbers()? != Ordering::Equal,
        Are::ArithmeticLessThan => numbers()? == Ordering::Less,
        Are::ArithmeticLessThanOrEqualTo => numbers()? != Ordering::Greater,
        Are::ArithmeticGreaterThan => numbers()? == Ordering::Greater,
        Are::ArithmeticGreaterThanOrEqualTo => numbers()? != Ordering::Less,
        Are::StringDoesNotExactlyMatchString => left != right,
        Are::LeftSortsBeforeRight => left < right,
        Are::LeftSortsAfterRight => left > right,
        Are::LeftFileIsNewerOrExistsWhenRightDoesNot => changed(left) > changed(right),
        Are::LeftFileIsOlderOrDoesNotExistWhenRightDoes => changed(left) < changed(right),
        Are::FilesReferToSameDeviceAndInodeNumbers => {
            exists(left, context) && context.resolve(left) == context.resolve(right)
        }
        // The others are operators of `[[`.
        _ => left == right,
    })
}

fn number(text: &str) -> Result<i64, Problem> {
    text.trim()
        .parse()
        .map_err(|_| Problem::Wrong(format!("{text}: integer expression expected")))
}

fn find<'a>(path: &str, context: &'a ProgramContext) -> Option<&'a Entry> {
    context
        .files()
        .find(&context.resolve(path), &context.user)
        .ok()
        .filter(|_| !path.is_empty())
}

/// Returns true for anything that is there, also for what has no entry.
fn exists(path: &str, context: &ProgramContext) -> bool {
    find(path, context).is_some()
        || path == "/dev/null"
        || context.is_random(path)
        || is_root(path, context)
}

fn is_root(path: &str, context: &ProgramContext) -> bool {
    !path.is_empty() && context.resolve(path).name().is_none()
}
