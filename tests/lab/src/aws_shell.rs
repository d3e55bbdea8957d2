//! Runs commands in a lab's shell, with shortcuts for each stage of cluster setup.

use dojo_lab::Start;
use dojo_machine::Flavour;
use dojo_world::Preset;

use crate::Terminal;

/// The two subnet IDs used in `docs/reference`, in Availability Zones `a` and `b`.
pub const SUBNETS: &str = "subnet-fd54af9b subnet-49a1bc00";

/// A command line that creates a CA and uses it to sign `cluster.csr`.
pub const CREATE_CA_AND_SIGN: &str = "\
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes \
    -days 3652 -subj /CN=Ours -keyout ca.key -out ca.crt \
    && openssl x509 -req -days 3652 -in cluster.csr -CA ca.crt -CAkey ca.key \
    -CAcreateserial -out cluster.crt";

/// A command line that initializes the current cluster with `cluster.crt` and `ca.crt`. Run
/// [`CREATE_CA_AND_SIGN`] first to create those files.
pub const INITIALIZE: &str = "aws cloudhsmv2 initialize-cluster --cluster-id {cluster} \
    --signed-cert file://cluster.crt --trust-anchor file://ca.crt";

/// The `ca.conf` for [`create_chain_and_sign`]. Each section after `names` is a set of extensions.
pub const CA_CONFIG: &str = "\
    [ req ]\ndistinguished_name = names # the prompts\n[names]\nCN = Name\nC = Country\n\
    [ca]\nbasicConstraints = critical,CA:true\nkeyUsage = critical, cRLSign, keyCertSign\n\
    subjectKeyIdentifier = hash\nauthorityKeyIdentifier = keyid:always,issuer\n\
    [last_ca]\nbasicConstraints = CA:true,pathlen:0\n\
    [leaf]\nbasicConstraints = CA:false\n\
    [crl_only]\nbasicConstraints = CA:true\nkeyUsage = cRLSign\n\
    [usage_only]\nkeyUsage = keyCertSign\n";

/// Returns a command line that creates `root.crt` and `issuing.crt` from the given sections of
/// [`CA_CONFIG`], joins them in `ca.crt`, and signs `cluster.csr`.
pub fn create_chain_and_sign(root: &str, issuing: &str) -> String {
    let new = "openssl req -config ca.conf -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes";
    let sign = "openssl x509 -req -days 3652 -CAcreateserial";
    format!(
        "{new} -x509 -days 3652 -extensions {root} -subj /CN=Root -keyout root.key -out root.crt \
         && {new} -subj /CN=Issuing -keyout issuing.key -out issuing.csr \
         && {sign} -in issuing.csr -CA root.crt -CAkey root.key -extfile ca.conf \
         -extensions {issuing} -out issuing.crt && cat issuing.crt root.crt > ca.crt \
         && {sign} -in cluster.csr -CA issuing.crt -CAkey issuing.key -out cluster.crt"
    )
}

/// The AWS CLI's exit status when the service returns an error.
const SERVICE_ERROR_STATUS: i32 = 254;

/// How many times to poll the cluster before giving up on a state change.
const MAX_POLLS: usize = 8;

/// A shell on the client instance. On Linux, the AWS CLI's pager is turned off.
#[derive(Clone)]
pub struct Shell(pub Terminal);

impl Shell {
    pub fn new(preset: Preset, flavour: Flavour) -> Self {
        let mut shell = Self(Terminal::new(Start::sandbox(preset, flavour, 1)));
        if flavour == Flavour::Linux {
            shell.ok("export AWS_PAGER=");
        }
        shell
    }

    /// Opens a Linux shell with an empty AWS account and the latest software versions.
    pub fn empty_account() -> Self {
        Self::new(Preset::EmptyAccount, Flavour::Linux)
    }

    /// Types a line and returns its output, without the echo or the next prompt.
    pub fn run(&mut self, line: &str) -> String {
        self.0.screen.clear();
        self.0.play(&[line]);
        let printed = self
            .0
            .screen
            .split_once('\n')
            .map_or("", |(_, printed)| printed);

        // cmd prints an empty line before its prompt.
        let gap = if self.0.lab.start().flavour == Flavour::Windows {
            "\n"
        } else {
            ""
        };
        printed
            .strip_suffix(&format!("{gap}{}", self.0.prompt()))
            .unwrap_or(printed)
            .to_owned()
    }

    pub fn run_with_status(&mut self, line: &str) -> (String, i32) {
        let printed = self.run(line);

        let echo_status = if self.0.lab.start().flavour == Flavour::Linux {
            "echo $?"
        } else {
            "echo %ERRORLEVEL%"
        };
        let echoed = self.run(echo_status);
        let Ok(status) = echoed.trim().parse() else {
            panic!("{line} is still running: {echoed}");
        };
        (printed, status)
    }

    /// Runs `line`, asserts that it succeeds, and returns its output.
    #[track_caller]
    pub fn ok(&mut self, line: &str) -> String {
        let (printed, status) = self.run_with_status(line);
        assert_eq!(status, 0, "{line}\n{printed}{:?}", self.0.notices.last());
        printed
    }

