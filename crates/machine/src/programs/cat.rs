//! `cat`: files, or standard input, one after the other on standard output (`docs/reference/host.md` 5).

use serde::{Deserialize, Serialize};

use crate::{
    kernel::context::ProgramContext,
    support::{
        filter::{Filter, Wants},
        options::{flag, parse},
    },
};

/// `cat`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Cat {
    /// Lines have numbers: all, or only those with text.
    numbers_all: bool,
    numbers_text: bool,
    /// Of several empty lines only one stays.
    joins_empty: bool,
    shows_ends: bool,
    shows_tabs: bool,
    shows_controls: bool,
    /// The number of the last line that has one.
    number: usize,
    /// The last line has not ended yet.
    is_within_line: bool,
    /// The last line is empty.
    is_behind_empty: bool,
}

impl Filter for Cat {
    const NAME: &'static str = "cat";
    const BY_LINES: bool = false;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let known = [
            flag('A', "show-all"),
            flag('b', "number-nonblank"),
            flag('e', ""),
            flag('E', "show-ends"),
            flag('n', "number"),
            flag('s', "squeeze-blank"),
            flag('t', ""),
            flag('T', "show-tabs"),
            flag('u', ""),
            flag('v', "show-nonprinting"),
        ];
        let options = parse(Self::NAME, arguments, &known, "", context)?;
        let has = |letters: &str| letters.chars().any(|letter| options.has(letter));
        self.numbers_text = has("b");
        self.numbers_all = has("n") && !self.numbers_text;
        self.joins_empty = has("s");
        self.shows_ends = has("AeE");
        self.shows_tabs = has("AtT");
        self.shows_controls = has("Aetv");
        Ok(options.operands)
    }

    fn take(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        if *self == Self::default() {
            context.write(bytes);
            return Wants::More;
        }
        let mut output = Vec::with_capacity(bytes.len() * 2);
        for line in bytes.split_inclusive(|byte| *byte == b'\n') {
            self.add(line, &mut output);
        }
        context.write(&output);
        Wants::More
    }
}

impl Cat {
    /// Adds a line, or a part of one, to the output.
    fn add(&mut self, line: &[u8], output: &mut Vec<u8>) {
        let (text, has_end) = line
            .strip_suffix(b"\n")
            .map_or((line, false), |text| (text, true));
        if !std::mem::replace(&mut self.is_within_line, !has_end) {
            let is_empty = text.is_empty();
            if std::mem::replace(&mut self.is_behind_empty, is_empty)
                && is_empty
                && self.joins_empty
            {
                return;
            }
            if self.numbers_all || self.numbers_text && !is_empty {
                self.number += 1;
                output.extend(format!("{:>6}\t", self.number).bytes());
            }
        }
        text.iter().for_each(|byte| self.show(*byte, output));
        if has_end {
            output.extend(if self.shows_ends { &b"$\n"[..] } else { b"\n" });
        }
    }

    fn show(&self, byte: u8, output: &mut Vec<u8>) {
        match byte {
            b'\t' if self.shows_tabs => output.extend(b"^I"),
            b'\t' => output.push(byte),
            _ if !self.shows_controls => output.push(byte),
            128.. => {
                output.extend(b"M-");
                self.show(byte - 128, output);
            }
            127 => output.extend(b"^?"),
            0..32 => output.extend([b'^', byte + 64]),
            _ => output.push(byte),
        }
    }
}
