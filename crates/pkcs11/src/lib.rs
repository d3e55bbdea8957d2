//! A PKCS #11 token that behaves like AWS CloudHSM's library, backed by a simulated cluster.
//!
//! [`Library`] has one method for each supported function. It does no I/O and no cryptography of
//! its own. A [`Host`] keeps the [`Token`] between calls, provides the cluster, and runs
//! cryptographic jobs. The methods never run a job while they have the token or the cluster, so a
//! host can guard both with one lock and still sign on many threads at once.
//!
//! `docs/reference/pkcs11.md` describes the real library, and a bare section number such as §5
//! refers to that page. Behavior that no public source confirms is tagged `[INF]` there. §17 lists
//! the choices that this crate makes where the sources are silent.

/// Defines a newtype for a set of PKCS #11 constants. Applications can pass any number, so these
/// can't be enums. The value displays as its name if it has one.
macro_rules! constants {
    ($(#[$meta:meta])* $type:ident, $prefix:literal, { $($name:ident = $value:literal,)* }) => {
        $(#[$meta])*
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        pub struct $type(pub u64);

        impl $type {
            $(
                #[doc = concat!("`", $prefix, stringify!($name), "`")]
                pub const $name: Self = Self($value);
            )*

            /// Every constant that has a name.
            pub const ALL: &[Self] = &[$(Self::$name),*];
        }

        impl std::fmt::Display for $type {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                match *self {
                    $(Self::$name => f.write_str(concat!($prefix, stringify!($name))),)*
                    Self(number) => write!(f, "{number:#x}"),
                }
            }
        }

        impl std::fmt::Debug for $type {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                std::fmt::Display::fmt(self, f)
            }
        }
    };
}

pub mod attribute;
pub mod config;
mod error;
mod functions;
mod host;
pub mod log;
pub mod mechanism;
mod object;
mod slot;
mod token;

pub use error::{Code, Error, Result};
pub use functions::StartError;
pub use functions::{
    Capacity, Direction, GeneratedIv, LIBRARY_INFO, Library, LibraryInfo, Operation, Output,
    SessionInfo, SessionRequest, SlotInfo, TokenInfo, UserKind,
};
pub use host::{Access, Context, Host};
pub use object::ec::parameters as curve_parameters;
pub use slot::FIRST_SLOT;
pub use token::{ObjectHandle, SESSIONS_MAX, SessionHandle, SlotId, Token};
