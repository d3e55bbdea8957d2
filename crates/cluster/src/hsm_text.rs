//! Text that describes an HSM: error messages, user type names, hardware details, and raw audit log
//! records.
//!
//! The HSM model returns enums and response codes, not text. The tools and the audit log print the
//! same messages for them, so the wording is defined once here. Messages that no public source
//! confirms come from [`inferred`].

use std::fmt;

use dojo_base::clock::LabTime;

use crate::{
    hsm::{AuditEvent, AuditResponse, HsmError, Opcode, UserType},
    inferred,
};

/// Returns the standard message for an error (`docs/reference/errors.md` §1 and 2). A tool may use
/// its own wording for some errors.
pub const fn error_text(error: HsmError) -> &'static str {
    match error {
        HsmError::LoginFailure => "HSM Error: RET_USER_LOGIN_FAILURE",
        HsmError::NoSuchUser => "HSM Error: This user doesn't exist",
        HsmError::NotLoggedIn => "HSM Error: No user is logged in to do this operation",
        HsmError::NotPermitted => {
            "HSM Error: The current logged in user is not authorized to do this operation"
        }
        HsmError::UserBusy => {
            "HSM Error: Deletion or Changing password of a logged in User is denied"
        }
        HsmError::UserExists => "HSM Error: This user is already created",
        HsmError::TooManyUsers => inferred::TOO_MANY_USERS,
        HsmError::PasswordLength | HsmError::BadUserName | HsmError::InvalidInput => {
            "HSM Error: Invalid input data/params"
        }
        HsmError::NotEncrypted => inferred::NOT_ENCRYPTED,
        HsmError::SessionLost => inferred::CONNECTION_LOST,
        HsmError::UserNotInitialized => {
            "HSM Error: user isn't initialized or user with this name doesn't exist"
        }
        HsmError::BadObjectHandle => "HSM Error: Invalid object handle is passed to this operation",
        HsmError::PolicyViolation => {
            "HSM Error: This operation violates the current configured/FIPS policies"
        }
        HsmError::KeyAccessDenied => "HSM Error: Key Access is denied",
        HsmError::UserTypeDenied => "HSM Error: Invalid User Type.",
        HsmError::QuorumMissing => "RET_MXN_AUTH_FAILED",
        HsmError::BadUserType => "invalid user type",
        HsmError::UserOwnsKeys => inferred::USER_OWNS_KEYS,
        HsmError::BadAuthenticationData => inferred::BAD_AUTHENTICATION_DATA,
        HsmError::BadAttribute => inferred::BAD_ATTRIBUTE,
        HsmError::AttributeReadOnly => inferred::ATTRIBUTE_READ_ONLY,
        HsmError::ObjectExists => inferred::OBJECT_EXISTS,
        HsmError::ForeignMaskedObject => inferred::FOREIGN_MASKED_OBJECT,
        HsmError::NoCertificate => inferred::NO_CERTIFICATE,
        HsmError::BadSignature => inferred::BAD_SIGNATURE,
        HsmError::BadPublicKey => inferred::BAD_PUBLIC_KEY,
        HsmError::TwoFactorEnabled => inferred::TWO_FACTOR_ENABLED,
        HsmError::BadService => inferred::BAD_SERVICE,
        HsmError::QuorumNotEnabled => inferred::QUORUM_NOT_ENABLED,
        HsmError::TooManyTokens => inferred::TOO_MANY_TOKENS,
        HsmError::NoSuchToken => inferred::NO_SUCH_TOKEN,
        HsmError::TooManyKeys => inferred::TOO_MANY_KEYS,
        HsmError::KeyUseDenied => inferred::KEY_USE_DENIED,
    }
}

/// Returns the abbreviation that CMU uses for a user type, such as `CO`
/// (`docs/reference/cmu.md` §5).
pub const fn user_type_name(user_type: UserType) -> &'static str {
    match user_type {
        UserType::Preco => "PRECO",
        UserType::Co => "CO",
        UserType::Pco => "PCO",
        UserType::Cu => "CU",
        UserType::Au => "AU",
    }
}

/// Parses a case-sensitive user type abbreviation, such as `CO` (`docs/reference/cmu.md` §5).
pub fn parse_user_type(name: &str) -> Option<UserType> {
    UserType::ALL
        .iter()
        .copied()
        .find(|user_type| user_type_name(*user_type) == name)
}

