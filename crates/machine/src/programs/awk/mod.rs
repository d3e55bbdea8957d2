//! `awk`: records and their fields, in the uses of public scripts. It is the `gawk` of Amazon Linux 2.

mod datum;
mod program;

use std::{
    borrow::Cow,
    collections::{BTreeMap, BTreeSet},
};

use regex_lite::Regex;
use serde::{Deserialize, Serialize};

use self::{
    datum::{Datum, scientific},
    program::{Expression, LValue, Mistake, Pattern, Rule, Statement},
};
use crate::{
    files::FileError,
    kernel::context::ProgramContext,
    support::{
        conversion::Conversion,
        decimal,
        escapes::{Reader, unescape},
        filter::{Filter, Wants},
        options::{Options, parse, value},
        wording,
    },
};

/// Exit status after a mistake that ends it.
const FATAL: i32 = 2;

/// Longest text that a program may make.
const TEXT_MAX: usize = 16 << 20;

/// Turns of loops, and pieces of values, for one piece of input.
const STEPS_MAX: usize = 2_000_000;

/// `awk`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Awk {
    program: String,
    /// Variables and elements of arrays. The name of an element is that of the array, a line break, and the key.
    variables: BTreeMap<String, Datum>,
    /// The fields of the record.
    fields: Vec<String>,
    /// The record.
    record: String,
    /// Rules in the middle of their records.
    ranges: BTreeSet<usize>,
    output: String,
    /// The status with which `exit` has ended it.
    ended: Option<i32>,
    /// Input that is not divided into records yet, as no line break ends them.
    #[serde(default)]
    rest: String,
    #[serde(default)]
    steps: usize,
}

/// What ends the statements of a rule early.
enum Stop {
    Next,
    Break,
    Continue,
    Exit(i32),
    /// With a mistake, in the words of a real `awk`.
    Fatal(Cow<'static, str>),
}

const NO_MEMORY: Stop = Stop::Fatal(Cow::Borrowed(
    "can't allocate memory (Cannot allocate memory)",
));

type Run<T = ()> = Result<T, Stop>;

impl Filter for Awk {
    const NAME: &'static str = "awk";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let known = [value('F', "field-separator"), value('v', "assign")];
        let Options {
            given,
            mut operands,
        } = parse(Self::NAME, arguments, &known, "befW", context)?;
        if operands.is_empty() {
            context.error_line("Usage: awk [POSIX or GNU style options] -f progfile [--] file ...\nUsage: awk [POSIX or GNU style options] [--] 'program' file ...");
            return Err(1);
        }
        self.program = operands.remove(0);
        let rules =
            program::read(&self.program).map_err(|mistake| self.refuse(&mistake, context))?;
        let defaults = [
            ("FS", " "),
            ("OFS", " "),
            ("ORS", "\n"),
            ("RS", "\n"),
            ("SUBSEP", "\u{1c}"),
        ];
        for (name, text) in defaults {
            self.variables.insert(name.into(), Datum::Text(text.into()));
        }
        if self.program.contains("ENVIRON") {
            let all = context.all_variables().into_iter();
            self.variables
                .extend(all.map(|(name, text)| element("ENVIRON", &name, text)));
        }
        if self.program.contains("ARG") {
            let words = [Self::NAME.to_owned()]
                .into_iter()
                .chain(operands.iter().cloned())
                .enumerate();
            self.variables
                .extend(words.map(|(place, word)| element("ARGV", &place.to_string(), word)));
            self.variables
                .insert("ARGC".into(), Datum::Number(operands.len() as f64 + 1.0));
        }
        for (letter, text) in given {
            let text = if letter == 'F' {
                format!("FS={text}")
            } else {
                text
            };
            if let Some((name, _)) = text.split_once('=')
                && program::is_missing(name)
            {
                return Err(context.report_unsupported(&format!("{name} in awk")));
            }
            self.assign(&text);
        }
        self.run_all(&rules, |pattern| matches!(pattern, Pattern::Begin), context);
        let reads = rules
            .iter()
            .any(|rule| !matches!(rule.pattern, Pattern::Begin));
        if operands.iter().all(|operand| is_assignment(operand)) {
            operands.push("-".to_owned());
        }
        if reads && self.ended.is_none() {
            Ok(operands)
        } else {
            Err(self.finish(context))
        }
    }

