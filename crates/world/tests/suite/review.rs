//! Tests for the production readiness review and the chain of trust.

use dojo_base::{clock::LabTime, saved};
use dojo_cluster::{cloud::Fault, hsm::UserType};
use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_test_lab::review_check;
use dojo_view::LinkState;
use dojo_world::{
    Preset, World,
    review::{self, Finding, Review},
    trust,
};

use crate::{
    probe::with_mutual_tls,
    support::{Terminal, assert_contains, clusters::ClusterPlan},
};

fn finding(terminal: &Terminal, check: ReviewCheck) -> Finding {
    review_check(check, terminal.lab.world())
}

fn status(terminal: &Terminal, check: ReviewCheck) -> ReviewStatus {
    finding(terminal, check).status
}

fn checks_with(terminal: &Terminal, wanted: ReviewStatus) -> Vec<String> {
    let findings = Review::of(terminal.lab.world()).findings;
    findings
        .into_iter()
        .filter(|(_, finding)| finding.status == wanted)
        .map(|(check, _)| check.to_string())
        .collect()
}

fn build(lines: &[String]) -> Terminal {
    let mut terminal = Terminal::sandbox(Preset::EmptyAccount);
    terminal.play(lines);
    terminal
}

/// Runs the command that a finding suggests, and waits for it to take effect.
fn run_fix(terminal: &mut Terminal, check: ReviewCheck) {
    let command = finding(terminal, check).command.unwrap();
    terminal.play(&[&format!("{command} > /dev/null"), "sleep 900"]);
}

#[test]
fn well_built_cluster_is_warned_only_about_optional_protections() {
    let terminal = build(&ClusterPlan::SAFE.commands());
    let review = Review::of(terminal.lab.world());
    assert_eq!(
        review.headline(),
        "Your cluster passes the review, with warnings",
        "{review:#?}"
    );
    assert_eq!(
        checks_with(&terminal, ReviewStatus::Warning),
        ["admin-quorum", "mutual-tls"]
    );
    assert_eq!(
        checks_with(&terminal, ReviewStatus::NotApplicable),
        [
            "approvers",
            "keys-in-sync",
            "client-keys",
            "key-export",
            "key-purpose",
            "key-algorithms",
            "key-labels"
        ]
    );
}

#[test]
fn dangerous_cluster_gets_every_relevant_finding() {
    let mut terminal = build(&ClusterPlan::DANGEROUS.commands());
    assert_eq!(
        checks_with(&terminal, ReviewStatus::MustFix),
        [
            "private-subnets",
            "two-zones",
            "security-groups",
            "ca-lifetime",
            "certificate-lifetime",
            "ca-key",
            "passwords",
            "second-admin",
        ]
    );

    let findings = Review::of(terminal.lab.world()).findings;
    let permanent: Vec<_> = findings
        .iter()
        .filter(|(_, finding)| finding.needs_new_cluster)
        .map(|(check, _)| check.to_string())
        .collect();
    assert_eq!(permanent, ["ca-lifetime", "certificate-lifetime"]);
    for (check, finding) in findings.iter().filter(|(_, finding)| finding.is_problem()) {
        assert!(!finding.risk.is_empty(), "{check}");
        assert!(!finding.fix.is_empty(), "{check}");
    }
    assert_eq!(
        finding(&terminal, ReviewCheck::CaLifetime).title,
        "The CA certificate expires in 30 days"
    );

    for check in [ReviewCheck::SecurityGroups, ReviewCheck::TwoZones] {
        run_fix(&mut terminal, check);
        assert_eq!(status(&terminal, check), ReviewStatus::Passed, "{check}");
    }

    // Hiding the key doesn't help.
    terminal.play(&[
        "openssl pkey -in customerCA.key -outform DER -out ca.bin",
        "{ echo '-----BEGIN X-----'; echo '!'; echo '-----END X-----'; cat customerCA.key; } \
         > /tmp/notes.txt; rm customerCA.key",
    ]);
    let risk = finding(&terminal, ReviewCheck::CaKey).risk;
    assert!(risk.contains("ca.bin"), "{risk}");
    assert!(
        finding(&terminal, ReviewCheck::CaKey)
            .risk
            .contains("/tmp/notes.txt")
    );
}

