//! Runs CloudHSM CLI as a program on an emulated machine.

use std::ops::Range;

use dojo_base::{
    console::{Console, Effect, PromptKind},
    event::{HsmChange, ToolEvent},
    program::{Event, FileRequest, InputKind, Outcome, Waiting},
    versions::Versions,
};
use dojo_cluster::{
    client::Network,
    cloudhsm_cli::{self as cli, CloudhsmCli},
    cmu,
    hsm::Client,
};
use dojo_machine::{Interactive, ProgramContext, Run, View, files::FileError};
use serde::{Deserialize, Serialize};

use super::{lab_world, lab_world_mut, try_print_version};
use crate::{
    ClientPaths,
    client::{log, openssl},
};

const REFERENCE_NOTICE: &str = "This file contains a reference to the key in the HSM, not the \
    private key itself. To use it, you need AWS CloudHSM's OpenSSL engine or provider, which HSM \
    Dojo simulates only in its own Amazon Linux 2023 shell. On its own, OpenSSL either rejects the \
    file or signs with the file's placeholder values, which produces invalid signatures and \
    certificates. To sign with this key, run 'crypto sign' instead.";

/// A running `cloudhsm-cli` process.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(transparent)]
pub(crate) struct Cli {
    pub cli: CloudhsmCli,
}

impl Run for Cli {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        if let Event::Started(arguments) = &event
            && try_print_version(cli::PROGRAM, arguments, context)
        {
            return Outcome::Exited(0);
        }

        let mut console = Console::default();
        let denied_file = match (&event, self.cli.waiting()) {
            (Event::File(Err(_)), Waiting::File(FileRequest::Read { path }))
                if !context.is_standalone() && context.read(&path) == Err(FileError::Denied) =>
            {
                Some(path)
            }
            _ => None,
        };
        let config = context.flavour().cli_config();
        let world = lab_world_mut(context.world);
        let Versions { hsm_type, .. } = world.era().versions();
        let version = crate::cli_release(&world.instance);
        let network = Network::new(
            &mut world.cluster,
            &mut world.clock,
            Client(context.session),
        )
        .with_real_time(world.real_time);
        let environment = &super::decode_environment(&context.derived);
        let mut tool_context = cli::Context {
            network,
            version,
            salt: &world.salt,
            config,
            environment,
            denied_file: denied_file.as_deref(),
            console: &mut console,
        };
        let outcome = self.cli.handle(event, &mut tool_context);

        if hsm_type != "hsm1.medium" && console.events().contains(&ToolEvent::HsmInfoShown) {
            console.notice(
                "This output shows the hardware details of an hsm1.medium HSM because HSM Dojo \
                 doesn't have those details for hsm2m.medium.",
            );
        }
        let can_use_references =
            !context.is_standalone() && openssl::is_simulated_on(context.machine());
        if !can_use_references && console.events().iter().any(saved_a_reference) {
            console.not_simulated(REFERENCE_NOTICE);
        }
        if !context.is_standalone() {
            console = write_log(console, context);
        }
        context.forward_output(console);
        outcome
    }
}

fn saved_a_reference(event: &ToolEvent) -> bool {
    matches!(event, ToolEvent::Changed(HsmChange::KeySaved(key), _) if key.class == "private")
}

/// Writes the log lines in `console` to the emulated machine, and returns everything else.
pub(super) fn write_log(console: Console, context: &mut ProgramContext) -> Console {
    let era = lab_world(context.world).era();
    let (effects, events) = console.into_parts();
    let mut rest = Console::default();
    for effect in effects {
        match effect {
            Effect::AppendLog { path, suffix, text } => {
                log::append(&path, &suffix, &text, era, context);
            }
            other => rest.emit(other),
        }
    }
    for event in events {
        rest.report(event);
    }
    rest
}

impl Interactive for Cli {
    fn waiting(&self, _view: View) -> Waiting {
        self.cli.waiting()
    }

    fn input_kind(&self) -> Option<InputKind> {
        self.cli.input_kind()
    }

    fn password_ranges(&self, line: &str, view: View) -> Vec<Range<usize>> {
        let cluster = lab_world(view.world).cluster.current();
        let passwords = cli::line::password_ranges(line);
        // Learners sometimes type CMU commands here by mistake, so mask passwords in those too.
        if passwords.is_empty() && !cli::line::is_command(line) {
            cmu::passwords(line, cluster)
        } else {
            passwords
        }
    }

    fn rejects_as_command(&self, line: &str) -> bool {
        self.input_kind() == Some(InputKind::Command) && !cli::line::is_command(line)
    }

    fn is_always_saved(&self) -> bool {
        true
    }

    fn line_to_record(&self, line: &str, view: View) -> Option<String> {
        if super::is_at_hidden_prompt(self, view) || cli::line::password_ranges(line).is_empty() {
            Some(super::redact_passwords(self, line, view))
        } else {
            Some(cli::line::with_stand_ins(&lab_world(view.world).salt, line))
        }
    }

    fn complete(&self, line: &str, view: View) -> Vec<String> {
        match self.waiting(view) {
            Waiting::Line(prompt) if prompt.kind == PromptKind::Command => {
                cli::line::complete(line)
            }
            _ => Vec::new(),
        }
    }
}
