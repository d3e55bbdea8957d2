//! Commands that generate keys: `genSymKey`, `genRSAKeyPair`, and `genECCKeyPair`
//! (`docs/reference/kmu.md` §6.8 to 6.11).

use dojo_base::{
    crypto::keys::{Algorithm, Curve},
    reason::Reason,
};

use super::{
    CommandResult, Context, Kmu, Replay,
    failure::Failure,
    new_key::{
        TYPE_AES, TYPE_DES3, TYPE_GENERIC_SECRET, TYPE_RC4, min_copies, new_key, report,
        shared_users,
    },
    table::Request,
    wording,
};
use crate::{
    client::{DaemonError, KeySpec},
    hsm::{Class, HsmError, Source},
};

// Library function names, as they appear in KMU's output.
const GENERATE_SYMMETRIC_KEY: &str = "GenerateSymmetricKey";
const GENERATE_KEY_PAIR: &str = "GenerateKeyPair";

impl Kmu {
    pub(super) fn generate_secret(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> CommandResult {
        self.check_flags(GENERATE_SYMMETRIC_KEY, request, context)?;

        let algorithm = match request.number("-t") {
            Some(TYPE_AES) => Algorithm::Aes,
            Some(TYPE_DES3) => Algorithm::Des3,
            Some(TYPE_GENERIC_SECRET) => Algorithm::GenericSecret,
            Some(TYPE_RC4) => {
                return Err(Failure::new(
                    HsmError::PolicyViolation.reason(),
                    wording::RC4_NOT_ALLOWED.to_owned(),
                )
                .into());
            }
            _ => {
                let error = self
                    .client(context)
                    .rejected_everywhere(HsmError::InvalidInput);
                return Err(Failure::from_error(GENERATE_SYMMETRIC_KEY, error).into());
            }
        };

        let spec = KeySpec {
            algorithm,
            size: request.number("-s").unwrap_or_default() as usize,
            exponent: 0,
        };
        self.generate(GENERATE_SYMMETRIC_KEY, spec, request, replay, context)
    }

    pub(super) fn generate_rsa(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> CommandResult {
        self.check_flags(GENERATE_KEY_PAIR, request, context)?;

        let exponent = request.number("-e").ok_or_else(|| {
            Failure::usage(
                "Public exponant (-e) is missing or invalid input passed",
                request,
            )
        })?;
        let Some(size) = request
            .number("-m")
            .filter(|bits| (2_048..=4_096).contains(bits) && bits.is_multiple_of(256))
        else {
            return Err(Failure::new(
                Reason::Usage,
                format!(
                    "\nIncorrect Modulus Length for FIPS mode\n{}",
                    request.help()
                ),
            )
            .into());
        };

        let spec = KeySpec {
            algorithm: Algorithm::Rsa,
            size: size as usize,
            exponent,
        };
        self.generate(GENERATE_KEY_PAIR, spec, request, replay, context)
    }

    pub(super) fn generate_ec(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> CommandResult {
        self.check_flags(GENERATE_KEY_PAIR, request, context)?;

        let curve = match request.number("-i") {
            Some(2) => Curve::P256,
            Some(14) => Curve::P384,
            Some(16) => Curve::K256,
            // The remaining IDs up to 15 are curves that KMU recognizes but the HSM rejects. The
            // real KMU reports this as node 0 being unavailable, even if that HSM is healthy.
            Some(1..=15) => {
                let error = DaemonError::Failed(
                    HsmError::PolicyViolation,
                    vec![(0, Err(HsmError::SessionLost))],
                );
                return Err(Failure::from_error(GENERATE_KEY_PAIR, error).into());
            }
            _ => return Err(Failure::usage("Invalid EC Curve ID.", request).into()),
        };

        let spec = KeySpec {
            algorithm: Algorithm::Ec(curve),
            size: 0,
            exponent: 0,
        };
        self.generate(GENERATE_KEY_PAIR, spec, request, replay, context)
    }

    fn generate(
        &mut self,
        function: &'static str,
        spec: KeySpec,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> CommandResult {
        let seed = context.seed();
        let mut client = self.client(context);
        let rejected = |error| Failure::from_error(function, client.rejected_everywhere(error));
        let creator = client
            .key_creator()
            .map_err(|error| Failure::from_error(function, error))?;
        let (hsm, _) = client.hsm_and_session(creator).map_err(rejected)?;
        spec.check(hsm).map_err(rejected)?;
        let shared = shared_users(request, hsm, None).map_err(rejected)?;
        let material = spec
            .generate_material(seed, replay)?
            .ok_or_else(|| rejected(HsmError::InvalidInput))?;

        let classes: &[_] = if function == GENERATE_KEY_PAIR {
            &[Class::Public, Class::Private]
        } else {
            &[Class::Secret]
        };
        let mut keys: Vec<_> = classes
            .iter()
            .map(|class| new_key(*class, &material, &shared, request))
            .collect();
        let created =
            match client.create_keys(creator, &mut keys, Source::Generated, min_copies(request)) {
                Ok(created) => created,
                Err(error) => {
                    let failure = Failure::from_error(function, client.rejected_everywhere(error));
                    if error == HsmError::PolicyViolation && spec.algorithm == Algorithm::Des3 {
                        context.console.notice(
                        "As of January 1, 2024, clusters in FIPS mode can't generate Triple DES \
                         keys. Use AES (-t 31) instead.",
                    );
                    }
                    return Err(failure.into());
                }
            };

        report(
            wording::generated(function, &keys),
            &created,
            request,
            context.wording,
        )
    }
}
