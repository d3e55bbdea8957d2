//! Sessions and logins (§5).

use dojo_cluster::{
    client::{ClusterClient, LoginError, SecondFactors},
    hsm::{CloseReason, HsmError, KeyOperation, Operation, UserType},
    secret::Secret,
};

use super::Library;
use crate::{
    Access, Code, Context, Error, Host, Result, SESSIONS_MAX, SessionHandle, SlotId, Token,
    slot::User, token::Session,
};

/// The arguments to `C_OpenSession`, other than the slot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SessionRequest {
    /// Whether `CKF_RW_SESSION` is set.
    pub is_writable: bool,
    /// Whether `CKF_SERIAL_SESSION` is set, as PKCS #11 requires.
    pub is_serial: bool,
    /// Whether either `pApplication` or `Notify` is non-null.
    pub has_callback: bool,
}

impl SessionRequest {
    /// An ordinary read/write session.
    pub const READ_WRITE: Self = Self {
        is_writable: true,
        is_serial: true,
        has_callback: false,
    };
}

/// What `C_GetSessionInfo` reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SessionInfo {
    /// The slot that the session was opened on.
    pub slot: SlotId,
    /// Whether the session can create and change objects.
    pub is_writable: bool,
    /// Whether a user has logged in through any session on the slot.
    pub is_logged_in: bool,
}

/// The `userType` argument to `C_Login`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UserKind {
    /// `CKU_USER`
    User,
    /// Anything else, such as `CKU_SO`
    Other,
}

impl<H: Host> Library<H> {
    /// `C_OpenSession`
    pub fn open_session(&mut self, slot: SlotId, request: SessionRequest) -> Result<SessionHandle> {
        self.0.with_token(|token| {
            let slot = token.slot_index(slot)?;
            check_request(request)?;
            if token.sessions_on(slot).count() >= SESSIONS_MAX {
                return Err(Code::SESSION_COUNT.because(format!(
                    "The application already has {SESSIONS_MAX} sessions open, which is the limit. \
                     Close sessions when you're done with them, or keep a pool."
                )));
            }
            Ok(token.add_session(Session {
                slot,
                is_writable: request.is_writable,
                ..Session::default()
            }))
        })
    }

    /// `C_CloseSession`
    pub fn close_session(&mut self, session: SessionHandle) -> Result<()> {
        // Most sessions can be closed without contacting an HSM.
        let is_closed = self.0.with_token(|token| {
            let slot = token.session(session)?.slot;
            let logs_out = token.slots[slot].user.is_some() && token.sessions_on(slot).count() == 1;
            if logs_out || token.handles.has_session_keys(session) {
                return Ok(false);
            }
            token.sessions.remove(&session);
            Ok(true)
        })?;
        if is_closed {
            return Ok(());
        }

        self.0.with_cluster(Access::Write, |token, mut context| {
            let slot = token.session(session)?.slot;
            token.sessions.remove(&session);
            if token.sessions_on(slot).next().is_none() {
                log_out(token, slot, context);
                return Ok(());
            }
            let mut client = token.slots[slot].client_as_is(context.reborrow());
            for object in token.handles.take_session_keys(session) {
                if let Some(found) = object.find_key(&client) {
                    let discard = Operation::Key(KeyOperation::Discard(found.key().handle));
                    client.perform_on(&found.servers(), &discard);
                }
            }
            Ok(())
        })
    }

    /// `C_CloseAllSessions`
    pub fn close_all_sessions(&mut self, slot: SlotId) -> Result<()> {
        self.0.with_cluster(Access::Write, |token, context| {
            let slot = token.slot_index(slot)?;
            token.sessions.retain(|_, session| session.slot != slot);
            log_out(token, slot, context);
            Ok(())
        })
    }

    /// `C_GetSessionInfo`
    pub fn session_info(&mut self, session: SessionHandle) -> Result<SessionInfo> {
        self.0.with_token(|token| {
            let &mut Session {
                slot, is_writable, ..
            } = token.session(session)?;
            Ok(SessionInfo {
                slot: Token::slot_id(slot),
                is_writable,
                is_logged_in: token.slots[slot].user.is_some(),
            })
        })
    }

