//! Tests the AWS CLI's own behavior: option parsing, shorthand syntax, validation messages,
//! pagination, and output.

use dojo_machine::Flavour;
use dojo_world::Preset;

use crate::support::{aws_shell::Shell, native::NativeEnv};

const TAG: &str = "aws cloudhsmv2 tag-resource --resource-id {cluster}";
const LIST_TAGS: &str = "aws cloudhsmv2 list-tags --resource-id {cluster}";

fn active_cluster() -> Shell {
    Shell::new(Preset::ActiveCluster, Flavour::Linux)
}

fn with_five_tags() -> Shell {
    let mut shell = active_cluster();
    shell.ok(&format!(
        "{TAG} --tag-list Key=a,Value=1 Key=b,Value=2 Key=c,Value=3 Key=d,Value=4 Key=e,Value=5"
    ));
    shell
}

#[track_caller]
fn assert_fails(shell: &mut Shell, line: &str, expected_status: i32, message: &str) {
    let (printed, status) = shell.run_with_status(line);
    assert_eq!(status, expected_status, "{line}\n{printed}");
    assert!(printed.contains(message), "{line}\n{printed}");
}

#[test]
fn options_can_precede_the_operation() {
    let mut shell = active_cluster();
    for (line, count) in [
        (
            "cloudhsmv2 --filters=states=ACTIVE describe-clusters",
            "1\n",
        ),
        (
            "cloudhsmv2 --filters=states=DEGRADED describe-clusters",
            "0\n",
        ),
        (
            "--filt=states=DEGRADED cloudhsmv2 --no-paginate describe-clusters",
            "0\n",
        ),
    ] {
        assert_eq!(
            shell.ok(&format!("aws --query 'length(Clusters)' {line}")),
            count,
            "{line}"
        );
    }

    let separate = "aws cloudhsmv2 --filters states=ACTIVE describe-clusters";
    assert_fails(
        &mut shell,
        separate,
        252,
        "argument operation: Found invalid choice 'states=ACTIVE'",
    );
}

#[test]
fn real_options_are_never_reported_as_unknown() {
    let native = NativeEnv::installed("--preset active-cluster");
    let key = "kms create-key --origin AWS_CLOUDHSM --custom-key-store-id cks-00000000000000000";
    let instance = "ec2 modify-instance-attribute --instance-id i-0c5d9e2a7b1f4836d";
    let store = "kms create-custom-key-store --custom-key-store-name s --custom-key-store-type";
    for (line, status) in [
        (
            format!(
                "{key} --key-spec SYMMETRIC_DEFAULT --key-usage ENCRYPT_DECRYPT \
                 --tags TagKey=a,TagValue=b"
            ),
            254,
        ),
        (format!("{key} --policy {{}}"), 69),
        ("kms create-key".to_owned(), 69),
        (format!("{store} AWS_CLOUDHSM"), 254),
        (format!("{store} EXTERNAL_KEY_STORE"), 69),
        ("kms describe-custom-key-stores --max-items 1".to_owned(), 0),
        (
            "ec2 describe-availability-zones --all-availability-zones".to_owned(),
            69,
        ),
        (
            "ec2 describe-availability-zones --no-all-availability-zones".to_owned(),
            0,
        ),
        (
            "ec2 describe-instances --filters Name=image-id,Values=ami-1".to_owned(),
            69,
        ),
        (
            "ec2 authorize-security-group-ingress --group-name default --protocol all \
             --cidr 10.0.0.0/8"
                .to_owned(),
            69,
        ),
        (format!("{instance} --no-source-dest-check"), 69),
        (format!("{instance} --source-dest-check"), 69),
        (format!("{instance} --instance-type t3.small"), 69),
        (
            "cloudhsmv2 modify-cluster --cluster-id cluster-aaaaaaaaaaa --hsm-type hsm2m.medium"
                .to_owned(),
            69,
        ),
        (
            "cloudhsmv2 create-hsm --generate-cli-skeleton".to_owned(),
            69,
        ),
        ("sts get-caller-identity --no-sign-request".to_owned(), 69),
        ("sts get-caller-identity --deb".to_owned(), 69),
        (
            "sts get-caller-identity --color on --output table".to_owned(),
            69,
        ),
        (
            "sts get-caller-identity --color off --cli-read-timeout 5 --cli-binary-format base64"
                .to_owned(),
            0,
        ),
    ] {
        let run = native.bash(&format!(
            "HSM_DOJO_STRICT=1 hsm-dojo aws --state w.json {line}"
        ));
        assert_eq!(run.status, Some(status), "{line}\n{}", run.stderr);
    }
}

