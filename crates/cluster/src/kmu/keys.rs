//! Commands that find, inspect, change, and delete existing keys
//! (`docs/reference/kmu.md` §6.12 to 6.18).

use dojo_base::{
    bytes::to_hex,
    diagnosis::{self, Cause, Expected},
    event::ToolEvent,
    reason::Reason,
};

use super::{
    CommandResult, Context, Kmu, PROGRAM, Replay,
    failure::Failure,
    files,
    table::{Request, parse_decimal},
    wording::{self, Wording},
};
use crate::{
    client::DaemonError,
    hsm::{Hsm, HsmError, Key},
    key_text::{self, class_number, type_number},
};

/// The library function name that KMU prints in the result of a key search.
const FIND_KEY: &str = "FindKey";

/// The PKCS #11 object classes that `findKey -c` accepts: public (2), private (3), and secret (4).
const KEY_CLASSES: &[u32] = &[2, 3, 4];

/// The PKCS #11 key type numbers that `findKey -t` accepts.
const KEY_TYPES: &[u32] = &[0, 1, 3, 16, 18, 21, 31];

/// The maximum number of attributes that `getAttribute` writes when asked for all of them. The
/// page form uses the first entries in [`key_text::ATTRIBUTE_ORDER`]. The late form has no limit.
const ATTRIBUTE_COUNT: usize = 20;

/// The ID of `OBJ_ATTR_TOKEN`, the only attribute that `setAttribute` can change.
const TOKEN_ATTRIBUTE: u32 = 1;