    /// `C_Login`
    pub fn login(&mut self, session: SessionHandle, kind: UserKind, pin: &[u8]) -> Result<()> {
        self.0.with_cluster(Access::Write, |token, mut context| {
            let index = token.session(session)?.slot;
            let slot = &mut token.slots[index];
            if kind != UserKind::User {
                return Err(Code::USER_TYPE_INVALID.because(
                    "Only crypto users can log in through the PKCS #11 library, so use CKU_USER. \
                     To work as an admin, use CloudHSM CLI.",
                ));
            }
            if slot.user.is_some() {
                return Err(login_error(LoginError::AlreadyLoggedIn));
            }

            let (name, password) = split_pin(pin)?;
            let user = User {
                name: name.to_owned(),
                password: Secret::entered(context.salt, password),
            };
            slot.set_user(None);
            let mut client = slot.client(context.reborrow())?;
            client
                .log_in(&user.login(&SecondFactors::new()), &mut token.turn)
                .map_err(|error| {
                    admin_error(&client, name).unwrap_or_else(|| login_error(error))
                })?;
            slot.set_user(Some(user));
            Ok(())
        })
    }

    /// `C_Logout`
    pub fn logout(&mut self, session: SessionHandle) -> Result<()> {
        self.0.with_cluster(Access::Write, |token, context| {
            let slot = token.logged_in_slot(session)?;
            log_out(token, slot, context);
            Ok(())
        })
    }
}

fn check_request(request: SessionRequest) -> Result<()> {
    if request.has_callback {
        return Err(Code::ARGUMENTS_BAD
            .because(
                "CloudHSM doesn't support session callbacks. Pass null for pApplication and \
                 Notify. With OpenSSL's pkcs11-provider, set \
                 'pkcs11-module-quirks = no-session-callbacks'.",
            )
            .with_reason(
                None,
                "BP000: Notify callback function is not supported, please pass in NULL_PTR for \
                 both pApplication and Notify",
            ));
    }
    if !request.is_serial {
        return Err(Code::SESSION_PARALLEL_NOT_SUPPORTED.because(
            "PKCS #11 requires CKF_SERIAL_SESSION for every session. Add it to the flags.",
        ));
    }
    Ok(())
}

/// Logs out of a slot, which also destroys its session keys.
fn log_out(token: &mut Token, index: usize, context: Context) {
    let slot = &mut token.slots[index];
    if slot.user.is_none() {
        return;
    }
    let mut client = slot.client_as_is(context);
    if client.log_out().is_err() {
        // Closing the connections ends the login just as well, and they're reopened when needed.
        client
            .connections
            .close(CloseReason::Quit, &mut client.network);
    }
    slot.set_user(None);
    token.handles.forget_keys(index);
}

fn split_pin(pin: &[u8]) -> Result<(&str, &str)> {
    let text = str::from_utf8(pin).unwrap_or_default();
    text.split_once(':').ok_or_else(|| {
        Code::PIN_INCORRECT.because(
            "A CloudHSM PIN is a crypto user's name and password with a colon between them, in \
             the form USER:PASSWORD. This PIN isn't in that form.",
        )
    })
}

/// Explains a failed login if the name belongs to an admin and not to a crypto user.
fn admin_error(client: &ClusterClient, name: &str) -> Option<Error> {
    let hsm = client.network.cluster().nodes().first()?.hsm();
    let is_admin =
        |user_type: &UserType| user_type.is_officer() && hsm.user(*user_type, name).is_some();
    (UserType::ALL.iter().any(is_admin) && hsm.user(UserType::Cu, name).is_none()).then(|| {
        Code::PIN_INCORRECT.because(
            "The PIN names an admin, but only crypto users can use keys. Create one with 'user \
             create --role crypto-user' in CloudHSM CLI, and use its name and password.",
        )
    })
}

fn login_error(error: LoginError) -> Error {
    match error {
        LoginError::AlreadyLoggedIn => Code::USER_ALREADY_LOGGED_IN.because(
            "A login applies to all of the application's sessions, so there's no need to log in \
             again. You can ignore this error.",
        ),
        LoginError::Inconsistent => Code::FUNCTION_FAILED.because(
            "The user exists on only some of the HSMs. Have an admin run 'user create' again with \
             the same name, role, and password to add it to the others.",
        ),
        LoginError::LockedOut { .. } => Code::PIN_LOCKED.because(
            "The user is locked out after too many failed logins. Have an admin reset the password \
             with 'user change-password' in CloudHSM CLI.",
        ),
        LoginError::Rejected(HsmError::LoginFailure) | LoginError::SecondFactorMissing => {
            Code::PIN_INCORRECT.because(
                "The username or password is wrong. Check the PIN before you try again, because \
                 repeated failures lock the user out.",
            )
        }
        LoginError::Rejected(error) => error.into(),
    }
}
