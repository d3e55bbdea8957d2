//! Decodes and validates the files that instructors and learners exchange: results, tasks, and
//! lessons.

use dojo_base::saved::{self, Error, Value};

use dojo_base::saved::PROGRAM;

/// The `kind` field of a [`CourseResult`](crate::results::CourseResult) file.
pub const COURSE_RESULT_KIND: &str = "course-result";

const FILE_STEM_MAX: usize = 40;

/// Parses a JSON file and checks that it's an HSM Dojo file of the given `kind`, such as `result`.
/// `format` is the newest format version that the caller can read.
///
/// # Errors
/// Returns a message for the user if the text isn't JSON, is another kind of file, or uses a newer
/// format.
pub(crate) fn parse_json(text: &str, kind: &str, format: u32) -> Result<Value, String> {
    let tree = saved::parse(text).map_err(|error| match error {
        Error::NotJson(why) if text.trim_start().starts_with('{') => {
            format!("the file is truncated or corrupted ({why})")
        }
        Error::NotJson(why) => format!("the file isn't an HSM Dojo {kind} (invalid JSON: {why})"),
        other => other.to_string(),
    })?;
    check_header(&tree, kind, format)?;
    Ok(tree)
}

/// Checks the program, kind, and format of a file that has already been parsed.
pub(crate) fn check_header(tree: &Value, kind: &str, format: u32) -> Result<(), String> {
    if tree["program"].as_str() != Some(PROGRAM) {
        return Err(format!("the file isn't an HSM Dojo {kind}"));
    }

    let actual_kind = tree["kind"].as_str();
    if actual_kind != Some(kind) {
        return Err(match actual_kind {
            Some(other @ ("result" | "task")) => format!("the file is a {other}, not a {kind}"),
            Some(COURSE_RESULT_KIND) => format!("the file is a course result, not a {kind}"),
            _ => format!("the file contains saved work, not a {kind}"),
        });
    }

    if let Some(found) = tree["format"].as_u64()
        && found > u64::from(format)
    {
        return Err(format!(
            "the file needs a newer version of HSM Dojo (it uses format {found}, and this version \
             reads format {format})"
        ));
    }
    Ok(())
}

/// Converts arbitrary text into a string that's safe to use in a file name. Keeps only letters and
/// digits, joins the words with hyphens, and truncates the result to 40 characters.
pub fn file_stem(text: &str) -> String {
    let words: Vec<_> = text
        .split(|c: char| !c.is_alphanumeric())
        .filter(|word| !word.is_empty())
        .collect();
    words.join("-").chars().take(FILE_STEM_MAX).collect()
}
