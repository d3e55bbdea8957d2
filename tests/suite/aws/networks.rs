//! Networks that users create or import, and clusters in other Regions.

use serde_json::json;

use crate::support::{aws_shell::Shell, load_lab, native::NativeEnv};

const CREATE_CLUSTER: &str = "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS";

/// Creates a VPC (`$vpc`) with one subnet (`$subnet`), and switches to text output.
fn shell_with_own_network() -> Shell {
    let mut shell = Shell::empty_account();
    shell.ok("export AWS_DEFAULT_OUTPUT=text AWS_PAGER=");
    shell.ok("vpc=$(aws ec2 create-vpc --cidr-block 10.9.0.1/16 --query Vpc.VpcId)");
    shell.ok(
        "subnet=$(aws ec2 create-subnet --vpc-id $vpc --cidr-block 10.9.1.16/28 \
         --availability-zone-id usw2-az4 --query Subnet.SubnetId \
         --tag-specifications 'ResourceType=subnet,Tags=[{Key=Name,Value=hsm}]')",
    );
    shell
}

#[test]
fn a_cluster_can_use_a_new_network() {
    let mut shell = shell_with_own_network();
    shell.ok("aws ec2 modify-vpc-attribute --vpc-id $vpc --enable-dns-hostnames");
    shell.ok(&format!("{CREATE_CLUSTER} --subnet-ids $subnet"));
    shell.wait_for("State", "UNINITIALIZED");
    assert_eq!(
        shell
            .run_with_status("aws ec2 delete-subnet --subnet-id $subnet")
            .1,
        127
    );
    shell.ok("aws cloudhsmv2 create-hsm --cluster-id {cluster} --availability-zone us-west-2d");
    shell.wait_for("Hsms[0].EniIp", "10.9.1.20");
    shell.0.lab = load_lab(&shell.0.lab.save()).unwrap();

    assert_eq!(shell.query_cluster("VpcId"), shell.ok("echo $vpc").trim());
    let free = shell.ok(
        "aws ec2 describe-subnets --filters Name=tag:Name,Values=hsm \
         --query 'Subnets[].AvailableIpAddressCount'",
    );
    assert_eq!(free.trim(), "10");
    let error = shell.run("aws ec2 delete-subnet --subnet-id $subnet");
    assert!(error.contains("DependencyViolation"), "{error}");

    // The lab's client instance is in another VPC.
    let group = shell.query_cluster("SecurityGroup");
    for command in [
        format!("modify-instance-attribute --instance-id i-0c5d9e2a7b1f4836d --groups {group}"),
        format!(
            "authorize-security-group-ingress --group-id {group} --protocol all \
             --source-group sg-1a7d3e58"
        ),
    ] {
        let error = shell.run(&format!("aws ec2 {command}"));
        assert!(error.contains("different networks"), "{error}");
    }
    assert!(!shell.0.lab.world().cluster.current().allows_port(2223));
}

#[test]
fn invalid_network_requests_change_nothing() {
    let mut shell = shell_with_own_network();
    let before = shell.0.lab.world().account().cloned();
    let subnet = "aws ec2 create-subnet --vpc-id $vpc --cidr-block";
    let tag = "aws ec2 create-tags --resources $vpc";
    for (line, expected) in [
        (
            "aws ec2 create-vpc --cidr-block 10.0.0.0/8",
            "InvalidVpc.Range",
        ),
        ("aws ec2 create-vpc --cidr-block x", "InvalidParameterValue"),
        ("aws ec2 delete-vpc --vpc-id $vpc", "DependencyViolation"),
        (&format!("{subnet} 10.8.0.0/24"), "InvalidSubnet.Range"),
        (&format!("{subnet} 10.9.1.0/24"), "InvalidSubnet.Conflict"),
        (
            &format!("{subnet} 10.9.2.0/24 --availability-zone us-east-1a"),
            "InvalidParameterValue",
        ),
        (
            &format!("{tag} subnet-00000000 --tags Key=a"),
            "InvalidSubnetID.NotFound",
        ),
        (&format!("{tag} --tags Key=k{{0..50}}"), "TagLimitExceeded"),
        (
            &format!("{CREATE_CLUSTER} --subnet-ids $subnet subnet-fd54af9b"),
            "the same VPC",
        ),
    ] {
        let error = shell.run(line);
        assert!(error.contains(expected), "{line}: {error}");
        assert_eq!(shell.0.lab.world().account(), before.as_ref(), "{line}");
    }

    shell.ok("aws ec2 delete-subnet --subnet-id $subnet && aws ec2 delete-vpc --vpc-id $vpc");
    let groups = shell.ok("aws ec2 describe-security-groups --query 'SecurityGroups[].VpcId'");
    assert_eq!(groups.trim(), "vpc-50ae0636");
}

