//! Recognizes the file formats that can't be rehearsed, and says how to convert them.

use dojo_base::{saved, text_file};

use super::{EncodingProblem, script};

/// Decodes a runbook that's in UTF-8, or in UTF-16 with a byte order mark. A script keeps its
/// line endings and byte order mark, because they matter to Bash.
///
/// # Errors
/// Returns a message for the user if the file is empty, too large, or in another format.
pub fn decode(bytes: &[u8]) -> Result<String, String> {
    let contains = |part: &[u8]| bytes.windows(part.len()).any(|window| window == part);
    let advice = match bytes {
        [b'%', b'P', b'D', b'F', b'-', ..] => {
            "the runbook is a PDF file. Convert it with `pdftotext -layout FILE runbook.txt`, and \
             check for commands that were split across lines"
        }
        [b'P', b'K', 3, 4, ..] if contains(b"opendocument.text") => {
            &conversion("an OpenDocument file", "odt")
        }
        [b'P', b'K', 3, 4, ..] if contains(b"word/") => &conversion("a Word document", "docx"),
        [b'P', b'K', 3, 4, ..] => {
            "the runbook is a ZIP archive or an Office file, such as a Word document. Open it, and \
             save the runbook as plain text"
        }
        [0xd0, 0xcf, 0x11, 0xe0, ..] => {
            "the runbook is an older Word or Office document. Open it, and save it as plain text"
        }
        _ => return decode_text(bytes),
    };
    Err(advice.to_owned())
}

fn decode_text(bytes: &[u8]) -> Result<String, String> {
    let text = text_file::decode_text(bytes)?;
    check_markup(&text)?;
    match other_language(&text) {
        Some(language) => Err(format!(
            "the file is {language}, and a rehearsal runs only runbooks and shell scripts. To test \
             it, put the simulated tools on your PATH with `hsm-dojo install`, and run it as usual"
        )),
        None if script::is_script(&text) && script::is_for_bash(&text) => {
            let original = text_file::decode_lossy(bytes).0;
            let has_mark = !bytes.starts_with(original.as_bytes());
            Ok(if has_mark {
                EncodingProblem::ByteOrderMark.apply(&original)
            } else {
                original.into_owned()
            })
        }
        None => Ok(text),
    }
}

fn other_language(text: &str) -> Option<&'static str> {
    let text = text.trim_start();
    let first = text.lines().next().unwrap_or_default();
    if first.starts_with("#!") {
        let known = [
            ("python", "Python"),
            ("expect", "an expect script"),
            ("tclsh", "Tcl"),
        ];
        let name = known.into_iter().find(|(word, _)| first.contains(word));
        return name
            .map(|(_, name)| name)
            .or((!first.contains("sh")).then_some("in another language"));
    }
    let has_line = |pattern: &regex_lite::Regex| text.lines().any(|line| pattern.is_match(line));
    if has_line(regex!("^(```|~~~)")) {
        return None;
    }
    let mut outer =
        (text.lines()).filter(|line| !line.is_empty() && !line.starts_with([' ', '\t', '#']));
    if text.starts_with(['{', '[']) && saved::parse(text).is_ok() {
        Some("JSON")
    } else if has_line(regex!(
        r"^(import [\w., ]+|from [\w.]+ import .+|def \w+\(.*\).*:)$"
    )) && !text.contains("<<")
    {
        Some("Python")
    } else if has_line(regex!(r"^spawn "))
        && has_line(regex!(r"^\s*expect "))
        && !text.contains("<<")
    {
        Some("an expect script")
    } else if has_line(regex!(r"^\s+(- )?[a-z_]\w*:( |$)|^Resources:"))
        && outer.all(|line| regex!(r#"^(---|(- )?["']?[\w.-]+["']?:( .*)?)$"#).is_match(line))
    {
        Some("YAML")
    } else {
        None
    }
}

fn conversion(name: &str, format: &str) -> String {
    format!(
        "the runbook is {name}. Copy its text into a plain text file, or convert it with \
         `pandoc -f {format} -t gfm FILE -o runbook.md`"
    )
}

/// Rejects markup that would be mistaken for part of a command.
pub(super) fn check_markup(text: &str) -> Result<(), String> {
    let text = text.trim_start();
    if text.starts_with(r"{\rtf") {
        return Err(conversion("an RTF file", "rtf"));
    }
    // Markdown can have HTML in it, and can quote any other markup.
    let may_be_markup = !(text.starts_with("#!") || text.contains("```") || text.contains("\n~~~"));
    let is_html = text.starts_with('<')
        && (regex!(r"(?i)^(<\?xml[^>]*>\s*)?<(!doctype html|html|head|body|meta)\b")
            .is_match(text)
            || may_be_markup
                && text.trim_end().ends_with('>')
                && !text.contains("\n## ")
                && regex!(r"(?i)</(p|li|h\d|td|div)>").is_match(text));
    let has_line = |pattern: &regex_lite::Regex| {
        may_be_markup
            && text
                .lines()
                .any(|line| line.contains(['<', '=', '{']) && pattern.is_match(line))
    };
    if is_html {
        Err(conversion("HTML", "html"))
    } else if has_line(regex!(r"^[#*: ]*<(syntaxhighlight|source lang)\b"))
        || text.contains("<pre>") && has_line(regex!(r"^==[^=]+==$"))
    {
        Err(conversion("MediaWiki markup", "mediawiki"))
    } else if has_line(regex!(r"^\s*\{(code|noformat)[:}]")) {
        Err(conversion("Jira markup", "jira"))
    } else {
        Ok(())
    }
}
