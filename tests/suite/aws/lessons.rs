//! Runs the cluster setup and repair lessons against the simulated service.

use dojo_base::passwords::PasswordMemory;

use crate::support::{self, Terminal, aws_shell::Shell, lessons};

#[test]
fn heavy_reloading_after_each_line_does_not_affect_cluster_setup() {
    for id in [
        "the-whole-road",
        "verify-identity",
        "create-cluster-windows",
        "create-and-initialize-windows",
        "install-and-configure-windows",
    ] {
        let mut uninterrupted = Terminal::lesson(id);
        let mut reloaded = Terminal::lesson(id);
        let mut passwords = PasswordMemory::default();
        let lesson = uninterrupted.lab.lesson().unwrap().clone();
        for line in lesson.steps.iter().flat_map(|step| &step.solution) {
            uninterrupted.play(&[line]);
            reloaded.play(&[line]);
            let mut lab = support::load_lab(&reloaded.lab.save()).unwrap();
            // A command that has a passphrase continues only if the tab stayed open.
            if lab.terminals().all(|id| lab.prompt(id).is_some()) {
                passwords = PasswordMemory::default();
            }
            lab.set_password_memory(passwords.clone());
            reloaded = Terminal::from_lab(lab);
            assert_eq!(
                reloaded.lab.world(),
                uninterrupted.lab.world(),
                "{id}: {line}"
            );
        }
        assert!(
            reloaded.lab.progress().unwrap().is_complete(&lesson),
            "{id}"
        );
    }
}

#[test]
fn each_repair_drill_quotes_the_actual_output() {
    let drills = lessons::selected()
        .into_iter()
        .filter(|entry| entry.is_repair_drill());
    if lessons::are_all_selected() {
        assert_ne!(drills.clone().count(), 0);
    }

    // Skip `repair-key-approval`, because reproducing its error message takes two terminals. A test
    // script in that drill's own lesson file checks the message instead.
    for drill in drills.filter(|drill| drill.id != "repair-key-approval") {
        let text = support::course_file(drill.id).unwrap();
        let (_, rest) = text
            .split_once("\n    $ ")
            .expect("a scenario must show the failing `$ command`");
        let listing = rest.split("\n\n").next().unwrap();
        let (setup, example) = listing.split_once("\n    $ ").unwrap_or(("true", listing));
        let (command, quoted_output) = example.split_once('\n').unwrap();

        let mut shell = Shell(Terminal::before(drill.id, "repair"));
        shell.ok(setup);
        let printed = shell.run(command).replace('\t', "  ");
        for line in quoted_output.lines() {
            assert!(
                printed.contains(shell.0.expand(line.trim()).as_str()),
                "{}: {line}\n{printed}",
                drill.id
            );
        }
    }
}
