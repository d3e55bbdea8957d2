//! Tests that the lessons in "Build a production cluster" fit together.

use std::collections::BTreeSet;

use dojo_lab::{
    FIRST_TERMINAL,
    course::{self, Course, Entry},
};
use dojo_machine::Flavour;

use crate::support::{self, Terminal};

/// Commands whose output shows where a learner has gotten to.
const PROBES: [&str; 9] = [
    "grep PRETTY_NAME /etc/os-release",
    "aws cloudhsmv2 describe-clusters --output text --query \
     \"Clusters[?State!='DELETED'].[ClusterId,SecurityGroup,State,HsmType,Mode,\
     Hsms[].[HsmId,AvailabilityZone,EniIp,State]]\"",
    "aws ec2 describe-instances --query 'length(Reservations[].Instances[].SecurityGroups[])'",
    "aws cloudhsmv2 describe-backups --region us-east-1 --query 'length(Backups)'",
    "ls /opt/cloudhsm/bin /opt/cloudhsm/etc",
    // Only the restore drill has the test user, which its introduction explains.
    "/opt/cloudhsm/bin/cloudhsm-cli user list | \
     jq '.data.users[] | select(.username != \"restore_test\")'",
    "ls customerCA.*t customerCA.key",
    "cat plan.txt",
    "sha256sum hsm.crt aws.crt maker.crt *.csr",
];

fn lessons(flavour: Flavour) -> Vec<&'static Entry> {
    let lessons = Course::find("build-a-cluster").unwrap().lessons();
    let version = |lesson: &course::CourseLesson| match flavour {
        Flavour::Linux => Some(lesson.linux),
        Flavour::Windows => lesson.windows,
    };
    lessons.iter().filter_map(version).collect()
}

/// Leaves out the last lesson, which starts over in an empty account and has no instructions.
pub(super) fn guided_lessons(flavour: Flavour) -> Vec<&'static Entry> {
    let mut lessons = lessons(flavour);
    lessons.retain(|entry| entry.id != "the-whole-road");
    lessons
}

fn output(terminal: &mut Terminal, command: &str) -> String {
    let start = terminal.screen.len();
    terminal.play(&[command]);
    terminal.screen[start..].to_owned()
}

/// Returns the output of each probe, and the names of the files in the home directory.
fn state(mut terminal: Terminal) -> (Vec<String>, BTreeSet<String>) {
    // Leave CloudHSM CLI if it's running.
    terminal.play(&["^C"]);
    let probed = PROBES.map(|probe| output(&mut terminal, probe)).into();
    let listing = output(&mut terminal, "ls -1");
    (probed, listing.lines().map(str::to_owned).collect())
}

#[test]
fn each_lesson_starts_where_the_previous_solution_ends() {
    for pair in guided_lessons(Flavour::Linux).windows(2) {
        let mut previous = Terminal::lesson(pair[0].id);
        for step in course::built_in(pair[0].id).unwrap().steps {
            previous.attempt(&step.solution);
        }
        let mut next = Terminal::lesson(pair[1].id);
        next.play_solution("connect");

        let (end, end_files) = state(previous);
        let (start, start_files) = state(next);
        for (end, start) in end.iter().zip(&start) {
            assert_eq!(end, start, "from {} to {}", pair[0].id, pair[1].id);
        }
        // A lesson can leave working files behind, but the next one can't expect new ones.
        let new: Vec<_> = start_files.difference(&end_files).collect();
        assert!(new.is_empty(), "{}: {new:?}", pair[1].id);
    }
}

#[test]
fn each_lesson_suggests_the_next_one_for_its_operating_system() {
    for flavour in [Flavour::Linux, Flavour::Windows] {
        for pair in lessons(flavour).windows(2) {
            assert_eq!(pair[0].next, Some(pair[1].id));
        }
    }
}

#[test]
fn cloudhsm_cli_lessons_run_on_current_versions() {
    for entry in support::lessons::selected() {
        let is_cli_lesson = Course::of(entry).is_some() && entry.client == "sdk-5";
        if is_cli_lesson {
            let terminal = Terminal::lesson(entry.id);
            let account = terminal.lab.world().account().unwrap();
            let record = account.selected_record().unwrap();
            assert_eq!(record.hsm_type, "hsm2m.medium", "{}", entry.id);
        }
    }
}

#[test]
fn staged_backups_are_ready_and_were_taken_at_different_times() {
    let mut terminal = Terminal::before("tear-down", "inventory");
    let describe = "aws cloudhsmv2 describe-backups --output text --query";
    let copies = output(
        &mut terminal,
        &format!("{describe} Backups[].BackupState --region us-east-1"),
    );
    assert!(copies.contains("\nREADY\n"), "{copies}");

    let command = format!("{describe} Backups[].[CreateTimestamp] | sort -u | wc -l");
    let times = output(&mut terminal, &command);
    assert!(times.contains("\n3\n"), "{times}");
}

#[test]
fn public_subnet_is_not_a_dead_end_before_initialization() {
    for id in ["create-cluster", "the-whole-road"] {
        let mut terminal = Terminal::lesson(id);
        terminal.play(&[
            "^connect",
            "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS --subnet-ids \
             subnet-0e358c43 subnet-49a1bc00 --query Cluster.ClusterId",
        ]);
        assert!(terminal.notes.contains(&"public-subnet".to_owned()), "{id}");
        assert!(!terminal.lab.is_dead_end(FIRST_TERMINAL), "{id}");
    }
}
