//! Former names of public items, kept so that existing programs still compile.
//!
//! Each submodule holds the deprecated aliases for one of this crate's modules. That module
//! re-exports the aliases, so their original paths still work.

use crate::{
    console::{Console, Effect},
    text::Text,
};

pub mod arguments {
    #[deprecated = "renamed to `ValueValidator`"]
    pub type Check = crate::arguments::ValueValidator;

    #[deprecated = "renamed to `BinName`"]
    pub type Name = crate::arguments::BinName;

    #[deprecated = "renamed to `HelpLayout`"]
    pub type Page = crate::arguments::HelpLayout;
}

pub mod console {
    #[deprecated = "renamed to `EditRequest`"]
    pub type Editing = crate::console::EditRequest;
}

pub mod crypto {
    #[deprecated = "renamed to `KeyFormat`"]
    pub type Form = crate::crypto::KeyFormat;

    #[deprecated = "renamed to `JobError`"]
    pub type Refusal = crate::crypto::JobError;

    #[deprecated = "renamed to `RsaKeySearch`"]
    pub type Search = crate::crypto::RsaKeySearch;
}

pub mod crypto_keys {
    #[deprecated = "renamed to `TaskOutput`"]
    pub type Answer = crate::crypto::keys::TaskOutput;

    #[deprecated = "renamed to `KeyMaterial`"]
    pub type Material = crate::crypto::keys::KeyMaterial;

    #[deprecated = "renamed to `ImportFormat`"]
    pub type Reading = crate::crypto::keys::ImportFormat;
}

pub mod crypto_x509 {
    #[deprecated = "renamed to `TaskOutput`"]
    pub type Answer = crate::crypto::x509::TaskOutput;

    #[deprecated = "renamed to `ChainError`"]
    pub type Flaw = crate::crypto::x509::ChainError;
}

pub mod replay {
    #[deprecated = "renamed to `RecordedResponse`"]
    pub type Given<T = crate::replay::NoExtra, B = crate::bytes::Bytes> =
        crate::replay::RecordedResponse<T, B>;

    #[deprecated = "renamed to `NoExtra`"]
    pub type NothingElse = crate::replay::NoExtra;
}

#[doc(hidden)]
impl Console {
    #[deprecated = "renamed to `emit`"]
    pub fn ask(&mut self, effect: Effect) {
        self.emit(effect);
    }

    #[deprecated = "renamed to `print_line`"]
    pub fn line(&mut self, text: &str) {
        self.print_line(text);
    }

    #[deprecated = "renamed to `print_error`"]
    pub fn error(&mut self, text: &str) {
        self.print_error(text);
    }
}

#[doc(hidden)]
impl Text {
    #[deprecated = "renamed to `mark_secret`"]
    pub fn hiding(self, secret: &str) -> Self {
        self.mark_secret(secret)
    }
}
