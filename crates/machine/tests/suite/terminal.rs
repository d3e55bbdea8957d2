//! A test terminal that types lines into a shell and records what a person would see.

use dojo_base::{
    clock::Era,
    console::{Console, Effect},
    saved,
};
use dojo_machine::{
    Extension, Flavour, Machine, MachineId, Machines, SavedSession, Session, World,
};

/// How many times a program can yield without advancing the clock before it gets Ctrl-C.
const MAX_BUSY_TURNS: usize = 20;

/// The maximum number of times to wake a program after one input. Exceeding it fails the test.
const MAX_WAKEUPS: usize = 1_000;

pub(crate) struct Terminal {
    world: Machines,
    session: Session,
    /// The screen as plain text, including prompts and echoed input.
    pub screen: String,
    /// Messages from the simulator itself, which don't appear in `screen`.
    pub notices: Vec<String>,
}

impl Terminal {
    /// Opens a shell on a Linux instance with the software of `era`.
    pub(crate) fn new(era: Era) -> Self {
        let mut world = Machines::new(Flavour::Linux);
        *world.machine_mut(MachineId::Instance) =
            Machine::new(MachineId::Instance, Flavour::Linux).with_era(era);
        Self {
            session: Session::shell(1, MachineId::Instance, &world),
            world,
            screen: String::new(),
            notices: Vec::new(),
        }
    }

    /// Types each line and waits for the next prompt. The lines `^C` and `^D` press those keys.
    pub(crate) fn play(&mut self, lines: &[&str]) {
        for line in lines {
            let effects = match *line {
                "^C" => {
                    self.screen += "^C\n";
                    self.interrupt()
                }
                "^D" => self.send(Session::end_of_input),
                _ => {
                    self.screen += &format!("{line}\n");
                    self.enter(line)
                }
            };
            self.record(effects);
            self.wait_for_prompt();
            self.screen += &self.prompt().unwrap_or_default();
        }
    }

    /// Submits `line`, and returns what happens before the command first waits.
    pub(crate) fn enter(&mut self, line: &str) -> Vec<Effect> {
        assert!(self.prompt().is_some(), "there's no prompt for {line}");
        self.send(|session, world, console| session.line(line, world, console))
    }

    /// Presses Ctrl-C without waiting for a prompt.
    pub(crate) fn interrupt(&mut self) -> Vec<Effect> {
        self.send(Session::interrupt)
    }

    /// Advances the clock to the next timer and wakes the session. Returns `None` if it isn't
    /// waiting for one.
    pub(crate) fn wake(&mut self) -> Option<Vec<Effect>> {
        let due = self.session.wake_time(&self.world)?;
        let now = self.world.now();
        self.world
            .advance(due.micros().saturating_sub(now.micros()));
        Some(self.send(Session::tick))
    }

    pub(crate) fn prompt(&self) -> Option<String> {
        Some(self.session.prompt(&self.world)?.text)
    }

    pub(crate) fn save(&self) -> String {
        saved::write(&(&self.world, &self.session))
    }

    pub(crate) fn load(&mut self, text: &str) {
        let (world, session): (Machines, SavedSession) = saved::read(text).unwrap();
        self.world = world;
        self.session = session.open(&Extension::NONE).unwrap();
    }

    pub(crate) fn save_and_reload(&mut self) {
        self.load(&self.save());
    }

    fn send(
        &mut self,
        input: impl FnOnce(&mut Session, &mut dyn World, &mut Console),
    ) -> Vec<Effect> {
        let mut console = Console::default();
        input(&mut self.session, &mut self.world, &mut console);
        console.into_effects()
    }

    /// A program that stays busy, such as `yes`, is interrupted.
    fn wait_for_prompt(&mut self) {
        let mut busy_turns = 0;
        for _ in 0..MAX_WAKEUPS {
            let Some(due) = self.session.wake_time(&self.world) else {
                return;
            };
            if due <= self.world.now() {
                busy_turns += 1;
            }
            let effects = if busy_turns < MAX_BUSY_TURNS {
                self.wake().unwrap()
            } else {
                self.screen += "^C\n";
                self.interrupt()
            };
            self.record(effects);
        }
        panic!("the program never returned to a prompt");
    }

    fn record(&mut self, effects: Vec<Effect>) {
        for effect in effects {
            match effect {
                Effect::Print(text) => self.screen += &text.plain(),
                Effect::Notice(text) | Effect::NotSimulated(text) => self.notices.push(text),
                Effect::Clear => self.screen.clear(),
                _ => {}
            }
        }
    }
}
