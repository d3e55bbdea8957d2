//! The mistakes that the runbooks' checks exist to catch. Every step that has a pass condition needs
//! at least one, in each runbook that includes it.

use self::Mistake::{Before, HsmDown, Hurry, Lists, Skip, Typo};

#[derive(Clone, Copy, Debug)]
pub(super) enum Mistake {
    /// The step is left out.
    Skip,
    /// The step is left out, and the reader doesn't wait for anything afterward.
    Hurry,
    /// The reader types the second text instead of the first.
    Typo(&'static str, &'static str),
    /// Someone enters these lines before the step.
    Before(&'static str),
    /// An HSM stops responding before the step.
    HsmDown,
    /// The tools are configured with this address before the step.
    Lists(&'static str),
}

const SAME_ZONE: Mistake = Typo("- $used ", "");

/// Each entry is `(the check that must fail, the step that goes wrong, what goes wrong)`.
pub(super) const MISTAKES: &[(&str, &str, Mistake)] = &[
    (
        "check-account",
        "check-account",
        Typo("ACCOUNT_ID='", "ACCOUNT_ID='9"),
    ),
    (
        "check-quota",
        "check-quota",
        Before(
            "for i in 1 2 3 4; do aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode \
             FIPS --subnet-ids subnet-fd54af9b > /dev/null; done",
        ),
    ),
    (
        "check-subnets",
        "check-subnets",
        Typo("subnet-fd54af9b", "subnet-0e358c43"),
    ),
    (
        "check-subnets",
        "check-subnets",
        Typo("subnet-fd54af9b", "subnet-49a1bc00"),
    ),
    (
        "wait-for-cluster",
        "wait-for-cluster",
        Before(
            "sleep 900; aws cloudhsmv2 delete-cluster --output text --cluster-id $(aws \
             cloudhsmv2 describe-clusters --output text --query Clusters[0].ClusterId)",
        ),
    ),
    (
        "check-cluster",
        "create-cluster",
        Typo("\"$MODE\"", "NON_FIPS"),
    ),
    ("check-cluster", "create-cluster", Typo("\"$SUBNET_3\"", "")),
    ("wait-for-first-hsm", "create-first-hsm", Skip),
    (
        "verify-aws-chain",
        "verify-aws-chain",
        Before(
            "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj \
             /CN=Other -days 3652 -keyout other.key -out hsm.crt",
        ),
    ),
    (
        "verify-maker-chain",
        "verify-maker-chain",
        Typo("mrvl-rsa-LS2-AR-v1", "liquid_security_certificate"),
    ),
    (
        "compare-keys",
        "compare-keys",
        Before(
            "openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj \
             /CN=Other -keyout other.key -out cluster.csr",
        ),
    ),
    (
        "compare-keys",
        "compare-keys",
        Before(": > hsm.crt; : > cluster.csr"),
    ),
    (
        "check-no-ca",
        "check-no-ca",
        Before(
            "openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -aes256 -pass \
             pass:Own-Passphrase -out customerCA.key",
        ),
    ),
    (
        "check-lifetimes",
        "create-ca-certificate",
        Typo("3652", "1800"),
    ),
    ("check-lifetimes", "sign-csr", Typo("3652", "30")),
    (
        "check-csr",
        "check-csr",
        Before(
            "aws cloudhsmv2 delete-hsm --cluster-id $CLUSTER_ID --hsm-id $(aws cloudhsmv2 \
             describe-clusters --output text --query Clusters[0].Hsms[0].HsmId); sleep 900; aws \
             cloudhsmv2 create-hsm --cluster-id $CLUSTER_ID --availability-zone $zone; sleep \
             900",
        ),
    ),
    ("wait-for-initialization", "initialize", Skip),
    ("install-cli", "install-cli", Typo("wget ", "echo ")),
    ("test-network", "attach-group", Skip),
    ("start-cli", "install-trust-anchor", Skip),
    ("start-cli", "start-cli", HsmDown),
    (
        "check-unactivated",
        "check-unactivated",
        Before("cluster activate --password Someone-Else1"),
    ),
    ("activate", "activate", Typo("Kiyomizu7", "short")),
    ("test-admin", "activate", Typo("Kiyomizu7", "Kiyomizu8")),
    (
        "test-deputy",
        "create-deputy",
        Typo("Nanzenji4", "Nanzenji5"),
    ),
    (
        "test-deputy",
        "create-deputy",
        Typo("--role admin", "--role crypto-user"),
    ),
    ("start-cmu", "start-cmu", HsmDown),
    (
        "check-preco",
        "check-preco",
        Before("loginHSM PRECO admin password\nchangePswd PRECO admin Someone-Else1\ny"),
    ),
    (
        "log-in-preco",
        "log-in-preco",
        Before(
            "loginHSM PRECO admin password\nchangePswd PRECO admin \
             Someone-Else1\ny\nlogoutHSM",
        ),
    ),
    ("check-officer", "change-password", Skip),
    (
        "test-officer",
        "change-password",
        Typo("Kiyomizu7", "Kiyomizu8"),
    ),
    (
        "test-second-officer",
        "create-officer",
        Typo("Nanzenji4", "Nanzenji5"),
    ),
    ("wait-for-second-hsm", "create-second-hsm", SAME_ZONE),
    ("create-test-key", "create-test-key", HsmDown),
    ("wait-for-third-hsm", "create-third-hsm", Skip),
    ("wait-for-third-hsm", "create-third-hsm", SAME_ZONE),
    (
        "check-client",
        "configure-every-hsm",
        Typo("--region \"$AWS_REGION\"", " "),
    ),
    ("check-connection", "configure-for-production", Skip),
    (
        "check-availability",
        "check-availability",
        Before("sudo /opt/cloudhsm/bin/configure-cli --disable-key-availability-check"),
    ),
    ("check-connection", "check-connection", HsmDown),
    (
        "check-users",
        "wait-for-third-hsm",
        Before(
            "CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:Kiyomizu7 /opt/cloudhsm/bin/cloudhsm-cli \
             user create --username late --role crypto-user --password Late-Passw0rd",
        ),
    ),
    (
        "check-admins",
        "check-admins",
        Before(
            "CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:Kiyomizu7 /opt/cloudhsm/bin/cloudhsm-cli \
             user delete --username deputy --role admin",
        ),
    ),
    (
        "check-admins",
        "check-admins",
        Before(
            "for i in $(seq 18); do CLOUDHSM_ROLE=admin CLOUDHSM_PIN=deputy:wrong-one \
             /opt/cloudhsm/bin/cloudhsm-cli user delete --username nobody --role admin; done",
        ),
    ),
    (
        "sign-with-test-key",
        "sign-with-test-key",
        Before(
            "CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=restore_test:Daitokuji2 \
             /opt/cloudhsm/bin/cloudhsm-cli key delete --filter attr.label=restore-test",
        ),
    ),
    (
        "sign-with-test-key",
        "configure-for-test",
        Typo("--disable-key-availability-check", ""),
    ),
    (
        "check-rules",
        "check-rules",
        Before(
            "aws ec2 authorize-security-group-ingress --group-id $group --protocol tcp \
             --port 2223-2225 --output text --cidr 0.0.0.0/0",
        ),
    ),
    (
        "check-rules",
        "check-rules",
        Before(
            "aws ec2 authorize-security-group-ingress --group-id $group --protocol tcp \
             --port 2223-2225 --output text --source-group sg-1a7d3e58",
        ),
    ),
    (
        "check-installed-certificates",
        "create-ca-certificate",
        Typo("3652", "400"),
    ),
    (
        "check-installed-certificates",
        "sign-csr",
        Typo("3652", "400"),
    ),
    (
        "check-private-keys",
        "check-private-keys",
        Typo("sudo ", ""),
    ),
    (
        "check-retention",
        "check-retention",
        Before(
            "aws cloudhsmv2 modify-cluster --cluster-id $CLUSTER_ID --backup-retention-policy \
             Type=DAYS,Value=7 > /dev/null",
        ),
    ),
    (
        "check-recent-backup",
        "check-recent-backup",
        Before("sleep 100000"),
    ),
    (
        "check-recent-backup",
        "check-recent-backup",
        Before(
            "for id in $(aws cloudhsmv2 describe-backups --output text --query \
             Backups[].BackupId); do aws cloudhsmv2 delete-backup --backup-id $id > /dev/null; \
             done",
        ),
    ),
    ("preflight", "preflight", HsmDown),
    (
        "preflight",
        "preflight",
        Typo("CLUSTER_ID='", "CLUSTER_ID= # "),
    ),
    (
        "preflight",
        "preflight",
        Before("sudo /opt/cloudhsm/bin/configure-cli -a 10.0.1.12 10.0.9.9"),
    ),
    (
        "list-own-keys",
        "list-own-keys",
        Typo("Daitokuji2", "Daitokuji3"),
    ),
    (
        "create-check-directory",
        "create-check-directory",
        Typo("mkdir -m", "mkdir \"$CLUSTER_ID-check\"; mkdir -m"),
    ),
    ("collect-as-admin", "create-check-directory", Skip),
    ("collect-as-admin", "save-check-script", Skip),
    ("collect-as-admin", "collect-as-admin", Lists("10.0.9.9")),
    (
        "collect-as-admin",
        "collect-as-admin",
        Typo("Kiyomizu7", "Kiyomizu8"),
    ),
    (
        "collect-as-owner",
        "collect-as-owner",
        Typo("Daitokuji2", "Daitokuji3"),
    ),
    ("save-backup-copies", "create-check-directory", Skip),
    (
        "save-admin-keys",
        "save-admin-keys",
        Typo("Kiyomizu7", "Kiyomizu8"),
    ),
    ("save-admin-keys", "save-admin-keys", Typo("20000", "1")),
    (
        "save-owner-keys",
        "save-owner-keys",
        Typo("Daitokuji2", "Daitokuji3"),
    ),
    ("save-owner-keys", "save-owner-keys", Typo("20000", "1")),
    ("take-inventory", "list-own-keys", Skip),
    (
        "take-inventory",
        "list-own-keys",
        Typo("Daitokuji2", "Daitokuji3"),
    ),
    ("take-inventory", "list-own-keys", Typo(" --verbose", "")),
    ("take-inventory", "list-own-keys", Typo("20000", "1")),
    (
        "take-inventory",
        "take-inventory",
        Typo("Kiyomizu7", "Kiyomizu8"),
    ),
    (
        "list-resumed-keys",
        "list-resumed-keys",
        Typo("Daitokuji2", "Daitokuji3"),
    ),
    ("compare-inventory", "list-resumed-keys", Skip),
    (
        "compare-inventory",
        "list-resumed-keys",
        Before(
            "CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=restore_test:Daitokuji2 \
             /opt/cloudhsm/bin/cloudhsm-cli key delete --filter attr.label=restore-test",
        ),
    ),
    (
        "check-health-check",
        "test-baseline",
        Before("echo 'openssl version' > sign-report.sh"),
    ),
    (
        "wait-for-copy",
        "copy-backup",
        Typo("\"$OTHER_REGION\"", "eu-west-1; OTHER_REGION=us-east-2"),
    ),
    (
        "wait-for-test-cluster",
        "create-test-cluster",
        Typo("--source-backup-id \"$BACKUP_ID\"", ""),
    ),
    ("wait-for-test-cluster", "create-test-cluster", Skip),
    (
        "wait-for-test-hsm",
        "create-test-hsm",
        Typo("$TEST_CLUSTER_ID", "$CLUSTER_ID"),
    ),
    (
        "check-test-client",
        "configure-for-test",
        Typo("--region \"$AWS_REGION\"", ""),
    ),
    (
        "check-test-client",
        "configure-for-test",
        Before("TEST_CLUSTER_ID=$CLUSTER_ID"),
    ),
    (
        "test-restored-admin",
        "test-restored-admin",
        Before(
            "CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:Kiyomizu7 /opt/cloudhsm/bin/cloudhsm-cli \
             user change-password --username admin --role admin --password Older-Passw0rd",
        ),
    ),
    (
        "check-test-cluster",
        "check-test-cluster",
        Before("TEST_CLUSTER_ID=$CLUSTER_ID"),
    ),
    ("wait-for-empty-test-cluster", "delete-test-hsm", Skip),
    ("wait-for-test-deletion", "delete-test-cluster", Skip),
    (
        "check-source-backup",
        "check-source-backup",
        Before("aws cloudhsmv2 delete-backup --backup-id $BACKUP_ID > /dev/null"),
    ),
    (
        "check-test-backup",
        "check-test-backup",
        Typo("TEST_BACKUP_ID=", "TEST_BACKUP_ID=$BACKUP_ID # "),
    ),
    ("check-no-test-backups", "delete-test-backup", Skip),
    (
        "check-production",
        "check-production",
        Before(
            "aws cloudhsmv2 delete-hsm --cluster-id $CLUSTER_ID --hsm-id $(aws cloudhsmv2 \
             describe-clusters --output text --query Clusters[0].Hsms[0].HsmId); sleep 900",
        ),
    ),
    (
        "check-target",
        "check-target",
        Typo("HSM_IP='10.0", "HSM_IP='10.9"),
    ),
    (
        "check-key-stores",
        "check-key-stores",
        Before(
            "aws kms create-custom-key-store --custom-key-store-name payments \
             --cloud-hsm-cluster-id $CLUSTER_ID --key-store-password Kms-Passw0rd \
             --trust-anchor-certificate file://customerCA.crt",
        ),
    ),
    (
        "check-newest-backup",
        "check-newest-backup",
        Typo(
            "BACKUP_ID=",
            "BACKUP_ID=$(aws cloudhsmv2 describe-backups --sort-ascending --output text \
             --query Backups[0].BackupId) # ",
        ),
    ),
    (
        "wait-for-empty-cluster",
        "delete-hsms",
        Typo("Hsms[]", "Hsms[0]"),
    ),
    ("wait-for-final-backup", "delete-hsms", Skip),
    (
        "wait-for-final-backup",
        "wait-for-final-backup",
        Before("unset BACKUP_ID"),
    ),
    ("wait-for-final-backup", "wait-for-empty-cluster", Hurry),
    ("wait-for-deletion", "delete-cluster", Skip),
    (
        "test-baseline",
        "test-baseline",
        Before("echo nobody:Wrong-Passw0rd | tee .billing-pin .reporting-pin"),
    ),
    (
        "check-client-certificate",
        "sign-client-certificate",
        Typo("1826", "30"),
    ),
    ("check-anchor", "register-anchor", Skip),
    (
        "check-anchor",
        "register-anchor",
        Typo("mtls/mtls-root.crt", "/opt/cloudhsm/etc/customerCA.crt"),
    ),
    (
        "install-client-certificate",
        "install-client-certificate",
        Typo("sudo chown", "echo"),
    ),
    (
        "configure-application",
        "configure-application",
        Typo("ssl-client.key", "missing.key"),
    ),
    ("enforce-mtls", "install-client-certificate", Skip),
    ("test-mtls-clients", "configure-application", Skip),
    (
        "test-no-certificate",
        "enforce-mtls",
        Typo("--level cluster", "--level none"),
    ),
    (
        "save-configuration",
        "save-configuration",
        Typo("5.15.0", "5.14.0"),
    ),
    (
        "download-old-package",
        "download-old-package",
        Typo("5.15.0", "5.18.1"),
    ),
    (
        "download-new-package",
        "download-new-package",
        Typo("5.18.1", "5.15.0"),
    ),
    (
        "install-upgrade",
        "install-upgrade",
        Typo("new.rpm", "old.rpm"),
    ),
    (
        "test-upgrade",
        "test-upgrade",
        Before("sed -i s/sha384/sha256/ sign-report.sh"),
    ),
    (
        "roll-back-client",
        "roll-back-client",
        Typo("old.rpm", "new.rpm"),
    ),
    (
        "finish-upgrade",
        "finish-upgrade",
        Typo("new.rpm", "old.rpm"),
    ),
    (
        "finish-upgrade",
        "finish-upgrade",
        Before(
            "sudo dnf -y upgrade ./upgrade/new.rpm\nsudo /opt/cloudhsm/bin/configure-cli \
             --enable-ecdsa-with-weak-hash-function",
        ),
    ),
    (
        "check-copy",
        "check-copy",
        Typo("$OTHER_REGION", "$AWS_REGION"),
    ),
    (
        "check-standby-subnets",
        "check-standby-subnets",
        Typo("$SUBNET_3", "$SUBNET_1"),
    ),
    (
        "wait-for-standby",
        "create-standby",
        Typo("--source-backup-id \"$COPY_ID\"", ""),
    ),
    (
        "add-first-standby-hsm",
        "add-first-standby-hsm",
        Typo("$zone", "us-west-2a"),
    ),
    (
        "add-second-standby-hsm",
        "add-second-standby-hsm",
        SAME_ZONE,
    ),
    ("add-standby", "allow-standby-client", Skip),
    (
        "replicate-users",
        "replicate-users",
        Typo("Kiyomizu7", "Kiyomizu8"),
    ),
    (
        "replicate-keys",
        "replicate-keys",
        Typo("Kiyomizu7", "Kiyomizu8"),
    ),
    (
        "replicate-keys",
        "replicate-keys",
        Typo("key-reference=\"$key\"", "attr.label=none"),
    ),
    ("replicate-keys", "replicate-keys", Typo("jq -rs", "false")),
    ("list-standby-keys", "replicate-users", Skip),
    ("check-standby-keys", "list-standby-keys", Skip),
    (
        "check-standby-keys",
        "list-standby-keys",
        Typo(
            "interactive --cluster-id \"$STANDBY_ID",
            "interactive --cluster-id \"$CLUSTER_ID",
        ),
    ),
    (
        "check-standby-keys",
        "replicate-keys",
        Typo("key-reference=\"$key\"", "attr.label=invoices-public"),
    ),
    (
        "sign-on-standby",
        "replicate-keys",
        Typo("key-reference=\"$key\"", "attr.label=invoices-public"),
    ),
    (
        "use-standby",
        "use-standby",
        Typo("--region \"$OTHER_REGION\"", "--region \"$AWS_REGION\""),
    ),
    (
        "test-failover",
        "test-failover",
        Typo("Daitokuji2", "Daitokuji3"),
    ),
    ("add-third-standby-hsm", "add-third-standby-hsm", SAME_ZONE),
    (
        "record-hsms",
        "record-hsms",
        Typo("HSM_IP='10.0", "HSM_IP='10.9"),
    ),
    (
        "wait-for-empty-cluster",
        "pause-hsms",
        Typo("Hsms[]", "Hsms[0]"),
    ),
    ("wait-for-final-backup", "pause-hsms", Skip),
    ("wait-for-resume", "resume-hsms", Skip),
    (
        "wait-for-resume",
        "resume-hsms",
        Typo("--ip-address \"$address\"", ""),
    ),
    (
        "check-instance",
        "check-instance",
        Before("sudo mkdir -p /opt/cloudhsm/etc; sudo touch /opt/cloudhsm/etc/customerCA.crt"),
    ),
    (
        "check-subnets",
        "check-subnets",
        Typo(".VpcId\")", ".SubnetId\")"),
    ),
    (
        "confirm-cluster",
        "confirm-cluster",
        Typo("CLUSTER_ID=", "OTHER_ID="),
    ),
    (
        "check-unshared-client",
        "check-unshared-client",
        Lists("10.0.1.120"),
    ),
    (
        "check-cmu-configuration",
        "check-cmu-configuration",
        Lists("10.0.1.120"),
    ),
    (
        "check-unshared-client",
        "check-unshared-client",
        Before("CLUSTER_ID=cluster-abcdefghijk\nset CLUSTER_ID=cluster-abcdefghijk"),
    ),
    ("wait-for-activation", "activate", Skip),
    ("wait-for-activation", "change-password", Skip),
    (
        "check-private-keys",
        "check-private-keys",
        Before(
            "openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out notes; sudo mv \
             notes /root",
        ),
    ),
    (
        "check-final-backup",
        "protect-backup",
        Typo("$backup", "$BACKUP_ID"),
    ),
    (
        "wait-for-final-backup",
        "wait-for-final-backup",
        Before("BACKUP_ID='<backup ID that you recorded>'"),
    ),
    ("take-inventory", "list-own-keys", HsmDown),
];