#[expect(clippy::too_many_lines, reason = "one flat table of cases")]
#[test]
fn invalid_arguments_get_the_real_status_and_message() {
    let mut shell = active_cluster();
    let clusters = "aws cloudhsmv2 describe-clusters";
    let backup = "--backup-id backup-aaaaaaaaaaa";
    let arn = "arn:aws:cloudhsm:us-west-2:111122223333:backup/backup-aaaaaaaaaaa";
    let retention =
        "aws cloudhsmv2 modify-cluster --cluster-id {cluster} --backup-retention-policy";
    let not_a_list = "Invalid type for parameter Filters.states, value: ACTIVE, type: \
        <class 'str'>, valid types: <class 'list'>, <class 'tuple'>";
    for (line, status, message) in [
        (
            format!("{TAG} --tag-list Key=,Value=1"),
            252,
            "parameter TagList[0].Key, value: 0, valid min length: 1",
        ),
        (
            format!("{TAG} --tag-list 'Key=a,Value=a&b!'"),
            254,
            "Value 'a&b!' at 'tagList.1.member.value' failed",
        ),
        (
            format!("{TAG} --tag-list Key=a,Value=1,Key=b,Value=2"),
            252,
            "Second instance of key \"Key\" encountered",
        ),
        (
            format!("{TAG} --tag-list Key=a,Value=1,2"),
            252,
            "TagList[0].Value, value: ['1', '2'], type: <class 'list'>",
        ),
        (
            format!("{clusters} --max-results 0"),
            252,
            "parameter MaxResults, value: 0, valid min value: 1",
        ),
        (
            format!("{clusters} --page-size 0"),
            252,
            "parameter MaxResults, value: 0, valid min value: 1",
        ),
        (
            format!("{clusters} --max-results 26"),
            254,
            "less than or equal to 25",
        ),
        (
            format!("{clusters} --max-items x"),
            252,
            "argument --max-items: invalid int value: 'x'",
        ),
        (
            format!("{clusters} --filters '{{\"states\":\"ACTIVE\"}}'"),
            252,
            not_a_list,
        ),
        (
            format!("{clusters} --dry-run"),
            252,
            "Unknown options: --dry-run",
        ),
        (
            format!("{clusters} --aa 1 --bb 2"),
            252,
            "Unknown options: --aa, --bb, 2, 1",
        ),
        (
            format!("{clusters} --color blue"),
            252,
            "argument --color: Found invalid choice 'blue'",
        ),
        (
            format!("{clusters} --region us_west"),
            255,
            "region_name 'us_west' doesn't match a supported format",
        ),
        (
            format!("{clusters} --region us-west-22"),
            255,
            "Could not connect to the endpoint URL",
        ),
        (
            format!("aws cloudhsmv2 delete-backup --backup-id {arn}"),
            254,
            "at 'backupId' failed",
        ),
        (
            format!("aws cloudhsmv2 copy-backup-to-region {backup} --destination-region x-y-1"),
            254,
            "destinationRegion",
        ),
        (
            format!("aws cloudhsmv2 modify-backup-attributes {backup} --never-expires=false"),
            252,
            "ignored explicit",
        ),
        (
            format!("aws cloudhsmv2 modify-backup-attributes {backup}"),
            252,
            "parameter in input: \"NeverExpires\"",
        ),
        (
            format!("{retention} Type=DAYS,Value=+30"),
            254,
            "at 'backupRetentionPolicy.value' failed",
        ),
        (
            "aws kms create-custom-key-store --custom-key-store-name ''".to_owned(),
            252,
            "valid min length: 1",
        ),
    ] {
        assert_fails(&mut shell, &line, status, message);
    }
}

#[test]
fn help_lists_the_supported_options() {
    let mut shell = Shell::empty_account();
    let (output, status) =
        shell.run_with_status("aws cloudhsmv2 modify-cluster --cluster-id x help");
    assert_eq!(status, 127);
    let options = "Required options:\n  --cluster-id VALUE\n\nOther options:\n  \
                   --backup-retention-policy Type=VALUE,Value=VALUE\n  --cli-input-json VALUE\n\n";
    assert!(output.contains(options), "{output}");
    let notice = shell.0.notices.pop().unwrap();
    assert!(notice.contains("lists what's simulated"), "{notice}");
}

