//! The `explain` command, which looks up an error, question, command, or guide in the reference.

use std::{
    ffi::{OsStr, OsString},
    io::{self, IsTerminal, Read},
};

use dojo_base::text_file;
use dojo_reference::{
    Answer, Article, Body, Command, ErrorEntry, QUERY_BYTES_MAX, UNTESTED_ADVICE,
    guides::GuideSection,
};
use serde_json::{Value, json};

use crate::{
    args::options::CommandArgs,
    failure::Failure,
    terminal::{
        prose::wrap,
        screen::{CODE_INDENT, Screen, print_notice, prose_width},
    },
};

const RESULTS_MAX: usize = 8;

struct Found {
    article: &'static Article,
    is_similar: bool,
    /// For a guide's section, the sentence that's closest to the query.
    sentence: Option<String>,
}

pub(crate) fn run(args: &CommandArgs) -> Result<i32, Failure> {
    let query = read_query(&args.operands)?;
    let mut matches = dojo_reference::find_matches(&query);
    matches.truncate(RESULTS_MAX);
    let sentences = dojo_reference::matching_sentences(&query, &matches);
    let results: Vec<_> = (matches.iter().zip(sentences))
        .map(|(found, sentence)| Found {
            article: found.article(),
            is_similar: found.is_similar(),
            sentence,
        })
        .collect();
    let Some((best, others)) = results.split_first() else {
        print_notice(
            "No match. The reference covers only AWS CloudHSM and HSM Dojo. Try the line that has \
             the error, or a few words such as 'change password'.",
        );
        return Ok(1);
    };
    let lines = if args.json {
        results.iter().map(|it| to_json(it).to_string()).collect()
    } else {
        to_lines(best, others)
    };
    Screen::new().print(&(lines.join("\n") + "\n"))?;
    Ok(0)
}

fn read_query(operands: &[OsString]) -> Result<String, Failure> {
    let mut bytes = operands.join(OsStr::new(" ")).into_encoded_bytes();
    if operands.is_empty() {
        if io::stdin().is_terminal() {
            print_notice("Paste the error, and then press Ctrl-D on an empty line.");
        }
        io::stdin()
            .take(QUERY_BYTES_MAX as u64 + 1)
            .read_to_end(&mut bytes)
            .map_err(|error| Failure::Input(format!("can't read standard input: {error}.")))?;
    }
    // Every message in the catalog is ASCII, so a log in another encoding is still worth searching.
    // Replacement characters are longer than the bytes they replace, and could exceed the limit.
    let (text, _) = text_file::decode_lossy(&bytes);
    let text = text.replace(char::REPLACEMENT_CHARACTER, " ");
    if bytes.len().max(text.len()) > QUERY_BYTES_MAX {
        return Err(Failure::Input(
            "The text is larger than 1 MB. Pass only the lines around the error.".to_owned(),
        ));
    }
    Ok(text)
}

/// Lines of output. Prose is wrapped, but commands and URLs aren't, so that they can be copied.
struct Page(Vec<String>);

impl Page {
    fn item(&mut self, bullet: &str, text: &str) {
        self.0.extend(wrap(text, bullet, prose_width()));
    }

    fn paragraph(&mut self, text: &str) {
        self.0.push(String::new());
        self.item("", text);
    }

    fn verbatim(&mut self, heading: &str, lines: impl IntoIterator<Item = impl AsRef<str>>) {
        for (index, line) in lines.into_iter().enumerate() {
            if index == 0 {
                self.paragraph(heading);
            }
            self.0.push(format!("{CODE_INDENT}{}", line.as_ref()));
        }
    }

    fn error(&mut self, error: &ErrorEntry) {
        for cause in &error.causes {
            self.0.push(String::new());
            self.item("If you see: ", &cause.sign);
            self.item("Cause:      ", &cause.cause);
            self.item("Fix:        ", &cause.fix);
            if let Some(caution) = &cause.caution {
                self.item("Caution:    ", caution);
            }
        }
        self.paragraph(UNTESTED_ADVICE);
        self.paragraph("Wordings:");
        for wording in &error.wordings {
            let label = if wording.attested { "" } else { " (inferred)" };
            self.item(
                "  - ",
                &format!("{}{label}: {}", wording.tool, wording.text),
            );
        }
        self.verbatim("Practice:", error.practice.as_deref().map(lesson_command));
        self.verbatim("Sources:", &error.sources);
    }

    fn answer(&mut self, answer: &Answer) {
        for paragraph in &answer.details {
            self.paragraph(paragraph);
        }
        if let Some(caution) = &answer.caution {
            self.0.push(String::new());
            self.item("Caution: ", caution);
        }
        self.paragraph(UNTESTED_ADVICE);
        self.verbatim("Sources:", &answer.sources);
    }