    fn begin(&mut self, file: Option<&str>, _context: &mut ProgramContext) {
        self.variables
            .insert("FILENAME".into(), Datum::Text(file.unwrap_or("").into()));
        self.variables.insert("FNR".into(), Datum::Number(0.0));
    }

    fn decodes_input(&self) -> bool {
        true
    }

    fn take(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        let text = String::from_utf8_lossy(bytes);
        if &*self.variable("RS").text() == "\n" {
            self.take_records(text.lines().collect(), context);
        } else if self.rest.len() + text.len() > TEXT_MAX {
            self.stop(&NO_MEMORY, context);
        } else {
            self.rest += &text;
        }
        if self.ended.is_some() {
            Wants::Nothing
        } else {
            Wants::More
        }
    }

    fn end(&mut self, context: &mut ProgramContext) {
        let text = std::mem::take(&mut self.rest);
        let divider = self.variable("RS").text();
        let mut records: Vec<&str> = match &*divider {
            _ if text.is_empty() => return,
            // Empty lines divide the records.
            "" => program::regex("\n\n+").map_or(Vec::new(), |regex| {
                regex.split(text.trim_matches('\n')).collect()
            }),
            single if single.chars().count() == 1 => text.split(single).collect(),
            written => {
                program::regex(written).map_or(vec![&*text], |regex| regex.split(&text).collect())
            }
        };
        records.pop_if(|last| last.is_empty());
        self.take_records(records, context);
    }

    fn takes_operand(&mut self, operand: &str) -> bool {
        is_assignment(operand) && self.assign(operand)
    }

    fn finish(&mut self, context: &mut ProgramContext) -> i32 {
        let Ok(rules) = program::read(&self.program) else {
            return FATAL;
        };
        self.run_all(&rules, |pattern| matches!(pattern, Pattern::End), context);
        self.ended.unwrap_or(0)
    }

    fn complaint(&self, file: &str, error: FileError) -> (String, i32) {
        (
            format!(
                "cmd. line:1: fatal: cannot open file `{file}' for reading ({})",
                wording::linux(error)
            ),
            FATAL,
        )
    }
}

/// Returns true for an operand that gives a variable its value.
fn is_assignment(operand: &str) -> bool {
    let is_word = |name: &str| {
        name.chars()
            .all(|letter| letter.is_ascii_alphanumeric() || letter == '_')
    };
    operand
        .split_once('=')
        .is_some_and(|(name, _)| is_word(name))
        && !operand.starts_with(|c: char| c == '=' || c.is_ascii_digit())
}

/// Returns an element of an array as it is kept.
fn element(array: &str, key: &str, text: String) -> (String, Datum) {
    (format!("{array}\n{key}"), Datum::Read(text))
}

impl Awk {
    /// Gives a variable the value of an argument such as `FS=:`. Returns true.
    fn assign(&mut self, written: &str) -> bool {
        let (name, text) = written.split_once('=').unwrap_or((written, ""));
        let text = String::from_utf8_lossy(&unescape(text, Reader::Code).0).into_owned();
        self.variables.insert(name.into(), Datum::Read(text));
        true
    }

    /// Runs the rules for each record.
    fn take_records(&mut self, records: Vec<&str>, context: &mut ProgramContext) {
        // The program was checked at the start, so only a damaged record has a wrong one.
        let rules = program::read(&self.program).unwrap_or_default();
        for record in records {
            if self.ended.is_some() {
                break;
            }
            for name in ["NR", "FNR"] {
                let number = self.variable(name).number();
                self.variables
                    .insert(name.into(), Datum::Number(number + 1.0));
            }
            self.set_record(record.to_owned());
            if let Err(stop) = self.run_rules(&rules) {
                self.stop(&stop, context);
            }
        }
        self.flush(context);
    }

    /// Prints the output that has collected.
    fn flush(&mut self, context: &mut ProgramContext) {
        self.steps = 0;
        context.print(&std::mem::take(&mut self.output));
    }

