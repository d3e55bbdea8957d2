//! Formats Linux file modes and applies `chmod`-style changes to them.

/// The permission bits that are cleared on new files and directories.
const UMASK: u16 = 0o022;

pub(crate) const SETUID: u16 = 0o4000;
pub(crate) const SETGID: u16 = 0o2000;
pub(crate) const STICKY: u16 = 0o1000;

const ALL_BITS: u16 = 0o7777;

const OPERATORS: [char; 3] = ['+', '-', '='];

/// Formats a mode as `ls -l` does, such as `rwxr-xr-x`.
pub(crate) fn format_mode(mode: u16) -> String {
    let mut symbols = Vec::new();
    for (index, symbol) in "rwxrwxrwx".chars().enumerate() {
        let is_set = mode & (0o400 >> index) != 0;
        symbols.push(if is_set { symbol } else { '-' });
    }

    // `ls` shows the setuid, setgid, and sticky bits in the execute columns. The letter is
    // uppercase if the execute bit is clear.
    for (bit, index, symbol) in [(SETUID, 2, 's'), (SETGID, 5, 's'), (STICKY, 8, 't')] {
        if mode & bit != 0 {
            symbols[index] = if symbols[index] == 'x' {
                symbol
            } else {
                symbol.to_ascii_uppercase()
            };
        }
    }
    symbols.into_iter().collect()
}

/// Applies a `chmod` mode argument such as `600` or `u+x,go-w` to `mode`. Returns `None` if the
/// argument is invalid.
pub(crate) fn apply_mode_change(argument: &str, mode: u16, is_directory: bool) -> Option<u16> {
    if argument.starts_with(|c: char| c.is_ascii_digit()) {
        return u16::from_str_radix(argument, 8)
            .ok()
            .filter(|mode| *mode <= ALL_BITS);
    }
    argument.split(',').try_fold(mode, |mode, clause| {
        apply_clause(clause, mode, is_directory)
    })
}

/// Applies one clause of a symbolic mode, such as `go-w` or `u=rw`.
fn apply_clause(clause: &str, mut mode: u16, is_directory: bool) -> Option<u16> {
    let (who, mut actions) = clause.split_at(clause.find(OPERATORS)?);
    let mask = affected_bits(who)?;

    while let Some(operator) = actions.chars().next() {
        let end = actions[1..]
            .find(OPERATORS)
            .map_or(actions.len(), |index| index + 1);

        let mut bits = 0;
        for permission in actions[1..end].chars() {
            bits |= match permission {
                'r' => 0o444,
                'w' => 0o222,
                'x' => 0o111,
                'X' if is_directory || mode & 0o111 != 0 => 0o111,
                'X' => 0,
                's' => SETUID | SETGID,
                't' => STICKY,
                // These copy the permissions that the owner, group, or others already have.
                'u' => ((mode >> 6) & 0o7) * 0o111,
                'g' => ((mode >> 3) & 0o7) * 0o111,
                'o' => (mode & 0o7) * 0o111,
                _ => return None,
            };
        }
        bits &= mask;

        mode = match operator {
            '+' => mode | bits,
            '-' => mode & !bits,
            _ => (mode & !(mask & 0o777)) | bits,
        };
        actions = &actions[end..];
    }
    Some(mode)
}

/// Returns the mode bits selected by `who`, such as the `go` in `go-w`. An empty `who` selects
/// every bit that isn't in the umask.
fn affected_bits(who: &str) -> Option<u16> {
    if who.is_empty() {
        return Some(ALL_BITS & !UMASK);
    }

    let mut mask = 0;
    for class in who.chars() {
        mask |= match class {
            'u' => SETUID | 0o700,
            'g' => SETGID | 0o070,
            'o' => STICKY | 0o007,
            'a' => ALL_BITS,
            _ => return None,
        };
    }
    Some(mask)
}
