//! A shell in a lab with an account, and the stretches of the road from an empty one.

use hsm_dojo::{
    host::{Flavour, Preset},
    lab::Start,
};

use crate::support::{self, Terminal};

/// The subnets of the reference, in the zones a and b.
pub const SUBNETS: &str = "subnet-fd54af9b subnet-49a1bc00";

/// Makes a CA, and signs `cluster.csr` with it.
pub const SIGN: &str = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3652 -subj /CN=Ours \
    -keyout ca.key -out ca.crt && openssl x509 -req -days 3652 -in cluster.csr -CA ca.crt -CAkey ca.key \
    -CAcreateserial -out cluster.crt";

/// Hands both certificates to the service.
pub const INITIALIZE: &str = "aws cloudhsmv2 initialize-cluster --cluster-id {cluster} --signed-cert file://cluster.crt --trust-anchor file://ca.crt";

/// The shell of a client instance. Nothing in it is paged.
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

    /// The empty account of today, from Linux.
    pub fn empty() -> Self {
        Self::new(Preset::EmptyAccount, Flavour::Linux)
    }

    /// Types a line, and returns what is printed up to the next prompt.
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

    /// The same, with the exit status.
    pub fn answer(&mut self, line: &str) -> (String, i32) {
        let printed = self.run(line);
        let status = self.run(if self.0.lab.start().flavour == Flavour::Linux {
            "echo $?"
        } else {
            "echo %ERRORLEVEL%"
        });
        (
            printed,
            status
                .trim()
                .parse()
                .unwrap_or_else(|_| panic!("{line} has not ended: {status}")),
        )
    }

    /// The same for a line that must succeed.
    #[track_caller]
    pub fn ok(&mut self, line: &str) -> String {
        let (printed, status) = self.answer(line);
        assert_eq!(status, 0, "{line}\n{printed}{:?}", self.0.notices.last());
        printed
    }

    /// Types a call that the service must refuse, and returns its class and its text.
    #[track_caller]
    pub fn refused(&mut self, line: &str) -> String {
        // Every request first brings the account up to date, even one that's then rejected.
        let world = self.0.lab.world();
        let mut before = world.account().cloned();
        before
            .iter_mut()
            .for_each(|account| account.settle(world.clock, &world.salt));
        let (printed, status) = self.answer(line);
        assert_eq!(status, 254, "{line}\n{printed}");
        assert!(
            self.0.lab.world().account() == before.as_ref(),
            "{line} has changed the account"
        );
        let (class, rest) = printed
            .split_once('(')
            .and_then(|(_, rest)| rest.split_once(')'))
            .unwrap();
        format!(
            "{class}: {}",
            rest.split_once("operation: ").unwrap().1.trim_end()
        )
    }

    /// Returns the answer to a query about the current cluster, as text.
    #[track_caller]
    pub fn ask(&mut self, query: &str) -> String {
        let describe =
            "aws cloudhsmv2 describe-clusters --filters clusterIds={cluster} --output text";
        self.ok(&format!("{describe} --query \"Clusters[0].{query}\""))
            .trim_end()
            .to_owned()
    }

    /// Asks until the answer is this one.
    #[track_caller]
    pub fn wait(&mut self, query: &str, wanted: &str) {
        assert!(
            (0..8).any(|_| self.ask(query) == wanted),
            "{query} is {}",
            self.ask(query)
        );
    }

    /// Returns a file of the home folder.
    pub fn file(&self, name: &str) -> Vec<u8> {
        support::file(self.0.lab.world(), &format!("/home/ec2-user/{name}"))
            .unwrap_or_else(|_| panic!("no {name}"))
    }

    /// Puts a file into the home folder, as a learner pastes it.
    pub fn put(&mut self, name: &str, text: &str) {
        self.ok(&format!(
            "printf '%b' '{}' > {name}",
            text.replace('\r', "\\r").replace('\n', "\\n")
        ));
        assert_eq!(self.file(name), text.as_bytes());
    }

    /// Creates a cluster, and waits for it.
    pub fn with_cluster(mut self) -> Self {
        let is_old = self.0.lab.start().preset == Preset::EmptyAccount2023;
        let kind = if is_old {
            "hsm1.medium"
        } else {
            "hsm2m.medium --mode FIPS"
        };
        self.ok(&format!(
            "aws cloudhsmv2 create-cluster --hsm-type {kind} --subnet-ids {SUBNETS}"
        ));
        self.wait("State", "UNINITIALIZED");
        self
    }

    /// Goes on to the first HSM, and saves its request as `cluster.csr`.
    pub fn with_request(self) -> Self {
        let mut shell = self.with_cluster();
        shell.ok("aws cloudhsmv2 create-hsm --cluster-id {cluster} --availability-zone us-west-2a");
        shell.wait("Hsms[0].State", "ACTIVE");
        shell.ok(
            "aws cloudhsmv2 describe-clusters --output text --query Clusters[].Certificates.ClusterCsr >cluster.csr",
        );
        shell
    }

    /// Goes on to INITIALIZED.
    pub fn initialized(self) -> Self {
        let mut shell = self.with_request();
        shell.ok(SIGN);
        shell.ok(INITIALIZE);
        shell.wait("State", "INITIALIZED");
        shell
    }

    /// The end of `the-whole-road`: an active cluster with two HSMs.
    pub fn active() -> Self {
        let mut terminal = Terminal::lesson("the-whole-road");
        // A time of whole seconds is printed without a fraction.
        terminal.play(&["sleep 0.069"]);
        for step in terminal.lab.lesson().unwrap().steps.clone() {
            terminal.attempt(&step.solution);
        }
        let mut shell = Self(terminal);
        shell.ok("export AWS_PAGER=");
        shell
    }
}
