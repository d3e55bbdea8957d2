//! Signed tokens: the second factor, and quorum authentication (`docs/reference/cloudhsm-cli.md` 6.10 to 8).

use std::collections::BTreeMap;

use base64::{Engine, prelude::BASE64_STANDARD};
use dojo_base::{
    diagnosis::{self, Expected},
    event::ToolEvent,
    saved,
};
use serde::{Deserialize, Serialize};
use serde_json::json;
use sha2::{Digest, Sha256};

use super::{
    CloudhsmCli, Context, PROGRAM,
    given::{self, Replay, Stop},
    keys::attributes::reference,
    reply::{INCONSISTENT, Refusal, Timeouts, TokenRow, TokenRows, success},
    request::Request,
};
use crate::{
    client::{Approvals, Factors, succeeded},
    hsm::{
        Hsm, HsmError, KeyOperation, Operation, Proof, Reply, Service, Token, TokenScope, UserType,
    },
    inferred,
};

/// Question for the file with the signatures (`docs/reference/cloudhsm-cli.md` 6.10).
const SIGNED_PATH: &str =
    "Enter signed token file path (press enter if same as the unsigned token file):";
/// Question for the new key.
const KEY_PATH: &str = "Enter public key PEM file path:";

/// Version of the token files.
const VERSION: &str = "2.0";

/// The file of a second factor, and that of a registration (`docs/reference/cloudhsm-cli.md` 7 and 8.1).
#[derive(Serialize, Deserialize)]
struct TokenFile {
    version: String,
    tokens: Vec<UnsignedToken>,
}

#[derive(Serialize, Deserialize)]
struct UnsignedToken {
    /// The records that were digested; a second factor has none.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    approval_data: String,
    /// The digest that is signed.
    unsigned: String,
    signed: String,
}

/// The file of a quorum token (`docs/reference/cloudhsm-cli.md` 8.2).
#[derive(Serialize, Deserialize)]
struct QuorumFile {
    version: String,
    /// Only a token for a key has this and the next (`docs/reference/cloudhsm-cli-keys.md` 7.3).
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

fn digest(bytes: &[u8]) -> Vec<u8> {
    Sha256::digest(bytes).to_vec()
}

fn text_of(file: &impl Serialize) -> String {
    saved::write_indented(file) + "\n"
}

fn bad_token_file(notice: String) -> Stop {
    Refusal::new("token-file", inferred::CLI_BAD_TOKEN_FILE)
        .explained(notice)
        .into()
}

fn read_token_file<T: serde::de::DeserializeOwned>(
    replay: &mut Replay,
    path: &str,
) -> Result<T, Stop> {
    let bytes = given::read(replay, path)?;
    saved::read(&String::from_utf8_lossy(bytes)).map_err(|error| {
        let wrong_shape =
            || format!("{path} is valid JSON, but it isn't the kind of token file this command expects: {error}.");
        bad_token_file(diagnosis::explain(path, bytes, Expected::Json).unwrap_or_else(wrong_shape))
    })
}

/// Returns the service that an option names.
fn service(request: &Request) -> Service {
    let others = [
        Service::Quorum,
        Service::Cluster,
        Service::KeyUsage,
        Service::KeyManagement,
    ];
    others
        .into_iter()
        .find(|service| request.option("service") == Some(service_word(*service)))
        .unwrap_or(Service::Users)
}

const fn service_word(service: Service) -> &'static str {
    match service {
        Service::Users => "user",
        Service::Quorum => "quorum",
        Service::Cluster => "cluster",
        Service::KeyUsage => "key-usage",
        Service::KeyManagement => "key-management",
    }
}

impl CloudhsmCli {
    /// Performs an operation on these servers, and returns the records that they reply.
    fn records(
        &mut self,
        servers: Vec<usize>,
        operation: &Operation,
        context: &mut Context,
    ) -> Result<Vec<(usize, Vec<u8>)>, HsmError> {
        let answers = self.perform_on(&servers, operation, context);
        let mut records = Vec::new();
        for (server, answer) in servers.into_iter().zip(answers) {
            match answer? {
                Reply::Token(token) => records.push((server, token.record().to_vec())),
                Reply::Challenge(record) => records.push((server, record)),
                Reply::Done | Reply::MaskedUser(_) | Reply::MaskedKey(_) => {}
            }
        }
        Ok(records)
    }