    /// Counts what the program does, so that it ends.
    fn spend(&mut self, steps: usize) -> Run {
        self.steps += steps;
        if self.steps > STEPS_MAX {
            Err(NO_MEMORY)
        } else {
            Ok(())
        }
    }

    /// Says what is wrong with the program. Returns the exit status.
    fn refuse(&self, mistake: &Mistake, context: &mut ProgramContext) -> i32 {
        let at = match mistake {
            Mistake::Unsupported(what) => return context.report_unsupported(what),
            Mistake::At(at) => *at,
        };
        let (before, after) = self.program.split_at(at);
        let (line, column) = (
            before.matches('\n').count() + 1,
            before.len() - before.rfind('\n').map_or(0, |end| end + 1),
        );
        let written = self.program.lines().nth(line - 1).unwrap_or_default();
        let what = if after.trim().is_empty() {
            "unexpected newline or end of string"
        } else {
            "syntax error"
        };
        let place = format!("awk: cmd. line:{line}: ");
        context.error_line(&format!(
            "{place}{written}\n{place}{}^ {what}",
            " ".repeat(column)
        ));
        context.refuse(Self::NAME, "usage");
        1
    }

    /// Runs the rules before the first record, or after the last one.
    fn run_all(
        &mut self,
        rules: &[Rule],
        is_meant: fn(&Pattern) -> bool,
        context: &mut ProgramContext,
    ) {
        for rule in rules.iter().filter(|rule| is_meant(&rule.pattern)) {
            if let Err(stop) = self.run(rule.action.as_deref().unwrap_or_default()) {
                self.stop(&stop, context);
                break;
            }
        }
        self.flush(context);
    }

    fn stop(&mut self, stop: &Stop, context: &mut ProgramContext) {
        match stop {
            Stop::Next | Stop::Break | Stop::Continue => {}
            Stop::Exit(status) => self.ended = Some(*status),
            Stop::Fatal(words) => {
                self.flush(context);
                let [file, number] = ["FILENAME", "FNR"].map(|name| self.variable(name).text());
                let place = match &*number {
                    "" | "0" => String::new(),
                    number => format!(
                        "(FILENAME={} FNR={number}) ",
                        if file.is_empty() { "-" } else { &file }
                    ),
                };
                context.error_line(&format!("awk: cmd. line:1: {place}fatal: {words}"));
                self.ended = Some(FATAL);
                // Not even the rules for the end run.
                self.program = String::new();
            }
        }
    }

    /// Runs the rules for the present record.
    fn run_rules(&mut self, rules: &[Rule]) -> Run {
        for (place, rule) in rules.iter().enumerate() {
            let is_meant = match &rule.pattern {
                Pattern::Begin | Pattern::End => false,
                Pattern::Always => true,
                Pattern::When(condition) => self.value(condition)?.is_true(),
                Pattern::Range(first, last) => {
                    let is_inside = self.ranges.contains(&place) || self.value(first)?.is_true();
                    if is_inside && !self.value(last)?.is_true() {
                        self.ranges.insert(place);
                    } else {
                        self.ranges.remove(&place);
                    }
                    is_inside
                }
            };
            let run = match &rule.action {
                _ if !is_meant => Ok(()),
                None => self.print(&[]),
                Some(statements) => self.run(statements),
            };
            match run {
                Err(Stop::Next) => return Ok(()),
                run => run?,
            }
        }
        Ok(())
    }

