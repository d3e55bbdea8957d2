//! A copy works as a lab.

use dojo_lab::save::SavedLab;
use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_machine::Flavour;
use dojo_world::{
    COPY_PASSWORD, Preset,
    review::{Need, Review, evidence::SAMPLE_FILE},
};

use crate::{
    collection::{only, sample},
    example::Files,
    support::{assert_contains, aws_shell::Shell, review_check, root},
};

fn open(files: &Files) -> Shell {
    let mut shell = Shell::new(Preset::ActiveCluster, Flavour::Linux);
    shell.0.lab.set_world(files.import().unwrap().world);
    shell
}

#[test]
fn the_tools_work_in_another_region_with_mutual_tls() {
    let files = Files::example().in_region("eu-west-1").set(
        "mtls-enforcement.json",
        "/data/mtls-enforcement-level",
        "cluster",
    );
    let mut shell = open(&files);
    let cli = format!(
        "CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=billing:{COPY_PASSWORD} /opt/cloudhsm/bin/cloudhsm-cli"
    );
    assert_contains(&shell.run(&format!("{cli} key list")), "customer-records");
    assert_contains(&shell.run("aws cloudhsmv2 describe-clusters"), "eu-west-1b");
    assert_contains(&shell.run("cat README.txt"), COPY_PASSWORD);
}

#[test]
fn a_fix_updates_the_review_after_a_reload() {
    let mut shell = open(&Files::example());
    shell.0.save_and_reload();
    let check = ReviewCheck::BackupRetention;
    shell.run(&review_check(check, shell.0.lab.world()).command.unwrap());
    let finding = review_check(check, shell.0.lab.world());
    assert_eq!(finding.status, ReviewStatus::Passed);
    assert!(finding.is_changed && finding.evidence.is_empty());
    assert!(!review_check(ReviewCheck::Backups, shell.0.lab.world()).is_changed);
    assert_contains(&shell.0.lab.save(), r#""format":8"#);
}

#[test]
fn deleting_an_hsm_does_not_reveal_which_one_was_silent() {
    let files = Files::example();
    let first = files.json("hsm-info.json")["data"]["hsms"][0].clone();
    let files = files.set("hsm-info.json", "/data/hsms", vec![first]);
    for address in ["10.0.1.12", "10.0.2.9"] {
        let mut shell = open(&files);
        shell.run(&format!(
            "aws cloudhsmv2 delete-hsm --cluster-id cluster-wy3pg7eowpc --eni-ip {address} > out"
        ));
        let finding = review_check(ReviewCheck::HsmHealth, shell.0.lab.world());
        assert_eq!(finding.status, ReviewStatus::NotApplicable, "{address}");
    }
}

#[test]
fn a_stored_copy_still_skips_its_stand_ins() {
    let text = include_str!("../../../../tests/samples/cluster_copy_6.json");
    let lab = SavedLab::read(text).unwrap();
    assert!(Review::of(lab.world()).imported_at().is_some());
    let finding = review_check(ReviewCheck::DistinctPasswords, lab.world());
    assert_eq!(finding.status, ReviewStatus::NotApplicable);
    assert_contains(&finding.title, "no passwords");
}

#[test]
fn a_change_to_a_key_does_not_bring_its_made_up_attributes_into_the_report() {
    let mut shell = open(&only(sample().replace("\"extractable\"", "\"other\"")));
    let output = shell.run(&format!(
        "CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=issuing_ca:{COPY_PASSWORD} \
         /opt/cloudhsm/bin/cloudhsm-cli key set-attribute --name label --value renamed \
         --filter attr.label=ca-2024"
    ));
    assert_contains(&output, "Attribute set successfully");
    let finding = review_check(ReviewCheck::KeyExport, shell.0.lab.world());
    assert_eq!(finding.status, ReviewStatus::NotApplicable, "{finding:?}");
}

fn built_in_sample() -> Files {
    let text = std::fs::read(root().join("examples/own-cluster").join(SAMPLE_FILE)).unwrap();
    Files([(SAMPLE_FILE.to_owned(), text)].into())
}

#[test]
fn every_fix_command_in_the_samples_report_fixes_its_finding_on_the_copy() {
    let mut shell = open(&built_in_sample());
    let review = Review::of(shell.0.lab.world());
    let mut fixed = Vec::new();
    for (check, finding) in review.findings {
        for command in finding.command.iter().flat_map(|it| it.lines()) {
            let output = shell.run(&format!("{command} > /dev/null; echo status $?"));
            assert_eq!(output.trim(), "status 0", "{command}");
            fixed.push(check);
        }
    }
    let review = Review::of(shell.0.lab.world());
    let marked = review.findings.iter().filter(|(_, it)| it.is_fixed);
    assert_eq!(Vec::from_iter(marked.map(|(check, _)| *check)), fixed);
    assert_eq!(fixed.len(), 3);
    assert!(review.is_ready());
}

#[test]
fn only_the_sample_is_labeled_as_the_sample_and_it_needs_no_more_data() {
    let sample = built_in_sample();
    let review = Review::of(&sample.import().unwrap().world);
    assert_contains(&review.headline(), "The sample cluster");
    assert!(
        review
            .findings
            .iter()
            .all(|(_, it)| it.need != Some(Need::Data))
    );

    let text =
        String::from_utf8_lossy(&sample.0[SAMPLE_FILE]).replace("111122223333", "123456789012");
    let real = sample.with(SAMPLE_FILE, text);
    assert!(!real.import().unwrap().world.is_sample_copy());
}
