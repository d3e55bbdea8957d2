//! The commands that manage an existing key: `key delete`, `share`, `unshare`, `set-attribute`, and
//! `generate-file` (`docs/reference/cloudhsm-cli-keys.md` §4.7 to 4.10).

use dojo_base::{
    crypto::keys::{Algorithm, KeyFile, Task, TaskOutput},
    event::{Clue, HsmChange},
    reason::Reason,
};

use super::{attributes::Setting, run_task};
use crate::{
    client::{ClientError, key_change_event},
    cloudhsm_cli::{
        CloudhsmCli, Context, Role,
        replay::{self, Replay, Stop},
        reply::{CommandError, message},
        request::Request,
    },
    hsm::{Change, Class, Flag, HsmError, HsmType},
    inferred,
};

impl CloudhsmCli {
    pub(in crate::cloudhsm_cli) fn delete_key(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let found = self.select_key(request, "filter", replay, context)?;
        self.client(context).delete_key(&found)?;
        Ok(message("Key deleted successfully"))
    }

    pub(in crate::cloudhsm_cli) fn share_key(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        self.set_shared(true, request, replay, context)
    }

    pub(in crate::cloudhsm_cli) fn unshare_key(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        self.set_shared(false, request, replay, context)
    }

    /// Runs `key share` or `key unshare`. If an earlier attempt reached only some HSMs, rerunning
    /// the command updates the rest.
    fn set_shared(
        &mut self,
        share: bool,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let found = self.select_key(request, "filter", replay, context)?;
        if request.role != Some(Role::CryptoUser) {
            return Err(
                CommandError::new(Reason::ShareWithAdmin, inferred::CLI_SHARE_WITH_ADMIN).into(),
            );
        }

        let approvals = self.key_approvals(request, "approval", replay, context)?;
        self.client(context)
            .set_shared(&found, &request.username, share, approvals.as_ref())?;
        Ok(message(if share {
            "Key shared successfully"
        } else {
            "Key unshared successfully"
        }))
    }

    pub(in crate::cloudhsm_cli) fn set_attribute(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let name = request.option("name").unwrap_or_default();
        let value = request.list("value").join(" ");
        let setting = Setting::new(name, &value)
            .map_err(|message| CommandError::new(HsmError::BadAttribute.reason(), message))?;
        let found = self.select_key(request, "filter", replay, context)?;

        let key = found.key();
        let mut change = setting.change();
        // An RSA key's `derive` attribute is read-only on hsm1.medium. That restriction is
        // documented only for CloudHSM CLI, so it's enforced here rather than in the HSM model
        // that all tools share (`docs/reference/cloudhsm-cli-keys.md` §9).
        let is_hsm1_rsa = self.connections.hsm_type(context.network.cluster()) == HsmType::Hsm1
            && key.material.algorithm == Algorithm::Rsa;
        if matches!(change, Change::Flag(Flag::Derive, _)) && is_hsm1_rsa {
            change = Change::ReadOnly;
        }
        let convert = |error: ClientError| {
            let error = CommandError::from(error);
            let needs_admin = error.id == Reason::NotPermitted
                && matches!(change, Change::Flag(Flag::Trusted, _));
            error.with_clue(needs_admin.then_some(Clue::Underlying(Reason::TrustedNeedsAdmin)))
        };
        self.client(context)
            .check_change(&found, &change)
            .map_err(convert)?;

        let approvals = self.key_approvals(request, "approval", replay, context)?;
        self.client(context)
            .change_key(&found, &change, approvals.as_ref())
            .map_err(|error| match error {
                ClientError::KeyOperation(error @ HsmError::AttributeReadOnly) => {
                    CommandError::new(error.reason(), setting.not_allowed_message())
                }
                other => convert(other),
            })?;
        Ok(message("Attribute set successfully"))
    }

    pub(in crate::cloudhsm_cli) fn generate_file(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let found = self.select_key(request, "filter", replay, context)?;
        let key = found.key();

        let wrong_encoding =
            || CommandError::new(Reason::OtherEncoding, inferred::CLI_WRONG_ENCODING).into();
        let form = match (request.option("encoding"), key.class) {
            (Some("pem"), Class::Public) => KeyFile::Public,
            (Some("reference-pem"), Class::Private) => KeyFile::Reference(key.handle),
            (Some("cloudhsm-reference-pem"), Class::Private) => {
                KeyFile::CloudHsmReference(key.handle)
            }
            _ => return Err(wrong_encoding()),
        };
        let task = Task::Write(key.material.to_public(), form);
        let TaskOutput::Data(file) = run_task(&task, replay)? else {
            return Err(wrong_encoding());
        };

        let path = request.option("path").unwrap_or_default();
        replay::write_file(replay, path, file.0)?;

        let origin = self.client(context).origin(found.servers()[0]);
        context
            .console
            .report(key_change_event(HsmChange::KeySaved, key, &origin));
        Ok(message("Successfully generated key file"))
    }
}
