//! The `token-sign` strategy, in which users sign token files for multi-factor authentication (MFA)
//! or quorum approval (`docs/reference/cloudhsm-cli.md` §6.10 to 8).

use std::collections::BTreeMap;

use base64::{Engine, prelude::BASE64_STANDARD};
use dojo_base::{
    diagnosis::{self, Expected},
    event::ToolEvent,
    reason::Reason,
    saved,
    versions::ClientSdk,
};
use serde::{Deserialize, Serialize};
use serde_json::json;
use sha2::{Digest, Sha256};

use super::{
    CloudhsmCli, Context, PROGRAM,
    keys::attributes::format_key_reference,
    replay::{self, Replay, ServerRecords, Stop},
    reply::{
        CommandError, INCONSISTENT, NamedUser, Timeouts, TokenRow, TokenRows, role_name, success,
    },
    request::Request,
};
use crate::{
    client::{Approvals, SecondFactors, Server, all_succeeded},
    hsm::{Hsm, HsmError, KeyOperation, Operation, Proof, Reply, Service, TokenScope, UserType},
    inferred,
};

/// The prompt for the signed MFA token file (`docs/reference/cloudhsm-cli.md` §6.10).
const SIGNED_TOKEN_PROMPT: &str =
    "Enter signed token file path (press enter if same as the unsigned token file):";
const PUBLIC_KEY_PROMPT: &str = "Enter public key PEM file path:";

const TOKEN_FILE_VERSION: &str = "2.0";

/// The token file used for MFA and for registering a quorum key
/// (`docs/reference/cloudhsm-cli.md` §7 and 8.1).
#[derive(Serialize, Deserialize)]
struct TokenFile {
    version: String,
    tokens: Vec<UnsignedToken>,
}

#[derive(Serialize, Deserialize)]
struct UnsignedToken {
    /// The raw token data from the HSMs, in Base64. `unsigned` is its digest. Empty for MFA.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    approval_data: String,
    /// The Base64-encoded digest for the user to sign.
    unsigned: String,
    /// The Base64-encoded signature, which the user fills in.
    signed: String,
}

/// The token file that approvers add their signatures to (`docs/reference/cloudhsm-cli.md` §8.2).
#[derive(Serialize, Deserialize)]
struct QuorumFile {
    version: String,
    /// The quorum service that the token authorizes. Older clients write it only in key quorum
    /// tokens, which also have `key_reference` (`docs/reference/cloudhsm-cli-keys.md` §7.3).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    service: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    key_reference: Option<String>,
    approval_data: String,
    token: String,
    signatures: Vec<Signature>,
}

#[derive(Serialize, Deserialize)]
struct Signature {
    username: String,
    signature: String,
}

/// The fields that `quorum token-sign list` uses to group key quorum tokens into rows. Rows are
/// sorted by these fields, in order.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct KeyTokenGroup {
    username: String,
    service: &'static str,
    handle: u32,
}

fn sha256(bytes: &[u8]) -> Vec<u8> {
    Sha256::digest(bytes).to_vec()
}

fn file_contents(file: &impl Serialize) -> String {
    saved::write_pretty(file) + "\n"
}

fn bad_token_file(notice: String) -> Stop {
    CommandError::new(Reason::TokenFile, inferred::CLI_BAD_TOKEN_FILE)
        .with_notice(notice)
        .into()
}

fn read_token_file<T: serde::de::DeserializeOwned>(
    replay: &mut Replay,
    path: &str,
) -> Result<T, Stop> {
    let bytes = replay::read_file(replay, path)?;
    saved::read(&String::from_utf8_lossy(bytes)).map_err(|error| {
        let notice = diagnosis::explain(path, bytes, Expected::Json).unwrap_or_else(|| {
            format!(
                "{path} is valid JSON, but it isn't the kind of token file this command expects: \
                 {error}."
            )
        });
        bad_token_file(notice)
    })
}