    fn run(&mut self, statements: &[Statement]) -> Run {
        for statement in statements {
            match statement {
                Statement::Print(values) => self.print(values)?,
                Statement::Printf(values) => {
                    let text = self.formatted(values)?;
                    self.output += &text;
                }
                Statement::Do(expression) => drop(self.value(expression)?),
                Statement::If(condition, then, otherwise) => {
                    let is_true = self.value(condition)?.is_true();
                    self.run(if is_true { then } else { otherwise })?;
                }
                Statement::Loop {
                    condition,
                    after,
                    body,
                    asks_first,
                } => {
                    let mut asks = *asks_first;
                    while !asks || self.value(condition)?.is_true() {
                        asks = true;
                        if self.turn(body)? {
                            break;
                        }
                        self.run(after.as_deref().map_or(&[], std::slice::from_ref))?;
                    }
                }
                Statement::ForKeys { key, array, body } => {
                    for text in self.keys(array) {
                        let place = self.place(key)?;
                        self.set(place, Datum::Read(text))?;
                        if self.turn(body)? {
                            break;
                        }
                    }
                }
                Statement::Delete(array, None) => self.clear(array),
                Statement::Delete(array, Some(key)) => {
                    let name = format!("{array}\n{}", self.value(key)?.text());
                    self.variables.remove(&name);
                }
                Statement::Break => return Err(Stop::Break),
                Statement::Continue => return Err(Stop::Continue),
                Statement::Next => return Err(Stop::Next),
                Statement::Exit(status) => {
                    return Err(Stop::Exit(match status {
                        Some(status) => i32::from(self.value(status)?.number() as i64 as u8),
                        // `exit` at the end leaves the status of the first one.
                        None => self.ended.unwrap_or(0),
                    }));
                }
            }
            if self.output.len() > TEXT_MAX {
                return Err(NO_MEMORY);
            }
        }
        Ok(())
    }

    /// Runs the statements of a loop once. Returns true if that was the last time.
    fn turn(&mut self, body: &[Statement]) -> Run<bool> {
        self.spend(1)?;
        match self.run(body) {
            Err(Stop::Break) => Ok(true),
            Ok(()) | Err(Stop::Continue) => Ok(false),
            Err(stop) => Err(stop),
        }
    }

    /// Returns the keys of an array in the order of gawk 4.0, which is that of its table.
    fn keys(&self, array: &str) -> Vec<String> {
        let start = format!("{array}\n");
        let names = self.variables.range(start.clone()..);
        let keys = names
            .map_while(|(name, _)| name.strip_prefix(&*start))
            .map(str::to_owned);
        let mut keys: Vec<String> = keys.collect();
        let size = [13, 127, 1021, 8191]
            .into_iter()
            .find(|size| keys.len() / size <= 2)
            .unwrap_or(16381);
        let code = |key: &str| {
            key.bytes().fold(0u64, |code, byte| {
                code.wrapping_mul(65599).wrapping_add(byte.into())
            }) % size as u64
        };
        keys.sort_by_cached_key(|key| code(key));
        keys
    }

    fn clear(&mut self, array: &str) {
        let start = format!("{array}\n");
        self.variables.retain(|name, _| !name.starts_with(&start));
    }

    fn print(&mut self, values: &[Expression]) -> Run {
        let divider = self.variable("OFS").text();
        let end = self.variable("ORS").text();
        let texts = values
            .iter()
            .map(|value| Ok(self.value(value)?.text()))
            .collect::<Run<Vec<_>>>()?;
        self.output += &if values.is_empty() {
            self.record.clone()
        } else {
            texts.join(&divider)
        };
        self.output += &end;
        Ok(())
    }

    fn variable(&self, name: &str) -> Datum {
        match name {
            "NF" => Datum::Number(self.fields.len() as f64),
            name => self.variables.get(name).cloned().unwrap_or_default(),
        }
    }

    /// Takes a record, and divides it into fields.
    fn set_record(&mut self, record: String) {
        self.fields = self.divided(&record, &self.variable("FS").text());
        self.record = record;
    }

    fn divided(&self, text: &str, divider: &str) -> Vec<String> {
        let owned = |part: &str| part.to_owned();
        match divider {
            _ if text.is_empty() => Vec::new(),
            " " => text.split_whitespace().map(owned).collect(),
            "" => text.chars().map(String::from).collect(),
            single if single.chars().count() == 1 && single != "\\" => {
                text.split(single).map(owned).collect()
            }
            written => match program::regex(written) {
                Ok(regex) => regex.split(text).map(owned).collect(),
                Err(_) => vec![text.to_owned()],
            },
        }
    }

    /// Returns the name under which a place is kept; the number of a field.
    fn place(&mut self, place: &LValue) -> Run<Result<String, usize>> {
        Ok(match place {
            LValue::Variable(name) => Ok(name.as_str().into()),
            LValue::Element(array, key) => Ok(format!("{array}\n{}", self.value(key)?.text())),
            LValue::Field(number) => Err(self.value(number)?.number() as usize),
        })
    }

