//! Expands and opens a command's redirections.

use dojo_base::{event::ToolEvent, reason::Reason};

use super::{Expander, Halt, Shell, Version, recording};
use crate::{
    files::FileError,
    kernel::{
        context::ProgramContext,
        streams::{PipeRole, Sink, Source, Streams},
    },
    shell::redirection::{Redirection, STDERR, STDIN, STDOUT, sink_mut},
    support::wording,
};

impl Shell {
    /// Returns the shell's streams with `redirections` applied. If a file can't be opened, prints
    /// an error and returns `None`.
    ///
    /// `substitutions_used` is the number of command substitutions in the command's words and
    /// assignments. Their stored outputs are skipped when expanding the redirections.
    pub(super) fn open_redirections(
        &mut self,
        redirections: &[Redirection],
        substitutions_used: usize,
        context: &mut ProgramContext,
    ) -> Result<Option<Streams>, Halt> {
        let outer = context.streams.clone();
        let result = self.open_each(redirections, substitutions_used, context);
        let partial = std::mem::replace(&mut context.streams, outer);
        if let Err(Halt::NeedsOutput(_) | Halt::NeedsFile(_)) = result {
            self.bash.substitution_errors = Some(partial.errors);
        }
        result
    }

    /// Opens each redirection in order. The shell's own streams change along the way, so
    /// `2> /dev/null` hides the error from a later redirection.
    fn open_each(
        &mut self,
        redirections: &[Redirection],
        substitutions_used: usize,
        context: &mut ProgramContext,
    ) -> Result<Option<Streams>, Halt> {
        let mut streams = context.streams.clone();
        let mut expander = Expander::new(self, context);
        expander.substitutions_used = substitutions_used;

        for redirection in redirections {
            expander.context.streams.output = streams.output.clone();
            expander.context.streams.errors = streams.errors.clone();
            match redirection {
                Redirection::Read(file) => {
                    let Some(path) = expand_target(&mut expander, file)? else {
                        return Ok(None);
                    };
                    recording::describe(expander.context, |it| it.inputs.push(path.clone()));
                    if path == "/dev/stdin" {
                        if let Source::Pipe(pipe) = streams.input
                            && expander.context.pipes.has_read_from_file(pipe)
                        {
                            expander.warn("how opening /dev/stdin again can rewind a file");
                        }
                        continue;
                    }
                    match expander.context.open_input(&path) {
                        Ok(source) => streams.input = source,
                        // Bash opens the directory, and the command fails when it tries to read.
                        Err(FileError::IsADirectory) => {
                            return Err(Halt::Unsupported(
                                "reading input from a directory".to_owned(),
                            ));
                        }
                        Err(error) => {
                            self.report_redirection_error(&path, error, context);
                            return Ok(None);
                        }
                    }
                }
                Redirection::Write {
                    streams: descriptors,
                    file,
                    appends,
                } => {
                    let Some(path) = expand_target(&mut expander, file)? else {
                        return Ok(None);
                    };
                    recording::describe(expander.context, |it| it.outputs.push(path.clone()));
                    let sink = match path.as_str() {
                        "/dev/stdout" => Ok(streams.output.clone()),
                        "/dev/stderr" => Ok(streams.errors.clone()),
                        _ => open_file(&path, *appends, streams.input, &mut expander),
                    };
                    match sink {
                        Ok(sink) => {
                            if matches!(sink, Sink::File(_)) && !appends {
                                report_reopened_stream(&path, expander.context);
                            }
                            if !appends
                                && **descriptors == [STDOUT]
                                && matches!(sink, Sink::File(_))
                                && !path.starts_with("/dev/")
                                && expander
                                    .context
                                    .read(&path)
                                    .is_ok_and(|bytes| !bytes.is_empty())
                            {
                                expander.warn(
                                    "a substitution that writes to its command's output file",
                                );
                            }
                            expander.shell.set_reader_streams(&sink, &streams);
                            for descriptor in descriptors {
                                *sink_mut(&mut streams, *descriptor) = sink.clone();
                            }
                        }
                        Err(error) => {
                            self.report_redirection_error(&path, error, context);
                            return Ok(None);
                        }
                    }
                }
                Redirection::Duplicate { stream, target } => {
                    let sink = sink_mut(&mut streams, *target).clone();
                    *sink_mut(&mut streams, *stream) = sink;
                }
                Redirection::HereDocument { text, expands } => {
                    let text = if *expands {
                        expander.expand_here_document(text)?
                    } else {
                        text.clone()
                    };
                    expander.context.console.report(ToolEvent::HereDocument);
                    recording::describe(expander.context, |it| it.document.clone_from(&text));
                    streams.input = open_text(text, expander.context);
                }
                Redirection::HereString(word) => {
                    let text = expander.expand_here_string(word)? + "\n";
                    recording::describe(expander.context, |it| it.document.clone_from(&text));
                    streams.input = open_text(text, expander.context);
                }
            }
        }
        self.start_readers(context);
        Ok(Some(streams))
    }

