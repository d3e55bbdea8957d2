//! Lets the learner answer the question on the page at a command prompt, or carry on without it.

use std::rc::Rc;

use dojo_base::console::PromptKind;
use dojo_lab::TerminalId;
use dojo_lesson::Question;
use dojo_view::quiz;

use super::Model;

/// The question that the lesson pane is showing.
#[derive(Clone)]
pub(super) struct OpenQuestion {
    question: Rc<Question>,
    /// The latest answer from a prompt, with a number that distinguishes it from an equal one.
    typed: Option<(u64, String)>,
    /// Whether the learner has entered any line since the question appeared.
    has_line: bool,
}

impl Model {
    pub(super) fn open_question(&mut self, question: Rc<Question>) {
        self.question = Some(OpenQuestion {
            question,
            typed: None,
            has_line: false,
        });
    }

    pub(super) fn close_question(&mut self, question: &Rc<Question>) {
        self.question
            .take_if(|it| Rc::ptr_eq(&it.question, question));
    }

    /// Returns what the learner last typed at a prompt to answer `question`.
    pub(crate) fn typed_answer(&self, question: &Rc<Question>) -> Option<(u64, String)> {
        let open = self.question.as_ref()?;
        open.typed
            .clone()
            .filter(|_| Rc::ptr_eq(&open.question, question))
    }

    /// Returns `true` while a step's question stands in for the next step, whose text often gives
    /// away the answer. It never hides a warning.
    pub(crate) fn hides_step(&self) -> bool {
        let has_warning = (self.current_step()).is_some_and(|it| it.irreversible.is_some());
        self.is_asking() && !has_warning
    }

    /// Returns `true` from when a step's question appears until the learner closes it or enters a
    /// line.
    pub(crate) fn is_asking(&self) -> bool {
        let Some(step) = dojo_view::last_completed_step(&self.lab) else {
            return false;
        };
        let Some(question) = quiz::step_question(&self.lab, step) else {
            return false;
        };
        // The open question can be one of the ending's instead.
        match &self.question {
            Some(open) if open.question.id == question.id => !open.has_line,
            _ => !(self.lab.progress()).is_some_and(|it| it.has_answered(&step.id)),
        }
    }

    /// Returns the ID of the step that a question was hiding when the latest command was entered.
    pub(crate) fn unseen_step(&self) -> Option<&str> {
        self.unseen_step.as_deref()
    }

    /// Returns `true` if `line` answers the open question, so that the lab mustn't get it.
    pub(super) fn take_answer(&mut self, id: TerminalId, line: &str) -> bool {
        let is_command =
            (self.lab.session(id).zip(self.lab.prompt(id))).is_some_and(|(it, prompt)| {
                prompt.kind == PromptKind::Command && !it.continues_command(self.lab.world())
            });
        if !is_command || line.trim().is_empty() {
            return false;
        }
        let hidden = self.current_step().filter(|_| self.hides_step());
        self.unseen_step = hidden.map(|step| step.id.clone());

        let Some(open) = &mut self.question else {
            return false;
        };
        open.has_line = true;
        let Some(answer) = quiz::answer_in(&open.question, line) else {
            return false;
        };
        open.typed = Some((self.change_count, answer));
        self.echo_line(id, line);
        true
    }
}