    fn get(&self, place: &Result<String, usize>) -> Datum {
        match place {
            Ok(name) => self.variable(name),
            Err(0) => Datum::Read(self.record.clone()),
            Err(number) => self
                .fields
                .get(number - 1)
                .cloned()
                .map_or(Datum::Nothing, Datum::Read),
        }
    }

    fn set(&mut self, place: Result<String, usize>, new: Datum) -> Run {
        let text = new.text();
        self.spend(text.len() / 16)?;
        let count = match &place {
            Ok(name) if &**name == "NF" => new.number() as usize,
            Err(number) if *number > 0 => self.fields.len().max(*number),
            Ok(name) => {
                self.variables.insert(name.clone(), new);
                return Ok(());
            }
            Err(_) => {
                self.set_record(text);
                return Ok(());
            }
        };
        if count > TEXT_MAX / 1000 {
            return Err(NO_MEMORY);
        }
        self.fields.resize(count, String::new());
        if let Err(number) = place {
            self.fields[number - 1] = text;
        }
        let fields: Vec<&str> = self.fields.iter().map(|field| &**field).collect();
        self.record = fields.join(&self.variable("OFS").text());
        Ok(())
    }

    fn value(&mut self, expression: &Expression) -> Run<Datum> {
        Ok(match expression {
            Expression::Number(number) => Datum::Number(*number),
            Expression::Text(text) => Datum::Text(text.as_str().into()),
            Expression::Regex(regex) => Datum::truth(regex.is_match(&self.record)),
            Expression::LValue(place) => {
                let place = self.place(place)?;
                // An element is there as soon as somebody asks for it.
                if let Ok(name) = &place
                    && name.contains('\n')
                {
                    self.variables.entry(name.clone()).or_default();
                }
                self.get(&place)
            }
            Expression::In(key, array) => {
                let name = format!("{array}\n{}", self.value(key)?.text());
                Datum::truth(self.variables.contains_key(&name))
            }
            Expression::Assign(place, operator, value) => {
                let value = self.value(value)?;
                let place = self.place(place)?;
                let new = match operator {
                    None => value,
                    Some(operator) => Datum::Number(calculate(
                        self.get(&place).number(),
                        *operator,
                        value.number(),
                    )?),
                };
                self.set(place, new.clone())?;
                new
            }
            Expression::Step {
                place,
                by,
                is_before,
            } => {
                let place = self.place(place)?;
                let old = self.get(&place).number();
                self.set(place, Datum::Number(old + by))?;
                Datum::Number(if *is_before { old + by } else { old })
            }
            Expression::Binary(operator, left, right) => self.binary(operator, left, right)?,
            Expression::Not(value) => Datum::truth(!self.value(value)?.is_true()),
            Expression::Negative(value) => Datum::Number(0.0 - self.value(value)?.number()),
            Expression::Choice(parts) => {
                let [condition, then, otherwise] = &**parts;
                let is_true = self.value(condition)?.is_true();
                self.value(if is_true { then } else { otherwise })?
            }
            Expression::Call(name, arguments) => self.call(name, arguments)?,
            Expression::List(values) => {
                let texts = values
                    .iter()
                    .map(|value| Ok(self.value(value)?.text()))
                    .collect::<Run<Vec<_>>>()?;
                Datum::Text(texts.join(&self.variable("SUBSEP").text()))
            }
        })
    }

    fn binary(&mut self, operator: &str, left: &Expression, right: &Expression) -> Run<Datum> {
        let one = self.value(left)?;
        match operator {
            "||" => return Ok(Datum::truth(one.is_true() || self.value(right)?.is_true())),
            "&&" => return Ok(Datum::truth(one.is_true() && self.value(right)?.is_true())),
            "~" | "!~" => {
                let is_match = self
                    .regex(right)?
                    .is_some_and(|regex| regex.is_match(&one.text()));
                return Ok(Datum::truth(is_match == (operator == "~")));
            }
            _ => {}
        }
        let other = self.value(right)?;
        let order = || one.compare(&other);
        Ok(match operator {
            "" => {
                let text = one.text() + &other.text();
                if text.len() > TEXT_MAX {
                    return Err(NO_MEMORY);
                }
                Datum::Text(text)
            }
            "<" => Datum::truth(order().is_lt()),
            "<=" => Datum::truth(order().is_le()),
            "==" => Datum::truth(order().is_eq()),
            "!=" => Datum::truth(order().is_ne()),
            ">=" => Datum::truth(order().is_ge()),
            ">" => Datum::truth(order().is_gt()),
            sign => Datum::Number(calculate(
                one.number(),
                sign.chars().next().unwrap_or('+'),
                other.number(),
            )?),
        })
    }

