//! The permission bits of files on Linux: how they are shown and changed.

/// What a new file or folder does not allow others.
const UMASK: u16 = 0o022;

/// Returns the permission bits as `ls -l` shows them.
pub fn shown(bits: u16) -> String {
    let flag = |bit: u16, letter| if bits & (1 << bit) != 0 { letter } else { '-' };
    let mut shown: Vec<char> = (0..9)
        .rev()
        .map(|bit| flag(bit, ['x', 'w', 'r'][usize::from(bit % 3)]))
        .collect();
    for (bit, at, letter) in [(0o4000, 2, 's'), (0o2000, 5, 's'), (0o1000, 8, 't')] {
        if bits & bit != 0 {
            shown[at] = if shown[at] == 'x' {
                letter
            } else {
                letter.to_ascii_uppercase()
            };
        }
    }
    shown.into_iter().collect()
}

/// Returns the bits of a file after a change such as `600` or `u+x,go-w`; `None` where that is none.
pub fn changed(written: &str, before: u16, is_folder: bool) -> Option<u16> {
    if written.starts_with(|c: char| c.is_ascii_digit()) {
        return u16::from_str_radix(written, 8)
            .ok()
            .filter(|mode| *mode <= 0o7777);
    }
    written.split(',').try_fold(before, |mode, change| {
        changed_by_letters(change, mode, is_folder)
    })
}

/// Returns the bits after one change such as `go-w` or `u=rw`.
fn changed_by_letters(written: &str, before: u16, is_folder: bool) -> Option<u16> {
    let start = written.find(['+', '-', '='])?;
    let (who, mut changes) = written.split_at(start);
    let mut whose = 0;
    for letter in who.chars() {
        whose |= match letter {
            'u' => 0o4700,
            'g' => 0o2070,
            'o' => 0o1007,
            'a' => 0o7777,
            _ => return None,
        };
    }
    // Without anybody named, everybody is meant, but for what new files do not allow.
    let whose = if who.is_empty() {
        0o7777 & !UMASK
    } else {
        whose
    };
    let mut mode = before;
    while let Some(sign) = changes.chars().next() {
        let end = changes[1..]
            .find(['+', '-', '='])
            .map_or(changes.len(), |at| at + 1);
        let mut bits = 0;
        for letter in changes[1..end].chars() {
            bits |= match letter {
                'r' => 0o444,
                'w' => 0o222,
                'x' => 0o111,
                'X' if is_folder || mode & 0o111 != 0 => 0o111,
                'X' => 0,
                's' => 0o6000,
                't' => 0o1000,
                // The rights that somebody has already.
                'u' => (mode >> 6 & 7) * 0o111,
                'g' => (mode >> 3 & 7) * 0o111,
                'o' => (mode & 7) * 0o111,
                _ => return None,
            };
        }
        mode = match sign {
            '+' => mode | bits & whose,
            '-' => mode & !(bits & whose),
            _ => mode & !(whose & 0o777) | bits & whose,
        };
        changes = &changes[end..];
    }
    Some(mode)
}
