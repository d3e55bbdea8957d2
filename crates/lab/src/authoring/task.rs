//! A task of one's own: a prepared lab, a text, and a goal. It becomes a lesson with one step.

use dojo_base::{saved::Value, text::visible};
use serde::{Deserialize, Serialize};

use super::Aim;
use crate::{
    course::{Block, Document, Goal, Lesson, Step, drill::words},
    lab::{Lab, Own, Preparation},
};

/// What a task can hide from the learner, each with its title.
pub const HIDDEN: [(&str, &str); 5] = [
    ("history", "Terminal history"),
    ("faults", "Faults tab"),
    ("users", "Users tab"),
    ("audit", "Audit log tab"),
    ("picture", "Cluster diagram"),
];

/// Characters of a title, and of a text.
const TITLE_MAX: usize = 100;
const TEXT_MAX: usize = 10_000;

/// What an instructor has written.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Draft {
    /// The title.
    pub title: String,
    /// What to do. An empty line begins a paragraph, and indented lines are code.
    pub text: String,
    /// Ids of [`HIDDEN`].
    pub hidden: Vec<String>,
    /// The goal.
    pub aims: Vec<Aim>,
    /// The minutes of an examination, as they were written.
    #[serde(default)]
    pub minutes: String,
}

impl Default for Draft {
    fn default() -> Self {
        let hidden = HIDDEN[..2].iter().map(|(id, _)| (*id).to_owned()).collect();
        Self {
            title: String::new(),
            text: String::new(),
            hidden,
            aims: Vec::new(),
            minutes: String::new(),
        }
    }
}

impl Draft {
    /// Returns true if a part of [`HIDDEN`] is hidden.
    pub fn hides(&self, part: &str) -> bool {
        self.hidden.iter().any(|hidden| hidden == part)
    }

    /// Returns the task that begins as this lab is, with these saved screens unless they are hidden.
    ///
    /// # Errors
    /// What is missing or wrong, as a sentence.
    pub fn task(&self, start: &Lab, screens: Option<Value>) -> Result<Own, String> {
        let flaws = [
            (self.title.trim().is_empty(), "Enter a title for the task.".to_owned()),
            (self.title.chars().count() > TITLE_MAX, format!("The title can't be longer than {TITLE_MAX} characters.")),
            (self.text.trim().is_empty(), "Enter instructions for the task.".to_owned()),
            (
                self.text.chars().count() > TEXT_MAX,
                format!("The instructions can't be longer than {TEXT_MAX} characters."),
            ),
            (self.aims.is_empty(), "Add at least one goal condition.".to_owned()),
            (
                self.aims.iter().all(|aim| aim.holds(start.world())),
                "Every goal condition is already true at the start, so learners would have nothing to do.".to_owned(),
            ),
        ];
        if let Some((_, why)) = flaws.into_iter().find(|(holds, _)| *holds) {
            return Err(why);
        }
        let preparation = Preparation {
            screens: screens.filter(|_| !self.hides("history")),
            has_faults: !self.hides("faults"),
        };
        let made = self
            .lesson(start)
            .and_then(|lesson| Own::of_task(lesson, start, preparation));
        made.map_err(|why| format!("Couldn't create the task: {why}."))
    }

    fn lesson(&self, start: &Lab) -> Result<Lesson, String> {
        let worded = |aim: &Aim| {
            Ok(Goal::Worded(
                Box::new(aim.goal()?),
                words(&format!("Goal not met: {}", aim.sentence())),
            ))
        };
        let title = visible(self.title.trim()).into_owned();
        let step = Step {
            id: "task".to_owned(),
            title: "Complete the task".to_owned(),
            optional: false,
            irreversible: None,
            text: document(&self.text),
            asides: Vec::new(),
            conceals: HIDDEN[2..]
                .iter()
                .filter(|(id, _)| self.hides(id))
                .map(|(id, _)| (*id).to_owned())
                .collect(),
            by_word: true,
            hints: Vec::new(),
            solution: Vec::new(),
            goal: Goal::AllOf(
                self.aims
                    .iter()
                    .map(worded)
                    .collect::<Result<_, String>>()?,
            ),
        };
        Ok(Lesson {
            id: "task".to_owned(),
            title,
            summary: String::new(),
            minutes: 0,
            audience: String::new(),
            host: start.start().flavour.id().to_owned(),
            world: start.start().preset.id().to_owned(),
            client: "both".to_owned(),
            chooses: None,
            changes: Vec::new(),
            text: document(
                "This lab was set up for you and doesn't affect your other work. When you finish the task, choose \
                 \"I'm done.\"",
            ),
            shows: None,
            findings: Vec::new(),
            next: None,
            steps: vec![step],
            goals: String::new(),
            situations: Vec::new(),
            coach: Vec::new(),
        })
    }
}

/// Returns a plain text as paragraphs, points and code.
fn document(text: &str) -> Document {
    let (mut blocks, mut goes_on) = (Vec::new(), false);
    for line in text
        .lines()
        .map(|line| visible(&line.replace('\t', "    ")).into_owned())
    {
        let (is_code, point) = (line.starts_with("  "), line.strip_prefix("- "));
        match (blocks.last_mut().filter(|_| goes_on), point) {
            _ if line.trim().is_empty() => {}
            (Some(Block::Listing(code)), _) if is_code => *code += &format!("\n{}", line.trim()),
            _ if is_code => blocks.push(Block::Listing(line.trim().to_owned())),
            (Some(Block::Points(points)), Some(point)) => points.push(words(point)),
            (_, Some(point)) => blocks.push(Block::Points(vec![words(point)])),
            (Some(Block::Paragraph(said)), None) => said.extend(words(&format!(" {line}"))),
            (_, None) => blocks.push(Block::Paragraph(words(&line))),
        }
        goes_on = !line.trim().is_empty();
    }
    Document(blocks)
}