#[test]
fn validation_error_does_not_echo_the_password() {
    let password = "p".repeat(33);
    let update = format!(
        "aws kms update-custom-key-store --custom-key-store-id x --key-store-password {password}"
    );
    let error = Shell::empty_account().aws_error(&update);
    assert!(
        error.contains("detected: Value at 'keyStorePassword' failed"),
        "{error}"
    );
}

#[test]
fn values_can_come_from_files_and_json_input() {
    let mut shell = active_cluster();
    shell.ok("printf stored > value; \
        echo '{\"ResourceId\":\"x\",\"TagList\":[{\"Key\":\"c\",\"Value\":\"3\"}]}' > input");
    shell.ok(&format!(
        "cd /tmp; {TAG} --tag-list Key=a,Value@=file://~/value 'Key=b,Value = v'; cd"
    ));
    shell.ok(&format!("{TAG} --cli-input-json file://input"));
    assert_eq!(
        shell.ok(&format!("{LIST_TAGS} --output text")),
        "TAGLIST\ta\tstored\nTAGLIST\tb\tv\nTAGLIST\tc\t3\n"
    );
}

#[test]
fn profiles_can_be_configured_but_never_store_keys() {
    let native = NativeEnv::installed("--preset empty-account");
    let identity = "hsm-dojo aws --state w.json sts get-caller-identity --query Account \
        --output text --profile";
    let run = native.bash(&format!("{identity} nope"));
    assert_eq!(run.status, Some(0));
    assert!(
        run.stderr
            .contains("configure set region us-west-2 --profile nope"),
        "{}",
        run.stderr
    );

    for (profile, setting) in [
        ("a", "region us-west-2"),
        ("b", "aws_access_key_id AKIDEXAMPLE"),
    ] {
        native.bash_ok(&format!(
            "hsm-dojo aws --state w.json configure set {setting} --profile {profile}"
        ));
        assert_eq!(
            native.bash_ok(&format!("{identity} {profile}")),
            "111122223333\n"
        );
    }
    native.bash_ok("if grep AKIDEXAMPLE w.json; then false; fi");
}

#[test]
fn text_output_queries_each_page_and_prints_the_token_last() {
    let mut shell = with_five_tags();
    let mut list = |options: &str| shell.ok(&format!("{LIST_TAGS} {options}"));
    assert_eq!(
        list("--page-size 2 --query 'length(TagList)' --output text"),
        "2\n2\n1\n"
    );
    assert_eq!(list("--page-size 2 --query 'length(TagList)'"), "5\n");
    assert_eq!(
        list("--max-items 2 --query 'TagList[].Key' --output text"),
        "a\tb\nNone\n"
    );
    assert_eq!(
        list("--max-items 5 --query 'TagList[].Key' --output text"),
        "a\tb\tc\td\te\n"
    );

    // The token is `{"NextToken": null, "boto_truncate_amount": 1}` in Base64.
    let token = "eyJOZXh0VG9rZW4iOiBudWxsLCAiYm90b190cnVuY2F0ZV9hbW91bnQiOiAxfQ==";
    assert_eq!(
        list("--max-items 1 --output text"),
        format!("TAGLIST\ta\t1\nNEXTTOKEN\t{token}\n")
    );
}

#[test]
fn pagination_yields_every_item_once() {
    let mut shell = with_five_tags();
    for (size, token_option) in [
        ("--max-items 2", "--starting-token"),
        ("--max-items 2 --page-size 2", "--starting-token"),
        ("--max-items 2 --page-size 3", "--starting-token"),
        ("--max-items 2 --page-size 1", "--starting-token"),
        ("--max-results 2", "--next-token"),
    ] {
        let mut pages = Vec::new();
        let mut resume = String::new();
        for _ in 0..3 {
            let printed = shell.ok(&format!(
                "{LIST_TAGS} {size} {resume} | jq -r '([.TagList[].Key] | add), .NextToken'"
            ));
            let (keys, token) = printed.trim().split_once('\n').unwrap();
            pages.push(keys.to_owned());
            resume = format!("{token_option} {token}");
        }
        assert_eq!(pages, ["ab", "cd", "e"], "{size}");
        assert_eq!(resume, format!("{token_option} null"), "{size}");
    }
}

#[test]
fn deleting_items_between_pages_skips_nothing() {
    let mut shell = with_five_tags();
    shell.ok(&format!(
        "token=$({LIST_TAGS} --max-results 2 --query NextToken --output text)"
    ));
    shell.ok("aws cloudhsmv2 untag-resource --resource-id {cluster} --tag-key-list a b");
    assert_eq!(
        shell.ok(&format!(
            "{LIST_TAGS} --next-token $token --query TagList[].Key --output text"
        )),
        "c\td\te\n"
    );
}

