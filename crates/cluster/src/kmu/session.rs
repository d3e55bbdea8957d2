//! The sessions behind the daemon, the login, and the commands that need none (`docs/reference/kmu.md` 2 and 6.3 to
//! 6.6).

use dojo_base::event::ToolEvent;

use super::{
    Answer, Context, Daemon, Kmu, PROGRAM, Replay,
    table::Request,
    wording::{self, Failure, Node, Status},
};
use crate::{
    client::{Answered, ClientOptions, ClusterClient, Connections, SDK_PORT, Server},
    hsm::{Closing, Hsm, HsmError, Operation, SessionHandle, UserType},
    hsm_text::{hardware_lines, parse_user_type},
    secret::Secret,
};

impl Kmu {
    /// Follows the daemon: it has a session on each HSM that answers, and none once it is stopped.
    pub(super) fn connect(&mut self, context: &mut Context) {
        let network = &mut context.network;
        if context.daemon == Daemon::Stopped {
            self.login = None;
            return self.connections.close(Closing::Lost, network);
        }
        let server = |address: &String| {
            let known = self
                .servers()
                .iter()
                .find(|server| server.hostname == *address && server.is_connected(network.cluster));
            known.cloned().unwrap_or_else(|| Server::new(address.clone(), address.clone(), SDK_PORT, String::new()))
        };
        let mut nodes: Vec<_> = network.cluster.nodes().iter().collect();
        nodes.sort_by_key(|node| node.hsm().node_id());
        self.connections = Connections::new(nodes.into_iter().map(|node| server(&node.eni_ip)).collect());
        let (connected, anchor) = (self.connections.connected(), network.cluster.trust_anchor().to_owned());
        if connected.is_empty() && context.daemon == Daemon::Lost {
            return;
        }
        for index in (0..self.connections.len()).filter(|index| !connected.contains(index)) {
            if self.connections.open(index, SDK_PORT, network).is_ok()
                && self.connections.encrypt(index, Some(anchor.as_bytes()), network).is_ok()
                && let Some((name, password)) = &self.login
            {
                // A failure shows in the line of this HSM at the next command.
                _ = self.connections.perform(index, &login(UserType::Cu, name, password), network);
            }
        }
    }