    fn call(&mut self, name: &str, arguments: &[Expression]) -> Run<Datum> {
        if matches!(name, "sub" | "gsub") {
            return self.substitute(arguments, name == "gsub");
        }
        if name == "sprintf" {
            return Ok(Datum::Text(self.formatted(arguments)?));
        }
        let first = match arguments.first() {
            Some(Expression::LValue(LValue::Variable(array)))
                if name == "length" && !self.keys(array).is_empty() =>
            {
                return Ok(Datum::Number(self.keys(array).len() as f64));
            }
            Some(first) => self.value(first)?,
            None => Datum::Read(self.record.clone()),
        };
        if let ("split", Some(Expression::LValue(LValue::Variable(array)))) =
            (name, arguments.get(1))
        {
            let text = first.text();
            let parts = match arguments.get(2) {
                Some(Expression::Regex(_)) if text.is_empty() => Vec::new(),
                Some(Expression::Regex(regex)) => regex.split(&text).map(str::to_owned).collect(),
                Some(divider) => {
                    let divider = self.value(divider)?.text();
                    self.divided(&text, &divider)
                }
                None => self.divided(&text, &self.variable("FS").text()),
            };
            self.clear(array);
            let count = parts.len();
            self.spend(count + text.len() / 16)?;
            let parts = parts.into_iter().enumerate();
            self.variables
                .extend(parts.map(|(place, part)| element(array, &(place + 1).to_string(), part)));
            return Ok(Datum::Number(count as f64));
        }
        if let ("match", Some(written)) = (name, arguments.get(1)) {
            let (text, regex) = (first.text(), self.regex(written)?);
            let found = regex.and_then(|regex| regex.find(&text).map(|found| found.range()));
            let count = |text: &str| text.chars().count() as f64;
            let (start, length) = found.map_or((0.0, -1.0), |found| {
                (count(&text[..found.start]) + 1.0, count(&text[found]))
            });
            self.variables.insert("RSTART".into(), Datum::Number(start));
            self.variables
                .insert("RLENGTH".into(), Datum::Number(length));
            return Ok(Datum::Number(start));
        }
        let second = arguments
            .get(1)
            .map_or(Ok(Datum::Nothing), |second| self.value(second))?;
        let text = first.text();
        Ok(match name {
            "length" => Datum::Number(text.chars().count() as f64),
            "index" => {
                let found = text.find(&second.text());
                Datum::Number(found.map_or(0.0, |at| text[..at].chars().count() as f64 + 1.0))
            }
            "int" => Datum::Number(first.number().trunc()),
            "sqrt" => Datum::Number(first.number().max(0.0).sqrt()),
            "substr" => {
                // Places count from 1, and what would stand before the first one is missing from the length.
                let start = second.number().round();
                let length = match arguments.get(2) {
                    Some(length) => self.value(length)?.number().round(),
                    None => f64::INFINITY,
                };
                let (from, to) = (start.max(1.0), start + length);
                let count = (to - from).max(0.0) as usize;
                Datum::Text(
                    text.chars()
                        .skip(from as usize - 1)
                        .take(count)
                        .collect::<String>(),
                )
            }
            "tolower" => Datum::Text(text.to_lowercase()),
            "toupper" => Datum::Text(text.to_uppercase()),
            _ => Datum::Nothing,
        })
    }

    /// Returns the regular expression that is written as one, or that a value has.
    fn regex(&mut self, written: &Expression) -> Run<Option<Regex>> {
        Ok(match written {
            Expression::Regex(regex) => Some(regex.clone()),
            written => program::regex(&self.value(written)?.text()).ok(),
        })
    }