#[test]
fn conflicting_page_options_and_invalid_tokens_are_rejected() {
    let mut shell = with_five_tags();
    let conflict = "Cannot specify --no-paginate along with pagination arguments: --max-items";
    assert_fails(
        &mut shell,
        &format!("{LIST_TAGS} --no-paginate --max-items 1"),
        252,
        conflict,
    );
    assert_fails(
        &mut shell,
        &format!("{LIST_TAGS} --max-results 1 --max-items 2"),
        252,
        conflict,
    );
    assert_fails(
        &mut shell,
        &format!("{LIST_TAGS} --starting-token nonsense"),
        254,
        "token is not valid",
    );

    shell.ok(&format!(
        "token=$({LIST_TAGS} --max-results 2 --query NextToken --output text)"
    ));
    assert_fails(
        &mut shell,
        "aws cloudhsmv2 describe-backups --next-token $token",
        254,
        "token is not valid",
    );
    assert_fails(
        &mut shell,
        "aws kms list-keys --marker $token",
        254,
        "InvalidMarkerException",
    );

    assert_eq!(
        shell.ok("aws kms list-keys --no-paginate --query Truncated"),
        "false\n"
    );
    assert_eq!(shell.ok("aws kms list-keys --query Truncated"), "null\n");
}

#[test]
fn tag_keys_cannot_have_the_reserved_prefix() {
    let mut shell = Shell::active();
    let backup = shell
        .ok("sleep 600; aws cloudhsmv2 describe-backups --query Backups[0].BackupId --output text");
    let copy = format!(
        "aws cloudhsmv2 copy-backup-to-region --backup-id {}",
        backup.trim()
    );
    let create = "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS \
        --subnet-ids subnet-fd54af9b";
    let key =
        "aws kms create-key --origin AWS_CLOUDHSM --custom-key-store-id cks-00000000000000000";
    for line in [
        format!("{TAG} --tag-list Key=a,Value=1 Key=aws:x,Value=1"),
        format!("{TAG} --tag-list Key=AWS:x,Value=1"),
        format!("{create} --tag-list Key=aws:x,Value=1"),
        format!("{copy} --destination-region us-east-1 --tag-list Key=aws:x,Value=1"),
        "aws cloudhsmv2 untag-resource --resource-id {cluster} --tag-key-list aws:x".to_owned(),
    ] {
        assert_fails(&mut shell, &line, 254, "invalid patterns in tag keys");
    }
    let line = format!("{key} --tags TagKey=aws:x,TagValue=1");
    assert_fails(&mut shell, &line, 254, "reserved for AWS");

    shell.ok(&format!(
        "{TAG} --tag-list Key=aws,Value=aws:x Key=my:aws:x,Value=1"
    ));
    assert_eq!(
        shell.ok(&format!("{LIST_TAGS} --query TagList[].Key --output text")),
        "aws\tmy:aws:x\n"
    );
}

#[test]
fn every_output_format_prints_floats_like_python() {
    let mut shell = Shell::empty_account();
    let mut print = |format: &str| {
        shell.ok(&format!(
            "aws sts get-caller-identity --query '`[1e-7, 0.00001, 1e16, 2.0]`' --output {format}"
        ))
    };
    assert_eq!(
        print("json"),
        "[\n    1e-07,\n    1e-05,\n    1e+16,\n    2.0\n]\n"
    );
    assert_eq!(print("text"), "1e-07\t1e-05\t1e+16\t2.0\n");
    assert!(print("table").contains(" 1e-07 "));
}

#[test]
fn unsupported_feature_notice_names_the_option() {
    let mut shell = Shell::empty_account();
    let rule = "ec2 authorize-security-group-ingress";
    let by_name = "referring to a security group by name instead of by ID, so it can't handle";
    let attributes =
        "changes to instance attributes other than security groups, so it can't handle";
    for (line, feature) in [
        (
            format!("{rule} --group-name default"),
            format!("{by_name} --group-name"),
        ),
        (
            format!("{rule} --protocol all --source-group default"),
            format!("{by_name} this --source-group value"),
        ),
        (
            format!("{rule} --cli-input-json '{{\"GroupName\":\"a\"}}'"),
            format!("{by_name} this --cli-input-json value"),
        ),
        (
            format!("{rule} --ip-permissions 'Ipv6Ranges=[{{CidrIpv6=::/0}}]'"),
            "IPv6 addresses, so it can't handle this --ip-permissions value".to_owned(),
        ),
        (
            "ec2 modify-instance-attribute --instance-id i-1 --no-source-dest-check".to_owned(),
            format!("{attributes} --no-source-dest-check"),
        ),
    ] {
        assert_eq!(
            shell.run_with_status(&format!("aws {line}")).1,
            127,
            "{line}"
        );
        assert_eq!(
            shell.0.notices.pop().unwrap(),
            format!("HSM Dojo doesn't simulate {feature}. No request was sent.")
        );
    }
}

