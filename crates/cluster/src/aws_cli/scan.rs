//! Extracts options from a command line the way Python's `argparse` does. The real AWS CLI is built
//! on `argparse`.

use super::failure::Failure;

/// The definition of an option that [`scan`] recognizes.
pub(super) struct Spec<T> {
    /// The option's name without its leading hyphens.
    pub name: String,
    pub arity: Arity,
    /// A caller-defined tag that's copied to each [`Parsed`] occurrence of the option.
    pub meaning: T,
}

/// How many values follow an option.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Arity {
    Zero,
    ZeroOrOne,
    One,
    /// One value, which must be an integer.
    Integer,
    Any,
}

/// An option as it appears on a command line.
pub(super) struct Parsed<T> {
    /// The option's full name, even if the user abbreviated it.
    pub name: String,
    pub meaning: T,
    pub values: Vec<String>,
}

impl<T> Parsed<T> {
    /// Returns the first value, or an empty string if there is none.
    pub(super) fn value(&self) -> &str {
        self.values.first().map_or("", String::as_str)
    }
}

/// Splits `words` into recognized options (those in `specs`) and leftover words, keeping each list
/// in its original order.
pub(super) fn scan<T: Copy>(
    words: &[String],
    specs: &[Spec<T>],
) -> Result<(Vec<Parsed<T>>, Vec<String>), Failure> {
    let mut options = Vec::new();
    let mut others = Vec::new();
    let mut words = words.iter().peekable();
    while let Some(word) = words.next() {
        let Some(spec) = find(word, specs)? else {
            others.push(word.clone());
            continue;
        };

        let name = &spec.name;
        let is_value =
            |word: &&String| !looks_like_option(word) && matches!(find(word, specs), Ok(None));
        let mut next_value = || words.next_if(is_value).cloned();
        let values: Vec<String> = match (spec.arity, word.split_once('=')) {
            (Arity::Zero, Some((_, value))) => {
                return Err(Failure::Usage(format!(
                    "argument --{name}: ignored explicit argument '{value}'"
                )));
            }
            (_, Some((_, value))) => vec![value.to_owned()],
            (Arity::Zero, None) => Vec::new(),
            (Arity::ZeroOrOne, None) => next_value().into_iter().collect(),
            (Arity::Any, None) => std::iter::from_fn(next_value).collect(),
            (Arity::One | Arity::Integer, None) => {
                let missing =
                    || Failure::Usage(format!("argument --{}: expected one argument", spec.name));
                vec![next_value().ok_or_else(missing)?]
            }
        };

        let option = Parsed {
            name: name.clone(),
            meaning: spec.meaning,
            values,
        };
        if spec.arity == Arity::Integer && parse_integer(option.value()).is_none() {
            return Err(Failure::Usage(format!(
                "argument --{name}: invalid int value: '{}'",
                option.value()
            )));
        }
        options.push(option);
    }
    Ok((options, others))
}

/// Looks up `word` in `specs`, by either the option's full name or an unambiguous prefix.
pub(super) fn find<'a, T>(
    word: &str,
    specs: &'a [Spec<T>],
) -> Result<Option<&'a Spec<T>>, Failure> {
    let name = word.split_once('=').map_or(word, |(name, _)| name);
    let Some(name) = name.strip_prefix("--").filter(|name| !name.is_empty()) else {
        return Ok(None);
    };
    if let Some(exact) = specs.iter().find(|spec| spec.name == name) {
        return Ok(Some(exact));
    }

    let candidates: Vec<&Spec<T>> = specs
        .iter()
        .filter(|spec| spec.name.starts_with(name))
        .collect();
    if candidates.len() > 1 {
        let names: Vec<String> = candidates
            .iter()
            .map(|spec| format!("--{}", spec.name))
            .collect();
        return Err(Failure::Usage(format!(
            "ambiguous option: {word} could match {}",
            names.join(", ")
        )));
    }
    Ok(candidates.first().copied())
}

/// Returns `true` if an unrecognized word should be treated as an option instead of a value.
/// Negative numbers and words that contain a space are values.
fn looks_like_option(word: &str) -> bool {
    let Some(rest) = word.strip_prefix('-').filter(|rest| !rest.is_empty()) else {
        return false;
    };
    let (whole, fraction) = rest.split_once('.').unwrap_or(("", rest));
    let is_number = !fraction.is_empty()
        && whole
            .chars()
            .chain(fraction.chars())
            .all(|digit| digit.is_ascii_digit());
    !is_number && !word.contains(' ')
}

/// Removes and returns the first word that isn't an option.
pub(super) fn take_positional(words: &mut Vec<String>) -> Option<String> {
    let index = words.iter().position(|word| !looks_like_option(word))?;
    Some(words.remove(index))
}

/// Parses an integer like Python's `int()`, saturating at the limits of `i64`.
pub(super) fn parse_integer(text: &str) -> Option<i64> {
    let text = text.trim();
    let digits = text.strip_prefix(['+', '-']).unwrap_or(text);
    if !digits
        .split('_')
        .all(|group| !group.is_empty() && group.bytes().all(|byte| byte.is_ascii_digit()))
    {
        return None;
    }

    let nearest = if text.starts_with('-') {
        i64::MIN
    } else {
        i64::MAX
    };
    Some(text.replace('_', "").parse().unwrap_or(nearest))
}
