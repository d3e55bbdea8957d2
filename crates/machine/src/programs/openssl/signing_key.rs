//! The key that `req`, `x509`, or `dgst` signs with, which is either in a file or behind an engine
//! or provider (`docs/reference/openssl-modules.md`).

use dojo_base::{
    bytes::Bytes,
    crypto::{KeyFormat, KeyKind, KeyReference, keys::Hash},
    event::ToolEvent,
    reason::Reason,
};

use super::{
    call::{Call, Stop},
    key_io::{Key, KeyFile},
    modules::{CONFIG_VARIABLE, Module},
    options::Options,
    version_3,
};
use crate::key_module::{ModuleError, ModuleKind};

pub(super) enum SigningKey {
    InFile { der: Bytes, kind: KeyKind },
    InModule(Module, KeyReference),
}

impl SigningKey {
    pub(crate) fn is_rsa(&self) -> bool {
        match self {
            Self::InFile { kind, .. } => matches!(kind, KeyKind::Rsa(_)),
            Self::InModule(_, reference) => reference.is_rsa(),
        }
    }
}

impl Call<'_, '_> {
    /// Like [`Self::read_key`], but also accepts a reference to a key that `module` can use.
    pub(crate) fn read_signing_key(
        &mut self,
        source: KeyFile,
        module: Option<Module>,
    ) -> Result<SigningKey, Stop> {
        let is_label = source.form.is_some_and(|form| form.starts_with(['E', 'e']));
        if let Some(module) = module.filter(|it| is_label && it.kind == ModuleKind::Engine) {
            let label = source.file.unwrap_or_default();
            let stop = self.fail(&version_3::no_load_function(module.code.id(), label));
            let event = ToolEvent::failed("openssl", module.kind.name(), Reason::ModuleKeyLabel);
            self.context.console.report(event);
            return Err(stop);
        }

        let file = source.file.and_then(|file| self.read(file).ok());
        let Some(reference) = file.as_deref().and_then(KeyReference::read) else {
            let Key { bytes, kind, .. } = self.read_key(source)?;
            return Ok(SigningKey::InFile { der: bytes, kind });
        };
        match module {
            Some(module) => Ok(SigningKey::InModule(module, reference)),
            None if self.context.variable(CONFIG_VARIABLE).is_some() => {
                Err(self.stop_unsupported(&format!("with {CONFIG_VARIABLE}")))
            }
            None => Err(self.reject_reference(&source)),
        }
    }

    fn reject_reference(&mut self, source: &KeyFile) -> Stop {
        let summary = self.unreadable_key(source);
        let stop = self.reject(Reason::ReferenceWithoutModule, &summary);
        self.context.console.notice(
            "This key file only refers to a key in hardware. Without an engine or provider, the \
             real OpenSSL either fails or signs with the file's placeholder values, and that \
             signature doesn't verify.",
        );
        stop
    }

    /// Returns `true` if `key` is the private half of the DER-encoded `public_key`.
    pub(crate) fn is_private_half(
        &mut self,
        key: &SigningKey,
        public_key: &[u8],
    ) -> Result<bool, Stop> {
        Ok(match key {
            SigningKey::InFile { der, .. } => {
                self.encode_key(der.clone(), KeyFormat::Public { pem: false })? == public_key
            }
            SigningKey::InModule(_, reference) => reference.matches(public_key),
        })
    }

    /// Returns the key to compute one signature with. Call this last, because a module counts it as
    /// using the key.
    pub(super) fn use_key(&mut self, key: SigningKey, options: &Options) -> Result<Bytes, Stop> {
        let (module, reference) = match key {
            SigningKey::InFile { der, .. } => return Ok(der),
            SigningKey::InModule(module, reference) => (module, reference),
        };
        if let Some(key) = &self.progress.key {
            return Ok(key.clone());
        }

        let mut names = options.names().rev().chain([self.name]);
        let digest = names.find(|name| name.starts_with("sha") || *name == "md5");
        let hash = match (digest, module.kind) {
            (Some("sha224"), _) => Hash::Sha224,
            (Some("sha256"), _) | (None, ModuleKind::Engine) => Hash::Sha256,
            (Some("sha384"), _) => Hash::Sha384,
            (Some("sha512"), _) => Hash::Sha512,
            (Some(other), _) => {
                return Err(self.stop_unsupported(&format!("-{other} with a reference key")));
            }
            // These keys need no digest option. The module reports that they aren't simulated.
            (None, _) if !reference.signs_digests() => Hash::Sha256,
            (None, ModuleKind::Provider) => {
                let stop = self.fail_to_sign();
                let event = ToolEvent::failed("openssl", module.kind.name(), Reason::ModuleDigest);
                self.context.console.report(event);
                return Err(stop);
            }
        };
        match (module.code).authorize_signature(module.kind, &reference, hash, self.context) {
            Ok(key) => Ok(self.progress.key.insert(key).clone()),
            Err(ModuleError::UnsupportedKey) => {
                Err(self.stop_unsupported("with a key that isn't RSA, P-256, or P-384"))
            }
            Err(_) => Err(self.fail_to_sign()),
        }
    }

    fn fail_to_sign(&mut self) -> Stop {
        self.fail(&version_3::error_lines(&[version_3::SIGNING_FAILED]))
    }

    /// Stops with a notice that doesn't claim that nothing ran, since the output file may be open.
    fn stop_unsupported(&mut self, what: &str) -> Stop {
        let feature = format!("openssl {} {what}", self.name);
        Stop::Ended(self.context.report_unsupported_midway(&feature))
    }
}