impl Kmu {
    pub(super) fn find_keys(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> CommandResult {
        let user_ids = request
            .text("-u")
            .split_terminator(',')
            .map(parse_decimal)
            .collect::<Option<Vec<_>>>()
            .ok_or_else(|| Failure::help(request))?;
        let is_invalid = |flag, allowed: &[u32]| {
            request.has(flag)
                && request
                    .number(flag)
                    .is_none_or(|value| !allowed.contains(&value))
        };
        if is_invalid("-c", KEY_CLASSES)
            || is_invalid("-t", KEY_TYPES)
            || is_invalid("-sess", &[0, 1])
        {
            return Err(Failure::help(request).into());
        }

        let modulus = if request.has("-m") {
            Some(files::read(request.text("-m"), replay)?)
        } else {
            None
        };

        let mut client = self.client(context);
        let nodes = client
            .read_keys("findKey")
            .map_err(|error| Failure::from_error(FIND_KEY, error))?;

        let number_matches =
            |flag, number: u32| request.number(flag).is_none_or(|wanted| wanted == number);
        let text_matches =
            |flag, value: &[u8]| !request.has(flag) || request.text(flag).as_bytes() == value;
        let check_value = request.text("-kcv").to_ascii_lowercase();
        let key_matches = |hsm: &Hsm, key: &Key| {
            number_matches("-c", class_number(key.class))
                && number_matches("-t", type_number(key.material.algorithm))
                && number_matches("-sess", u32::from(!key.is_token()))
                && text_matches("-l", key.label.as_bytes())
                && text_matches("-id", &key.id.0)
                && (check_value.is_empty()
                    || check_value.trim_start_matches("0x") == to_hex(&key.material.check_value.0))
                && modulus.is_none_or(|file| has_modulus(file, key))
                && user_ids.iter().all(|id| {
                    hsm.user_by_id(*id)
                        .is_some_and(|user| key.is_usable_by(user))
                })
        };
        let handles = client.key_handles(key_matches);

        if let Some(file) = modulus
            && handles.is_empty()
        {
            context
                .console
                .explain(explain_modulus(request.text("-m"), file));
        }
        context.console.report(ToolEvent::KeysListed {
            program: PROGRAM,
            verbose: false,
        });
        Ok(wording::key_list(context.wording, &handles, &nodes))
    }

    pub(super) fn find_single_key(
        &mut self,
        request: &Request,
        _: &mut Replay,
        context: &mut Context,
    ) -> CommandResult {
        let handle = request.required_number("-k")?;
        let function = match context.wording {
            Wording::Page => FIND_KEY,
            Wording::Late => "FindSingleKey",
        };
        let failed = |error| Failure::from_error(function, error);

        let mut client = self.client(context);
        client.read_keys("findKey").map_err(failed)?;
        let nodes = client.check_key_everywhere(handle).map_err(failed)?;
        Ok(wording::success(context.wording, function, &nodes))
    }

    pub(super) fn key_info(
        &mut self,
        request: &Request,
        _: &mut Replay,
        context: &mut Context,
    ) -> CommandResult {
        const FUNCTION: &str = "GetKey";
        let form = context.wording;
        let handle = request.required_number("-k")?;
        let failed = |error| Failure::from_error(FUNCTION, error);

        let mut client = self.client(context);
        client.read_keys("getKeyInfo").map_err(failed)?;
        let (hsm, key) = client.key(handle).map_err(failed)?;

        // The quorum can't be met if it exceeds the number of possible approvers: the owner plus
        // the users that the key is shared with.
        let is_unusable = key.quorum.usage as usize > key.shared_with.len() + 1;
        let warning = if is_unusable {
            "         This key is unusable as M > N. Better delete this.\n"
        } else {
            ""
        };
        Ok(format!(
            "{}\n{}{warning}",
            wording::succeeded(FUNCTION),
            wording::key_info(form, key, hsm)
        ))
    }

    pub(super) fn get_attribute(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> CommandResult {
        const FUNCTION: &str = "GetAttribute";
        let handle = request.required_number("-o")?;
        let attribute = request.required_number("-a")?;
        let path = request.text("-out");
        let all: &[u32] = match context.wording {
            Wording::Page => &key_text::ATTRIBUTE_ORDER[..ATTRIBUTE_COUNT],
            Wording::Late => &key_text::ATTRIBUTE_ORDER,
        };
        let failed = |error| Failure::from_error(FUNCTION, error);

        let mut client = self.client(context);
        if replay.is_caught_up() {
            client.read_keys("getAttribute").map_err(failed)?;
        }
        let (_, key) = client.key(handle).map_err(failed)?;
        let wants_all = attribute == key_text::ALL_ATTRIBUTES;
        let values = if wants_all {
            key_text::attribute_values(key, all)
        } else {
            key_text::attribute_values(key, &[attribute])
        };
        if values.is_empty() {
            return Err(failed(DaemonError::Rejected(HsmError::BadAttribute)).into());
        }

        files::write(path, wording::attribute_file(&values).into_bytes(), replay)?;
        Ok(
            wording::attributes_dumped(context.wording, wants_all.then_some(values.len()), path)
                + &wording::succeeded(FUNCTION),
        )
    }

    /// Runs `setAttribute`, which in KMU can only turn a session key into a token key.
    pub(super) fn set_attribute(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> CommandResult {
        const FUNCTION: &str = "SetAttribute";
        let handle = request.required_number("-o")?;
        let failed = |error| Failure::from_error(FUNCTION, error);
        let bad_attribute = || failed(DaemonError::Rejected(HsmError::BadAttribute));

        self.client(context).require_login().map_err(failed)?;
        if request.required_number("-a")? != TOKEN_ATTRIBUTE {
            let failure = bad_attribute();
            let text = wording::NOT_MODIFIABLE.to_owned() + &failure.text(context.wording);
            return Err(Failure::new(failure.reason, text).into());
        }

        if replay.is_caught_up() {
            context.console.print(wording::BOOLEAN_ATTRIBUTE);
        }
        match parse_decimal(replay.line(wording::ENTER_BOOLEAN)?.trim()) {
            None => {
                return Err(Failure::new(Reason::Usage, wording::INVALID_NUMBER.to_owned()).into());
            }
            Some(1) => {}
            Some(_) => return Err(bad_attribute().into()),
        }

        let nodes = self.client(context).persist_key(handle).map_err(failed)?;
        Ok(wording::success(context.wording, FUNCTION, &nodes))
    }

    pub(super) fn delete_key(
        &mut self,
        request: &Request,
        _: &mut Replay,
        context: &mut Context,
    ) -> CommandResult {
        const FUNCTION: &str = "DeleteKey";
        let handle = request.required_number("-k")?;

        let mut client = self.client(context);
        client
            .read_keys("")
            .map_err(|error| Failure::from_error(FUNCTION, error))?;
        let nodes = client.delete_key(handle).map_err(|error| match error {
            // Convert to `Failed` with no per-HSM results so that the output includes an empty
            // cluster status section.
            DaemonError::Rejected(error) => {
                Failure::from_error(FUNCTION, DaemonError::Failed(error, Vec::new()))
            }
            DaemonError::Failed(error, nodes) if context.wording == Wording::Late => {
                Failure::new(error.reason(), wording::late_delete_failure(&nodes))
            }
            // KMU looks the key up first, so a missing key is reported as a failed search.
            _ => Failure::from_error(FIND_KEY, error),
        })?;
        Ok(wording::success(context.wording, FUNCTION, &nodes))
    }
}

/// Explains why the file passed to `findKey -m` can't match any key. Returns `None` if the file
/// could contain a modulus.
fn explain_modulus(path: &str, file: &[u8]) -> Option<String> {
    match diagnosis::diagnose(file, Expected::PublicKey).map(|diagnosis| diagnosis.cause) {
        Some(Cause::NotPem) => None,
        Some(Cause::Empty | Cause::Utf16) => diagnosis::explain(path, file, Expected::Text),
        _ => Some(format!(
            "{path} is a key or certificate file, but the -m option expects a file that contains \
             only an RSA modulus. The modulus must be in the format written by the getAttribute \
             command."
        )),
    }
}

/// Returns `true` if `file` contains the key's modulus, either as raw bytes or in the hex format
/// that `getAttribute` writes.
fn has_modulus(file: &[u8], key: &Key) -> bool {
    let modulus = &key.material.public_value.0;
    let digits: String = String::from_utf8_lossy(file).split_whitespace().collect();
    !modulus.is_empty() && (file == modulus || digits.contains(&to_hex(modulus)))
}
