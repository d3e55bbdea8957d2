//! Tests for the runbooks that are generated from lessons.

use hsm_dojo::{
    course::{self, Course, Lesson},
    host::Flavour,
    lab::{Effect, FIRST_TERMINAL, Input, TerminalId},
    review::{Review, ReviewCheck},
    runbook::{self, Entry, Runbook, Variable},
};

use crate::support::Terminal;

/// What a reader enters in place of each placeholder.
const ANSWERS: [(&str, &str); 9] = [
    // Lessons that start with an active cluster already have this password.
    ("<AdminPassword>", "Kiyomizu7"),
    ("<SecondAdminPassword>", "Second-Passw0rd"),
    ("<CaPassphrase>", "Own-Passphrase"),
    ("<CountryCode>", "CA"),
    ("<State>", "Ontario"),
    ("<City>", "Toronto"),
    ("<Organization>", "Example Bank"),
    ("<Department>", "Platform"),
    ("<CaName>", "Example Bank HSM CA"),
];

const MAX_POLLS: usize = 10;

fn runbooks() -> Vec<(Lesson, Runbook)> {
    let with_runbook = |lesson| Runbook::of(&lesson).map(|runbook| (lesson, runbook));
    course::lessons()
        .into_iter()
        .filter_map(with_runbook)
        .collect()
}

fn course_runbook() -> Runbook {
    let course = Course::find("build-a-cluster").unwrap();
    let entries = course.runbook_lessons().into_iter();
    let lessons: Vec<_> = entries
        .map(|entry| course::built_in(entry.id).unwrap())
        .collect();
    Runbook::of_course(course, &lessons)
}

/// Follows a runbook in a lab, as its reader would on a real cluster.
struct Reader {
    terminal: Terminal,
    flavour: Flavour,
    current: TerminalId,
}

impl Reader {
    fn follow(runbook: &Runbook, terminal: Terminal) -> Terminal {
        let mut reader = Self {
            terminal,
            flavour: runbook.flavour,
            current: FIRST_TERMINAL,
        };
        for step in runbook.steps() {
            let start = reader.terminal.screen.len();
            let expected = step.expected.as_deref().unwrap_or_default();
            for entry in &step.entries {
                reader.enter(entry, expected);
            }
            assert!(
                reader.sees(expected, start),
                "{}: {expected} in {}",
                step.title,
                &reader.terminal.screen[start..]
            );
        }
        reader.terminal
    }

    fn enter(&mut self, entry: &Entry, expected: &str) {
        match entry {
            Entry::Variables(variables) => variables.iter().for_each(|variable| self.set(variable)),
            Entry::Command(command) => self.type_line(command),
            Entry::Answers(answers) => answers.iter().for_each(|answer| self.type_line(answer)),
            Entry::Switch(terminal) => {
                self.current = match terminal {
                    runbook::Terminal::First => FIRST_TERMINAL,
                    runbook::Terminal::New => self.terminal.lab.open_shell(),
                    runbook::Terminal::Second => FIRST_TERMINAL + 1,
                };
            }
            Entry::Poll(command) => {
                assert!(!expected.is_empty(), "nothing to wait for: {command}");
                for _ in 0..MAX_POLLS {
                    let start = self.terminal.screen.len();
                    self.type_line(command);
                    if self.sees(expected, start) {
                        break;
                    }
                }
            }
        }
    }

    fn type_line(&mut self, line: &str) {
        let line = ANSWERS
            .iter()
            .fold(line.to_owned(), |line, (placeholder, answer)| {
                line.replace(placeholder, answer)
            });
        if self.current == FIRST_TERMINAL {
            return self.terminal.play(&[line]);
        }

        let lab = &mut self.terminal.lab;
        let mut next = Some((lab.world().clock, Input::Line(line)));
        while let Some((at, input)) = next.take() {
            for effect in lab.apply(at, self.current, input) {
                match effect {
                    Effect::Print(text) => self.terminal.screen += &text.plain(),
                    Effect::WakeAt(at) => next = Some((at, Input::Tick)),
                    _ => {}
                }
            }
        }
    }

    /// Sets a variable. The subnets, zones, and mode differ from the ones in the lessons, to show
    /// that the runbook doesn't depend on those.
    fn set(&mut self, variable: &Variable) {
        let value = match (variable.name, self.flavour) {
            ("SSH_KEY_FILE", _) => "cloudhsm-client.pem",
            ("CLIENT_IP", Flavour::Linux) => "10.0.0.10",
            ("CLIENT_IP", Flavour::Windows) => "10.0.0.11",
            ("MODE", _) if self.terminal.cluster_state() == "NO CLUSTER" => "NON_FIPS",
            ("MODE", _) => "FIPS",
            ("SUBNET_1", _) => "subnet-6f950334",
            ("ZONE_1", _) => "us-west-2c",
            ("SUBNET_2", _) => "subnet-fd54af9b",
            ("ZONE_2", _) => "us-west-2a",
            ("INSTANCE_ID", _) => "i-0c5d9e2a7b1f4836d",
            ("INSTANCE_GROUPS", _) => "sg-1a7d3e58",
            ("OTHER_REGION", _) => "us-east-1",
            ("CLUSTER_ID", _) => "{original cluster}",
            ("CLUSTER_GROUP", _) => "{original group}",
            ("HSM_IP", _) if self.terminal.lab.world().account().is_none() => "{address}",
            ("HSM_IP", _) => "{original address}",
            ("BACKUP_ID", _) => "{backup}",
            ("TEST_CLUSTER_ID", _) => "{restored cluster}",
            ("TEST_CLUSTER_GROUP", _) => "{restored group}",
            ("TEST_HSM_IP", _) => "{restored address}",
            (name, _) => panic!("no value for {name}"),
        };
        let placeholder = format!("<{}>", variable.description);
        self.type_line(
            &variable
                .assignment(self.flavour)
                .replace(&placeholder, value),
        );
    }

