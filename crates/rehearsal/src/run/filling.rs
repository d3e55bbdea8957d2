//! Puts the user's and the lab's values into a command.

use std::rc::Rc;

use dojo_base::text::MASK;
use dojo_lab::ReplayRunner;

use super::{
    StepRun,
    gaps::{Gap, GapKind},
    site::Site,
};
use crate::{
    Interface, Source, Status,
    document::{Answer, Command},
    offers::Offer,
    placeholders::{self, Form, Slot},
    secrets, syntax,
};

/// A command that's ready to type.
pub(super) struct Filled {
    pub text: String,
    /// The text for the transcript, which has the same number of lines.
    pub shown: String,
    pub answers: Vec<Answer>,
}

impl<R: ReplayRunner> StepRun<'_, R> {
    /// Fails with the name of a placeholder whose resource the lab doesn't have yet.
    pub(super) fn fill(&mut self, command: &Command) -> Result<Filled, String> {
        self.state.forecast_for(&command.text);
        let placeholders = self.placeholders;
        let mut slots = placeholders.in_command(command);
        let answers = command.answers.iter();
        let in_answers: Vec<_> = answers
            .flat_map(|it| placeholders.in_answer(&it.text))
            .collect();
        for slot in slots.iter().chain(&in_answers) {
            self.take_offer(slot, command)?;
        }

        let text = if slots.iter().any(|slot| slot.form == Form::Fetch) {
            let silenced = placeholders.silence_fetches(&command.text);
            let slots = placeholders.in_text(&silenced, command.target);
            placeholders::fill(&silenced, &slots, |slot| self.value(slot))
        } else {
            placeholders::fill(&command.text, &slots, |slot| self.value(slot))
        };
        slots.retain(|slot| slot.form != Form::Fetch);
        let shown = placeholders::fill(&command.text, &slots, |slot| {
            let is_secret = placeholders.is_secret(&slot.placeholder.key());
            self.value(slot)
                .map(|value| if is_secret { MASK } else { value })
        });
        let mut answers = command.answers.clone();
        for Answer { text, .. } in &mut answers {
            *text =
                placeholders::fill(text, &placeholders.in_answer(text), |slot| self.value(slot));
        }
        Ok(Filled {
            text: self.with_own_login(text),
            shown,
            answers,
        })
    }

    /// Looks up the lab's value for `slot`, unless the slot already has a value.
    fn take_offer(&mut self, slot: &Slot, command: &Command) -> Result<(), String> {
        let (name, key) = (&slot.placeholder.name, slot.placeholder.key());
        match &slot.form {
            _ if self.value(slot).is_some() => return Ok(()),
            Form::Use => return Ok(()),
            Form::NearMiss(other) => {
                let advice = match (self.state.launch.interface, self.state.read_as) {
                    (Interface::Command, _) | (Interface::Page, Source::BashScript) => {
                        (self.state.launch.interface).set_variables(&[&format!("{name}=VALUE")])
                    }
                    (Interface::Page, _) => "edit the step to set it".to_owned(),
                };
                let explanation = format!(
                    "The runbook sets `{other}` but never `{name}`, which is probably a typo. If it \
                     isn't, {advice}."
                );
                let (line, text) = line_of(name, command);
                let gap = Gap {
                    has_remedy: true,
                    ..Gap::new(line, GapKind::Input, explanation)
                };
                (self.state.ledger).add_unclear(gap, secrets::mask_written(text.trim()));
                return Ok(());
            }
            Form::Blank | Form::Fetch => {}
        }
        let placeholder = self
            .placeholders
            .by_key
            .get(&key)
            .unwrap_or(&slot.placeholder);
        let stand_in = (slot.form == Form::Fetch).then(|| Offer::stand_in(placeholder));
        let mut offers = self.placeholders.offer(&key).into_iter().chain(stand_in);
        let world = self
            .state
            .forecast
            .as_deref()
            .unwrap_or(self.state.lab.world());
        let (value, offer) = offers
            .find_map(|offer| Some((offer.value(world)?, offer)))
            .ok_or(name)?;
        if placeholder.is_secret {
            self.state.has_stand_in_password = true;
        } else if offer.is_arbitrary() {
            Rc::make_mut(&mut self.state.made_up).insert(value.clone(), name.clone());
            if slot.form == Form::Fetch {
                let text = format!("The rehearsal made up the output that goes in `{name}`.");
                let advice = self.state.launch.interface.fill_in_value();
                let (line, written) = line_of(name, command);
                let site = Site {
                    line,
                    written: secrets::mask_written(written.trim()),
                    ..Site::default()
                };
                let gap = Gap::new(line, GapKind::Input, text).remedy(advice);
                self.report_gap(&site, Status::Inconclusive, gap);
            }
        } else if offer.is_pick() {
            let picks = value.split(' ').map(|it| (it.to_owned(), name.clone()));
            Rc::make_mut(&mut self.state.picked).extend(picks);
        }
        Rc::make_mut(&mut self.state.offered).insert(key, value);
        Ok(())
    }

    /// Replaces Ubuntu's default user with Amazon Linux's when a command gives them a file.
    fn with_own_login(&mut self, text: String) -> String {
        let gives_file = || {
            let mut calls = syntax::invocations(&text).into_iter();
            calls.any(|it| it.program() == "chown" && it.has_any(&["ubuntu", "ubuntu:ubuntu"]))
        };
        if !self.state.is_inferred || !text.contains("ubuntu") || !gives_file() {
            return text;
        }
        self.outcome
            .note("The user `ubuntu` stands for the lab's `ec2-user`.");
        text.replace("ubuntu", "ec2-user")
    }

    fn value(&self, slot: &Slot) -> Option<&str> {
        let key = slot.placeholder.key();
        let offered = self
            .state
            .offered
            .get(&key)
            .filter(|_| !matches!(slot.form, Form::NearMiss(_)));
        self.values.get(&key).or(offered).map(String::as_str)
    }
}

/// Returns the number and text of the first line of `command` that has `name`.
fn line_of<'c>(name: &str, command: &'c Command) -> (usize, &'c str) {
    let mut lines = (command.line..).zip(command.text.lines());
    (lines.find(|(_, text)| text.contains(name))).unwrap_or((command.line, ""))
}
