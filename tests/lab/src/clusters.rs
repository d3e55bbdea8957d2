//! Shell commands that build a safe or a dangerous cluster in an empty AWS account.
//!
//! The commands use shell variables instead of lesson placeholders, so that they work in any front
//! end.

pub struct ClusterPlan {
    subnets: &'static str,
    /// The `-days` option for both certificates, if any.
    days: &'static str,
    /// The command that lets the client instance reach the HSMs.
    access: &'static str,
    password: &'static str,
    after_activation: &'static [&'static str],
}

impl ClusterPlan {
    pub const SAFE: Self = Self {
        subnets: "subnet-fd54af9b subnet-49a1bc00 subnet-6f950334",
        days: "-days 3652",
        access: "aws ec2 modify-instance-attribute --instance-id i-0c5d9e2a7b1f4836d \
            --groups sg-1a7d3e58 $GROUP",
        password: "Own-Passw0rd",
        after_activation: &[
            "rm customerCA.key",
            "CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:Own-Passw0rd /opt/cloudhsm/bin/cloudhsm-cli \
             user create --username deputy --role admin --password Other-Passw0rd",
            "aws cloudhsmv2 create-hsm --cluster-id $ID --availability-zone us-west-2b",
            "aws cloudhsmv2 create-hsm --cluster-id $ID --availability-zone us-west-2c",
            "sleep 900",
            "sudo /opt/cloudhsm/bin/configure-cli --cluster-id $ID --region us-west-2",
        ],
    };

    /// An HSM in a public subnet, 30-day certificates, an unencrypted CA key on the client, ports
    /// that are open to everyone, and the default password.
    pub const DANGEROUS: Self = Self {
        subnets: "subnet-0e358c43 subnet-49a1bc00",
        days: "",
        access: "aws ec2 authorize-security-group-ingress --group-id $GROUP --protocol tcp \
            --port 2223-2225 --cidr 0.0.0.0/0",
        password: "password",
        after_activation: &[],
    };

    /// Returns the commands that create the cluster and sign its CSR.
    pub fn until_signed(&self) -> Vec<String> {
        let Self { subnets, days, .. } = self;
        vec![
            "export AWS_PAGER=".to_owned(),
            "field() { aws cloudhsmv2 describe-clusters --output text --query \"Clusters[0].$1\"; }"
                .to_owned(),
            format!(
                "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS \
                 --subnet-ids {subnets}"
            ),
            "sleep 300; ID=$(field ClusterId); GROUP=$(field SecurityGroup)".to_owned(),
            "aws cloudhsmv2 create-hsm --cluster-id $ID --availability-zone us-west-2a".to_owned(),
            "sleep 900; field Certificates.ClusterCsr > cluster.csr".to_owned(),
            "openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out customerCA.key"
                .to_owned(),
            format!("openssl req -new -x509 {days} -key customerCA.key -subj /CN=Ours -out customerCA.crt"),
            format!(
                "openssl x509 -req {days} -in cluster.csr -CA customerCA.crt -CAkey customerCA.key \
                 -CAcreateserial -out cluster.crt"
            ),
        ]
    }

    /// Returns all of the commands, through activation and any work after it.
    pub fn commands(&self) -> Vec<String> {
        let activate = format!(
            "/opt/cloudhsm/bin/cloudhsm-cli cluster activate --password {}",
            self.password
        );
        let rest = [
            "aws cloudhsmv2 initialize-cluster --cluster-id $ID --signed-cert file://cluster.crt \
             --trust-anchor file://customerCA.crt",
            "sleep 300",
            "sudo dnf install -y https://s3.amazonaws.com/cloudhsmv2-software/CloudHsmClient/\
             Amzn2023/cloudhsm-cli-latest.amzn2023.x86_64.rpm",
            "sudo cp customerCA.crt /opt/cloudhsm/etc/",
            "sudo /opt/cloudhsm/bin/configure-cli -a $(field 'Hsms[0].EniIp')",
            self.access,
            &activate,
        ];
        let mut commands = self.until_signed();
        commands.extend(
            rest.iter()
                .chain(self.after_activation)
                .map(|line| (*line).to_owned()),
        );
        commands
    }
}
