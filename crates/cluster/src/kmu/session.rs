//! `loginHSM`, `logoutHSM`, and the commands that work without a login
//! (`docs/reference/kmu.md` §6.3 to 6.6).

use dojo_base::event::ToolEvent;

use super::{
    CommandResult, Context, Kmu, PROGRAM, Replay,
    failure::Failure,
    table::Request,
    wording::{self, Wording},
};
use crate::{
    client::{DaemonClient, DaemonError, login_clue},
    hsm::HsmError,
    hsm_text::{hardware_lines, parse_user_type},
};

impl Kmu {
    pub(super) fn client<'a>(&'a mut self, context: &'a mut Context) -> DaemonClient<'a> {
        let network = context.network.reborrow();
        let single = self.single_command.is_some();
        DaemonClient::new(
            &mut self.connections,
            &mut self.credentials,
            network,
            context.console,
            PROGRAM,
            single,
        )
    }

    pub(super) fn refresh_connections(&mut self, context: &mut Context) {
        let daemon = context.daemon;
        self.client(context).refresh(daemon);
    }

    pub(super) fn log_in(
        &mut self,
        request: &Request,
        _: &mut Replay,
        context: &mut Context,
    ) -> CommandResult {
        const FUNCTION: &str = "LoginHSM";
        let usage_error = || Failure::usage("Invalid user type specified.", request);
        let user_type = parse_user_type(request.text("-u")).ok_or_else(usage_error)?;
        let password = request.password.as_ref().ok_or_else(usage_error)?;

        let mut attempts = self.login_attempts;
        let result =
            self.client(context)
                .log_in(user_type, request.text("-s"), password, &mut attempts);
        self.login_attempts = attempts;

        let result = result.map_err(|error| match (context.wording, error) {
            (Wording::Late, DaemonError::Rejected(error @ HsmError::LoginFailure)) => {
                Failure::new(error.reason(), wording::late_login_failure())
            }
            (_, error @ DaemonError::NotConnected) => Failure::from_error(FUNCTION, error),
            (form, error) => Failure::from_error(FUNCTION, error).in_session_style(form),
        });
        let nodes = result.map_err(|mut failure| {
            let cluster = context.network.cluster();
            failure.clue = Some(Box::new(login_clue(
                user_type,
                request.text("-s"),
                password,
                cluster,
            )));
            failure
        })?;
        Ok(wording::session_success(context.wording, FUNCTION, &nodes))
    }

    pub(super) fn log_out(
        &mut self,
        _: &Request,
        _: &mut Replay,
        context: &mut Context,
    ) -> CommandResult {
        const FUNCTION: &str = "LogoutHSM";
        let nodes = self.client(context).log_out().map_err(|error| {
            Failure::from_error(FUNCTION, error).in_session_style(context.wording)
        })?;
        Ok(wording::session_success(context.wording, FUNCTION, &nodes))
    }

    pub(super) fn list_users(
        &mut self,
        request: &Request,
        _: &mut Replay,
        context: &mut Context,
    ) -> CommandResult {
        let form = context.wording;
        let mut client = self.client(context);
        let (hsm, address) = client
            .read_first_hsm(&request.command)
            .map_err(|error| Failure::from_error("ListUsers", error))?;
        let text = wording::users(form, hsm);
        let event = ToolEvent::UsersListed {
            program: PROGRAM,
            address: address.to_owned(),
        };
        context.console.report(event);
        Ok(text)
    }

    pub(super) fn hsm_info(
        &mut self,
        request: &Request,
        _: &mut Replay,
        context: &mut Context,
    ) -> CommandResult {
        let mut client = self.client(context);
        let (hsm, _) = client
            .read_first_hsm(&request.command)
            .map_err(|error| Failure::from_error("GetHSMInfo", error))?;
        let text = wording::hardware(&hardware_lines(hsm.serial_number()));
        context.console.report(ToolEvent::HsmInfoShown);
        Ok(text)
    }
}