/// Formats the hardware details that `getHSMInfo` prints in CMU and KMU
/// (`docs/reference/cmu.md` §9.21).
pub(crate) fn hardware_lines(serial: &str) -> String {
    let mut block = String::new();
    for (name, value) in [
        ("Label", "cavium"),
        ("Model", "NITROX-III CNN35XX-NFBE"),
        ("", ""),
        ("Serial Number", serial),
        ("HSM Flags", "0"),
        (
            "FIPS state",
            "2 [FIPS mode with single factor authentication]",
        ),
        ("", ""),
        ("Manufacturer ID", ""),
        ("Device ID", "10"),
        ("Class Code", "100000"),
        ("System vendor ID", "177D"),
        ("SubSystem ID", "10"),
        ("", ""),
        ("", ""),
        ("TotalPublicMemory", "560596"),
        ("FreePublicMemory", "294568"),
        ("TotalPrivateMemory", "0"),
        ("FreePrivateMemory", "0"),
        ("", ""),
        ("Hardware Major", "5"),
        ("Hardware Minor", "3"),
        ("", ""),
        ("Firmware Major", "2"),
        ("Firmware Minor", "06"),
        ("", ""),
        ("Temperature", "56 C"),
        ("", ""),
        ("Build Number", "16"),
        ("", ""),
        ("Firmware ID", "CNN35XX-NFBE-FW-2.06-16"),
    ] {
        if name.is_empty() {
            block.push('\n');
        } else {
            block += &format!("        {name:<21}:{value}\n");
        }
    }
    block
}

/// Returns the message for an audit response, or an empty string if its code is unknown.
///
/// If `response` was saved with its own message, that message is returned instead of the standard
/// one.
pub fn response_text(response: &AuditResponse) -> &str {
    if let Some(text) = &response.text {
        return text;
    }
    match response.code {
        0 => "HSM Return: SUCCESS",
        code => HsmError::ALL
            .iter()
            .find(|error| error.code() == Some(code))
            .map_or("", |error| error_text(*error)),
    }
}

/// Displays an audit event in the raw format of CloudHSM's audit logs, including the final newline
/// (`docs/reference/hsm-model.md` §10.2).
#[derive(Clone, Copy, Debug)]
pub struct RawRecord<'a>(pub &'a AuditEvent);

impl fmt::Display for RawRecord<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let event = self.0;
        writeln!(f, "{}", time_line(event.at))?;
        writeln!(f, "Sequence No\t\t: {:#x}", event.sequence)?;
        writeln!(f, "Reboot counter\t\t: {:#x}", event.reboot_counter)?;
        writeln!(f, "Command Type(hex)\t: CN_MGMT_CMD (0x0)")?;
        writeln!(f, "Opcode\t\t\t: {}", event.opcode)?;
        writeln!(f, "Session Handle\t\t: {}", event.session)?;
        writeln!(
            f,
            "Response\t\t: {}:{}",
            event.response.code,
            response_text(&event.response)
        )?;

        if let Some((secret, public)) = event.keys {
            writeln!(f, "Log type\t\t: MGMT_KEY_DETAILS_LOG (1)")?;
            writeln!(f, "Priv/Secret Key Handle\t: {secret}")?;
            return writeln!(f, "Public Key Handle\t: {public}");
        }
        match &event.user {
            None if event.opcode == Opcode::ShareObject => {
                writeln!(f, "Log type\t\t: UNKNOWN_LOG_TYPE (5)")
            }
            None => writeln!(f, "Log type\t\t: MINIMAL_LOG_ENTRY (0)"),
            Some((name, user_type)) => {
                writeln!(f, "Log type\t\t: MGMT_USER_DETAILS_LOG (2)")?;
                writeln!(f, "User Name\t\t: {name}")?;
                writeln!(f, "User Type\t\t: {}", user_type.audit_name())
            }
        }
    }
}

fn time_line(at: LabTime) -> String {
    format!(
        "Time: {}.{:06}, usecs:{}",
        at.format("%D %T"),
        at.subsecond_micros(),
        at.unix_micros()
    )
}

