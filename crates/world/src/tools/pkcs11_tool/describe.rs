//! Prints the library's slots, mechanisms, and objects.

use dojo_base::{bytes::to_hex, text::escape_control};
use dojo_pkcs11::{
    ObjectHandle, SessionHandle, SlotId,
    attribute::{AttributeType as A, KeyType, ObjectClass, Value},
    mechanism::MechanismType,
};

use super::invocation::{Invocation, Step, failure};

const TOKEN_FLAGS: [(u64, &str); 4] = [
    (0x4, "login required"),
    (0x1, "rng"),
    (0x400, "token initialized"),
    (0x8, "PIN initialized"),
];

const MECHANISM_FLAGS: [(u64, &str); 10] = [
    (0x1, "hw"),
    (0x100, "encrypt"),
    (0x200, "decrypt"),
    (0x800, "sign"),
    (0x2000, "verify"),
    (0x8000, "generate"),
    (0x1_0000, "generate_key_pair"),
    (0x2_0000, "wrap"),
    (0x4_0000, "unwrap"),
    (0x8_0000, "derive"),
];

/// The boolean attributes that the tool shows for one class of key.
struct Layout {
    title: &'static str,
    usage: &'static [A],
    access: &'static [A],
}

const PUBLIC: Layout = Layout {
    title: "Public",
    usage: &[A::ENCRYPT, A::VERIFY, A::WRAP],
    access: &[A::LOCAL],
};

const PRIVATE: Layout = Layout {
    title: "Private",
    usage: &[A::DECRYPT, A::SIGN, A::UNWRAP, A::DERIVE],
    access: &[
        A::ALWAYS_AUTHENTICATE,
        A::SENSITIVE,
        A::ALWAYS_SENSITIVE,
        A::EXTRACTABLE,
        A::NEVER_EXTRACTABLE,
        A::LOCAL,
    ],
};

const SECRET: Layout = Layout {
    title: "Secret",
    usage: &[
        A::ENCRYPT,
        A::DECRYPT,
        A::VERIFY,
        A::WRAP,
        A::UNWRAP,
        A::DERIVE,
    ],
    access: PRIVATE.access.split_at(1).1,
};