#[test]
fn mistakes_are_reported_as_fixable_before_initialization() {
    let mut terminal = build(&ClusterPlan::DANGEROUS.until_signed());
    for check in [ReviewCheck::CaLifetime, ReviewCheck::CertificateLifetime] {
        let finding = finding(&terminal, check);
        assert_eq!(finding.status, ReviewStatus::MustFix, "{check}");
        assert!(!finding.needs_new_cluster, "{check}");
    }

    // A newer CA doesn't count if it isn't the one that signed the cluster certificate.
    terminal
        .play(&["openssl req -new -x509 -days 3652 -key customerCA.key -subj /CN=A -out a.crt"]);
    assert_eq!(
        finding(&terminal, ReviewCheck::CaLifetime).title,
        "The CA certificate in `/home/ec2-user/customerCA.crt` expires in 30 days"
    );

    for (days, expected) in [
        (365, ReviewStatus::MustFix),
        (730, ReviewStatus::Warning),
        (3652, ReviewStatus::Passed),
    ] {
        terminal.play(&[format!(
            "openssl req -new -x509 -days {days} -key customerCA.key -subj /CN=Ours \
             -out ca{days}.crt"
        )]);
        assert_eq!(
            status(&terminal, ReviewCheck::CaLifetime),
            expected,
            "{days}"
        );
    }
}

#[test]
fn unreadable_trust_anchor_is_a_warning() {
    let mut world = Terminal::sandbox(Preset::Single).lab.world().clone();
    // This is a valid DER sequence, but it isn't a certificate.
    world
        .cluster
        .current_mut()
        .trust("-----BEGIN CERTIFICATE-----\nMAMCAQA=\n-----END CERTIFICATE-----\n");
    let finding = review_check(ReviewCheck::CaLifetime, &world);
    assert_eq!(finding.title, "The review couldn't read the CA certificate");
    assert_eq!(finding.status, ReviewStatus::Warning);
}

#[test]
fn cluster_must_exist_and_be_active() {
    for preset in [Preset::EmptyAccount, Preset::Activation] {
        let terminal = Terminal::sandbox(preset);
        assert_eq!(checks_with(&terminal, ReviewStatus::MustFix), ["activated"]);
    }
}

#[test]
fn subnets_decide_whether_a_new_cluster_is_needed() {
    let create = |subnets: &str| {
        build(&[format!(
            "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS --subnet-ids \
             {subnets} > /dev/null"
        )])
    };
    assert!(finding(&create("subnet-fd54af9b"), ReviewCheck::TwoZones).needs_new_cluster);

    let mut terminal = create("subnet-0e358c43 subnet-49a1bc00 subnet-6f950334");
    assert_eq!(
        status(&terminal, ReviewCheck::PrivateSubnets),
        ReviewStatus::Warning
    );
    terminal.play(&[
        "sleep 300",
        "aws cloudhsmv2 create-hsm --cluster-id {cluster} --availability-zone us-west-2a > hsm",
    ]);
    let finding = finding(&terminal, ReviewCheck::PrivateSubnets);
    assert_eq!(finding.status, ReviewStatus::MustFix);
    assert!(!finding.needs_new_cluster);
}

#[test]
fn review_moves_to_the_replacement_when_a_cluster_is_deleted() {
    let create = "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS --subnet-ids";
    let mut terminal = build(&[
        format!("{create} subnet-0e358c43 subnet-49a1bc00 > bad"),
        format!("{create} subnet-fd54af9b subnet-49a1bc00 > good; sleep 300"),
    ]);
    assert_eq!(
        status(&terminal, ReviewCheck::PrivateSubnets),
        ReviewStatus::MustFix
    );
    terminal.play(&["aws cloudhsmv2 delete-cluster --cluster-id {cluster} > deleted"]);
    assert_eq!(
        status(&terminal, ReviewCheck::PrivateSubnets),
        ReviewStatus::Passed
    );
}

#[test]
fn security_group_rules_are_rated_by_who_they_let_in() {
    use ReviewStatus::{MustFix, Passed, Warning};
    for (rule, expected) in [
        (
            "{group} --protocol tcp --port 2223 --source-group sg-1a7d3e58",
            Warning,
        ),
        (
            "sg-1a7d3e58 --protocol tcp --port 22 --cidr 128.0.0.0/1",
            MustFix,
        ),
        (
            "{group} --protocol tcp --port 2223 --cidr 10.0.0.10/32",
            Passed,
        ),
        ("{group} --protocol tcp --port 443 --cidr 0.0.0.0/0", Passed),
        (
            "{group} --protocol tcp --port 2225 --cidr 10.0.0.0/16",
            Warning,
        ),
        (
            "{group} --protocol tcp --port 2000-3000 --cidr 10.0.0.0/8",
            MustFix,
        ),
        (
            "{group} --protocol tcp --port 2223 --cidr 198.51.100.7/32",
            MustFix,
        ),
        (
            "{group} --protocol tcp --port 2223 --cidr 10.1.0.10/32",
            Passed,
        ),
        (
            "{group} --protocol tcp --port 2223 --cidr 10.1.0.0/24",
            MustFix,
        ),
        (
            "{group} --protocol tcp --port 2223 --cidr 172.32.0.1/32",
            MustFix,
        ),
        (
            "sg-1a7d3e58 --protocol tcp --port 22 --cidr 52.0.0.0/8",
            Warning,
        ),
        (
            "sg-1a7d3e58 --protocol tcp --port 22 --cidr 10.0.0.0/8",
            Passed,
        ),
        (
            "sg-1a7d3e58 --protocol tcp --port 22 --cidr 203.0.113.0/24",
            Passed,
        ),
        ("{group} --protocol all --cidr 0.0.0.0/0", MustFix),
        (
            "sg-1a7d3e58 --protocol tcp --port 22 --cidr 0.0.0.0/0",
            MustFix,
        ),
    ] {
        let mut terminal = Terminal::sandbox(Preset::ActiveCluster);
        let command = format!("aws ec2 authorize-security-group-ingress --group-id {rule} > rule");
        terminal.play(&[command]);
        assert_eq!(
            status(&terminal, ReviewCheck::SecurityGroups),
            expected,
            "{rule}"
        );
        if expected != Passed {
            run_fix(&mut terminal, ReviewCheck::SecurityGroups);
            assert_eq!(
                status(&terminal, ReviewCheck::SecurityGroups),
                Passed,
                "{rule}"
            );
        }
    }
}

