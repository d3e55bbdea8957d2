//! Parses the command line.

use dojo_base::{bytes::from_hex, reason::Reason};
use dojo_machine::{
    ProgramContext,
    options::{self, Opt, Options, flag, value},
};
use dojo_pkcs11::{attribute::ObjectClass, mechanism::MechanismType};

use super::{PROGRAM, describe::mechanism_name};
use crate::option_values;

/// The options that have no short form use an arbitrary letter.
pub(super) const SUPPORTED: &[Opt] = &[
    value('0', "module").long_only(),
    flag('I', "show-info"),
    flag('L', "list-slots"),
    flag('T', "list-token-slots"),
    flag('M', "list-mechanisms"),
    flag('O', "list-objects"),
    flag('s', "sign"),
    flag('V', "verify").long_only(),
    value('m', "mechanism"),
    flag('l', "login"),
    value('p', "pin"),
    flag('k', "keypairgen"),
    flag('K', "keygen").long_only(),
    value('Y', "key-type").long_only(),
    flag('1', "usage-sign").long_only(),
    flag('2', "usage-decrypt").long_only(),
    flag('3', "usage-derive").long_only(),
    flag('4', "usage-wrap").long_only(),
    flag('b', "delete-object"),
    value('y', "type"),
    value('d', "id"),
    value('a', "label"),
    value('5', "slot").long_only(),
    value('6', "slot-index").long_only(),
    value('7', "token-label").long_only(),
    value('e', "set-id"),
    value('i', "input-file"),
    value('F', "signature-file").long_only(),
    value('o', "output-file"),
    flag('P', "private").long_only(),
    flag('S', "sensitive").long_only(),
    flag('X', "extractable").long_only(),
];

const UNSUPPORTED: &str = "\
    -c -f -h -r -t -v -w -z --allow-sw --allowed-mechanisms --always-auth --application-id \
    --application-label --attr-from --change-pin --decrypt --derive --derive-pass-der --encrypt \
    --generate-random --hash --hash-algorithm --init-pin --init-token --issuer --iv \
    --list-interfaces --login-type --mgf --moz-cert --new-pin --object-index --puk --read-object \
    --salt-len --session-rw --signature-format --slot-description --so-pin --subject --test \
    --test-ec --test-fork --test-hotplug --test-threads --undestroyable --unlock-pin --unwrap \
    --use-locking --verbose --wrap --write-object";

const PIN_OPTIONS: [&str; 4] = ["--pin", "--new-pin", "--so-pin", "--puk"];

/// The exit status for an invalid command line.
const USAGE: i32 = 2;

/// Returns the passwords in the PINs among `words`, without their usernames.
pub(crate) fn password_arguments(words: &[String]) -> impl Iterator<Item = &str> {
    // Other programs use `-p` for other things.
    let own = words
        .iter()
        .enumerate()
        .skip_while(|(_, word)| !word.contains(PROGRAM));
    let after_short_option = own.filter_map(|(index, word)| {
        let letters = word.strip_prefix('-')?.trim_start_matches(is_short_flag);
        match letters.strip_prefix('p')? {
            "" => words.get(index + 1).map(String::as_str),
            attached => Some(attached),
        }
    });
    option_values(words, |name| PIN_OPTIONS.contains(&name))
        .chain(after_short_option)
        .map(|pin| pin.split_once(':').map_or(pin, |(_, password)| password))
}

/// Returns `true` if `letter` takes no value, so that another option can follow it, as in `-lp`.
fn is_short_flag(letter: char) -> bool {
    "ILMOTbklstv".contains(letter)
}

/// Something that the tool can be asked to do. One command can ask for several.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Action {
    ShowInfo,
    ListSlots,
    ListMechanisms,
    LogIn,
    Sign,
    Verify,
    ListObjects,
    GeneratePair,
    GenerateKey,
    Delete,
    SetId,
}

/// The option for each action, in the order that the actions run.
const ACTIONS: [(&str, Action); 11] = [
    ("I", Action::ShowInfo),
    ("LT", Action::ListSlots),
    ("M", Action::ListMechanisms),
    ("lp", Action::LogIn),
    ("s", Action::Sign),
    ("V", Action::Verify),
    ("O", Action::ListObjects),
    ("k", Action::GeneratePair),
    ("K", Action::GenerateKey),
    ("b", Action::Delete),
    ("e", Action::SetId),
];

/// What a new key can be used for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Usage {
    Sign,
    Decrypt,
    Derive,
    Wrap,
}

const USAGES: [(&str, Usage); 4] = [
    ("1", Usage::Sign),
    ("2", Usage::Decrypt),
    ("3", Usage::Derive),
    ("4", Usage::Wrap),
];

/// The values of `--type`.
pub(super) const CLASSES: [(&str, ObjectClass); 5] = [
    ("cert", ObjectClass::CERTIFICATE),
    ("privkey", ObjectClass::PRIVATE_KEY),
    ("pubkey", ObjectClass::PUBLIC_KEY),
    ("secrkey", ObjectClass::SECRET_KEY),
    ("data", ObjectClass::DATA),
];

