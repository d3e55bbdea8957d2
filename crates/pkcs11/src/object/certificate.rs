//! The attributes of a stored certificate (§10).

use dojo_base::{bytes::Bytes, crypto::keys::Hash};
use dojo_cluster::cloud::StoredCertificate;

use crate::{
    Code, Result,
    attribute::{Attribute, AttributeType, ObjectClass, Template, Value},
};

/// `CKC_X_509`, the only supported certificate type.
const X_509: u64 = 0;
/// `CK_CERTIFICATE_CATEGORY_UNSPECIFIED`
const UNSPECIFIED_CATEGORY: u64 = 0;
const CHECK_VALUE_LEN: usize = 3;
const DATE_LEN: usize = 8;
const LABEL_MAX: usize = 127;
const ID_MAX: usize = 128;
const VALUE_MAX: usize = 32 << 10;
/// The limit for `CKA_PUBLIC_KEY_INFO`. It's also used for attributes with no documented limit.
const FIELD_MAX: usize = 16 << 10;

/// Returns the value of an attribute that's the same for every certificate.
fn fixed_value(attribute: AttributeType) -> Option<Value> {
    use AttributeType as A;
    Some(match attribute {
        A::CLASS => ObjectClass::CERTIFICATE.into(),
        A::CERTIFICATE_TYPE => Value::Number(X_509),
        A::CERTIFICATE_CATEGORY => Value::Number(UNSPECIFIED_CATEGORY),
        A::TOKEN | A::MODIFIABLE | A::DESTROYABLE => true.into(),
        A::PRIVATE | A::COPYABLE | A::TRUSTED => false.into(),
        _ => return None,
    })
}

fn value(certificate: &StoredCertificate, attribute: AttributeType) -> Option<Value> {
    use AttributeType as A;
    let bytes = match attribute {
        A::VALUE => &certificate.value,
        A::SUBJECT => &certificate.subject,
        A::ISSUER => &certificate.issuer,
        A::SERIAL_NUMBER => &certificate.serial_number,
        A::LABEL => &certificate.label,
        A::ID => &certificate.id,
        A::START_DATE => &certificate.start_date,
        A::END_DATE => &certificate.end_date,
        A::PUBLIC_KEY_INFO => &certificate.public_key_info,
        A::CHECK_VALUE => {
            return Some(Hash::Sha1.digest(&certificate.value.0)[..CHECK_VALUE_LEN].into());
        }
        _ => return fixed_value(attribute),
    };
    Some(bytes.as_ref().into())
}

pub(crate) fn read(certificate: &StoredCertificate, attribute: AttributeType) -> Result<Value> {
    value(certificate, attribute).ok_or_else(|| unsupported(attribute))
}

pub(crate) fn matches(certificate: &StoredCertificate, template: &[Attribute]) -> bool {
    template
        .iter()
        .all(|wanted| value(certificate, wanted.kind).as_ref() == Some(&wanted.value))
}

/// Builds a certificate from the template for `C_CreateObject`.
pub(crate) fn new(template: Template) -> Result<StoredCertificate> {
    template.number(AttributeType::CERTIFICATE_TYPE)?;
    template.bytes(AttributeType::SUBJECT)?;
    template.bytes(AttributeType::VALUE)?;
    updated(StoredCertificate::default(), template)
}

/// Returns `certificate` with the attributes in `template`.
pub(crate) fn updated(
    mut certificate: StoredCertificate,
    template: Template,
) -> Result<StoredCertificate> {
    for Attribute { kind, value } in template.attributes() {
        match (fixed_value(*kind), value) {
            (Some(fixed), _) if fixed == *value => {}
            (Some(_), _) => {
                return Err(Code::ATTRIBUTE_VALUE_INVALID.because(format!(
                    "{kind} has the same value for every certificate in CloudHSM. Certificates \
                     are always public X.509 token objects that aren't trusted or copyable."
                )));
            }
            (None, Value::Bytes(bytes)) => set(&mut certificate, *kind, bytes)?,
            (None, _) => return Err(unsupported(*kind)),
        }
    }
    Ok(certificate)
}

fn set(certificate: &mut StoredCertificate, attribute: AttributeType, bytes: &[u8]) -> Result<()> {
    use AttributeType as A;
    let (field, limit) = match attribute {
        A::VALUE => (&mut certificate.value, VALUE_MAX),
        A::SUBJECT => (&mut certificate.subject, FIELD_MAX),
        A::ISSUER => (&mut certificate.issuer, FIELD_MAX),
        A::SERIAL_NUMBER => (&mut certificate.serial_number, FIELD_MAX),
        A::LABEL => (&mut certificate.label, LABEL_MAX),
        A::ID => (&mut certificate.id, ID_MAX),
        A::START_DATE => (&mut certificate.start_date, DATE_LEN),
        A::END_DATE => (&mut certificate.end_date, DATE_LEN),
        A::PUBLIC_KEY_INFO => (&mut certificate.public_key_info, FIELD_MAX),
        A::CHECK_VALUE => {
            return Err(Code::ATTRIBUTE_READ_ONLY.because(
                "CKA_CHECK_VALUE is computed from the certificate, so you can't set it.",
            ));
        }
        _ => return Err(unsupported(attribute)),
    };
    if bytes.len() > limit {
        return Err(Code::ATTRIBUTE_VALUE_INVALID.because(format!(
            "{attribute} is {} bytes long, but the limit for a certificate is {limit}.",
            bytes.len()
        )));
    }
    *field = Bytes(bytes.to_vec());
    Ok(())
}

fn unsupported(attribute: AttributeType) -> crate::Error {
    Code::ATTRIBUTE_TYPE_INVALID.because(format!(
        "Certificates don't have the attribute {attribute} in CloudHSM."
    ))
}