fn flag_names(flags: u64, names: &[(u64, &'static str)]) -> Vec<&'static str> {
    let present = names.iter().filter(|(flag, _)| flags & flag != 0);
    present.map(|(_, name)| *name).collect()
}

fn version([major, minor]: [u8; 2]) -> String {
    format!("{major}.{minor}")
}

pub(super) fn library(tool: &mut Invocation) -> Step {
    let info = tool.call("C_GetInfo", |library| library.info())?;
    tool.print(&format!(
        "Cryptoki version {}\nManufacturer     {}\nLibrary          {} (ver {})",
        version(info.cryptoki_version),
        info.manufacturer,
        info.description,
        version(info.version)
    ));
    Ok(())
}

pub(super) fn slots(slots: &[SlotId], tool: &mut Invocation) -> Step {
    tool.print("Available slots:");
    for (index, id) in slots.iter().enumerate() {
        let slot = tool.call("C_GetSlotInfo", |library| library.slot_info(*id))?;
        let token = tool.call("C_GetTokenInfo", |library| library.token_info(*id))?;
        tool.print(&format!("Slot {index} ({:#x}): {}", id.0, slot.description));
        let [shortest, longest] = token.pin_lengths;
        for (name, value) in [
            ("token label", token.label),
            ("token manufacturer", token.manufacturer),
            ("token model", token.model),
            (
                "token flags",
                &flag_names(token.flags, &TOKEN_FLAGS).join(", "),
            ),
            ("hardware version", &version(token.hardware_version)),
            ("firmware version", &version(token.firmware_version)),
            // The field in `CK_TOKEN_INFO` holds only 16 characters.
            ("serial num", &format!("{:.16}", token.serial_number)),
            ("pin min/max", &format!("{shortest}/{longest}")),
        ] {
            tool.print(&format!("  {name:<19}: {value}"));
        }
    }
    Ok(())
}

pub(super) fn mechanism_label(kind: MechanismType) -> String {
    mechanism_name(kind).unwrap_or_else(|| format!("mechtype-0x{:X}", kind.0))
}

/// Returns the name that `--mechanism` accepts, or `None` if the tool knows only the number.
pub(super) fn mechanism_name(kind: MechanismType) -> Option<String> {
    let constant = kind.to_string();
    match (kind, constant.strip_prefix("CKM_")) {
        (MechanismType::EC_KEY_PAIR_GEN, _) => Some("ECDSA-KEY-PAIR-GEN".to_owned()),
        (_, Some(name)) if !name.starts_with("CLOUDHSM") && !is_unnamed(kind) => {
            Some(name.replace('_', "-"))
        }
        _ => None,
    }
}

/// Returns `true` for the standard mechanisms that the tool has no name for.
fn is_unnamed(kind: MechanismType) -> bool {
    [
        MechanismType::AES_KEY_WRAP_PAD,
        MechanismType::RSA_AES_KEY_WRAP,
    ]
    .contains(&kind)
}

pub(super) fn mechanisms(slot: SlotId, tool: &mut Invocation) -> Step {
    let kinds = tool.call("C_GetMechanismList", |library| library.mechanisms(slot))?;
    tool.print("Supported mechanisms:");
    for kind in kinds {
        let info = tool.call("C_GetMechanismInfo", |library| {
            library.mechanism_info(slot, kind)
        })?;
        let mut parts = vec![mechanism_label(kind)];
        let [smallest, largest] = info.key_sizes;
        if largest > 0 {
            parts.push(format!("keySize={{{smallest},{largest}}}"));
        }
        let flags = flag_names(info.flags, &MECHANISM_FLAGS);
        parts.extend(flags.into_iter().map(str::to_owned));
        tool.print(&format!("  {}", parts.join(", ")));
    }
    Ok(())
}

fn short_name(kind: A) -> String {
    kind.to_string().replace("CKA_", "")
}

/// Reads an attribute. If the library rejects it, prints a warning and returns `None`.
pub(super) fn attribute(
    session: SessionHandle,
    object: ObjectHandle,
    kind: A,
    tool: &mut Invocation,
) -> Step<Option<Value>> {
    let result = tool.attempt("C_GetAttributeValue", |library| {
        library
            .attribute_values(session, object, &[kind])?
            .remove(0)
    })?;
    if let Err(error) = &result {
        let function = format!("C_GetAttributeValue({})", short_name(kind));
        tool.print_error(&format!("warning: {}\n", failure(&function, error.code)));
    }
    Ok(result.ok())
}

/// An object whose attributes are being printed.
struct Object<'t, 'a, 'w> {
    session: SessionHandle,
    handle: ObjectHandle,
    tool: &'t mut Invocation<'a, 'w>,
}

impl Object<'_, '_, '_> {
    fn get(&mut self, kind: A) -> Step<Option<Value>> {
        attribute(self.session, self.handle, kind, self.tool)
    }

    fn number(&mut self, kind: A) -> Step<u64> {
        Ok(match self.get(kind)? {
            Some(Value::Number(number)) => number,
            _ => 0,
        })
    }

    fn bytes(&mut self, kind: A) -> Step<Vec<u8>> {
        Ok(match self.get(kind)? {
            Some(Value::Bytes(bytes)) => bytes,
            _ => Vec::new(),
        })
    }

    /// Returns the key's algorithm and size, which can take several lines.
    fn algorithm(&mut self, class: ObjectClass) -> Step<String> {
        let is_public = class == ObjectClass::PUBLIC_KEY;
        let secret_name = match KeyType(self.number(A::KEY_TYPE)?) {
            KeyType::RSA if is_public => {
                return Ok(format!("RSA {} bits", self.number(A::MODULUS_BITS)?));
            }
            KeyType::RSA => return Ok("RSA ".to_owned()),
            KeyType::EC if is_public => return self.ec_point(),
            KeyType::EC => return Ok("EC".to_owned()),
            KeyType::AES => "AES",
            KeyType::DES3 => "DES3",
            KeyType::GENERIC_SECRET => "Generic secret",
            KeyType(other) => return Ok(format!("unknown key algorithm {other}")),
        };
        Ok(format!(
            "{secret_name} length {}",
            self.number(A::VALUE_LEN)?
        ))
    }

    fn ec_point(&mut self) -> Step<String> {
        let point = self.bytes(A::EC_POINT)?;
        // Two coordinates follow the DER header and a format byte. The header grows by one byte if
        // the contents are longer than 127 bytes.
        let overhead = if point.len() <= 2 + 127 { 3 } else { 4 };
        Ok(format!(
            "EC  EC_POINT {} bits\n  EC_POINT:   {}\n  EC_PARAMS:  {}",
            point.len().saturating_sub(overhead) * 4,
            to_hex(&point),
            to_hex(&self.bytes(A::EC_PARAMS)?)
        ))
    }

    fn print_field(&mut self, name: &str, value: &str) {
        self.tool.print(&format!("  {name:<12}{value}"));
    }

    fn print_flags(&mut self, name: &str, kinds: &[A]) -> Step {
        let mut names = Vec::new();
        for kind in kinds {
            if self.get(*kind)? == Some(true.into()) {
                names.push(short_name(*kind).to_ascii_lowercase().replace('_', " "));
            }
        }
        let list = names.join(", ");
        self.print_field(name, if list.is_empty() { "none" } else { &list });
        Ok(())
    }
}

pub(super) fn object(session: SessionHandle, handle: ObjectHandle, tool: &mut Invocation) -> Step {
    let mut object = Object {
        session,
        handle,
        tool,
    };
    let class = ObjectClass(object.number(A::CLASS)?);
    let layout = match class {
        ObjectClass::PUBLIC_KEY => PUBLIC,
        ObjectClass::PRIVATE_KEY => PRIVATE,
        ObjectClass::SECRET_KEY => SECRET,
        _ => return Err(object.tool.unsupported("with certificates")),
    };
    let algorithm = object.algorithm(class)?;
    let title = format!("{} Key Object; {algorithm}", layout.title);
    object.tool.print(&title);
    if class == ObjectClass::SECRET_KEY {
        // The tool tries to print the key itself, which CloudHSM never reveals.
        object.get(A::VALUE)?;
    }

    let label = object.bytes(A::LABEL)?;
    object.print_field("label:", &escape_control(&String::from_utf8_lossy(&label)));
    let id = object.bytes(A::ID)?;
    if !id.is_empty() {
        object.print_field("ID:", &to_hex(&id));
    }
    object.print_flags("Usage:", layout.usage)?;
    object.print_flags("Access:", layout.access)
}
