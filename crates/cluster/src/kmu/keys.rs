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
    client::{Answered, succeeded},
    hsm::{Change, Hsm, HsmError, Key, KeyOperation, Operation},
    inferred::{self, fill},
    key_text::{self, class_number, type_number},
};

const FIND: &str = "FindKey";

/// The attributes that `getAttribute` has.
const ATTRIBUTES: usize = 20;

/// Returns the handle after a flag.
fn handle(request: &Request, flag: &str) -> Result<u32, Failure> {
    request.number(flag).ok_or_else(|| Failure { reason: "usage", text: request.help() })
}

/// Returns success if any HSM has it, or else the failure that says most.
fn any(answers: &Answered) -> Result<usize, HsmError> {
    let mut errors = answers.iter().filter_map(|(_, answer)| answer.err());
    let telling = errors.clone().find(|error| ![HsmError::SessionLost, HsmError::BadObjectHandle].contains(error));
    let error = telling.or(errors.find(|error| *error != HsmError::SessionLost)).unwrap_or(HsmError::SessionLost);
    answers.iter().find(|(_, answer)| answer.is_ok()).map(|(index, _)| *index).ok_or(error)
}

impl Kmu {
    /// Asks all HSMs, after the service has done what is due.
    fn ask(&mut self, function: &str, command: &str, context: &mut Context) -> Result<Answered, Failure> {
        self.require_login(function)?;
        context.network.cluster.synchronize_keys(*context.network.clock);
        self.read_all(function, command, context)
    }

    /// Returns whether each HSM has a key that the user may use.
    fn look_up(&self, key: u32, context: &Context) -> Answered {
        let on =
            |index| self.device(index, context).and_then(|(hsm, session)| hsm.usable_key(session, key).map(|_| ()));
        let answers: Answered = (0..self.connections.len()).map(|index| (index, self.status(on(index)))).collect();
        // A session key is meant for one HSM.
        match any(&answers).map(|index| (index, self.copy(index, key, context))) {
            Ok((index, Ok((_, key)))) if !key.is_token() => vec![(index, Ok(()))],
            _ => answers,
        }
    }

