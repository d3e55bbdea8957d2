//! The `sign` and `verify` commands (`docs/reference/kmu.md` §6.22).

use dojo_base::{
    bytes::Bytes,
    crypto::keys::{Hash, Message, Scheme},
    replay::Stop,
};

use super::{
    CommandResult, Context, Kmu, Replay,
    failure::Failure,
    files,
    table::Request,
    wording::{self, SUCCESS, Wording, paragraph, succeeded},
};
use crate::{client::ClientError, hsm::HsmError};

impl Kmu {
    pub(super) fn sign(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> CommandResult {
        const FUNCTION: &str = "Sign";
        let [key] = self.named_keys(FUNCTION, ["-k"], request, replay, context)?;
        let message = read_message(request, replay)?;
        let seed = context.seed();
        let prepared = self
            .client(context)
            .crypto()
            .sign(&key, message, seed, replay)
            .map_err(|stop| Failure::from_stop(FUNCTION, stop))?;
        self.authorize(FUNCTION, &prepared, replay, context)?;

        let path = request.text("-out");
        files::write(path, prepared.output, replay)?;
        let written = paragraph(&format!("signature is written to file {path}"));
        Ok(match context.wording {
            Wording::Page => {
                let nodes = self.client(context).nodes_with(&key);
                succeeded(FUNCTION) + &written + &wording::cluster_status(Wording::Page, &nodes)
            }
            Wording::Late => {
                paragraph("Signature creation successful")
                    + &written
                    + &paragraph(&format!("Cfm3Sign: sign returned: {SUCCESS}"))
            }
        })
    }

    pub(super) fn verify(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> CommandResult {
        const FUNCTION: &str = "Verify";
        let [key] = self.named_keys(FUNCTION, ["-k"], request, replay, context)?;
        let message = read_message(request, replay)?;
        let scheme = message.scheme;
        let signature = Bytes(files::read(request.text("-s"), replay)?.to_vec());
        self.client(context)
            .crypto()
            .verify(&key, message, signature, replay)
            .map_err(|stop| match stop {
                Stop::Ended(ClientError::Hsm(HsmError::BadSignature)) => mismatch(scheme).into(),
                _ => Failure::from_stop(FUNCTION, stop),
            })?;

        let verified = match context.wording {
            Wording::Page => "Signature verification successful",
            // The real tool misspells this message.
            Wording::Late => "Signature verifition successful",
        };
        Ok(paragraph(verified) + &succeeded(FUNCTION))
    }
}

/// Hashes the `-f` file for the mechanism that `-m` selects.
fn read_message(request: &Request, replay: &mut Replay) -> Result<Message, Stop<Failure>> {
    let mechanism = request.required_number("-m")?;
    let hash = match mechanism {
        0 | 5 | 15 => Hash::Sha1,
        4 | 9 | 16 => Hash::Sha224,
        1 | 6 | 17 => Hash::Sha256,
        2 | 7 | 18 => Hash::Sha384,
        3 | 8 | 19 => Hash::Sha512,
        10..=14 => {
            return Err(Failure::not_simulated(&format!("signing mechanism {mechanism}")).into());
        }
        _ => return Err(Failure::help(request).into()),
    };
    let digest = files::digest(request.text("-f"), hash, replay)?;
    let scheme = match mechanism {
        0..=4 => Scheme::RsaPkcs(hash),
        5..=9 => Scheme::RsaPss(hash, digest.len()),
        _ => Scheme::EcdsaDer(hash),
    };
    Ok(Message::from_digest(scheme, digest.to_vec()))
}

fn mismatch(scheme: Scheme) -> Failure {
    let failure = Failure::new(HsmError::BadSignature.reason(), wording::bad_signature());
    match scheme {
        Scheme::RsaPss(_, salt_bytes) => failure.explained(format!(
            "If the message and key are right, check that the salt is {salt_bytes} bytes. With \
             OpenSSL, add -sigopt rsa_pss_saltlen:digest."
        )),
        _ => failure,
    }
}