#[test]
fn pager_opens_only_for_long_terminal_output() {
    let mut shell = Shell::empty_account().with_csr();
    shell.ok("unset AWS_PAGER");
    let prompt = shell.0.prompt();
    for suffix in [
        "--query Clusters[].State",
        "--no-cli-pager",
        "| cat",
        "> file",
    ] {
        shell.run(&format!("aws cloudhsmv2 describe-clusters {suffix}"));
        assert_eq!(shell.0.prompt(), prompt, "{suffix}");
    }

    shell.run("aws cloudhsmv2 describe-clusters");
    assert_eq!(shell.0.prompt(), ":");
    shell.run("q");
    assert_eq!(shell.0.prompt(), prompt);
}

#[test]
fn query_with_a_huge_result_is_rejected() {
    let mut shell = Shell::empty_account();
    let zeros = format!("`[{}]`", ["0"; 40].join(","));
    let nested = (0..5).fold(zeros.clone(), |inner, _| format!("map(&{inner},{zeros})"));
    let doubled = vec![format!("[{}]", ["@"; 20].join(",")); 3].join("|");
    for query in [nested, doubled] {
        assert_eq!(
            shell.run_with_status(&format!("aws ec2 describe-subnets --query '{query}'")),
            (String::new(), 127)
        );
        let notice = shell.0.notices.pop().unwrap();
        assert!(
            notice.contains("doesn't simulate a --query that produces"),
            "{notice}"
        );
    }
}

#[test]
fn file_url_expands_a_tilde() {
    let mut shell = Shell::empty_account();
    shell.ok("echo '{\"states\":[\"ACTIVE\"]}' > filters; cd /tmp");
    assert_eq!(
        shell.ok("aws cloudhsmv2 describe-clusters --filters file://~/filters --query Clusters"),
        "[]\n"
    );

    let native = NativeEnv::new();
    native.bash_ok(
        "echo '{}' > filters; HOME=$PWD hsm-dojo aws cloudhsmv2 describe-clusters \
         --filters file://~/filters",
    );
}

#[test]
fn aws_link_is_always_installed_and_never_saves_secrets() {
    let native = NativeEnv::installed("--preset empty-account");
    assert!(native.path("bin/aws").exists());
    native.bash_ok("hsm-dojo install bin --state w.json --aws; bin/aws configure set output text");
    for name in [
        "aws_secret_access_key",
        "prod.aws_secret_access_key",
        "AWS_SECRET_ACCESS_KEY",
        "aws_security_token",
    ] {
        native.bash_ok(&format!(
            "bin/aws configure set {name} wJalrEXAMPLEKEY; if grep wJalr w.json; then false; fi"
        ));
    }
    assert_eq!(
        native.bash_ok("bin/aws sts get-caller-identity --query Account"),
        "111122223333\n"
    );
}

#[test]
fn old_file_timestamp_finishes_pending_work_but_keeps_backups() {
    let native = NativeEnv::new();
    let output = native.bash_ok(
        r#"export HSM_DOJO_STATE=w.json
        unset HSM_DOJO_SEED
        hsm-dojo init w.json --preset active-cluster
        api() { hsm-dojo aws cloudhsmv2 "$@" --output text; }
        id=$(api describe-clusters --query 'Clusters[0].ClusterId')
        api create-hsm --cluster-id "$id" --availability-zone us-west-2a > /dev/null
        api describe-backups --query 'length(Backups)'
        touch -t 198001010000 w.json
        api describe-backups --query 'length(Backups)'
        api describe-clusters --query 'Clusters[0].Hsms[-1].State'"#,
    );
    let lines: Vec<_> = output.lines().collect();
    assert_ne!(lines[0], "0");
    assert_eq!(lines, [lines[0], lines[0], "ACTIVE"]);
}