#[test]
fn encrypted_ca_key_on_the_client_is_a_warning() {
    let mut terminal = build(&ClusterPlan::DANGEROUS.commands());
    terminal.play(&[
        "openssl pkey -in customerCA.key -aes256 -passout pass:abcd1234 -out notes.pem",
        "rm customerCA.key",
    ]);
    assert_eq!(status(&terminal, ReviewCheck::CaKey), ReviewStatus::Warning);
}

#[test]
fn unrelated_key_on_the_client_passes_even_if_encrypted() {
    let mut terminal = build(&ClusterPlan::SAFE.commands());
    terminal.play(&[
        "openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out unrelated.key",
    ]);
    assert_eq!(status(&terminal, ReviewCheck::CaKey), ReviewStatus::Passed);
    terminal.play(&["openssl pkey -in unrelated.key -aes256 -passout pass:abcd1234 -out ca.key"]);
    assert_eq!(status(&terminal, ReviewCheck::CaKey), ReviewStatus::Passed);
}

#[test]
fn placeholder_and_example_passwords_must_be_changed() {
    let mut terminal = Terminal::cmu(Preset::Single);
    assert!(
        finding(&terminal, ReviewCheck::Passwords)
            .risk
            .contains("`admin`")
    );
    terminal.play(&["^as-admin", "changePswd CO admin <NewPassword>", "y"]);
    assert_eq!(
        status(&terminal, ReviewCheck::Passwords),
        ReviewStatus::MustFix
    );
    terminal.play(&["changePswd CO admin Own-Passw0rd", "y"]);
    assert_eq!(
        status(&terminal, ReviewCheck::Passwords),
        ReviewStatus::Passed
    );
}

#[test]
fn locked_admin_does_not_count_as_a_second_admin() {
    let mut terminal = Terminal::cmu(Preset::Single);
    terminal.play(&[
        "^as-admin",
        "createUser CO deputy Own-Passw0rd",
        "y",
        "logoutHSM",
    ]);
    assert_eq!(
        status(&terminal, ReviewCheck::SecondAdmin),
        ReviewStatus::Passed
    );
    terminal.play(&["loginHSM CO deputy wrong-one"; 6]);
    assert_eq!(
        status(&terminal, ReviewCheck::SecondAdmin),
        ReviewStatus::MustFix
    );
}

#[test]
fn quorum_needs_a_spare_approver() {
    let mut terminal = Terminal::lesson("quorum-in-use");
    assert_eq!(
        status(&terminal, ReviewCheck::Approvers),
        ReviewStatus::Passed
    );

    // Each lockout leaves one fewer approver.
    terminal.play(&["^connect", "^start"]);
    let mut titles = Vec::new();
    for officer in 1..=5 {
        terminal.attempt(&vec![format!("loginHSM CO officer{officer} wrong-one"); 7]);
        titles.push(finding(&terminal, ReviewCheck::Approvers).title);
    }
    titles.dedup();
    assert!(
        titles.ends_with(&[
            "A quorum has no spare approver".to_owned(),
            "A quorum doesn't have enough approvers".to_owned(),
        ]),
        "{titles:?}"
    );

    // The key `payments` requires two approvals, but none of its users has a signing key.
    let finding = finding(&Terminal::sandbox(Preset::Keys), ReviewCheck::Approvers);
    assert_eq!(finding.status, ReviewStatus::MustFix);
    assert!(finding.risk.contains("`payments"), "{}", finding.risk);
}