    /// Like [`Self::open_redirections`], for a program or subshell. Real Bash expands these after
    /// it forks, so their errors and assignments don't affect the shell.
    pub(super) fn open_for_program(
        &mut self,
        redirections: &[Redirection],
        substitutions_used: usize,
        context: &mut ProgramContext,
    ) -> Result<Option<Streams>, Halt> {
        let earlier_changes = self.bash.undo_log.len();
        let streams = match self.open_redirections(redirections, substitutions_used, context) {
            Err(
                Halt::Fatal(message)
                | Halt::Error(message)
                | Halt::Strict(message)
                | Halt::BadSubscript(message)
                | Halt::Uncaught(message),
            ) => {
                self.print_error(&message, context);
                self.warn_about_previous_status(context);
                self.status = 1;
                None
            }
            result => result?,
        };
        let changes = self.bash.undo_log.split_off(earlier_changes);
        self.restore_variables(changes, context);
        Ok(streams)
    }

    /// Makes the current streams outlast the running functions and scripts, as `exec` does. A call
    /// or group still restores any stream that it redirected itself.
    pub(super) fn keep_streams(&mut self, streams: &Streams) {
        let frames = &mut self.bash.frames;
        for descriptor in [STDIN, STDOUT, STDERR] {
            let redirected = frames.array_windows().rposition(|[caller, callee]| {
                callee.saved_streams.is_some() && caller.redirects(descriptor)
            });
            let inner = &mut frames[redirected.map_or(0, |caller| caller + 2)..];
            for saved in inner.iter_mut().flat_map(|frame| &mut frame.saved_streams) {
                match descriptor {
                    STDIN => saved.input = streams.input,
                    STDOUT => saved.output = streams.output.clone(),
                    _ => saved.errors = streams.errors.clone(),
                }
            }
        }
    }

    fn report_redirection_error(
        &mut self,
        path: &str,
        error: FileError,
        context: &mut ProgramContext,
    ) {
        self.print_error(&format!("{path}: {}", wording::linux_error(error)), context);
        if error == FileError::Missing {
            context.report_missing_system_path(path);
        }
        self.reject(path, Reason::Redirection, 1, context);
    }
}

/// Opens a file for `>` or `>>`. `input` is the command's standard input so far.
fn open_file(
    path: &str,
    appends: bool,
    input: Source,
    expander: &mut Expander,
) -> Result<Sink, FileError> {
    if path.ends_with('/') {
        return Err(FileError::IsADirectory);
    }
    // If a later substitution has restarted the step, it might have written to the file.
    let is_reopening = expander.substitutions_used < expander.shell.bash.substitutions.len();
    let context = &mut *expander.context;
    // The session doesn't notice that a built-in has closed its file until the shell pauses.
    let target = context.resolve(path);
    let has_target = |streams: &Streams| streams.has_sink(&Sink::File(target.clone()));
    let is_open = expander
        .shell
        .saved_streams()
        .chain(&context.ancestor_streams)
        .chain([&context.streams])
        .any(has_target);
    if is_reopening || !is_open {
        context.pipes.files.forget_output(&target);
    }
    let sink = context.open_output(path, appends || is_reopening)?;
    if matches!(sink, Sink::File(_)) && !appends {
        context.pipes.files.add_truncated(target.clone());
        // `< file > file` empties the file before the command can read it.
        if let Source::Pipe(pipe) = input
            && input != context.streams.input
            && context
                .pipes
                .files
                .input(pipe)
                .is_some_and(|(source, _)| *source == target)
        {
            context.pipes.take(pipe);
            context.pipes.files.forget_input(&target);
        }
    }
    Ok(sink)
}

/// Shows a notice if `path` reopens a standard stream, when that stream is going to a file.
fn report_reopened_stream(path: &str, context: &mut ProgramContext) {
    let descriptor = match path {
        "/dev/stdout" => STDOUT,
        "/dev/stderr" => STDERR,
        _ => return,
    };
    context.console.notice_once(format!(
        "On a real machine, > {path} would erase the file that the stream is redirected to. Use \
         >&{descriptor} instead."
    ));
}

/// Opens a here-document or here-string. Bash 4.2 stores it in a file, and 5.2 uses a pipe.
fn open_text(text: String, context: &mut ProgramContext) -> Source {
    let pipe = context.pipes.open(text.into_bytes());
    if Version::of(context) == Version::V4_2 {
        context.pipes.set_role(pipe, PipeRole::File);
    }
    Source::Pipe(pipe)
}

/// Expands a redirection's file name. If it isn't exactly one word, prints an error and returns
/// `None`.
fn expand_target(expander: &mut Expander, word: &str) -> Result<Option<String>, Halt> {
    if let Ok([path]) = <[String; 1]>::try_from(expander.expand_fields(word)?) {
        if expander.context.is_unsupported_device(&path) {
            return Err(Halt::Unsupported(path));
        }
        return Ok(Some(path));
    }
    let Expander { shell, context, .. } = expander;
    shell.print_error(&format!("{word}: ambiguous redirect"), context);
    shell.reject(word, Reason::Redirection, 1, context);
    Ok(None)
}
