//! The part of `build.rs` that extracts what the lessons teach, for `lessons.rs` to read.

use std::{collections::BTreeMap, error::Error, fs, path::Path};

use dojo_lesson::{
    Inline, Lesson, QuestionKind,
    loader::library::{LessonKind, Library},
    plain_sentence,
};
use serde_json::json;

pub(crate) fn write_index(out_dir: &Path) -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed=../../static/courses");
    let library = Library::read(Path::new("."))?;
    let mut index = BTreeMap::new();
    for (section, listed) in library.manifest.lessons() {
        if section.kind != LessonKind::Course {
            continue;
        }
        // A Windows version teaches the same things, so it would only repeat a result.
        let versions = library.load(section, listed)?;
        let mut lessons = versions.iter().map(|version| &version.lesson);
        if let Some(lesson) = lessons.find(|it| it.id == listed.linux_id()) {
            let recap: Vec<_> = lesson.recap.iter().map(|it| with_backticks(it)).collect();
            let teachings = json!({ "recap": recap, "topics": topics(lesson) });
            index.insert(lesson.id.clone(), teachings);
        }
    }
    let json = serde_json::to_string(&index)?;
    Ok(fs::write(out_dir.join("teachings.json"), json)?)
}

fn topics(lesson: &Lesson) -> Vec<String> {
    let mut topics: Vec<_> = lesson.steps.iter().map(|it| it.title.clone()).collect();
    for question in &lesson.questions {
        topics.push(plain_sentence(&question.text));
        if let QuestionKind::MultipleChoice(options) = &question.kind {
            let answers = options.iter().filter(|option| option.correct);
            topics.extend(answers.map(|answer| plain_sentence(&answer.text)));
        }
    }
    topics
}

fn with_backticks(sentence: &[Inline]) -> String {
    let pieces = sentence.iter().map(|inline| match inline {
        Inline::Code(code) => format!("`{code}`"),
        Inline::Text(text) | Inline::Strong(text) | Inline::Emphasis(text) => text.clone(),
    });
    pieces.collect()
}