    /// Runs an AWS CLI command and asserts that the service rejects it and the account is
    /// unchanged.
    ///
    /// Returns the error in the form `ExceptionName: message`.
    #[track_caller]
    pub fn aws_error(&mut self, line: &str) -> String {
        // Every request, even a rejected one, first applies any state transitions that are due.
        // Apply them to the expected account too, so that they don't count as changes.
        let world = self.0.lab.world();
        let mut before = world.account().cloned();
        if let Some(account) = &mut before {
            account.settle(world.clock, &world.salt);
        }

        let (printed, status) = self.run_with_status(line);
        assert_eq!(status, SERVICE_ERROR_STATUS, "{line}\n{printed}");
        assert_eq!(
            self.0.lab.world().account(),
            before.as_ref(),
            "{line} changed the account"
        );

        let (_, after_parenthesis) = printed.split_once('(').unwrap();
        let (exception, rest) = after_parenthesis.split_once(')').unwrap();
        let (_, message) = rest.split_once("operation: ").unwrap();
        format!("{exception}: {}", message.trim_end())
    }

    /// Evaluates a JMESPath query, such as `State`, against the current cluster's description.
    #[track_caller]
    pub fn query_cluster(&mut self, query: &str) -> String {
        let describe =
            "aws cloudhsmv2 describe-clusters --filters clusterIds={cluster} --output text";
        self.ok(&format!("{describe} --query \"Clusters[0].{query}\""))
            .trim_end()
            .to_owned()
    }

    /// Polls the current cluster until `query` returns `expected`.
    #[track_caller]
    pub fn wait_for(&mut self, query: &str, expected: &str) {
        for _ in 0..MAX_POLLS {
            if self.query_cluster(query) == expected {
                return;
            }
        }
        panic!("{query} is {}", self.query_cluster(query));
    }

    pub fn read_file(&self, name: &str) -> Vec<u8> {
        crate::read_instance_file(self.0.lab.world(), &format!("/home/ec2-user/{name}"))
            .unwrap_or_else(|_| panic!("couldn't read {name}"))
    }

    /// Writes a file in the home directory by running `printf` in the shell.
    pub fn write_file(&mut self, name: &str, text: &str) {
        self.ok(&format!(
            "printf '%b' '{}' > {name}",
            text.replace('\r', "\\r").replace('\n', "\\n")
        ));
        assert_eq!(self.read_file(name), text.as_bytes());
    }

    /// Creates a cluster and waits until it's `UNINITIALIZED`.
    pub fn with_cluster(mut self) -> Self {
        let hsm_type = if self.0.lab.start().preset == Preset::EmptyAccount2023 {
            "hsm1.medium"
        } else {
            "hsm2m.medium --mode FIPS"
        };
        self.ok(&format!(
            "aws cloudhsmv2 create-cluster --hsm-type {hsm_type} --subnet-ids {SUBNETS}"
        ));
        self.wait_for("State", "UNINITIALIZED");
        self
    }

    /// Creates a cluster and its first HSM, then saves the CSR as `cluster.csr`.
    pub fn with_csr(self) -> Self {
        let mut shell = self.with_cluster();
        shell.ok("aws cloudhsmv2 create-hsm --cluster-id {cluster} --availability-zone us-west-2a");
        shell.wait_for("Hsms[0].State", "ACTIVE");
        shell.ok("aws cloudhsmv2 describe-clusters --output text \
             --query Clusters[].Certificates.ClusterCsr >cluster.csr");
        shell
    }

    /// Creates and initializes a cluster, then waits until it's `INITIALIZED`.
    pub fn initialized(self) -> Self {
        let mut shell = self.with_csr();
        shell.ok(CREATE_CA_AND_SIGN);
        shell.ok(INITIALIZE);
        shell.wait_for("State", "INITIALIZED");
        shell
    }

    /// Follows the lesson `the-whole-road` without its third zone, which leaves an active cluster
    /// with two HSMs, as in the reference.
    pub fn active() -> Self {
        let mut terminal = Terminal::lesson("the-whole-road");
        // The AWS CLI omits a timestamp's fractional seconds when they're zero. Offset the clock so
        // that timestamps have a fraction, as real ones do.
        terminal.play(&["sleep 0.069"]);
        for step in terminal.lab.lesson().unwrap().steps.clone() {
            for line in step
                .solution
                .iter()
                .take_while(|line| !line.ends_with("us-west-2c"))
            {
                terminal.play(&[line.replace(" subnet-6f950334", "")]);
            }
        }

        let mut shell = Self(terminal);
        shell.ok("export AWS_PAGER=");
        shell
    }
}

/// Returns two shells, one with 2026 software versions and one with 2023 versions. Each has a new
/// cluster's CSR in `cluster.csr`.
pub fn both_eras() -> [Shell; 2] {
    [Preset::EmptyAccount, Preset::EmptyAccount2023]
        .map(|preset| Shell::new(preset, Flavour::Linux).with_csr())
}