/// Returns the service named by `--service`. Both `user` and `registration` map to
/// [`Service::Users`].
fn requested_service(request: &Request) -> Service {
    let services = [
        Service::Quorum,
        Service::Cluster,
        Service::KeyUsage,
        Service::KeyManagement,
    ];
    services
        .into_iter()
        .find(|service| request.option("service") == Some(service_name(*service)))
        .unwrap_or(Service::Users)
}

const fn service_name(service: Service) -> &'static str {
    match service {
        Service::Users => "user",
        Service::Quorum => "quorum",
        Service::Cluster => "cluster",
        Service::KeyUsage => "key-usage",
        Service::KeyManagement => "key-management",
    }
}

impl CloudhsmCli {
    /// Performs an operation on `servers` and returns each server's token or challenge record.
    fn fetch_records(
        &mut self,
        servers: Vec<usize>,
        operation: &Operation,
        context: &mut Context,
    ) -> Result<ServerRecords, HsmError> {
        let results = self.perform_on(&servers, operation, context);
        let mut records = Vec::new();
        for (server, result) in servers.into_iter().zip(results) {
            match result? {
                Reply::Token(token) => records.push((server, token.record().to_vec())),
                Reply::Challenge(record) => records.push((server, record)),
                Reply::Done | Reply::MaskedUser(_) | Reply::MaskedKey(_) => {}
            }
        }
        Ok(records)
    }