/// Formats the record that follows a removed HSM's `last` event (`docs/reference/logs.md` §2).
pub(crate) fn end_marker(at: LabTime, sequence: u64, last: &AuditEvent) -> String {
    format!(
        "{}\nSequence No\t\t: {sequence:#x}\nReboot counter\t\t: {:#x}\n\
         Command Type(hex)\t: SPECIAL (0xffff)\nOpcode\t\t\t: END_MARKER_OPCODE (0xffff)\n",
        time_line(at),
        last.reboot_counter
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        hsm::{Hsm, Opcode, Policy},
        secret::{Salt, Secret},
    };

    /// Builds a sample login event. Fields that aren't set here, such as the session handle, come
    /// from a new HSM's first audit event.
    fn event(response: AuditResponse) -> AuditEvent {
        let officer = (
            UserType::Co,
            "admin",
            Secret::new(&Salt::from_seed(1), "co12345"),
        );
        let hsm = Hsm::initialized("hsm-aaaaaaaaaaa", Policy::default(), officer);
        AuditEvent {
            at: LabTime::from_micros(326_973),
            sequence: 0xd,
            reboot_counter: 0xd,
            opcode: Opcode::Login,
            response,
            user: Some(("ahahah".to_owned(), UserType::Cu)),
            ..hsm.audit_log()[0].clone()
        }
    }

    #[test]
    fn raw_record_matches_published_sample() {
        // The sample is from `docs/reference/hsm-model.md` §10.2. Its session handle and date were
        // changed to match the simulator, whose clock starts after the original date.
        let expected = "Time: 05/12/23 14:02:11.326973, usecs:1683900131326973\n\
                        Sequence No\t\t: 0xd\n\
                        Reboot counter\t\t: 0xd\n\
                        Command Type(hex)\t: CN_MGMT_CMD (0x0)\n\
                        Opcode\t\t\t: CN_LOGIN (0xd)\n\
                        Session Handle\t\t: 0x1004001\n\
                        Response\t\t: 206:HSM Error: This user doesn't exist\n\
                        Log type\t\t: MGMT_USER_DETAILS_LOG (2)\n\
                        User Name\t\t: ahahah\n\
                        User Type\t\t: CN_CRYPTO_USER (1)\n";
        assert_eq!(
            RawRecord(&event(AuditResponse::new(206))).to_string(),
            expected
        );
    }

    #[test]
    fn user_type_parsing_is_case_sensitive() {
        for user_type in UserType::ALL {
            let name = user_type_name(*user_type);
            assert_eq!(parse_user_type(name), Some(*user_type));
            assert_eq!(parse_user_type(&name.to_lowercase()), None);
        }
    }

    #[test]
    fn saved_response_text_overrides_standard_message() {
        let text = Some("HSM Error: User is currently logged in".to_owned());
        let printed = RawRecord(&event(AuditResponse { code: 210, text })).to_string();
        assert!(
            printed.contains("Response\t\t: 210:HSM Error: User is currently logged in\n"),
            "{printed}"
        );
        assert_eq!(
            response_text(&AuditResponse::new(210)),
            error_text(HsmError::UserBusy)
        );
        assert_eq!(response_text(&AuditResponse::new(999)), "");
    }

    #[test]
    fn attested_messages_match_reference() {
        let reference = concat!(
            include_str!("../../../docs/reference/errors.md"),
            include_str!("../../../docs/reference/hsm-model.md")
        );
        for (error, text) in [
            // `docs/reference/errors.md` §1.1, 1.2, 1.9, 1.17, 1.18, 1.19 and 2.
            (HsmError::LoginFailure, "HSM Error: RET_USER_LOGIN_FAILURE"),
            (
                HsmError::UserExists,
                "HSM Error: This user is already created",
            ),
            (
                HsmError::InvalidInput,
                "HSM Error: Invalid input data/params",
            ),
            (
                HsmError::UserBusy,
                "HSM Error: Deletion or Changing password of a logged in User is denied",
            ),
            (
                HsmError::NotLoggedIn,
                "HSM Error: No user is logged in to do this operation",
            ),
            (
                HsmError::NotPermitted,
                "HSM Error: The current logged in user is not authorized to do this operation",
            ),
            (HsmError::NoSuchUser, "HSM Error: This user doesn't exist"),
            // `docs/reference/errors.md` §1.3, 1.8 and 2.
            (HsmError::QuorumMissing, "RET_MXN_AUTH_FAILED"),
            (HsmError::BadUserType, "invalid user type"),
            (
                HsmError::UserNotInitialized,
                "HSM Error: user isn't initialized or user with this name doesn't exist",
            ),
            (
                HsmError::BadObjectHandle,
                "HSM Error: Invalid object handle is passed to this operation",
            ),
            (
                HsmError::PolicyViolation,
                "HSM Error: This operation violates the current configured/FIPS policies",
            ),
            (HsmError::KeyAccessDenied, "HSM Error: Key Access is denied"),
            (HsmError::UserTypeDenied, "HSM Error: Invalid User Type."),
        ] {
            assert_eq!(error_text(error), text);
            assert!(reference.contains(text), "{text}");
        }
    }
}