    fn copy<'c>(&self, index: usize, key: u32, context: &'c Context) -> Result<(&'c Hsm, &'c Key), HsmError> {
        self.device(index, context).and_then(|(hsm, session)| Ok((hsm, &**hsm.usable_key(session, key)?)))
    }

    /// Returns the first copy of a key, with its device.
    fn first<'c>(&self, function: &str, key: u32, context: &'c Context) -> Result<(&'c Hsm, &'c Key), Failure> {
        let found = any(&self.look_up(key, context)).and_then(|index| self.copy(index, key, context));
        found.map_err(|error| Failure::of(function, error, None))
    }

    pub(super) fn find_keys(&mut self, request: &Request, replay: &mut Replay, context: &mut Context) -> Answer {
        let users: Option<Vec<_>> = request.text("-u").split_terminator(',').map(decimal).collect();
        let is_wrong =
            |flag, known: &[u32]| request.has(flag) && request.number(flag).is_none_or(|it| !known.contains(&it));
        let are_wrong =
            is_wrong("-c", &[2, 3, 4]) || is_wrong("-t", &[0, 1, 3, 16, 18, 21, 31]) || is_wrong("-sess", &[0, 1]);
        let users = users.filter(|_| !are_wrong).ok_or_else(|| Failure { reason: "usage", text: request.help() })?;
        let modulus = match request.has("-m") {
            true => Some(replay.read(request.text("-m"))?.ok_or_else(|| unopened("file-read", request.text("-m")))?),
            false => None,
        };
        let answers = self.ask(FIND, "findKey", context)?;
        let is = |flag, number: u32| request.number(flag).is_none_or(|wanted| wanted == number);
        let has = |flag, value: &[u8]| !request.has(flag) || request.text(flag).as_bytes() == value;
        let check = request.text("-kcv").to_ascii_lowercase();
        let fits = |hsm: &Hsm, key: &Key| {
            is("-c", class_number(key.class))
                && is("-t", type_number(key.material.algorithm))
                && is("-sess", u32::from(!key.is_token()))
                && has("-l", key.label.as_bytes())
                && has("-id", &key.id.0)
                && (check.is_empty() || check.trim_start_matches("0x") == to_hex(&key.material.check.0))
                && modulus.is_none_or(|file| has_modulus(file, key))
                && users.iter().all(|id| hsm.user_by_id(*id).is_some_and(|user| key.serves(user)))
        };
        let mut found = self.connections.keys(context.network.cluster);
        found.retain(|found| self.device(found.servers()[0], context).is_ok_and(|(hsm, _)| fits(hsm, found.key())));
        let handles: Vec<_> = found.iter().map(|found| found.key().handle).collect();
        if let Some(file) = modulus.filter(|_| handles.is_empty()) {
            context.console.explain(explain_modulus(request.text("-m"), file));
        }
        context.console.report(ToolEvent::KeysListed { program: PROGRAM, verbose: false });
        Ok(wording::found(&handles, &self.nodes(&answers, context)))
    }

    pub(super) fn find_key(&mut self, request: &Request, _: &mut Replay, context: &mut Context) -> Answer {
        let key = handle(request, "-k")?;
        self.ask(FIND, "findKey", context)?;
        let answers = self.look_up(key, context);
        let lacking =
            answers.iter().find_map(|(_, answer)| answer.err().filter(|error| *error != HsmError::SessionLost));
        let nodes = self.nodes(&answers, context);
        match any(&answers).err().or(lacking) {
            None => Ok(wording::done(FIND, &nodes)),
            Some(error) => Err(Failure::of(FIND, error, Some(&nodes)).into()),
        }
    }

    pub(super) fn key_info(&mut self, request: &Request, _: &mut Replay, context: &mut Context) -> Answer {
        const FUNCTION: &str = "GetKey";
        let key = handle(request, "-k")?;
        self.ask(FUNCTION, "getKeyInfo", context)?;
        let (hsm, key) = self.first(FUNCTION, key, context)?;
        let is_unusable = key.quorum.usage as usize > key.shared.len() + 1;
        let warning = if is_unusable { "         This key is unusable as M > N. Better delete this.\n" } else { "" };
        Ok(format!("{}\n{}{warning}", wording::result(FUNCTION, Ok(())), key_text::users_of(key, hsm)))
    }

    pub(super) fn get_attribute(&mut self, request: &Request, replay: &mut Replay, context: &mut Context) -> Answer {
        const FUNCTION: &str = "GetAttribute";
        let (key, asked, path) = (handle(request, "-o")?, [handle(request, "-a")?], request.text("-out"));
        if replay.is_caught_up() {
            self.ask(FUNCTION, "getAttribute", context)?;
        }
        let are_all = asked == [key_text::ALL];
        let numbers = if are_all { &key_text::ORDER[..ATTRIBUTES] } else { &asked };
        let values = key_text::values(self.first(FUNCTION, key, context)?.1, numbers);
        if values.is_empty() {
            return Err(Failure::of(FUNCTION, HsmError::BadAttribute, None).into());
        }
        if !replay.write(path, wording::attribute_file(&values).into_bytes())? {
            return Err(unopened("file-write", path).into());
        }
        Ok(wording::dumped(are_all.then_some(values.len()), path) + &wording::result(FUNCTION, Ok(())))
    }

    /// Makes a session key a token key.
    pub(super) fn set_attribute(&mut self, request: &Request, replay: &mut Replay, context: &mut Context) -> Answer {
        const FUNCTION: &str = "SetAttribute";
        let (key, unfit) = (handle(request, "-o")?, || Failure::of(FUNCTION, HsmError::BadAttribute, None));
        self.require_login(FUNCTION)?;
        if handle(request, "-a")? != 1 {
            let failure = unfit();
            return Err(Failure { text: format!("{}{}", wording::NOT_MODIFIABLE, failure.text), ..failure }.into());
        }
        if replay.is_caught_up() {
            context.console.print(wording::BOOLEAN);
        }
        match decimal(replay.line(wording::ENTER_BOOLEAN)?.trim()) {
            None => return Err(Failure { reason: "usage", text: wording::NO_NUMBER.to_owned() }.into()),
            Some(1) => {}
            Some(_) => return Err(unfit().into()),
        }
        let refused = |error| Failure::of(FUNCTION, error, None);
        let index = any(&self.look_up(key, context)).map_err(refused)?;
        let operation = Operation::Key(KeyOperation::Change(key, &Change::Persist));
        self.connections.perform(index, &operation, &mut context.network).map_err(refused)?;
        let answers = self.connections.spread_keys([key], index, &mut context.network);
        Ok(wording::done(FUNCTION, &self.nodes(&answers, context)))
    }

    pub(super) fn delete_key(&mut self, request: &Request, _: &mut Replay, context: &mut Context) -> Answer {
        const FUNCTION: &str = "DeleteKey";
        let key = handle(request, "-k")?;
        self.ask(FUNCTION, "", context)?;
        let mut answers = self.look_up(key, context);
        // The utility looks for the key first, and says so.
        if any(&answers) == Err(HsmError::BadObjectHandle) {
            return Err(Failure::of(FIND, HsmError::BadObjectHandle, Some(&self.nodes(&answers, context))).into());
        }
        let operation = Operation::Key(KeyOperation::Delete(key));
        for (index, answer) in answers.iter_mut().filter(|(_, answer)| answer.is_ok()) {
            *answer = succeeded(&self.client(context).perform_on(&[*index], &operation));
        }
        match any(&answers) {
            Ok(_) => Ok(wording::done(FUNCTION, &self.nodes(&answers, context))),
            Err(error) => Err(Failure::of(FUNCTION, error, Some(&[])).into()),
        }
    }
}

fn unopened(reason: &'static str, path: &str) -> Failure {
    Failure { reason, text: format!("\n{}\n", fill(inferred::FILE_NOT_OPENED, &[("path", path)])) }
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
    let (modulus, digits) =
        (&key.material.number.0, String::from_utf8_lossy(file).split_whitespace().collect::<String>());
    !modulus.is_empty() && (file == modulus || digits.contains(&to_hex(modulus)))
}