#[test]
fn subnets_can_be_found_by_tag() {
    let mut shell = shell_with_own_network();
    let find = "aws ec2 describe-subnets --filters 'Name=tag:Name,Values=app/*' \
                --query 'Subnets[].SubnetId'";
    for (operation, tag, expected) in [
        ("create", "Key=Name,Value=app/a", "subnet-49a1bc00"),
        ("delete", "Key=Name,Value=other", "subnet-49a1bc00"),
        ("delete", "Key=Name", ""),
    ] {
        shell.ok(&format!(
            "aws ec2 {operation}-tags --resources subnet-49a1bc00 --tags {tag}"
        ));
        assert_eq!(shell.ok(find).trim(), expected, "{operation} {tag}");
    }
}

#[test]
fn an_hsms_network_interface_has_the_clusters_security_group() {
    let mut shell = Shell::empty_account().with_csr();
    let address = shell.query_cluster("Hsms[0].EniIp");
    let found = shell.ok(&format!(
        "aws ec2 describe-network-interfaces --output text \
         --filters Name=addresses.private-ip-address,Values={address} \
         --query 'NetworkInterfaces[].[NetworkInterfaceId, Groups[0].GroupId]'"
    ));
    assert_eq!(
        found.trim(),
        shell.query_cluster("[Hsms[0].EniId, SecurityGroup]")
    );
}

#[test]
fn a_copied_backup_can_be_restored_in_its_region_and_back_a_key_store() {
    let output = NativeEnv::new().bash_ok(
        r#"set -e
        hsm-dojo init world --preset active-cluster --seed 1
        hsm-dojo install bin --state world --aws --strict
        export AWS_DEFAULT_OUTPUT=text CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345
        hsm() { bin/aws cloudhsmv2 "$@"; }
        settle() { for _ in 1 2 3 4; do hsm describe-clusters; hsm describe-backups; done >log; }
        backup() { settle; hsm describe-backups --query 'Backups[0].BackupId'; }

        hsm copy-backup-to-region --backup-id "$(backup)" --destination-region cn-north-1 && exit 1
        hsm copy-backup-to-region --backup-id "$(backup)" --destination-region eu-west-1 >&2
        export AWS_REGION=eu-west-1
        id=$(hsm create-cluster --hsm-type hsm2m.medium --mode FIPS --query Cluster.ClusterId \
            --subnet-ids $(bin/aws ec2 describe-subnets --query 'Subnets[:2].SubnetId') \
            --source-backup-id "$(backup)")
        for zone in a b; do
            settle
            hsm create-hsm --cluster-id $id --availability-zone eu-west-1$zone >&2
        done
        settle
        hsm describe-clusters --query 'Clusters[].Hsms[].AvailabilityZone'
        hsm describe-backups --filters clusterIds=$id --query 'length(Backups)'

        configure-cli --cluster-id $id --region eu-west-1 >&2
        cloudhsm-cli user create --username kmsuser --role crypto-user --password Kiyomizu7 >&2
        bin/aws kms create-custom-key-store --custom-key-store-name a --cloud-hsm-cluster-id $id \
            --key-store-password Kiyomizu7 --trust-anchor-certificate file://etc/customerCA.crt \
            --output json > store
        bin/aws kms connect-custom-key-store --cli-input-json file://store
        for _ in 1 2; do bin/aws kms describe-custom-key-stores >&2; done
        bin/aws kms create-key --origin AWS_CLOUDHSM --cli-input-json file://store \
            --query KeyMetadata.Arn | cut -d: -f4
        bin/aws kms list-keys --region us-west-2 --query 'length(Keys)'"#,
    );
    assert_eq!(output, "eu-west-1a\teu-west-1b\n1\neu-west-1\n0\n");
}

