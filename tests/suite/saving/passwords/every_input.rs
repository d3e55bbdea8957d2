//! Saves and reopens a lab after every input, with passwords that also turn up in keys, commands,
//! and usernames.

use dojo_base::passwords::PasswordMemory;
use dojo_classroom::authoring::script::{self, ScriptDriver};
use dojo_lab::{Driver, FIRST_TERMINAL, Input, Lab, TerminalId, course};
use dojo_world::World;

use super::{LINUX, assert_verifies, connected, expand, is_asking};
use crate::support::{effort, learner::Learner, load_lab, run_job};

const PASSWORDS: [&str; 7] = [
    "0500",
    "1234",
    "abcd",
    "admin",
    "login",
    "true",
    "Own-Passw0rd",
];

/// Each `PW` is replaced with a password. A `!` marks a line that starts a command.
const SESSIONS: &[&[&str]] = &[
    &[
        "!openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -passout pass:PW -keyout k.pem -out r.csr",
        "US",
        "",
        "",
        "",
        "",
        "example.com",
        "",
        "",
        "",
    ],
    &["!openssl genrsa -aes256 -passout pass:PW -out r.key 1024"],
    &["!GENERATE -out a.key", "PW", "PW"],
    &[
        "!GENERATE -out b.key -pass pass:PW",
        "!openssl pkey -in b.key -outform DER -passin pass:PW | (read -n 1; read </dev/tty; wc -c)",
        "",
    ],
    &["!read -s P", "PW", "!echo \"$P\" | less", "q"],
    &["!export CLOUDHSM_PIN=admin:PW", "!history | less", "q"],
    &[
        "!echo -pass pass:PW | xargs GENERATE -aes256 -out c.key",
        "!KEY_PASSWORD=PW bash -c 'for i in 1 2; do sleep 1; done'",
    ],
    &[
        "!printf 'sleep 1\\nread answer\\n' > wait.sh",
        "!DB_PASSWORD=PW bash wait.sh",
        "fine",
    ],
    &[
        "!f() { CLI login --username admin --role admin --password PW; }",
        "!f",
    ],
    &[
        "!CLI interactive",
        "login --username admin --role admin",
        "PW",
        "user list",
        "quit",
    ],
    &[
        "!CLI interactive <<EOF",
        "login --username admin --role admin",
        "PW",
        "EOF",
    ],
];

/// A learner whose lab is copied by saving and reopening it after each input, even a timer or a job.
struct Saver {
    learner: Learner,
    canceled: usize,
}

fn assert_same_work(reopened: &World, live: &World) {
    assert_eq!(reopened.laptop.files, live.laptop.files);
    assert_eq!(reopened.instance.files, live.instance.files);
    for (reopened, live) in
        (reopened.cluster.current().nodes().iter()).zip(live.cluster.current().nodes())
    {
        assert!(reopened.hsm().users().eq(live.hsm().users()));
        assert!(reopened.hsm().keys().eq(live.hsm().keys()));
    }
}

impl Saver {
    fn check_save(&mut self, terminal: TerminalId) {
        let live = &self.learner.lab;
        let mut reopened = load_lab(&live.save()).unwrap();
        reopened
            .load_undo_history(&live.save_undo_history(1))
            .unwrap();
        assert_eq!(reopened.world(), live.world());
        if has_unsaved(&reopened, terminal) {
            self.canceled += 1;
            reopened.apply(live.world().clock, terminal, Input::Tick);
            assert!(!has_unsaved(&reopened, terminal));
            assert_same_work(reopened.world(), live.world());
        }
    }
}

fn has_unsaved(lab: &Lab, terminal: TerminalId) -> bool {
    let session = lab.session(terminal);
    session.is_some_and(|it| it.unsaved_programs().next().is_some())
}

impl ScriptDriver for Saver {
    fn lab(&mut self) -> &mut Lab {
        &mut self.learner.lab
    }

    fn enter(&mut self, terminal: TerminalId, input: Input) {
        let mut driver = Driver::new(self.lab().world().clock, terminal, input);
        while driver.step(self.lab()).is_some() {
            self.check_save(terminal);
            if let Some(job) = self.lab().awaited_job(terminal) {
                let output = run_job(&job);
                driver.send(self.lab().world().clock, Input::Job(job, output));
            }
        }
    }
}

#[test]
fn heavy_every_save_in_a_lesson_with_passphrases_opens() {
    let mut lessons = course::lessons();
    lessons.retain(|lesson| {
        let mut lines = lesson.steps.iter().flat_map(|step| &step.solution);
        lines.any(|line| line.contains("-aes256") || line.contains("_PIN="))
    });
    let mut canceled = 0;
    for lesson in lessons.iter().step_by(effort::stride(8, 4)) {
        let mut learner = Learner::start(&lesson.id, 1, None);
        let memory = PasswordMemory::default();
        for password in PASSWORDS {
            memory.insert(&learner.lab.world().salt.stand_in(password), password);
        }
        learner.lab.set_password_memory(memory);
        let mut saver = Saver { learner, canceled };
        for step in &lesson.steps {
            script::attempt(&mut saver, &step.solution).unwrap();
            if step.needs_confirmation {
                saver.enter(FIRST_TERMINAL, Input::Check);
            }
        }
        assert!(saver.learner.lab.is_complete(), "{}", lesson.id);
        canceled = saver.canceled;
    }
    assert!(canceled > 0);
}

#[test]
fn heavy_every_save_in_a_generated_session_opens_and_the_attempt_verifies() {
    let mut saver = Saver {
        learner: connected(LINUX),
        canceled: 0,
    };
    let mut interruptions = 0;
    for round in 0..effort::select(1, 2, PASSWORDS.len()) {
        for (index, lines) in SESSIONS.iter().enumerate() {
            let password = PASSWORDS[(index + round * 3) % PASSWORDS.len()];
            let mut is_canceled = false;
            for line in *lines {
                let command = line.strip_prefix('!');
                is_canceled &= command.is_none();
                if is_canceled {
                    continue;
                }
                let line = expand(command.unwrap_or(line), password);
                saver.enter(FIRST_TERMINAL, Input::Line(line));
                for answer in PASSWORDS.iter().chain(&PASSWORDS) {
                    if is_asking(&saver.learner) {
                        saver.enter(FIRST_TERMINAL, Input::Line((*answer).to_owned()));
                    }
                }
                if saver.learner.random_below(3) == 0 {
                    saver.learner.reload();
                    is_canceled = has_unsaved(&saver.learner.lab, FIRST_TERMINAL);
                    interruptions += usize::from(is_canceled);
                    saver.enter(FIRST_TERMINAL, Input::Tick);
                }
            }
            let session = saver.learner.lab.session(FIRST_TERMINAL).unwrap();
            assert!(session.is_at_shell(), "{lines:?} with {password}");
        }
    }
    assert!(saver.canceled > 0);
    assert!(interruptions > 0);
    let activate = expand("CLI cluster activate --password PW", "Own-Passw0rd");
    saver.enter(FIRST_TERMINAL, Input::Line(activate));
    assert_verifies(&saver.learner);
}