    /// Adds the section's Markdown as it is, which keeps its tables and commands intact.
    fn guide(&mut self, section: &GuideSection) {
        let (_heading, text) = section.markdown().split_once('\n').unwrap_or_default();
        self.0.extend(text.trim_end().lines().map(str::to_owned));
        let following = section
            .guide()
            .sections()
            .skip_while(|it| *it != section)
            .skip(1);
        let subsections = following.take_while(|it| it.level() > section.level());
        self.verbatim(
            "Sections:",
            subsections.map(|it| format!("guide/{}: {}", it.id(), it.heading())),
        );
    }

    fn recap(&mut self, points: &[String]) {
        if !points.is_empty() {
            self.paragraph("What it teaches:");
        }
        for point in points {
            self.item("  - ", point);
        }
    }

    fn command(&mut self, command: &Command) {
        if let Some(note) = command.note {
            self.paragraph(note);
        }
        self.paragraph(&format!("Syntax ({}):", command.tool_name()));
        self.item(CODE_INDENT, &command.row.syntax);
        for (param, help) in &command.row.params {
            self.item("  - ", &format!("{param}: {help}"));
        }
        self.verbatim("Examples:", command.examples);
        self.verbatim(
            "File format:",
            command.file.into_iter().flat_map(str::lines),
        );
        let describe = |other: &Command| format!("{}: {}", other.tool_name(), other.row.name);
        self.verbatim("Equivalents:", command.equivalents().map(describe));
    }
}

fn lesson_command(id: &str) -> String {
    format!("hsm-dojo --lesson {id}")
}

fn to_lines(found: &Found, others: &[Found]) -> Vec<String> {
    let best = found.article;
    let mut page = Page(Vec::new());
    if found.is_similar {
        page.item(
            "",
            "No exact match. This entry is similar, so it might not apply:",
        );
    }
    page.0.push(format!("{} ({})", best.title, best.path()));
    if let Some(sentence) = &found.sentence {
        page.0.push(String::new());
        page.item("Matched: ", sentence);
    }
    match best.body {
        // A section's summary is the start of its text.
        Body::Guide(section) => page.guide(section),
        _ => page.paragraph(&best.summary),
    }
    page.recap(best.recap());
    match best.body {
        Body::Error(error) => page.error(error),
        Body::Command(command) => page.command(command),
        Body::Answer(answer) => page.answer(answer),
        Body::Lesson(_) => page.verbatim("To start it:", [lesson_command(&best.id)]),
        Body::Runbook => {
            page.verbatim("To print it:", [format!("hsm-dojo runbook {}", best.id)]);
            page.verbatim("In the web app:", [format!("#/runbook/{}", best.id)]);
        }
        _ => {}
    }
    let related = best.related().into_iter();
    page.verbatim(
        "See also:",
        related.map(|it| format!("{}: {}", it.path(), it.title)),
    );
    if !others.is_empty() {
        page.paragraph("Other matches (to read one, run 'hsm-dojo explain KIND/ID'):");
    }
    for other in others {
        let label = if other.is_similar { " (similar)" } else { "" };
        let (path, title) = (other.article.path(), &other.article.title);
        page.0.push(format!("{CODE_INDENT}{path}: {title}{label}"));
        if let Some(sentence) = &other.sentence {
            page.item(&format!("{CODE_INDENT}  "), sentence);
        }
    }
    page.0
}

fn to_json(found: &Found) -> Value {
    let article = found.article;
    let mut object = json!({
        "kind": article.kind().to_ascii_lowercase(),
        "id": article.id,
        "title": article.title,
        "summary": article.summary,
        "link": format!("#/reference/{}", article.path()),
        "similar": found.is_similar,
    });
    match article.body {
        Body::Error(error) => {
            object["causes"] = error
                .causes
                .iter()
                .map(|it| {
                    json!({
                        "id": it.id,
                        "sign": it.sign,
                        "cause": it.cause,
                        "fix": it.fix,
                        "caution": it.caution,
                    })
                })
                .collect();
            object["wordings"] = error
                .wordings
                .iter()
                .map(|it| json!({ "tool": it.tool, "text": it.text, "attested": it.attested }))
                .collect();
            object["sources"] = json!(error.sources);
            object["note"] = json!(UNTESTED_ADVICE);
            object["practice"] = json!(error.practice);
        }
        Body::Command(command) => {
            object["tool"] = json!(command.tool_name());
            object["syntax"] = json!(command.row.syntax);
            object["examples"] = json!(command.examples);
            object["note"] = json!(command.note);
            object["file"] = json!(command.file);
            object["equivalents"] = command.equivalents().map(|it| &*it.id).collect();
        }
        Body::Answer(answer) => {
            object["details"] = json!(answer.details);
            object["caution"] = json!(answer.caution);
            object["sources"] = json!(answer.sources);
            object["note"] = json!(UNTESTED_ADVICE);
            object["related"] = answer.related().map(Article::path).collect();
        }
        Body::Guide(section) => {
            object["guide"] = json!(section.guide().title());
            object["markdown"] = json!(section.markdown());
            object["sentence"] = json!(found.sentence);
        }
        Body::Lesson(_) => object["recap"] = json!(article.recap()),
        _ => {}
    }
    object
}