    /// Asks the user to sign each HSM's MFA challenge and returns the verification results, keyed
    /// by server index. The map is empty if the command has no `--token` option.
    ///
    /// This writes a challenge from each HSM to the token file, prompts for the signed file, and
    /// checks the signatures against the user's registered public key on each HSM. If
    /// `is_registration` is set, it prompts for a new public key and uses that instead.
    pub(super) fn run_mfa_exchange(
        &mut self,
        request: &Request,
        is_registration: bool,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<SecondFactors, Stop> {
        let Some(path) = request.option("token") else {
            return Ok(SecondFactors::new());
        };

        let records = replay::once_records(replay, || {
            self.fetch_records(self.connections.connected(), &Operation::Challenge, context)
        })?;
        let tokens = records
            .iter()
            .map(|(_, record)| UnsignedToken {
                approval_data: String::new(),
                unsigned: BASE64_STANDARD.encode(sha256(record)),
                signed: String::new(),
            })
            .collect();
        let unsigned_file = TokenFile {
            version: TOKEN_FILE_VERSION.to_owned(),
            tokens,
        };
        replay::write_file(replay, path, file_contents(&unsigned_file))?;

        let answer = replay.line(SIGNED_TOKEN_PROMPT)?.trim();
        let signed_path = if answer.is_empty() { path } else { answer };
        let signed_file: TokenFile = read_token_file(replay, signed_path)?;
        let key_file = if is_registration {
            let key_path = replay.line(PUBLIC_KEY_PROMPT)?.trim();
            Some((key_path, replay::read_file(replay, key_path)?))
        } else {
            None
        };
        let new_key = key_file.map(|(_, bytes)| String::from_utf8_lossy(bytes).into_owned());

        let mut notice = None;
        let mut factors = SecondFactors::new();
        for (server, record) in records {
            let Some(key) = new_key
                .clone()
                .or_else(|| self.mfa_key(server, request, context))
            else {
                continue;
            };
            let digest = sha256(&record);
            let unsigned = BASE64_STANDARD.encode(&digest);
            let signature = signed_file
                .tokens
                .iter()
                .find(|token| token.unsigned == unsigned)
                .map(|token| Proof::decode_base64(&token.signed))
                .unwrap_or_default();
            let output = replay.job(Proof::job(&key, digest.clone(), signature))?;
            notice = key_file.and_then(|(path, bytes)| Proof::explain_key(path, bytes, output));
            factors.insert(server, Proof::new(&key, digest, output));
        }

        // If the command goes on to read an `--approval` file, it restarts and reaches this point
        // again. Show the notice only the first time.
        if replay.is_caught_up() {
            context.console.explain(notice);
        }
        Ok(factors)
    }

    /// Returns the MFA public key of the user named in `request`, in PEM format, or `None` if the
    /// user has no such key on `server`.
    fn mfa_key(&self, server: usize, request: &Request, context: &Context) -> Option<String> {
        let user = self
            .hsm(server, context)?
            .user(request.role?.user_type(), &request.username)?;
        user.two_factor()?.pem().map(str::to_owned)
    }

    /// Submits the admins' approvals from the `--approval` file to the HSMs. Does nothing if that
    /// option is absent.
    pub(super) fn approve(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<(), Stop> {
        let Some(path) = request.option("approval") else {
            return Ok(());
        };
        let approvals = self.read_approvals(path, UserType::Co, replay, context)?;
        Ok(self.client(context).approve(&approvals)?)
    }

    /// Reads a signed quorum token file and verifies each signature with the signer's public key.
    /// Every signer must have the user type `approvers`.
    pub(super) fn read_approvals(
        &self,
        path: &str,
        approvers: UserType,
        replay: &mut Replay,
        context: &Context,
    ) -> Result<Approvals, Stop> {
        let file: QuorumFile = read_token_file(replay, path)?;
        if file.signatures.is_empty() {
            return Err(
                CommandError::new(Reason::ApprovalTooFew, "No token signatures provided").into(),
            );
        }

        let records = Proof::decode_base64(&file.approval_data);
        let signatures: Vec<_> = file
            .signatures
            .iter()
            .map(|entry| {
                (
                    entry.username.as_str(),
                    Proof::decode_base64(&entry.signature),
                )
            })
            .collect();
        Ok(Approvals::check(
            records,
            &signatures,
            approvers,
            &self.connections,
            context.network.cluster(),
            replay,
        )?)
    }

    /// Runs `quorum token-sign generate`, which writes an unsigned token file.
    pub(super) fn generate_token(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let path = request.option("token").unwrap_or_default();
        let is_registration = request.option("service") == Some("registration");
        let service = requested_service(request);

        let mut servers = self.connections.connected();
        let mut key_reference = None;
        let operation = if is_registration {
            self.connections
                .require_user(true, context.network.cluster())?;
            Operation::Challenge
        } else if matches!(service, Service::KeyUsage | Service::KeyManagement) {
            if request.list("filter").is_empty() {
                return Err(
                    CommandError::new(Reason::NoFilter, inferred::CLI_TOKEN_WITHOUT_KEY).into(),
                );
            }
            let found = self.select_key(request, "filter", replay, context)?;
            let handle = found.key().handle;
            servers = found.servers();
            key_reference = Some(format_key_reference(handle));
            Operation::Key(KeyOperation::GetToken(handle, service))
        } else {
            self.require_admin(context)?;
            // A rerun would find the token that the first run generated.
            if replay.is_caught_up() && self.is_at_token_limit(service, context) {
                return Err(
                    CommandError::new(Reason::TokenExists, inferred::CLI_TOKEN_EXISTS).into(),
                );
            }
            Operation::GetToken { service }
        };

        let records =
            replay::once_records(replay, || self.fetch_records(servers, &operation, context))?;
        let data: Vec<u8> = records.into_iter().flat_map(|(_, record)| record).collect();
        let approval_data = BASE64_STANDARD.encode(&data);
        let token = BASE64_STANDARD.encode(sha256(&data));

        let is_for_key = key_reference.is_some();
        let version = TOKEN_FILE_VERSION.to_owned();
        let contents = if is_registration {
            let tokens = vec![UnsignedToken {
                approval_data,
                unsigned: token,
                signed: String::new(),
            }];
            file_contents(&TokenFile { version, tokens })
        } else {
            file_contents(&QuorumFile {
                version,
                service: (is_for_key || context.version >= ClientSdk::V5_17)
                    .then(|| service_name(service).to_owned()),
                key_reference,
                approval_data,
                token,
                signatures: Vec::new(),
            })
        };
        replay::write_file(replay, path, contents)?;

        let field = if is_for_key { "path" } else { "filepath" };
        Ok(success(&BTreeMap::from([(field, path)])))
    }

    /// Current clients allow each admin one active token for the `user` service and one for `quorum`.
    fn is_at_token_limit(&self, service: Service, context: &Context) -> bool {
        let has_active_token = |server: &Server| {
            let (hsm, session) = server.hsm_and_session(context.network.cluster()).ok()?;
            let user = hsm.logged_in(session)?.id();
            Some(hsm.tokens().iter().any(|token| {
                token.user() == user
                    && token.service() == service
                    && token.seconds_left(*context.network.clock) > 0
            }))
        };
        context.version >= ClientSdk::V5_17
            && service != Service::Cluster
            && self
                .servers()
                .iter()
                .any(|server| has_active_token(server) == Some(true))
    }

    /// Runs `user change-quorum token-sign register` for the logged-in user.
    pub(super) fn register_quorum_key(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let key_path = request.option("public-key").unwrap_or_default();
        let token_path = request.option("signed-token").unwrap_or_default();
        let key_file = replay::read_file(replay, key_path)?;
        let key = String::from_utf8_lossy(key_file);
        let token_file: TokenFile = read_token_file(replay, token_path)?;
        let Some(token) = token_file.tokens.first() else {
            return Err(bad_token_file(format!(
                "The list of tokens in {token_path} is empty."
            )));
        };

        let digest = Proof::decode_base64(&token.unsigned);
        let signature = Proof::decode_base64(&token.signed);
        let output = replay.job(Proof::job(&key, digest.clone(), signature))?;
        let proof = &Proof::new(&key, digest, output);

        let user = self
            .connections
            .user(context.network.cluster())
            .ok_or(HsmError::NotLoggedIn)?;
        let name = user.name().to_owned();
        let user_type = user.user_type();
        let operation = Operation::RegisterQuorumKey {
            user_type,
            name: &name,
            proof,
        };
        all_succeeded(&self.perform(&operation, context)).map_err(|error| {
            CommandError::from(error).with_notice(Proof::explain_key(key_path, key_file, output))
        })?;
        Ok(success(&NamedUser {
            username: name,
            role: role_name(user_type),
        }))
    }

    /// Checks, without contacting an HSM, that an admin is logged in.
    pub(super) fn require_admin(&self, context: &Context) -> Result<(), HsmError> {
        match self.connections.user(context.network.cluster()) {
            None => Err(HsmError::NotLoggedIn),
            Some(user) if !user.user_type().is_officer() => Err(HsmError::NotPermitted),
            Some(_) => Ok(()),
        }
    }

    pub(super) fn set_quorum_value(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        self.approve(request, replay, context)?;
        let value = request
            .option("value")
            .and_then(|value| value.parse().ok())
            .ok_or(HsmError::InvalidInput)?;
        let operation = Operation::SetMValue {
            service: requested_service(request),
            value,
        };
        all_succeeded(&self.perform(&operation, context))?;
        Ok(success("Set Quorum Value successful"))
    }

    pub(super) fn delete_tokens(
        &mut self,
        request: &Request,
        _: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let scope = if request.option("scope") == Some("all") {
            TokenScope::All
        } else {
            TokenScope::Own
        };
        all_succeeded(&self.perform(&Operation::DeleteTokens(scope), context))?;
        Ok(success("Deletion of quorum token(s) successful"))
    }

    pub(super) fn list_quorum_values(
        &mut self,
        _: &Request,
        _: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let servers = self.client(context).read("getMValue")?;
        let services = servers
            .first()
            .and_then(|index| self.hsm(*index, context))
            .map_or(&[][..], Hsm::services);

        let mut values = Vec::new();
        for service in services.iter().copied() {
            let m_values: Vec<u32> = servers
                .iter()
                .filter_map(|index| self.hsm(*index, context))
                .map(|hsm| hsm.m_value(service))
                .collect();
            let is_consistent = m_values.windows(2).all(|pair| pair[0] == pair[1]);
            let value = if is_consistent {
                m_values.first().copied().into()
            } else {
                saved::Value::from(INCONSISTENT)
            };
            values.push((service_name(service).to_owned(), value));

            for index in &servers {
                let address = self.connections.servers()[*index].hostname.clone();
                context.console.report(ToolEvent::MValueShown {
                    service: service.number(),
                    address,
                });
            }
        }
        Ok(success(&saved::Value::Object(values.into_iter().collect())))
    }

    pub(super) fn list_timeouts(
        &mut self,
        _: &Request,
        _: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        self.client(context).read("")?;
        Ok(success(&Timeouts::default()))
    }

    pub(super) fn list_tokens(
        &mut self,
        _: &Request,
        _: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        self.connections
            .user(context.network.cluster())
            .ok_or(HsmError::NotLoggedIn)?;
        let servers = self.client(context).read("listTokens")?;

        let mut tokens = self.admin_token_rows(&servers, context);
        tokens.extend(self.key_token_rows(&servers, context));
        for index in &servers {
            let address = self.connections.servers()[*index].hostname.clone();
            context.console.report(ToolEvent::TokensListed {
                program: PROGRAM,
                address,
            });
        }
        Ok(success(&TokenRows { tokens }))
    }

    /// Returns a `quorum token-sign list` row for each quorum token that isn't tied to a key.
    ///
    /// Tokens are matched up by position: a user's nth token for a service counts as the same token
    /// on every HSM.
    fn admin_token_rows(&self, servers: &[usize], context: &Context) -> Vec<saved::Value> {
        let now = *context.network.clock;
        // Each row is paired with the number of HSMs that have the token.
        let mut rows: Vec<(usize, TokenRow)> = Vec::new();
        for hsm in servers.iter().filter_map(|index| self.hsm(*index, context)) {
            let mut seen = Vec::new();
            for token in hsm.tokens().iter().filter(|token| token.key().is_none()) {
                let group = (token.user(), token.service());
                let position = seen.iter().filter(|other| **other == group).count();
                seen.push(group);

                let username = hsm
                    .user_by_id(token.user())
                    .map_or_else(String::new, |user| user.name().to_owned());
                let row = TokenRow::new(username, service_name(token.service()), hsm, token, now);
                let existing = rows
                    .iter_mut()
                    .filter(|(_, other)| other.has_same_user_and_service(&row))
                    .nth(position);
                match existing {
                    Some((hsm_count, _)) => *hsm_count += 1,
                    None => rows.push((1, row)),
                }
            }
        }

        rows.into_iter()
            .map(|(hsm_count, row)| {
                if hsm_count == servers.len() {
                    saved::to_value(&row)
                } else {
                    saved::to_value(&row.into_inconsistent())
                }
            })
            .collect()
    }

    /// Returns the `quorum token-sign list` rows for key quorum tokens, one per user, service, and
    /// key. If the token count differs between HSMs, the row shows the lowest count
    /// (`docs/reference/cloudhsm-cli-keys.md` §7.3).
    fn key_token_rows(&self, servers: &[usize], context: &Context) -> Vec<saved::Value> {
        let tokens_by_hsm: Vec<_> = servers
            .iter()
            .filter_map(|index| self.hsm(*index, context))
            .map(key_token_groups)
            .collect();
        let mut groups = tokens_by_hsm.concat();
        groups.sort();
        groups.dedup();

        groups
            .iter()
            .map(|group| {
                let minimum_count = tokens_by_hsm
                    .iter()
                    .map(|tokens| tokens.iter().filter(|token| *token == group).count())
                    .min();
                json!({
                    "username": group.username,
                    "service": group.service,
                    "key-reference": format_key_reference(group.handle),
                    "minimum-token-count": minimum_count,
                })
            })
            .collect()
    }
}

/// Returns one [`KeyTokenGroup`] per key quorum token on `hsm`, so a group can appear repeatedly.
fn key_token_groups(hsm: &Hsm) -> Vec<KeyTokenGroup> {
    hsm.tokens()
        .iter()
        .filter_map(|token| {
            Some(KeyTokenGroup {
                username: hsm.user_by_id(token.user())?.name().to_ascii_lowercase(),
                service: service_name(token.service()),
                handle: token.key()?,
            })
        })
        .collect()
}