#[test]
fn init_imports_subnets_and_names_what_is_wrong_with_them() {
    let native = NativeEnv::new();
    let init = |field: &str, value: &str| {
        let mut subnets = [1, 2].map(|n| {
            json!({
                "SubnetId": format!("subnet-0000000{n}"),
                "VpcId": "vpc-0000000a",
                "AvailabilityZone": "eu-west-1b",
                "CidrBlock": format!("10.{n}.16.0/20"),
                "Tags": [{ "Key": "Tier", "Value": n.to_string() }],
            })
        });
        subnets[1][field] = value.into();
        native.write_file("subnets", json!({ "Subnets": subnets }).to_string());
        native.bash("hsm-dojo init world --preset empty-account --subnets subnets")
    };
    for (field, value, expected) in [
        ("SubnetId", "x", "\"x\" isn't a valid subnet ID"),
        ("SubnetId", "subnet-00000001", "the same ID"),
        ("CidrBlock", "10.1.17.0/24", "overlaps"),
        ("CidrBlock", "0.0.0.0/0", "between /16 and /28"),
        ("AvailabilityZone", "é", "standard Availability Zone"),
        ("AvailabilityZone", "us-east-1a", "different Region"),
        ("Tags", "x", "isn't the JSON"),
    ] {
        let result = init(field, value);
        assert!(result.stderr.contains(expected), "{}", result.stderr);
        assert!(!native.path("world").exists());
    }

    assert_eq!(init("State", "available").status, Some(0));
    let output = native.bash_ok(&format!(
        "export HSM_DOJO_STATE=world AWS_REGION=eu-west-1 AWS_DEFAULT_OUTPUT=text
        hsm-dojo aws ec2 describe-vpcs --query 'Vpcs[].CidrBlock'
        hsm-dojo aws ec2 describe-subnets --filters Name=tag:Tier,Values=2 \
            --query 'Subnets[].[SubnetId, AvailabilityZoneId]'
        hsm-dojo {CREATE_CLUSTER} --subnet-ids subnet-00000002 --query Cluster.VpcId"
    ));
    assert_eq!(
        output,
        "10.0.0.0/14\nsubnet-00000002\teuw1-az2\nvpc-0000000a\n"
    );
    let review = native.bash("hsm-dojo review world --json").stdout;
    assert!(review.contains("route tables weren't imported"), "{review}");
}

#[test]
fn init_merges_subnet_files_and_keeps_their_attributes() {
    let native = NativeEnv::new();
    let subnet = |number: u8, zone: &str| {
        json!({
            "SubnetId": format!("subnet-0000000{number}"),
            "VpcId": format!("vpc-0000000{number}"),
            "AvailabilityZone": zone,
            "AvailabilityZoneId": "euw1-az3",
            "CidrBlock": "172.31.0.0/20",
            "DefaultForAz": true,
        })
    };
    let first = [subnet(1, "eu-west-1a"), subnet(2, "us-west-2-lax-1a")];
    native.write_file("a", json!({ "Subnets": first }).to_string());
    native.write_file(
        "b",
        json!({ "Subnets": [subnet(3, "eu-west-1a")] }).to_string(),
    );
    let result = native.bash(
        "export HSM_DOJO_STATE=world AWS_REGION=eu-west-1 AWS_DEFAULT_OUTPUT=text
        hsm-dojo init --subnets a --subnets b
        hsm-dojo aws ec2 describe-vpcs --query 'Vpcs[?IsDefault].VpcId'
        hsm-dojo aws ec2 describe-availability-zones --query 'AvailabilityZones[].ZoneId'",
    );
    assert_eq!(
        result.stdout,
        "vpc-00000001\tvpc-00000003\neuw1-az3\teuw1-az2\teuw1-az1\n"
    );
    assert!(result.stderr.contains("Zones: subnet-00000002."));
}

#[test]
fn an_address_that_another_vpc_uses_is_a_limit_of_the_simulator() {
    let result = NativeEnv::installed("--preset active-cluster").bash(
        r#"east() { hsm-dojo aws --state w.json --strict --region us-east-1 --output text "$@"; }
        id=$(east cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS \
            --subnet-ids $(east ec2 describe-subnets --query 'Subnets[0].SubnetId') \
            --query Cluster.ClusterId)
        echo 'sleep 600' | hsm-dojo --state w.json
        east cloudhsmv2 create-hsm --cluster-id $id --availability-zone us-east-1a \
            --ip-address 10.0.1.10"#,
    );
    assert_eq!(result.status, Some(69), "{}", result.stderr);
    assert!(result.stderr.contains("two VPCs"), "{}", result.stderr);
}