#[test]
fn users_that_differ_between_hsms_are_named() {
    let finding = finding(
        &Terminal::sandbox(Preset::OutOfSync),
        ReviewCheck::UsersInSync,
    );
    assert_eq!(finding.status, ReviewStatus::MustFix);
    assert!(
        finding
            .risk
            .ends_with("This affects `example_officer` and `example_user`.")
    );
}

#[test]
fn key_that_is_missing_from_an_hsm_is_a_warning() {
    let mut world = Terminal::sandbox(Preset::Keys).lab.world().clone();
    assert_eq!(
        review_check(ReviewCheck::KeysInSync, &world).status,
        ReviewStatus::Passed
    );

    world.cluster.current_mut().update_hsm("10.0.2.10", |hsm| {
        hsm.remove_keys(|key| key.label == "webhook");
    });
    let finding = review_check(ReviewCheck::KeysInSync, &world);
    assert_eq!(finding.status, ReviewStatus::Warning);
    assert!(finding.risk.ends_with("This affects `webhook`."));
}

#[test]
fn key_that_is_shared_on_only_one_hsm_is_a_warning() {
    let mut world = Terminal::sandbox(Preset::Keys).lab.world().clone();
    world.cluster.current_mut().update_hsm("10.0.2.10", |hsm| {
        let mut key = hsm.keys()[0].clone();
        std::rc::Rc::make_mut(&mut key)
            .shared_with
            .push("carol".into());
        hsm.remove_keys(|other| other.handle == key.handle);
        hsm.put_key(&key);
    });
    let finding = review_check(ReviewCheck::KeysInSync, &world);
    assert_eq!(finding.title, "Some keys differ between HSMs");
}

#[test]
fn unreachable_hsm_does_not_count_as_a_second_zone() {
    let mut world = Terminal::sandbox(Preset::Keys).lab.world().clone();
    world
        .cluster
        .current_mut()
        .set_fault("10.0.2.10", Fault::Unreachable);
    let finding = review_check(ReviewCheck::TwoZones, &world);
    assert_eq!(finding.status, ReviewStatus::MustFix);
    assert_contains(&finding.fix, "Replace the HSM at `10.0.2.10`");
    assert_eq!(
        review_check(ReviewCheck::HsmHealth, &world).status,
        ReviewStatus::MustFix
    );
}

#[test]
fn route_tables_agree_with_the_review() {
    let mut terminal = Terminal::sandbox(Preset::ActiveCluster);
    for (subnet, gateways) in [
        ("subnet-fd54af9b", "local\n"),
        ("subnet-0e358c43", "local\tigw-"),
    ] {
        terminal.play(&[format!(
            "aws ec2 describe-route-tables --filters Name=association.subnet-id,Values={subnet} \
             --query 'RouteTables[].Routes[].GatewayId' --output text > gateways"
        )]);
        let output = terminal.lab.world().home_file("gateways").unwrap();
        assert!(output.starts_with(gateways.as_bytes()), "{subnet}");
    }
}

#[test]
fn cluster_without_hsms_is_not_warned_about_a_zone() {
    let mut world = Terminal::sandbox(Preset::ActiveCluster).lab.world().clone();
    for (address, names_zone) in [("10.0.1.10", true), ("10.0.2.10", false)] {
        world
            .change_hsm(address, dojo_world::NodeChange::Remove)
            .unwrap();
        let finding = review_check(ReviewCheck::TwoZones, &world);
        assert_eq!(finding.status, ReviewStatus::MustFix);
        assert_eq!(finding.risk.contains("that Availability Zone"), names_zone);
    }
}

#[test]
fn key_availability_check_must_be_on() {
    let mut terminal = Terminal::sandbox(Preset::ActiveCluster);
    let configure = "/opt/cloudhsm/bin/configure-cli";
    terminal.play(&[format!("sudo {configure} --disable-key-availability-check")]);
    assert_eq!(
        status(&terminal, ReviewCheck::KeyAvailability),
        ReviewStatus::MustFix
    );
    terminal.play(&[format!("sudo {configure} --enable-key-availability-check")]);
    assert_eq!(
        status(&terminal, ReviewCheck::KeyAvailability),
        ReviewStatus::Passed
    );
}

#[test]
fn short_backup_retention_is_a_warning() {
    let mut terminal = Terminal::sandbox(Preset::ActiveCluster);
    terminal.play(&["aws cloudhsmv2 modify-cluster --cluster-id {cluster} \
        --backup-retention-policy Type=DAYS,Value=7 > cluster"]);
    assert_eq!(
        status(&terminal, ReviewCheck::BackupRetention),
        ReviewStatus::Warning
    );
    run_fix(&mut terminal, ReviewCheck::BackupRetention);
    assert_eq!(
        status(&terminal, ReviewCheck::BackupRetention),
        ReviewStatus::Passed
    );
}