    /// Returns `true` if `expected` appears after offset `start` on the screen, ignoring spacing.
    fn sees(&self, expected: &str, start: usize) -> bool {
        let words = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
        let output = self.terminal.screen[start..].to_owned() + &self.terminal.prompt();
        words(&output).contains(&words(expected))
    }
}

#[test]
fn each_activation_has_a_runbook() {
    let ids: Vec<_> = runbooks()
        .into_iter()
        .map(|(lesson, _)| lesson.id)
        .collect();
    for tool in ["activate", "activate-cloudhsm-cli"] {
        for host in ["linux", "windows"] {
            assert!(ids.contains(&format!("{tool}-{host}")), "{ids:?}");
        }
    }
    assert_eq!(Runbook::of(&course::built_in("users").unwrap()), None);
}

#[test]
fn following_a_runbook_prints_the_expected_output_and_completes_its_lesson() {
    for (lesson, runbook) in runbooks() {
        let terminal = Reader::follow(&runbook, Terminal::lesson(&lesson.id));
        assert_eq!(
            terminal.completed_steps().len(),
            lesson.steps.len(),
            "{}",
            lesson.id
        );
    }
}

#[test]
fn course_runbook_takes_an_empty_account_to_a_passing_review() {
    // The first lesson starts on the local computer, with an empty account.
    let terminal = Reader::follow(&course_runbook(), Terminal::lesson("plan-cluster"));

    let review = Review::of(terminal.lab.world());
    for (check, finding) in &review.findings {
        let is_optional = matches!(check, ReviewCheck::AdminQuorum | ReviewCheck::MutualTls);
        assert_eq!(finding.is_problem(), is_optional, "{check}: {finding:?}");
    }
    assert_eq!(terminal.cluster_state(), "ACTIVE");
    assert_eq!(terminal.lab.world().cluster.nodes().len(), 2);
}

#[test]
fn course_runbook_connects_once_and_explains_every_failure() {
    let runbook = course_runbook();
    let markdown = runbook.to_markdown();
    assert_eq!(markdown.matches("ssh -i").count(), 1);
    assert!(!markdown.contains("0.0.0.0/0 --output"), "{markdown}");
    assert!(
        !markdown.contains("```\naws cloudhsmv2 delete"),
        "{markdown}"
    );
    for (number, step) in (1..).zip(runbook.steps()) {
        assert_eq!(step.number, number);
        assert!(
            step.on_failure.is_some() || step.title.starts_with("Quit"),
            "{}",
            step.title
        );
    }
}

#[test]
fn runbooks_contain_no_passwords_or_made_up_ids() {
    let made_up = regex_lite::Regex::new(
        r"Kiyomizu|Ginkakuji|Nanzenji|Seattle|us-west-2|10\.0\.\d|cloudhsm-client\.pem|server1|\{[a-z@]|(cluster|hsm|sg|subnet|backup|i)-\w*\d",
    )
    .unwrap();
    let lesson_runbooks = runbooks().into_iter().map(|(_, runbook)| runbook);
    for runbook in lesson_runbooks.chain([course_runbook()]) {
        let markdown = runbook.to_markdown();
        let found = made_up.find(&markdown).map(|found| found.as_str());
        assert_eq!(found, None, "{}", runbook.title);
    }
}

#[test]
fn markdown_marks_the_irreversible_step_and_has_a_box_for_each_step() {
    let lesson = course::built_in("activate-linux").unwrap();
    let markdown = Runbook::of(&lesson).unwrap().to_markdown();
    for expected in [
        "# Runbook: Activate a cluster from Linux\n",
        "```\nssh -i \"$SSH_KEY_FILE\" ec2-user@\"$CLIENT_IP\"\n```\n\nWhen prompted, enter `yes`.",
        "## 5. Change the password\n\n> **You can't undo this step.** No one can",
        "```\nchangePswd PRECO admin <AdminPassword>\n```",
        "**If it fails:** If `admin` is still a `PRECO`",
        "## 7. Test your new password",
        "Stay logged in. Open a second terminal",
        "- Witnessed by: ___",
    ] {
        assert!(markdown.contains(expected), "{expected} in {markdown}");
    }
    assert_eq!(markdown.matches("- [ ] Done").count(), lesson.steps.len());
}

#[test]
fn aws_cli_confirms_a_cmu_activation() {
    let describe = "aws cloudhsmv2 describe-clusters --region us-west-2 --output text \
        --query Clusters[].State";
    for id in ["activate-linux", "activate-windows"] {
        let mut terminal = Terminal::before(id, "prove");
        terminal.play(&["quit"]);
        terminal.save_and_reload();
        terminal.play(&[describe]);
        let mut lines = terminal.screen.lines().filter(|line| !line.is_empty());
        let output = lines.nth_back(1);
        assert_eq!(output, Some("ACTIVE"), "{id}: {}", terminal.screen);
        terminal.play(&["^start", "^as-admin"]);
        assert!(
            terminal.completed_steps().contains(&"prove".to_owned()),
            "{id}"
        );
    }
}