    pub(super) fn device<'c>(&self, index: usize, context: &'c Context) -> Result<(&'c Hsm, SessionHandle), HsmError> {
        self.servers()[index].device(context.network.cluster)
    }

    pub(super) fn client<'a>(&'a mut self, context: &'a mut Context) -> ClusterClient<'a> {
        ClusterClient {
            connections: &mut self.connections,
            network: context.network.reborrow(),
            // Client SDK 3 has neither check.
            options: ClientOptions { skips_availability: true, takes_weak_hashes: true },
            program: PROGRAM,
            single: self.single.is_some(),
            console: context.console,
        }
    }

    /// Returns the lines of a cluster block for these answers.
    pub(super) fn nodes(&self, answers: &Answered, context: &Context) -> Vec<Node> {
        let node = |(index, answer): &(usize, Result<(), HsmError>)| {
            let hsm = context.network.cluster.at(&self.servers()[*index].hostname)?;
            Some((hsm.node_id(), self.status(*answer)))
        };
        let mut nodes: Vec<_> = answers.iter().filter_map(node).collect();
        nodes.sort_by_key(|(id, _)| *id);
        nodes
    }

    /// Returns the code of an answer. Where the user could not log in, every command fails as the login has.
    pub(super) fn status(&self, answer: Result<(), HsmError>) -> Status {
        match answer {
            Err(HsmError::NotLoggedIn) if self.login.is_some() => Err(HsmError::LoginFailure),
            other => other,
        }
    }

    /// Asks all HSMs for a command that reads. Returns the answer of each.
    pub(super) fn read_all(
        &mut self,
        function: &str,
        command: &str,
        context: &mut Context,
    ) -> Result<Answered, Failure> {
        let all = 0..self.connections.len();
        let answers: Answered =
            all.map(|index| (index, self.connections.read(index, command, &mut context.network).map(|_| ()))).collect();
        match answers.iter().find_map(|(_, answer)| answer.err().filter(|error| *error != HsmError::SessionLost)) {
            _ if self.connections.connected().is_empty() => Err(Failure::without_daemon(function)),
            Some(error) => Err(Failure::of(function, error, None)),
            None => Ok(answers),
        }
    }

    /// Performs an operation on all HSMs. Returns the answer of each.
    pub(super) fn perform_all(&mut self, operation: &Operation, context: &mut Context) -> Answered {
        let all: Vec<_> = (0..self.connections.len()).collect();
        self.connections
            .perform_on(&all, operation, &mut context.network)
            .into_iter()
            .map(|answer| answer.map(|_| ()))
            .enumerate()
            .collect()
    }

    pub(super) fn log_in(&mut self, request: &Request, _: &mut Replay, context: &mut Context) -> Answer {
        const FUNCTION: &str = "LoginHSM";
        let (Some(user_type), Some(password)) = (parse_user_type(request.text("-u")), &request.password) else {
            return Err(Failure::usage("Invalid user type specified.", request).into());
        };
        let (name, mut servers) = (request.text("-s"), self.connections.connected());
        let operation = login(user_type, name, password);
        let could = |index: &usize| {
            let device = self.device(*index, context);
            device.is_ok_and(|(hsm, _)| hsm.user(user_type, name).is_some_and(|user| !hsm.is_locked(user)))
        };
        servers.retain(|index| context.network.cluster.answers(&self.servers()[*index].hostname));
        if servers.iter().any(could) {
            servers.retain(could);
        }
        let first =
            *servers.get(self.logins % servers.len().max(1)).ok_or_else(|| Failure::without_daemon(FUNCTION))?;
        self.logins = self.logins.wrapping_add(1);
        let refused = |error| Failure::of(FUNCTION, error, None).unindented();
        if user_type != UserType::Cu {
            let (address, now) = (self.servers()[first].hostname.clone(), *context.network.clock);
            let (_, session) = self.device(first, context).map_err(refused)?;
            context
                .network
                .cluster
                .change_device(&address, |hsm| hsm.refuse(now, session, &operation, HsmError::UserTypeDenied));
            return Err(refused(HsmError::UserTypeDenied).into());
        }
        self.connections.perform(first, &operation, &mut context.network).map_err(refused)?;
        let mut answers = vec![(first, Ok(()))];
        for index in (0..self.connections.len()).filter(|index| *index != first) {
            // The user of an earlier login must not stay where this one fails.
            if self.servers()[index].logged_in(context.network.cluster).is_some() {
                _ = self.connections.perform(index, &Operation::Logout, &mut context.network);
            }
            answers.push((index, self.connections.perform(index, &operation, &mut context.network).map(|_| ())));
        }
        self.login = Some((name.to_owned(), password.clone()));
        Ok(wording::session_block(FUNCTION, &self.nodes(&answers, context)))
    }

    pub(super) fn log_out(&mut self, _: &Request, _: &mut Replay, context: &mut Context) -> Answer {
        const FUNCTION: &str = "LogoutHSM";
        self.require_login(FUNCTION).map_err(Failure::unindented)?;
        let answers = self.perform_all(&Operation::Logout, context);
        let text = wording::session_block(FUNCTION, &self.nodes(&answers, context));
        self.login = None;
        Ok(text)
    }

    /// Refuses without the daemon, and without a login.
    pub(super) fn require_login(&self, function: &str) -> Result<(), Failure> {
        match self.login {
            _ if self.connections.connected().is_empty() => Err(Failure::without_daemon(function)),
            None => Err(Failure::of(function, HsmError::NotLoggedIn, None)),
            Some(_) => Ok(()),
        }
    }

    /// Returns the HSM with the lowest node id among those that answer.
    fn lowest<'c>(
        &mut self,
        function: &str,
        request: &Request,
        context: &'c mut Context,
    ) -> Result<(usize, &'c Hsm), Failure> {
        self.read_all(function, &request.command, context)?;
        let found = |index: usize| Some((index, self.servers()[index].device(context.network.cluster).ok()?.0));
        self.connections.connected().into_iter().find_map(found).ok_or_else(|| Failure::without_daemon(function))
    }

    pub(super) fn list_users(&mut self, request: &Request, _: &mut Replay, context: &mut Context) -> Answer {
        let (index, hsm) = self.lowest("ListUsers", request, context)?;
        let (text, address) = (wording::users(hsm), &self.servers()[index].hostname);
        context.console.report(ToolEvent::UsersListed { program: PROGRAM, address: address.to_owned() });
        Ok(text)
    }

    pub(super) fn hsm_info(&mut self, request: &Request, _: &mut Replay, context: &mut Context) -> Answer {
        let lines = hardware_lines(self.lowest("GetHSMInfo", request, context)?.1.serial_number());
        context.console.report(ToolEvent::HsmInfoShown);
        Ok(wording::hardware(&lines))
    }
}

fn login<'a>(user_type: UserType, name: &'a str, password: &'a Secret) -> Operation<'a> {
    Operation::Login { user_type, name, password, second_factor: None }
}