    fn substitute(&mut self, arguments: &[Expression], all: bool) -> Run<Datum> {
        let Some(regex) = self.regex(&arguments[0])? else {
            return Ok(Datum::Number(0.0));
        };
        let by = self.value(&arguments[1])?.text();
        let place = match arguments.get(2) {
            Some(Expression::LValue(place)) => self.place(place)?,
            _ => Err(0),
        };
        let text = self.get(&place).text();
        let (mut changed, mut end, mut count) = (String::new(), 0, 0.0);
        for found in regex
            .find_iter(&text)
            .take(if all { usize::MAX } else { 1 })
        {
            changed += &text[end..found.start()];
            // `&` is what was found, and `\&` is an ampersand.
            changed += &by
                .replace(r"\&", "\0")
                .replace('&', found.as_str())
                .replace('\0', "&");
            (end, count) = (found.end(), count + 1.0);
            if changed.len() > TEXT_MAX {
                return Err(NO_MEMORY);
            }
        }
        if count > 0.0 {
            self.set(place, Datum::Text(changed + &text[end..]))?;
        }
        Ok(Datum::Number(count))
    }

    /// Returns values in a format, which is the first of them.
    fn formatted(&mut self, values: &[Expression]) -> Run<String> {
        let values = values
            .iter()
            .map(|value| self.value(value))
            .collect::<Run<Vec<_>>>()?;
        let Some((format, values)) = values.split_first() else {
            return Ok(String::new());
        };
        let (format, mut values, mut text) = (format.text(), values.iter(), String::new());
        let mut rest = &*format;
        while let Some((before, after)) = rest.split_once('%') {
            text += before;
            if let Some(after) = after.strip_prefix('%') {
                text.push('%');
                rest = after;
                continue;
            }
            let (mut conversion, next) = Conversion::read(after, || {
                values.next().map_or(0, |value| value.number() as i64)
            });
            if conversion.is_too_wide() {
                return Err(NO_MEMORY);
            }
            rest = next;
            if !"cdeEfFgGiosuxX".contains(conversion.letter) {
                text += &format!("%{}", &after[..after.len() - next.len()]);
                continue;
            }
            let Some(value) = values.next() else {
                let blanks = " ".repeat(format.len() - next.len() - 1);
                return Err(Stop::Fatal(Cow::Owned(format!(
                    "not enough arguments to satisfy format string\n\t`{format}'\n\t{blanks}^ ran out for this one"
                ))));
            };
            text += &match (conversion.letter, value) {
                ('d' | 'i' | 'u' | 'x' | 'X' | 'o', value) => {
                    conversion.integer(value.number() as i64)
                }
                ('f' | 'F', value) => {
                    conversion.decimal((value.number() * decimal::ONE as f64) as i128)
                }
                ('c', Datum::Number(code)) => conversion
                    .text(&char::from_u32(*code as u32).map_or_else(String::new, String::from)),
                ('c', value) => conversion.text(&value.text().chars().take(1).collect::<String>()),
                (letter @ ('e' | 'E' | 'g' | 'G'), value) => {
                    let precision = conversion.precision.take().unwrap_or(6);
                    let shown = scientific(value.number(), precision, matches!(letter, 'g' | 'G'));
                    conversion.text(&if letter < 'a' {
                        shown.to_uppercase()
                    } else {
                        shown
                    })
                }
                (_, value) => conversion.text(&value.text()),
            };
            if text.len() > TEXT_MAX {
                return Err(NO_MEMORY);
            }
        }
        Ok(text + rest)
    }
}

fn calculate(one: f64, operator: char, other: f64) -> Run<f64> {
    let number = match operator {
        '+' => one + other,
        '-' => one - other,
        '*' => one * other,
        '/' | '%' if other == 0.0 => return Err(Stop::Fatal("division by zero attempted".into())),
        '/' => one / other,
        '%' => one % other,
        _ => one.powf(other),
    };
    Ok(if number.is_nan() {
        0.0
    } else {
        number.clamp(f64::MIN, f64::MAX)
    })
}