#[test]
fn trust_chain_grows_one_link_at_a_time() {
    let ready_links = |terminal: &Terminal| -> Vec<_> {
        let links =
            dojo_view::trust_chain(terminal.lab.world(), terminal.lab.world().cluster.current())
                .into_iter();
        let ready = links.filter(|link| link.state == LinkState::Ready);
        ready.map(|link| link.title).collect()
    };
    let mut terminal = Terminal::sandbox(Preset::EmptyAccount);
    let mut stages = vec![ready_links(&terminal)];
    for line in ClusterPlan::SAFE.commands() {
        terminal.play(&[line]);
        stages.push(ready_links(&terminal));
    }
    stages.dedup();
    let [ca, csr, certificate, anchor] = [
        "Your CA",
        "The HSM's CSR",
        "Cluster certificate",
        "Client's trust anchor",
    ];
    assert_eq!(
        stages,
        [
            vec![],
            vec![csr],
            vec![ca, csr],
            vec![ca, csr, certificate],
            vec![ca, csr, certificate, anchor],
        ]
    );

    let dangerous = build(&ClusterPlan::DANGEROUS.until_signed());
    let [ca, ..] = dojo_view::trust_chain(
        dangerous.lab.world(),
        dangerous.lab.world().cluster.current(),
    );
    assert_eq!(ca.state, LinkState::AtRisk);
    assert_eq!(ca.status, "`customerCA.crt` expires in 30 days.");
}

#[test]
fn hsm_in_any_public_subnet_must_be_fixed() {
    for zone in ["us-west-2a", "us-west-2b"] {
        let mut terminal = Terminal::sandbox(Preset::EmptyAccount);
        terminal.play(&[
            "vpc=$(aws ec2 describe-subnets --output text --query 'Subnets[0].VpcId')",
            "second=$(aws ec2 create-subnet --vpc-id $vpc --cidr-block 10.0.9.0/24 \
             --availability-zone us-west-2b --output text --query Subnet.SubnetId)",
            "aws ec2 modify-subnet-attribute --subnet-id $second --map-public-ip-on-launch",
            "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode NON_FIPS \
             --subnet-ids subnet-0e358c43 $second > cluster; sleep 300",
            &format!(
                "aws cloudhsmv2 create-hsm --cluster-id {{cluster}} --availability-zone {zone} >a"
            ),
        ]);
        assert_eq!(
            finding(&terminal, ReviewCheck::PrivateSubnets).title,
            "An HSM is in a public subnet. The cluster includes a public subnet",
            "{zone}"
        );
        let review = Review::of(terminal.lab.world());
        assert!(review.subject().unwrap().ends_with("NON_FIPS mode)"));
    }
}

#[test]
fn every_certificate_in_the_chain_and_its_key_are_checked() {
    let mut terminal = Terminal::sandbox(Preset::ActiveCluster);
    terminal.play(&[
        "new='openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'",
        "$new -days 3652 -subj /CN=Issuing -keyout a.key -out a.crt; rm a.key",
        "$new -days 30 -subj /CN=Root -keyout b.key -out b.crt; cat a.crt b.crt > chain.crt",
    ]);
    let mut world = terminal.lab.world().clone();
    let chain = world
        .instance
        .read_file("/home/ec2-user/chain.crt")
        .unwrap();
    world
        .cluster
        .current_mut()
        .trust(str::from_utf8(chain).unwrap());

    let lifetime = review_check(ReviewCheck::CaLifetime, &world);
    assert_eq!(
        lifetime.title,
        "The CA certificate for Root expires in 30 days"
    );
    assert_eq!(lifetime.status, ReviewStatus::MustFix);
    assert!(lifetime.fix.contains("Non-extractable keys can't move"));
    assert!(
        review_check(ReviewCheck::CaKey, &world)
            .risk
            .contains("b.key")
    );
}

#[test]
fn real_files_are_judged_by_the_real_clock_and_are_not_searched() {
    const YEAR_SECONDS: u64 = 365 * 86_400;
    let mut world = build(&ClusterPlan::SAFE.commands()).lab.world().clone();
    world.real_time = Some(world.clock.unix_micros() / 1_000_000 + 10 * YEAR_SECONDS);
    for (check, expected) in [
        (ReviewCheck::CaLifetime, ReviewStatus::MustFix),
        (ReviewCheck::CertificateLifetime, ReviewStatus::MustFix),
        (ReviewCheck::CaKey, ReviewStatus::NotApplicable),
    ] {
        assert_eq!(review_check(check, &world).status, expected, "{check}");
    }
}

