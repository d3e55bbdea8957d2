//! `od`: bytes as numbers or characters.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::context::ProgramContext,
    support::{
        filter::{BufferedInput, Filter, Wants},
        options::{flag, parse, value},
    },
};

/// Bytes of a line.
const COLUMNS: usize = 16;

/// `od`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Od {
    /// How the place of a line is written: `o`, `x`, `d` or `n` for not at all.
    radix: char,
    forms: Vec<Form>,
    skipped: usize,
    length: Option<usize>,
    shows_all: bool,
    /// There is something to show, if only that it is empty.
    has_begun: bool,
    kept: BufferedInput,
}

/// How bytes are shown.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
struct Form {
    /// `o`, `x`, `d`, `u`, or `c` for characters.
    kind: char,
    /// Bytes of a number.
    size: usize,
    /// The text stands behind the line.
    has_text: bool,
}

impl Filter for Od {
    const NAME: &'static str = "od";
    const BY_LINES: bool = false;
    const OPENS_FOLDERS: bool = true;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let known = [
            value('A', "address-radix"),
            value('t', "format"),
            value('N', "read-bytes"),
            value('j', "skip-bytes"),
            flag('v', "output-duplicates"),
            flag('b', ""),
            flag('c', ""),
            flag('d', ""),
            flag('o', ""),
            flag('x', ""),
        ];
        let options = parse(
            Self::NAME,
            arguments,
            &known,
            "aDefFhHiIlLOsSwX strings traditional width",
            context,
        )?;
        self.radix = options
            .get('A')
            .and_then(|radix| radix.chars().next())
            .unwrap_or('o');
        self.shows_all = options.has('v');
        let number = |letter| options.get(letter).and_then(|number| number.parse().ok());
        self.skipped = number('j').unwrap_or(0);
        self.length = number('N');
        for (letter, written) in &options.given {
            let written = match letter {
                't' => written.as_str(),
                'b' => "o1",
                'c' => "c",
                'd' => "u2",
                'o' => "o2",
                'x' => "x2",
                _ => continue,
            };
            let Some(forms) = forms(written) else {
                return Err(context.report_unsupported(&format!("od -t {written}")));
            };
            self.forms.extend(forms);
        }
        if self.forms.is_empty() {
            self.forms.push(Form {
                kind: 'o',
                size: 2,
                has_text: false,
            });
        }
        if self
            .forms
            .iter()
            .any(|form| form.size != self.forms[0].size)
        {
            return Err(context.report_unsupported("od with output types of different sizes"));
        }
        Ok(options.operands)
    }

    fn begin(&mut self, _file: Option<&str>, _context: &mut ProgramContext) {
        self.has_begun = true;
    }

    fn take(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        self.kept
            .add_up_to((self.skipped, self.length), bytes, Self::NAME, context)
    }

    fn finish(&mut self, context: &mut ProgramContext) -> i32 {
        if self.kept.has_failed || !self.has_begun {
            return 1;
        }
        let kept = std::mem::take(&mut self.kept.bytes.0);
        let bytes = kept.get(self.skipped..).unwrap_or_default();
        let bytes = &bytes[..self.length.unwrap_or(bytes.len()).min(bytes.len())];
        let width = self.forms.iter().map(Form::width).max().unwrap_or(0);
        let (mut output, mut before, mut is_repeated) = (String::new(), None, false);
        for (index, line) in bytes.chunks(COLUMNS).enumerate() {
            let is_same =
                before.replace(line) == Some(line) && line.len() == COLUMNS && !self.shows_all;
            if is_same {
                output += if is_repeated { "" } else { "*\n" };
                is_repeated = true;
                continue;
            }
            is_repeated = false;
            let place = self.place(self.skipped + index * COLUMNS);
            for (number, form) in self.forms.iter().enumerate() {
                output += &if number == 0 {
                    place.clone()
                } else {
                    " ".repeat(place.len())
                };
                output += &form.row(line, width);
                output.push('\n');
            }
        }
        if self.radix != 'n' {
            output += &(self.place(self.skipped + bytes.len()) + "\n");
        }
        context.print(&output);
        0
    }
}

impl Od {
    fn place(&self, place: usize) -> String {
        match self.radix {
            'n' => String::new(),
            'x' => format!("{place:06x}"),
            'd' => format!("{place:07}"),
            _ => format!("{place:07o}"),
        }
    }
}

/// Reads forms such as `x1z` or `o2`; `None` where one is not here.
fn forms(written: &str) -> Option<Vec<Form>> {
    let (mut forms, mut rest) = (Vec::new(), written);
    while let Some(kind) = rest.chars().next() {
        rest = &rest[kind.len_utf8()..];
        let (size, after) = match rest.chars().next() {
            _ if kind == 'c' => (1, rest),
            Some(size @ ('1' | '2' | '4' | '8')) => (size.to_digit(10)? as usize, &rest[1..]),
            Some('C') => (1, &rest[1..]),
            _ => (4, rest),
        };
        let has_text = after.starts_with('z');
        rest = after.strip_prefix('z').unwrap_or(after);
        "oxduc".contains(kind).then_some(())?;
        forms.push(Form {
            kind,
            size,
            has_text,
        });
    }
    Some(forms)
}

impl Form {
    /// Returns the columns of a value, without the blank before it.
    fn width(&self) -> usize {
        let widths = match self.kind {
            'x' => [2, 4, 8, 16],
            'o' => [3, 6, 11, 22],
            'u' => [3, 5, 10, 20],
            'd' => [4, 6, 11, 20],
            _ => [3; 4],
        };
        widths[self.size.trailing_zeros() as usize]
    }

    fn row(&self, line: &[u8], width: usize) -> String {
        let mut row: String = line
            .chunks(self.size)
            .map(|bytes| format!(" {:>width$}", self.value(bytes)))
            .collect();
        if self.has_text {
            let text = line.iter().map(|byte| {
                if matches!(byte, b' '..=b'~') {
                    char::from(*byte)
                } else {
                    '.'
                }
            });
            let columns = COLUMNS / self.size * (width + 1);
            row = format!("{row:<columns$}  >{}<", text.collect::<String>());
        }
        row
    }

    fn value(&self, bytes: &[u8]) -> String {
        let number = bytes
            .iter()
            .rev()
            .fold(0_u64, |number, byte| number << 8 | u64::from(*byte));
        let width = self.width();
        match self.kind {
            'x' => format!("{number:0width$x}"),
            'o' => format!("{number:0width$o}"),
            'u' => number.to_string(),
            'd' => {
                let unused = 64 - 8 * self.size as u32;
                ((number << unused) as i64 >> unused).to_string()
            }
            _ => character(bytes[0]),
        }
    }
}

fn character(byte: u8) -> String {
    let escape = match byte {
        0 => "\\0",
        7 => "\\a",
        8 => "\\b",
        b'\t' => "\\t",
        b'\n' => "\\n",
        11 => "\\v",
        12 => "\\f",
        b'\r' => "\\r",
        b' '..=b'~' => return char::from(byte).to_string(),
        _ => return format!("{byte:03o}"),
    };
    escape.to_owned()
}
