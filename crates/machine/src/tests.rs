//! Tests for extensions, on-demand code loading, and saving, using a minimal simulator.

use dojo_base::{
    clock::LabTime,
    console::{Console, Effect},
    program::Waiting,
    saved,
};
use serde::{Deserialize, Serialize};

use super::{files::Contents, *};

/// A program that increments the simulator's counter and prints the new value.
#[derive(Clone, Default, Serialize, Deserialize)]
struct Count;

impl SimpleProgram for Count {
    fn run(&self, _: &[String], context: &mut ProgramContext) -> i32 {
        let simulator: &mut Simulator = <dyn std::any::Any>::downcast_mut(context.world).unwrap();
        simulator.count += 1;
        let line = format!("call {}", simulator.count);
        context.print_line(&line);
        0
    }
}

const DAEMON: Daemon = Daemon {
    program: "countd",
    command: "/opt/countd -f",
    user: "root",
    pid: 4321,
};
const CODE: &[ProgramCode] = &[ProgramCode::of::<Count>("count")];

const WITH_CODE: Extension = Extension {
    programs: &[InstalledProgram::linux("count", &["count"])],
    code: |id| ProgramCode::find(&[LINUX_CODE, WINDOWS_CODE, OTHER_CODE, CODE], id),
    services: &[(
        Flavour::Linux,
        Service {
            name: "counter",
            title: "Counter",
            daemon: Some(DAEMON),
        },
    )],
    ..Extension::NONE
};

/// An extension in which `count` is installed but its code hasn't loaded yet.
const WITHOUT_CODE: Extension = Extension {
    code: Extension::NONE.code,
    ..WITH_CODE
};

struct Simulator {
    machines: Machines,
    extension: &'static Extension,
    count: u32,
}

impl World for Simulator {
    fn machine(&self, id: MachineId) -> &Machine {
        self.machines.machine(id)
    }

    fn machine_mut(&mut self, id: MachineId) -> &mut Machine {
        self.machines.machine_mut(id)
    }

    fn now(&self) -> LabTime {
        self.machines.now()
    }

    fn advance(&mut self, micros: u64) {
        self.machines.advance(micros);
    }

    fn chance(&self, label: &str) -> [u8; 32] {
        self.machines.chance(label)
    }

    fn extension(&self) -> &'static Extension {
        self.extension
    }

    fn service_started(&mut self, _: MachineId, _: &Service) {
        self.count += 100;
    }
}

fn start(extension: &'static Extension) -> (Session, Simulator) {
    let world = Simulator {
        machines: Machines::new(Flavour::Linux),
        extension,
        count: 0,
    };
    (Session::shell(1, MachineId::Instance, &world), world)
}

fn capture_output(action: impl FnOnce(&mut Console)) -> String {
    let mut console = Console::default();
    action(&mut console);

    let mut output = String::new();
    for effect in console.into_effects() {
        if let Effect::Print(text) = effect {
            output += &text.plain();
        }
    }
    output
}

fn run(session: &mut Session, line: &str, world: &mut Simulator) -> String {
    capture_output(|console| session.line(line, world, console))
}

fn open(text: &str) -> Result<Session, String> {
    saved::read::<SavedSession>(text)
        .map_err(|error| error.to_string())?
        .open(&WITH_CODE)
}

#[test]
fn extension_program_accesses_the_simulator_and_works_in_a_pipeline() {
    let (mut session, mut world) = start(&WITH_CODE);
    assert_eq!(
        run(&mut session, "count; count | rev", &mut world),
        "call 1\n2 llac\n"
    );
}

#[test]
fn extension_service_runs_only_after_it_is_installed_and_started() {
    let (mut session, mut world) = start(&WITH_CODE);
    assert!(
        run(&mut session, "sudo systemctl start counter", &mut world).contains("Unit not found")
    );

    let program = Contents::Program {
        name: DAEMON.program.into(),
        size: 1,
    };
    world.machine_mut(MachineId::Instance).files.put(
        "/opt/countd",
        program,
        "root",
        0o755,
        LabTime::default(),
    );
    assert!(!run(&mut session, "ps -ef", &mut world).contains(DAEMON.command));
    assert_eq!(
        run(
            &mut session,
            "sudo systemctl start counter; count",
            &mut world
        ),
        "call 101\n"
    );

    world.machines = saved::read(&saved::write(&world.machines)).unwrap();
    assert!(run(&mut session, "ps -ef", &mut world).contains(DAEMON.command));
}

#[test]
fn command_waits_for_code_and_can_be_saved_while_waiting() {
    for save_and_restore in [false, true] {
        let (mut session, mut world) = start(&WITHOUT_CODE);
        assert_eq!(
            run(&mut session, "echo a; count | rev; count", &mut world),
            "a\n"
        );
        assert_eq!(
            capture_output(|console| session.tick(&mut world, console)),
            ""
        );
        assert_eq!(session.waiting(&world), Some(Waiting::Code));
        assert_eq!(session.program(), "");

        if save_and_restore {
            session = open(&saved::write(&session)).unwrap();
        }
        world.extension = &WITH_CODE;
        assert_eq!(session.wake_time(&world), Some(world.now()));
        assert_eq!(
            capture_output(|console| session.tick(&mut world, console)),
            "1 llac\ncall 2\n"
        );
    }
}

#[test]
fn ctrl_c_interrupts_waiting_for_code() {
    for line in [
        "count",
        "sudo count",
        "cat | count",
        "for i in 1 2; do count; done",
        "echo $(count)",
    ] {
        let (mut session, mut world) = start(&WITHOUT_CODE);
        run(&mut session, line, &mut world);
        session.interrupt(&mut world, &mut Console::default());
        assert_eq!(run(&mut session, "echo $?", &mut world), "130\n", "{line}");
    }
}

#[test]
fn invalid_saved_program_is_identified_in_the_error() {
    let (mut session, mut world) = start(&WITH_CODE);
    run(&mut session, "su", &mut world);
    let text = saved::write(&session);
    for (program, error) in [
        (r#"{"gone":null}"#, "gone: unknown program"),
        (
            r#"{"ssh":7}"#,
            "ssh: invalid type: integer `7`, expected struct Ssh",
        ),
        (
            "{}",
            "stack.1: invalid length 0, expected a single program and its state",
        ),
        (
            r#"{"su":null,"ls":null}"#,
            "stack.1: invalid length 2, expected a single program and its state",
        ),
    ] {
        assert_eq!(
            open(&text.replace(r#"{"su":null}"#, program)),
            Err(error.to_owned())
        );
    }
}

#[test]
fn cleared_environment_is_restored_from_both_saved_formats() {
    let (mut session, mut world) = start(&WITH_CODE);
    run(&mut session, "env -i A=1 bash", &mut world);
    let text = saved::write(&session);
    let legacy_text = text
        .replace(r#""clear_env":true,"#, "")
        .replace(r#"["A","1"]"#, r#"["",""],["A","1"]"#)
        .replace(r#""A":{"#, r#""":{"text":"","exported":true},"A":{"#);
    for text in [text, legacy_text] {
        let mut opened = open(&text).unwrap();
        assert_eq!(opened, session);
        assert_eq!(
            run(&mut opened, "env", &mut world),
            "A=1\nPWD=/home/ec2-user\n"
        );
    }
}