#[test]
fn check_is_skipped_after_a_change_that_it_could_not_see() {
    for (line, check) in [
        (
            "aws ec2 modify-subnet-attribute --subnet-id subnet-49a1bc00 --map-public-ip-on-launch",
            ReviewCheck::PrivateSubnets,
        ),
        (
            "aws --debug ec2 authorize-security-group-ingress",
            ReviewCheck::SecurityGroups,
        ),
        ("aws ec2 create-route", ReviewCheck::PrivateSubnets),
        (
            "aws ec2 authorize-security-group-ingress --group-id {group} --ip-permissions \
             'IpProtocol=tcp,FromPort=2223,ToPort=2225,Ipv6Ranges=[{CidrIpv6=::/0}]'",
            ReviewCheck::SecurityGroups,
        ),
        (
            "echo broken | sudo tee /opt/cloudhsm/etc/cloudhsm-cli.cfg",
            ReviewCheck::KeyAvailability,
        ),
    ] {
        let mut terminal = Terminal::sandbox(Preset::ActiveCluster);
        terminal.play(&["aws ec2 describe-nat-gateways; aws route53 list-hosted-zones"]);
        assert_eq!(status(&terminal, check), ReviewStatus::Passed, "{line}");
        terminal.play(&[line]);
        assert_eq!(
            status(&terminal, check),
            ReviewStatus::NotApplicable,
            "{line}"
        );
    }
}

#[test]
fn key_availability_check_must_be_on_for_applications_too() {
    let mut terminal = Terminal::before("connect-an-application", "generate");
    terminal.play(&["sudo /opt/cloudhsm/bin/configure-pkcs11 --disable-key-availability-check"]);
    let finding = finding(&terminal, ReviewCheck::KeyAvailability);
    assert_eq!(finding.status, ReviewStatus::MustFix);
    assert!(finding.fix.contains("configure-pkcs11"));
}

#[test]
fn admins_who_share_a_password_get_a_warning() {
    for (user, expected) in [
        ("CO deputy co12345", ReviewStatus::Warning),
        ("CO deputy Own-Passw0rd", ReviewStatus::Passed),
        ("CU deputy co12345", ReviewStatus::NotApplicable),
    ] {
        let mut terminal = Terminal::cmu(Preset::Single);
        terminal.play(&["^as-admin", &format!("createUser {user}"), "y"]);
        assert_eq!(
            status(&terminal, ReviewCheck::DistinctPasswords),
            expected,
            "{user}"
        );
    }
}

#[test]
fn admin_quorum_warning_ends_when_approvals_are_required() {
    let mut terminal = Terminal::before("quorum-first-time", "set-m");
    assert_eq!(
        status(&terminal, ReviewCheck::AdminQuorum),
        ReviewStatus::Warning
    );
    terminal.play_solution("set-m");
    assert_eq!(
        status(&terminal, ReviewCheck::AdminQuorum),
        ReviewStatus::Passed
    );
}

#[test]
fn mutual_tls_is_skipped_where_it_is_not_supported() {
    for (terminal, reason) in [
        (Terminal::sandbox(Preset::Single), "hsm1.medium"),
        (Terminal::lesson("repair-key-store"), "key store"),
    ] {
        let finding = finding(&terminal, ReviewCheck::MutualTls);
        assert_eq!(finding.status, ReviewStatus::NotApplicable);
        assert!(finding.title.contains(reason), "{finding:?}");
    }
}

#[test]
fn cluster_that_will_reject_operations_does_not_pass_the_failure_test() {
    let mut world = build(&ClusterPlan::SAFE.commands()).lab.world().clone();
    let address = world.cluster.current().nodes()[0].eni_ip.clone();
    world
        .cluster
        .current_mut()
        .set_fault(&address, Fault::parse("fails 99 user-exists").unwrap());
    let finding = review_check(ReviewCheck::SurvivesFailure, &world);
    assert_eq!(finding.status, ReviewStatus::NotApplicable, "{finding:?}");
}

