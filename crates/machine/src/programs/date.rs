//! `date`: the time of the lab, which begins on the same day for everybody (`docs/reference/README.md`, "Data").

use dojo_base::clock::strftime;
use serde::{Deserialize, Serialize};
use time::{Duration, OffsetDateTime};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::options::{flag, parse, perhaps, value},
};

/// `date`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Date;

impl SimpleProgram for Date {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let known = [
            flag('u', "utc"),
            flag('R', "rfc-2822"),
            perhaps('I', "iso-8601"),
            value('d', "date"),
            flag('u', "universal"),
            value('3', "rfc-3339").only_named(),
        ];
        let options = match parse("date", arguments, &known, "frs file reference set", context) {
            Ok(options) => options,
            Err(status) => return status,
        };
        let mut date = context.now().utc();
        if let Some(written) = options.get('d') {
            let Some(meant) = meant(written, date) else {
                return context.report_unsupported(&format!("date -d {written}"));
            };
            date = meant;
        }
        // How exact the time is, as `-I` and `--rfc-3339` have it.
        let exact = options.get('I').or(options.get('3')).unwrap_or_default();
        let exact = if exact.is_empty() { "date" } else { exact };
        const FORMATS: [(&str, &str); 5] = [
            ("hours", "%H"),
            ("minutes", "%H:%M"),
            ("date", ""),
            ("seconds", "%T"),
            ("ns", "%T,%N"),
        ];
        let Some((_, time)) = FORMATS
            .into_iter()
            .find(|(name, _)| name.starts_with(exact))
        else {
            return context.report_unsupported(&format!("date with the precision {exact}"));
        };
        let format = match options.operands.first() {
            Some(format) if format.starts_with('+') => &format[1..],
            Some(_) => {
                context.error_line("date: cannot set date: Operation not permitted");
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
        let shown = formatted(format, date, micros);
        context.line(&shown);
        0
    }
}

/// Returns the date that a text such as `@0`, `tomorrow` or `2 days ago` means; `None` where it has another form.
fn meant(written: &str, now: OffsetDateTime) -> Option<OffsetDateTime> {
    if let Some(seconds) = written.strip_prefix('@') {
        return OffsetDateTime::from_unix_timestamp(seconds.parse().ok()?).ok();
    }
    let words: Vec<&str> = written.split_whitespace().collect();
    let (days, seconds) = match words[..] {
        ["now" | "today"] => (0, 0),
        ["tomorrow"] => (1, 0),
        ["yesterday"] => (-1, 0),
        [count, unit, ref rest @ ..] if rest.is_empty() || rest == ["ago"] => {
            let count: i64 = count.parse::<i32>().ok()?.into();
            let count = if rest.is_empty() { count } else { -count };
            match unit.trim_end_matches('s') {
                "week" => (7 * count, 0),
                "day" => (count, 0),
                "hour" => (0, 3600 * count),
                "minute" | "min" => (0, 60 * count),
                "second" | "sec" => (0, count),
                _ => return None,
            }
        }
        _ => return None,
    };
    now.checked_add(Duration::days(days))?
        .checked_add(Duration::seconds(seconds))
}

/// Returns a date in a format of `date`.
fn formatted(format: &str, date: OffsetDateTime, micros: u64) -> String {
    let (mut shown, mut rest) = (String::new(), format.chars());
    while let Some(character) = rest.next() {
        if character != '%' {
            shown.push(character);
            continue;
        }
        let letter = rest.next().unwrap_or('%');
        if let '-' | '_' | '0' | '^' = letter {
            let whole = formatted(&format!("%{}", rest.next().unwrap_or('%')), date, micros);
            let value = whole.trim_start_matches(['0', ' ']);
            let value = if value.is_empty() { "0" } else { value };
            let filled = whole.len() - value.len();
            shown += &match letter {
                '-' => value.to_owned(),
                '^' => whole.to_uppercase(),
                _ => letter.to_string().replace('_', " ").repeat(filled) + value,
            };
            continue;
        }
        shown += &match letter {
            'N' => format!("{micros:06}000"),
            // The crate `time` counts from 1 here.
            'w' => date.weekday().number_days_from_sunday().to_string(),
            'Z' => "UTC".to_owned(),
            ':' if rest.as_str().starts_with('z') => {
                rest.next();
                "+00:00".to_owned()
            }
            letter => {
                let written = format!("%{letter}");
                strftime(date, &written).unwrap_or(written)
            }
        };
    }
    shown
}
