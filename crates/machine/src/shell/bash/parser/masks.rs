//! Hides syntax from `brush-parser` by swapping it for code points that Unicode reserves for a
//! program's internal use.

const MASKS: [(char, char); 10] = [
    ('<', '\u{fdd0}'),
    ('$', '\u{fdd1}'),
    ('(', '\u{fdd2}'),
    ('[', '\u{fdd3}'),
    (']', '\u{fdd4}'),
    ('\'', '\u{fdd5}'),
    ('"', '\u{fdd6}'),
    ('`', '\u{fdd7}'),
    ('\\', '\u{fdd8}'),
    ('#', '\u{fdd9}'),
];

const WORD_MARKER: char = '\u{fdda}';

pub fn is_mask(character: char) -> bool {
    character == WORD_MARKER || MASKS.iter().any(|(_, mask)| *mask == character)
}

pub fn mask(text: &str) -> String {
    translate(text, &MASKS)
}

pub fn mask_reserved_word(word: &str) -> String {
    format!("{word}{WORD_MARKER}")
}

pub fn unmask(text: &str) -> String {
    translate(text, &MASKS.map(|(plain, mask)| (mask, plain))).replace(WORD_MARKER, "")
}

fn translate(text: &str, pairs: &[(char, char)]) -> String {
    text.chars()
        .map(|character| {
            let pair = pairs.iter().find(|(from, _)| *from == character);
            pair.map_or(character, |(_, to)| *to)
        })
        .collect()
}