#[test]
fn missed_change_in_an_older_saved_world_still_counts() {
    for (log, expected) in [
        (r#"{"listed":[],"unlisted":1}"#, ReviewStatus::NotApplicable),
        (
            r#"{"listed":[{"summary":"aws ec2 create-route.","count":1}],"unlisted":0}"#,
            ReviewStatus::NotApplicable,
        ),
        (
            r#"{"listed":[{"summary":"aws s3.","count":1}],"unlisted":0}"#,
            ReviewStatus::Passed,
        ),
    ] {
        let mut world = Terminal::sandbox(Preset::ActiveCluster).lab.world().clone();
        world.unsupported = saved::read(log).unwrap();
        for _ in 0..2 {
            assert_eq!(
                review_check(ReviewCheck::PrivateSubnets, &world).status,
                expected,
                "{log}"
            );
            world.record_unsupported("A new notice about a subnet.");
            world = saved::read(&saved::write(&world)).unwrap();
        }
    }
}

#[test]
fn client_that_cannot_connect_must_be_fixed() {
    let healthy = with_mutual_tls("cluster");
    for check in [ReviewCheck::ClientsConnect, ReviewCheck::SurvivesFailure] {
        assert_eq!(status(&healthy, check), ReviewStatus::Passed, "{check}");
    }
    for (line, fix) in [
        ("rm me.key", "me.key"),
        ("cp other.key me.key", "match the key"),
        ("sudo rm /opt/cloudhsm/etc/customerCA.crt", "CA certificate"),
        (
            "sudo /opt/cloudhsm/bin/configure-pkcs11 -a 10.9.9.9",
            "configure-pkcs11",
        ),
        (
            "aws ec2 modify-instance-attribute --instance-id i-0c5d9e2a7b1f4836d --groups sg-1a7d3e58",
            "security group",
        ),
    ] {
        let mut terminal = healthy.clone();
        terminal.attempt(&[line]);
        assert_eq!(
            checks_with(&terminal, ReviewStatus::MustFix),
            ["clients-connect"],
            "{line}"
        );
        for check in [ReviewCheck::ClientsConnect, ReviewCheck::SurvivesFailure] {
            assert_contains(&finding(&terminal, check).fix, fix);
        }
    }
}

#[test]
fn suggested_commands_reconnect_every_client() {
    let mut terminal = Terminal::sandbox(Preset::Single);
    terminal.play(&[
        "^connect",
        "sudo sed -i s/10.0.2.9/10.0.2.99/ /opt/cloudhsm/etc/*.cfg",
    ]);
    assert_eq!(
        status(&terminal, ReviewCheck::ClientsConnect),
        ReviewStatus::MustFix
    );
    for _ in 0..3 {
        if finding(&terminal, ReviewCheck::ClientsConnect).is_problem() {
            run_fix(&mut terminal, ReviewCheck::ClientsConnect);
        }
    }
    assert_eq!(
        status(&terminal, ReviewCheck::ClientsConnect),
        ReviewStatus::Passed
    );
}

#[test]
fn missing_configuration_is_neither_an_outage_nor_a_pass() {
    let mut terminal = Terminal::sandbox(Preset::ActiveCluster);
    terminal.play(&["sudo rm /opt/cloudhsm/etc/cloudhsm-cli.cfg"]);
    assert_eq!(
        status(&terminal, ReviewCheck::ClientsConnect),
        ReviewStatus::NotApplicable
    );
}

#[test]
fn client_with_an_invalid_configuration_must_be_fixed() {
    for (id, file) in [
        ("mutual-tls", "cloudhsm-cli.cfg"),
        ("mutual-tls", "cloudhsm-pkcs11.cfg"),
        ("users", "cloudhsm_mgmt_util.cfg"),
        ("users", "cloudhsm_client.cfg"),
    ] {
        let mut terminal = Terminal::lesson(id);
        terminal.play(&[
            "^connect",
            &format!("echo {{ | sudo tee /opt/cloudhsm/etc/{file}"),
        ]);
        let finding = finding(&terminal, ReviewCheck::ClientsConnect);
        assert_eq!(finding.status, ReviewStatus::MustFix, "{file}");
        assert_contains(&finding.risk, file);
    }
}

#[test]
fn mutual_tls_certificate_that_expires_soon_is_a_warning() {
    let mut terminal = with_mutual_tls("cluster");
    let issue = |days: u32, ca: &str| {
        format!(
            "openssl x509 -req -in me.csr -days {days} -CA {ca}.crt -CAkey {ca}.key -out me.crt"
        )
    };
    let register = "openssl req -x509 -key other.key -subj /CN=brief \
        -out brief.crt; cp other.key brief.key; \
        /opt/cloudhsm/bin/cloudhsm-cli cluster mtls register-trust-anchor --path brief.crt";
    for (line, warning) in [
        (issue(30, "ca"), Some("me.crt` expires in 30 days")),
        (issue(365, "ca"), None),
        (register.to_owned(), None),
        (issue(365, "brief"), Some("`brief` expires in 30 days")),
    ] {
        terminal.attempt(&[&line]);
        let finding = finding(&terminal, ReviewCheck::MutualTls);
        assert_eq!(finding.is_problem(), warning.is_some(), "{line}");
        assert_contains(&finding.title, warning.unwrap_or("enforces"));
    }
}

#[test]
fn failed_key_store_is_a_warning_until_it_is_disconnected() {
    let mut terminal = Terminal::lesson("repair-key-store");
    let failed = finding(&terminal, ReviewCheck::ClientsConnect);
    assert_eq!(failed.status, ReviewStatus::Warning);
    assert_contains(&failed.risk, "FAILED");

    let id = &terminal.lab.world().account().unwrap().key_stores[0].id;
    let disconnect = format!("aws kms disconnect-custom-key-store --custom-key-store-id {id}");
    terminal.play(&["^connect", &disconnect]);
    assert!(!finding(&terminal, ReviewCheck::ClientsConnect).is_problem());
}

#[test]
fn world_readable_client_key_is_a_warning() {
    let mut terminal = with_mutual_tls("cluster");
    terminal.attempt(&["cp me.key /tmp; sudo /opt/cloudhsm/bin/configure-pkcs11 \
        --client-cert-hsm-tls-file ~/me.crt --client-key-hsm-tls-file /tmp/me.key"]);
    for (mode, expected) in [(644, ReviewStatus::Warning), (640, ReviewStatus::Passed)] {
        terminal.attempt(&[format!("chmod {mode} /tmp/me.key")]);
        assert_eq!(status(&terminal, ReviewCheck::ClientKeys), expected);
    }
}

#[test]
fn user_who_is_locked_out_of_one_hsm_is_a_warning() {
    let mut world = Terminal::sandbox(Preset::Keys).lab.world().clone();
    for (failures, expected) in [(1, ReviewStatus::Passed), (9, ReviewStatus::Warning)] {
        world.cluster.current_mut().update_hsm("10.0.2.10", |hsm| {
            hsm.set_login_failures(UserType::Cu, "alice", failures)
        });
        assert_eq!(
            review_check(ReviewCheck::LockedUsers, &world).status,
            expected
        );
    }
}

#[test]
fn deleting_every_backup_is_a_warning() {
    let mut terminal = build(&ClusterPlan::SAFE.commands());
    terminal.play(&[
        "for id in $(aws cloudhsmv2 describe-backups --query 'Backups[].BackupId' \
        --output text); do aws cloudhsmv2 delete-backup --backup-id $id > out; done",
    ]);
    assert_eq!(
        status(&terminal, ReviewCheck::Backups),
        ReviewStatus::Warning
    );
    run_fix(&mut terminal, ReviewCheck::Backups);
    assert_eq!(
        status(&terminal, ReviewCheck::Backups),
        ReviewStatus::Passed
    );
}

#[test]
fn predictable_password_is_a_warning() {
    let mut terminal = Terminal::cmu(Preset::Single);
    terminal.play(&["^as-admin", "createUser CU billing Kiyomizu7", "y"]);
    for (passwords, expected) in [
        (
            "aaaaaaaa ZZZZZZZZZZZ P@ssw0rd W3lcome123! 87654321 Qwertyui abababab Billing123 testtest",
            ReviewStatus::Warning,
        ),
        (
            "Kiyomizu7 correct-horse-battery x7Rq2mVd",
            ReviewStatus::Passed,
        ),
    ] {
        for password in passwords.split(' ') {
            terminal.play(&[&format!("changePswd CU billing {password}"), "y"]);
            assert_eq!(
                status(&terminal, ReviewCheck::PasswordStrength),
                expected,
                "{password}"
            );
        }
    }
}

fn new_titles(before: &World, after: &World) -> Vec<String> {
    let findings = review::new_findings(before, after).into_iter();
    findings.map(|finding| finding.title).collect()
}

#[test]
fn only_the_new_part_of_a_finding_is_reported() {
    let without_key = |world: &World, label: &str| {
        let mut world = world.clone();
        world.cluster.current_mut().update_hsm("10.0.2.10", |hsm| {
            hsm.remove_keys(|key| key.label == label);
        });
        world
    };
    let whole = Terminal::sandbox(Preset::Keys).lab.world().clone();
    let label = &whole.cluster.current().nodes()[0].hsm().keys()[0].label;
    let one_missing = without_key(&whole, label);
    let two_missing = without_key(&one_missing, "webhook");
    assert_eq!(
        new_titles(&whole, &two_missing),
        ["Some keys aren't on every HSM"]
    );
    assert_eq!(
        new_titles(&one_missing, &two_missing),
        ["The key `webhook` isn't the same on every HSM"]
    );
    assert_eq!(new_titles(&two_missing, &one_missing), [""; 0]);
}

#[test]
fn aging_certificate_is_the_same_problem_until_it_expires() {
    let world = Terminal::sandbox(Preset::ActiveCluster).lab.world().clone();
    let ca = trust::ca_certificate(&world, world.cluster.current()).unwrap();
    let with_days_left = |days: u64| {
        let mut world = world.clone();
        let elapsed = (ca.days_left(world.clock) - days) * 86_400;
        world.clock = LabTime::from_unix_seconds(world.clock.unix_micros() / 1_000_000 + elapsed);
        world
    };
    let before = with_days_left(300);
    assert_eq!(
        new_titles(&world, &before),
        ["The CA certificate expires in 300 days"]
    );
    assert_eq!(new_titles(&before, &with_days_left(30)), [""; 0]);
    assert_eq!(
        new_titles(&before, &with_days_left(0)),
        ["The CA certificate has expired"]
    );
}
