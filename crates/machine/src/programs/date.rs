//! `date`: prints the simulated date and time. The clock starts on the same day for every learner
//! (`docs/reference/README.md`, "Data").

use dojo_base::clock::strftime;
use serde::{Deserialize, Serialize};
use time::{Duration, OffsetDateTime};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::options::{flag, optional_value, parse, value},
};

/// The precisions that `-I` and `--rfc-3339` accept, each paired with its time-of-day format.
const PRECISIONS: [(&str, &str); 5] = [
    ("hours", "%H"),
    ("minutes", "%H:%M"),
    ("date", ""),
    ("seconds", "%T"),
    ("ns", "%T,%N"),
];

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Date;

impl SimpleProgram for Date {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let supported = [
            flag('u', "utc"),
            flag('R', "rfc-2822"),
            optional_value('I', "iso-8601"),
            value('d', "date"),
            flag('u', "universal"),
            value('3', "rfc-3339").long_only(),
        ];
        let options = match parse("date", arguments, &supported, context) {
            Ok(options) => options,
            Err(status) => return status,
        };

        let mut date = context.now().utc();
        if let Some(text) = options.get('d') {
            let Some(parsed) = parse_date(text, date) else {
                return context.report_unsupported(&format!("date -d {text}"));
            };
            date = parsed;
        }

        let precision = match options.get('I').or(options.get('3')) {
            None | Some("") => "date",
            Some(precision) => precision,
        };
        let Some((_, time)) = PRECISIONS
            .into_iter()
            .find(|(name, _)| name.starts_with(precision))
        else {
            return context.report_unsupported(&format!("date with the precision {precision}"));
        };
        let format = match options.operands.first() {
            Some(format) if format.starts_with('+') => &format[1..],
            Some(_) => {
                context.print_error_line("date: cannot set date: Operation not permitted");
                return 1;
            }
            None if time.is_empty() && (options.has('I') || options.has('3')) => "%F",
            None if options.has('I') => &format!("%FT{time}%z"),
            None if options.has('3') => &format!("%F {}%:z", time.replace(',', ".")),
            None if options.has('R') => "%a, %d %b %Y %T %z",
            None => "%a %b %e %T %Z %Y",
        };

        let micros = if options.has('d') {
            0
        } else {
            context.now().subsecond_micros()
        };
        context.print_line(&format_date(format, date, micros));
        0
    }
}

/// Parses a `-d` value such as `@0`, `tomorrow`, or `2 days ago`. Returns `None` if the syntax
/// isn't supported or the date is out of range.
fn parse_date(text: &str, now: OffsetDateTime) -> Option<OffsetDateTime> {
    if let Some(seconds) = text.strip_prefix('@') {
        return OffsetDateTime::from_unix_timestamp(seconds.parse().ok()?).ok();
    }

    let words: Vec<&str> = text.split_whitespace().collect();
    let offset = match words[..] {
        ["now" | "today"] => Duration::ZERO,
        ["tomorrow"] => Duration::days(1),
        ["yesterday"] => Duration::days(-1),
        [count, unit] => parse_offset(count, unit)?,
        [count, unit, "ago"] => -parse_offset(count, unit)?,
        _ => return None,
    };
    now.checked_add(offset)
}

fn parse_offset(count: &str, unit: &str) -> Option<Duration> {
    // Limiting the count to an `i32` keeps the duration from overflowing.
    let count = i64::from(count.parse::<i32>().ok()?);
    match unit.trim_end_matches('s') {
        "week" => Some(Duration::weeks(count)),
        "day" => Some(Duration::days(count)),
        "hour" => Some(Duration::hours(count)),
        "minute" | "min" => Some(Duration::minutes(count)),
        "second" | "sec" => Some(Duration::seconds(count)),
        _ => None,
    }
}

/// Expands the `%` directives in `format`. `micros` is the number of microseconds past the second,
/// and is used for `%N`.
fn format_date(format: &str, date: OffsetDateTime, micros: u64) -> String {
    let mut output = String::new();
    let mut rest = format.chars();
    while let Some(character) = rest.next() {
        if character != '%' {
            output.push(character);
            continue;
        }

        output += &match rest.next().unwrap_or('%') {
            modifier @ ('-' | '_' | '0' | '^') => {
                let directive = format!("%{}", rest.next().unwrap_or('%'));
                apply_modifier(modifier, &format_date(&directive, date, micros))
            }
            'N' => format!("{micros:06}000"),
            // The `time` crate's `%w` counts from 1, but `date` counts from 0.
            'w' => date.weekday().number_days_from_sunday().to_string(),
            'Z' => "UTC".to_owned(),
            ':' if rest.as_str().starts_with('z') => {
                rest.next();
                "+00:00".to_owned()
            }
            letter => {
                let directive = format!("%{letter}");
                strftime(date, &directive).unwrap_or(directive)
            }
        };
    }
    output
}

/// Changes the padding or case of a formatted field, as in `%-d`, `%_d`, `%0e`, or `%^b`.
fn apply_modifier(modifier: char, field: &str) -> String {
    let value = match field.trim_start_matches(['0', ' ']) {
        "" => "0",
        value => value,
    };
    let padding = field.len() - value.len();
    match modifier {
        '-' => value.to_owned(),
        '^' => field.to_uppercase(),
        '_' => " ".repeat(padding) + value,
        _ => "0".repeat(padding) + value,
    }
}