pub(super) enum SlotChoice {
    First,
    Id(u64),
    Index(u64),
    Label(String),
}

pub(super) struct Request {
    pub actions: Vec<Action>,
    pub module: Option<String>,
    pub slot: SlotChoice,
    pub pin: Option<String>,
    pub mechanism: Option<MechanismType>,
    pub class: Option<ObjectClass>,
    pub id: Option<Vec<u8>>,
    pub new_id: Option<Vec<u8>>,
    pub label: Option<String>,
    pub key_type: Option<String>,
    /// Empty if the key gets the tool's default usages.
    pub usages: Vec<Usage>,
    pub is_private: bool,
    pub is_sensitive: bool,
    pub is_extractable: bool,
    pub input: Option<String>,
    pub output: Option<String>,
    pub signature: Option<String>,
}

impl Request {
    /// Returns the exit status as the error if the command line is invalid.
    pub(super) fn parse(arguments: &[String], context: &mut ProgramContext) -> Result<Self, i32> {
        let options =
            options::parse_for_extension(PROGRAM, arguments, SUPPORTED, UNSUPPORTED, context)
                .map_err(|status| if status == 1 { USAGE } else { status })?;
        Self::new(&options).map_err(|(message, status)| {
            context.print_error_line(&message);
            context.reject(PROGRAM, Reason::Usage);
            status
        })
    }

    fn new(options: &Options) -> Result<Self, (String, i32)> {
        let text = |letter| options.get(letter).map(str::to_owned);
        let actions = selected(&ACTIONS, options);
        if matches!(actions[..], [] | [Action::LogIn]) || !options.operands.is_empty() {
            return Err((format!("Usage: {PROGRAM} [OPTIONS]"), USAGE));
        }
        let slot = match options.last_of("567") {
            None => SlotChoice::First,
            Some(('5', id)) => SlotChoice::Id(number(id)),
            Some(('6', index)) => SlotChoice::Index(number(index)),
            Some((_, label)) => SlotChoice::Label(label.to_owned()),
        };
        Ok(Self {
            actions,
            module: text('0'),
            slot,
            pin: text('p'),
            mechanism: options.get('m').map(mechanism).transpose()?,
            class: options.get('y').map(class).transpose()?,
            id: options.get('d').map(id).transpose()?,
            new_id: options.get('e').map(id).transpose()?,
            label: text('a'),
            key_type: text('Y'),
            usages: selected(&USAGES, options),
            is_private: options.has('P'),
            is_sensitive: options.has('S'),
            is_extractable: options.has('X'),
            input: text('i'),
            output: text('o'),
            signature: text('F'),
        })
    }

    pub(super) fn has(&self, action: Action) -> bool {
        self.actions.contains(&action)
    }
}

fn selected<T: Copy>(table: &[(&str, T)], options: &Options) -> Vec<T> {
    table
        .iter()
        .filter(|(letters, _)| options.last_of(letters).is_some())
        .map(|(_, item)| *item)
        .collect()
}

/// Parses a number as the real tool does, with C's `strtoul`. A prefix selects the base, anything
/// after the digits is ignored, and a negative number wraps around.
fn number(text: &str) -> u64 {
    let text = text.trim_ascii_start().to_ascii_lowercase();
    let unsigned = text.strip_prefix(['+', '-']).unwrap_or(&text);
    let (digits, radix) = match unsigned.strip_prefix("0x") {
        Some(digits) => (digits, 16),
        None if unsigned.starts_with('0') => (unsigned, 8),
        None => (unsigned, 10),
    };
    let magnitude = digits
        .chars()
        .map_while(|digit| digit.to_digit(radix))
        .try_fold(0_u64, |value, digit| {
            value.checked_mul(radix.into())?.checked_add(digit.into())
        });
    match magnitude {
        Some(magnitude) if text.starts_with('-') => magnitude.wrapping_neg(),
        Some(magnitude) => magnitude,
        None => u64::MAX,
    }
}

fn mechanism(name: &str) -> Result<MechanismType, (String, i32)> {
    if name.starts_with("0x") {
        return Ok(MechanismType(number(name)));
    }
    let mut all = MechanismType::ALL.iter().copied();
    all.find(|kind| mechanism_name(*kind).is_some_and(|known| known.eq_ignore_ascii_case(name)))
        .ok_or_else(|| {
            let message = format!("error: Unknown PKCS11 mechanism \"{name}\"\nAborting.");
            (message, 1)
        })
}

fn class(name: &str) -> Result<ObjectClass, (String, i32)> {
    CLASSES
        .into_iter()
        .find_map(|(known, class)| (known == name).then_some(class))
        .ok_or_else(|| (format!("Unsupported object type \"{name}\""), USAGE))
}

fn id(text: &str) -> Result<Vec<u8>, (String, i32)> {
    let digits = text.strip_prefix("0x").unwrap_or(text).replace(':', "");
    let padding = "0".repeat(digits.len() % 2);
    from_hex(&(padding + &digits)).ok_or_else(|| (format!("Invalid ID \"{text}\""), USAGE))
}
