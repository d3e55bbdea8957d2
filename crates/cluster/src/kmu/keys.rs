//! The commands about keys that exist (`docs/reference/kmu.md` 6.12 to 6.18).

use dojo_base::{
    bytes::to_hex,
    diagnosis::{self, Cause, Expected},
    event::ToolEvent,
};

use super::{
    Answer, Context, Kmu, PROGRAM, Replay,
    table::{Request, decimal},
    wording::{self, Failure},
};
use crate::{
    client::DaemonError,
    hsm::{Hsm, HsmError, Key},
    inferred::{self, fill},
    key_text::{self, class_number, type_number},
};

const FIND: &str = "FindKey";

/// The attributes that `getAttribute` has.
const ATTRIBUTES: usize = 20;

/// Returns the handle after a flag.
fn handle(request: &Request, flag: &str) -> Result<u32, Failure> {
    request.number(flag).ok_or_else(|| Failure {
        reason: "usage",
        text: request.help(),
    })
}

impl Kmu {
    pub(super) fn find_keys(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Answer {
        let users: Option<Vec<_>> = request
            .text("-u")
            .split_terminator(',')
            .map(decimal)
            .collect();
        let is_wrong = |flag, known: &[u32]| {
            request.has(flag) && request.number(flag).is_none_or(|it| !known.contains(&it))
        };
        let are_wrong = is_wrong("-c", &[2, 3, 4])
            || is_wrong("-t", &[0, 1, 3, 16, 18, 21, 31])
            || is_wrong("-sess", &[0, 1]);
        let users = users.filter(|_| !are_wrong).ok_or_else(|| Failure {
            reason: "usage",
            text: request.help(),
        })?;
        let modulus = match request.has("-m") {
            true => Some(
                replay
                    .read(request.text("-m"))?
                    .ok_or_else(|| unopened("file-read", request.text("-m")))?,
            ),
            false => None,
        };
        let mut client = self.client(context);
        let nodes = client
            .read_keys("findKey")
            .map_err(|error| Failure::of(FIND, error))?;
        let is = |flag, number: u32| request.number(flag).is_none_or(|wanted| wanted == number);
        let has = |flag, value: &[u8]| !request.has(flag) || request.text(flag).as_bytes() == value;
        let check = request.text("-kcv").to_ascii_lowercase();
        let fits = |hsm: &Hsm, key: &Key| {
            is("-c", class_number(key.class))
                && is("-t", type_number(key.material.algorithm))
                && is("-sess", u32::from(!key.is_token()))
                && has("-l", key.label.as_bytes())
                && has("-id", &key.id.0)
                && (check.is_empty()
                    || check.trim_start_matches("0x") == to_hex(&key.material.check.0))
                && modulus.is_none_or(|file| has_modulus(file, key))
                && users
                    .iter()
                    .all(|id| hsm.user_by_id(*id).is_some_and(|user| key.serves(user)))
        };
        let handles = client.key_handles(fits);
        if let Some(file) = modulus.filter(|_| handles.is_empty()) {
            context
                .console
                .explain(explain_modulus(request.text("-m"), file));
        }
        context.console.report(ToolEvent::KeysListed {
            program: PROGRAM,
            verbose: false,
        });
        Ok(wording::found(&handles, &nodes))
    }

    pub(super) fn find_key(
        &mut self,
        request: &Request,
        _: &mut Replay,
        context: &mut Context,
    ) -> Answer {
        let key = handle(request, "-k")?;
        let failed = |error| Failure::of(FIND, error);
        let mut client = self.client(context);
        client.read_keys("findKey").map_err(failed)?;
        let nodes = client.check_key_everywhere(key).map_err(failed)?;
        Ok(wording::done(FIND, &nodes))
    }

    pub(super) fn key_info(
        &mut self,
        request: &Request,
        _: &mut Replay,
        context: &mut Context,
    ) -> Answer {
        const FUNCTION: &str = "GetKey";
        let key = handle(request, "-k")?;
        let failed = |error| Failure::of(FUNCTION, error);
        let mut client = self.client(context);
        client.read_keys("getKeyInfo").map_err(failed)?;
        let (hsm, key) = client.key(key).map_err(failed)?;
        let is_unusable = key.quorum.usage as usize > key.shared.len() + 1;
        let warning = if is_unusable {
            "         This key is unusable as M > N. Better delete this.\n"
        } else {
            ""
        };
        Ok(format!(
            "{}\n{}{warning}",
            wording::result(FUNCTION, Ok(())),
            key_text::users_of(key, hsm)
        ))
    }

    pub(super) fn get_attribute(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Answer {
        const FUNCTION: &str = "GetAttribute";
        let (key, asked, path) = (
            handle(request, "-o")?,
            [handle(request, "-a")?],
            request.text("-out"),
        );
        let failed = |error| Failure::of(FUNCTION, error);
        let mut client = self.client(context);
        if replay.is_caught_up() {
            client.read_keys("getAttribute").map_err(failed)?;
        }
        let are_all = asked == [key_text::ALL];
        let numbers = if are_all {
            &key_text::ORDER[..ATTRIBUTES]
        } else {
            &asked
        };
        let values = key_text::values(client.key(key).map_err(failed)?.1, numbers);
        if values.is_empty() {
            return Err(failed(DaemonError::Rejected(HsmError::BadAttribute)).into());
        }
        if !replay.write(path, wording::attribute_file(&values).into_bytes())? {
            return Err(unopened("file-write", path).into());
        }
        Ok(wording::dumped(are_all.then_some(values.len()), path)
            + &wording::result(FUNCTION, Ok(())))
    }

    /// Makes a session key a token key.
    pub(super) fn set_attribute(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Answer {
        const FUNCTION: &str = "SetAttribute";
        let key = handle(request, "-o")?;
        let failed = |error| Failure::of(FUNCTION, error);
        let unfit = || failed(DaemonError::Rejected(HsmError::BadAttribute));
        self.client(context).require_login().map_err(failed)?;
        if handle(request, "-a")? != 1 {
            let failure = unfit();
            return Err(Failure {
                text: format!("{}{}", wording::NOT_MODIFIABLE, failure.text),
                ..failure
            }
            .into());
        }
        if replay.is_caught_up() {
            context.console.print(wording::BOOLEAN);
        }
        match decimal(replay.line(wording::ENTER_BOOLEAN)?.trim()) {
            None => {
                return Err(Failure {
                    reason: "usage",
                    text: wording::NO_NUMBER.to_owned(),
                }
                .into());
            }
            Some(1) => {}
            Some(_) => return Err(unfit().into()),
        }
        let nodes = self.client(context).persist_key(key).map_err(failed)?;
        Ok(wording::done(FUNCTION, &nodes))
    }

    pub(super) fn delete_key(
        &mut self,
        request: &Request,
        _: &mut Replay,
        context: &mut Context,
    ) -> Answer {
        const FUNCTION: &str = "DeleteKey";
        let key = handle(request, "-k")?;
        let mut client = self.client(context);
        client
            .read_keys("")
            .map_err(|error| Failure::of(FUNCTION, error))?;
        let nodes = client.delete_key(key).map_err(|error| match error {
            // KMU prints the cluster status heading with nothing under it.
            DaemonError::Rejected(error) => {
                Failure::of(FUNCTION, DaemonError::Failed(error, Vec::new()))
            }
            // KMU looks the key up first, so a missing key is reported as a failed search.
            _ => Failure::of(FIND, error),
        })?;
        Ok(wording::done(FUNCTION, &nodes))
    }
}

fn unopened(reason: &'static str, path: &str) -> Failure {
    Failure {
        reason,
        text: format!("\n{}\n", fill(inferred::FILE_NOT_OPENED, &[("path", path)])),
    }
}

/// Explains why the file passed to `findKey -m` can't match any key.
fn explain_modulus(path: &str, file: &[u8]) -> Option<String> {
    match diagnosis::diagnose(file, Expected::PublicKey).map(|diagnosis| diagnosis.cause) {
        Some(Cause::NotPem) => None,
        Some(Cause::Empty | Cause::Utf16) => diagnosis::explain(path, file, Expected::Text),
        _ => Some(format!(
            "{path} is a key or certificate file, but the -m option expects a file that contains only an RSA modulus. \
             The modulus must be in the format written by the getAttribute command."
        )),
    }
}

/// Returns true if a file has the modulus of a key: as bytes, or as `getAttribute` writes it.
fn has_modulus(file: &[u8], key: &Key) -> bool {
    let (modulus, digits) = (
        &key.material.number.0,
        String::from_utf8_lossy(file)
            .split_whitespace()
            .collect::<String>(),
    );
    !modulus.is_empty() && (file == modulus || digits.contains(&to_hex(modulus)))
}