    /// Writes a file with a digest of each HSM, and has the signatures in it compared: with a new key, where the
    /// command registers one, or else with that of the user on each HSM.
    pub(super) fn exchange_factors(
        &mut self,
        request: &Request,
        registers: bool,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<Factors, Stop> {
        let Some(path) = request.option("token") else {
            return Ok(Factors::new());
        };
        let records = given::keep(replay, || {
            self.records(self.connections.connected(), &Operation::Challenge, context)
        })?;
        let unsigned = |(_, record): &(usize, Vec<u8>)| UnsignedToken {
            approval_data: String::new(),
            unsigned: BASE64_STANDARD.encode(digest(record)),
            signed: String::new(),
        };
        let file = TokenFile {
            version: VERSION.to_owned(),
            tokens: records.iter().map(unsigned).collect(),
        };
        given::write(replay, path, text_of(&file))?;
        let answer = replay.line(SIGNED_PATH)?;
        let signed: TokenFile = read_token_file(
            replay,
            if answer.trim().is_empty() {
                path
            } else {
                answer.trim()
            },
        )?;
        let key_file = if registers {
            let path = replay.line(KEY_PATH)?.trim();
            Some((path, given::read(replay, path)?))
        } else {
            None
        };
        let new_key = key_file.map(|(_, bytes)| String::from_utf8_lossy(bytes).into_owned());
        let mut notice = None;
        let mut factors = Factors::new();
        for (server, record) in records {
            let Some(key) = new_key
                .clone()
                .or_else(|| self.factor_key(server, request, context))
            else {
                continue;
            };
            let digest = digest(&record);
            let own = BASE64_STANDARD.encode(&digest);
            let signature = signed
                .tokens
                .iter()
                .find(|token| token.unsigned == own)
                .map(|token| Proof::decoded(&token.signed));
            let answer = replay.job(Proof::job(
                &key,
                digest.clone(),
                signature.unwrap_or_default(),
            ))?;
            notice = key_file.and_then(|(path, bytes)| Proof::explain_key(path, bytes, answer));
            factors.insert(server, Proof::new(&key, digest, answer));
        }
        // The command may be replayed again for its approvals, and the notice should appear only once.
        if replay.is_caught_up() {
            context.console.explain(notice);
        }
        Ok(factors)
    }

    /// Returns the key of the second factor that the user of a request has on a server.
    fn factor_key(&self, server: usize, request: &Request, context: &Context) -> Option<String> {
        let user = self
            .hsm(server, context)?
            .user(request.role?.user_type(), &request.username)?;
        user.two_factor()?.pem().map(str::to_owned)
    }

    /// Hands in the approvals of the file that `--approval` names, if the request has one.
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

    /// Reads a file of approvals by users of this type, and has their signatures compared.
    pub(super) fn read_approvals(
        &self,
        path: &str,
        approvers: UserType,
        replay: &mut Replay,
        context: &Context,
    ) -> Result<Approvals, Stop> {
        let file: QuorumFile = read_token_file(replay, path)?;
        if file.signatures.is_empty() {
            return Err(Refusal::new("approval-too-few", "No token signatures provided").into());
        }
        let records = Proof::decoded(&file.approval_data);
        let signatures: Vec<_> = file
            .signatures
            .iter()
            .map(|one| (&*one.username, Proof::decoded(&one.signature)))
            .collect();
        Ok(Approvals::check(
            records,
            &signatures,
            approvers,
            &self.connections,
            context.network.cluster,
            replay,
        )?)
    }

    /// `quorum token-sign generate`.
    pub(super) fn generate_token(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let path = request.option("token").unwrap_or_default();
        let registers = request.option("service") == Some("registration");
        let (service, mut servers, mut key) =
            (service(request), self.connections.connected(), None);
        let operation = match service {
            _ if registers => self
                .connections
                .require_user(true, context.network.cluster)
                .map(|()| Operation::Challenge)?,
            Service::KeyUsage | Service::KeyManagement => {
                if request.list("filter").is_empty() {
                    return Err(Refusal::new("no-filter", inferred::CLI_TOKEN_WITHOUT_KEY).into());
                }
                let found = self.select(request, "filter", replay, context)?;
                (servers, key) = (found.servers(), Some(reference(found.key().handle)));
                Operation::Key(KeyOperation::GetToken(found.key().handle, service))
            }
            _ => self
                .require_officer(context)
                .map(|()| Operation::GetToken { service })?,
        };
        let records = given::keep(replay, || self.records(servers, &operation, context))?;
        let records: Vec<u8> = records.into_iter().flat_map(|(_, record)| record).collect();
        let (approval_data, token) = (
            BASE64_STANDARD.encode(&records),
            BASE64_STANDARD.encode(digest(&records)),
        );
        let version = VERSION.to_owned();
        let text = match registers {
            true => {
                let tokens = vec![UnsignedToken {
                    approval_data,
                    unsigned: token,
                    signed: String::new(),
                }];
                text_of(&TokenFile { version, tokens })
            }
            false => {
                let (service, key_reference) = (
                    key.as_ref().map(|_| service_word(service).to_owned()),
                    key.clone(),
                );
                text_of(&QuorumFile {
                    version,
                    service,
                    key_reference,
                    approval_data,
                    token,
                    signatures: Vec::new(),
                })
            }
        };
        given::write(replay, path, text)?;
        Ok(success(&BTreeMap::from([(
            if key.is_some() { "path" } else { "filepath" },
            path,
        )])))
    }

    /// `user change-quorum token-sign register`.
    pub(super) fn register_key(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<(String, UserType), Stop> {
        let path = |name| request.option(name).unwrap_or_default();
        let key_file = given::read(replay, path("public-key"))?;
        let key = String::from_utf8_lossy(key_file);
        let file: TokenFile = read_token_file(replay, path("signed-token"))?;
        let no_tokens = || {
            bad_token_file(format!(
                "The list of tokens in {} is empty.",
                path("signed-token")
            ))
        };
        let token = file.tokens.first().ok_or_else(no_tokens)?;
        let digest = Proof::decoded(&token.unsigned);
        let answer = replay.job(Proof::job(
            &key,
            digest.clone(),
            Proof::decoded(&token.signed),
        ))?;
        let proof = &Proof::new(&key, digest, answer);
        let user = self
            .connections
            .user(context.network.cluster)
            .ok_or(HsmError::NotLoggedIn)?;
        let (name, user_type) = (user.name().to_owned(), user.user_type());
        let operation = Operation::RegisterQuorumKey {
            user_type,
            name: &name,
            proof,
        };
        succeeded(&self.perform(&operation, context)).map_err(|error| {
            Refusal::from(error).explained(Proof::explain_key(path("public-key"), key_file, answer))
        })?;
        Ok((name, user_type))
    }

    /// Refuses if no admin is logged in. The tool knows that by itself.
    pub(super) fn require_officer(&self, context: &Context) -> Result<(), HsmError> {
        match self.connections.user(context.network.cluster) {
            None => Err(HsmError::NotLoggedIn),
            Some(user) if !user.user_type().is_officer() => Err(HsmError::NotPermitted),
            Some(_) => Ok(()),
        }
    }

    /// `quorum token-sign set-quorum-value`.
    pub(super) fn set_quorum_value(
        &mut self,
        request: &Request,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let value = request
            .option("value")
            .and_then(|value| value.parse().ok())
            .ok_or(HsmError::InvalidInput)?;
        succeeded(&self.perform(
            &Operation::SetMValue {
                service: service(request),
                value,
            },
            context,
        ))?;
        Ok(success("Set Quorum Value successful"))
    }

    /// `quorum token-sign delete`.
    pub(super) fn delete_tokens(
        &mut self,
        request: &Request,
        context: &mut Context,
    ) -> Result<String, Stop> {
        let scope = if request.option("scope") == Some("all") {
            TokenScope::All
        } else {
            TokenScope::Own
        };
        succeeded(&self.perform(&Operation::DeleteTokens(scope), context))?;
        Ok(success("Deletion of quorum token(s) successful"))
    }

    /// `quorum token-sign list-quorum-values`. It needs no login.
    pub(super) fn list_quorum_values(&mut self, context: &mut Context) -> Result<String, Stop> {
        let servers = self.client(context).read("getMValue")?;
        let mut values = Vec::new();
        let services = servers
            .first()
            .and_then(|index| self.hsm(*index, context))
            .map_or(&[][..], Hsm::services);
        for service in services.iter().copied() {
            let of = |index: &usize| self.hsm(*index, context).map(|hsm| hsm.m_value(service));
            let found: Vec<u32> = servers.iter().filter_map(of).collect();
            let agree = found.windows(2).all(|pair| pair[0] == pair[1]);
            let value = if agree {
                found.first().copied().into()
            } else {
                saved::Value::from(INCONSISTENT)
            };
            values.push((service_word(service).to_owned(), value));
            for index in &servers {
                let address = self.connections.servers()[*index].hostname.clone();
                context.console.report(ToolEvent::MValueShown {
                    service: service.number(),
                    address: address.to_owned(),
                });
            }
        }
        Ok(success(&saved::Value::Object(values.into_iter().collect())))
    }

    /// `quorum token-sign list-timeouts`. It needs no login.
    pub(super) fn list_timeouts(&mut self, context: &mut Context) -> Result<String, Stop> {
        self.client(context).read("")?;
        Ok(success(&Timeouts::default()))
    }

    /// `quorum token-sign list`. A token is on every HSM that has one for the same user and service at the same place.
    pub(super) fn list_tokens(&mut self, context: &mut Context) -> Result<String, Stop> {
        self.connections
            .user(context.network.cluster)
            .ok_or(HsmError::NotLoggedIn)?;
        let (servers, now) = (
            self.client(context).read("listTokens")?,
            *context.network.clock,
        );
        let mut rows: Vec<(usize, TokenRow)> = Vec::new();
        for hsm in servers.iter().filter_map(|index| self.hsm(*index, context)) {
            let mut passed: Vec<(u32, Service)> = Vec::new();
            for token in hsm.tokens().iter().filter(|token| token.key().is_none()) {
                let same = |(user, service): &&(u32, Service)| {
                    (*user, *service) == (token.user(), token.service())
                };
                let place = passed.iter().filter(same).count();
                passed.push((token.user(), token.service()));
                let username = hsm
                    .user_by_id(token.user())
                    .map_or_else(String::new, |user| user.name().to_owned());
                let row = TokenRow::new(username, service_word(token.service()), hsm, token, now);
                let is_it = |(_, other): &&mut (usize, TokenRow)| other.is_for(&row);
                match rows.iter_mut().filter(is_it).nth(place) {
                    Some((count, _)) => *count += 1,
                    None => rows.push((1, row)),
                }
            }
        }
        for index in &servers {
            let address = self.connections.servers()[*index].hostname.clone();
            context.console.report(ToolEvent::TokensListed {
                program: PROGRAM,
                address: address.to_owned(),
            });
        }
        let covered = |(count, row): (usize, TokenRow)| {
            if count == servers.len() {
                row
            } else {
                row.on_some()
            }
        };
        let rows = rows.into_iter().map(|row| saved::write_tree(&covered(row)));
        Ok(success(&TokenRows {
            tokens: rows.chain(self.key_tokens(&servers, context)).collect(),
        }))
    }

    /// Returns a row for the tokens that a user has for one key and service. It counts those that every HSM has
    /// (`docs/reference/cloudhsm-cli-keys.md` 7.3).
    fn key_tokens(&self, servers: &[usize], context: &Context) -> Vec<saved::Value> {
        let of = |hsm: &Hsm| {
            let about = |token: &Token| {
                let name = hsm.user_by_id(token.user())?.name().to_ascii_lowercase();
                Some((name, service_word(token.service()), token.key()?))
            };
            hsm.tokens().iter().filter_map(about).collect::<Vec<_>>()
        };
        let each: Vec<_> = servers
            .iter()
            .filter_map(|index| self.hsm(*index, context))
            .map(of)
            .collect();
        let mut all = each.concat();
        all.sort();
        all.dedup();
        let row = |about: &(String, &str, u32)| {
            let count = each
                .iter()
                .map(|tokens| tokens.iter().filter(|other| *other == about).count())
                .min();
            json!({ "username": about.0, "service": about.1, "key-reference": reference(about.2), "minimum-token-count": count })
        };
        all.iter().map(row).collect()
    }
}
