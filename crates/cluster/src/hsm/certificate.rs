//! The certificates that identify an HSM's manufacturer, hardware card, and owner
//! (`docs/reference/lifecycle.md` §9).
//!
//! `scripts/chain` generates the certificates in advance, and an HSM refers to them by their names
//! in [`assets`]. The card serial numbers and the digest of the owner's certificate are hard-coded
//! here because they're needed even when the asset bundle isn't loaded.

use base64::{
    Engine, alphabet,
    engine::{GeneralPurpose, general_purpose::NO_PAD},
};
use dojo_base::{bytes::Bytes, crypto::der};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use super::Hsm;
use crate::assets;

const PEM_BEGIN: &str = "-----BEGIN CERTIFICATE-----";
const PEM_END: &str = "-----END CERTIFICATE-----";

/// The physical card that hosts an HSM, as an index into `SERIAL_NUMBERS`. No two HSMs in a cluster
/// share a card.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Card(u8);

/// The serial numbers of the physical cards that host HSMs. There are enough for the largest
/// possible cluster (`docs/reference/lifecycle.md` §9.2 and 11).
const SERIAL_NUMBERS: [&str; 28] = [
    "5.3G1953-ICM001225",
    "5.3G1941-ICM000590",
    "5.3G2007-ICM001388",
    "5.3G1926-ICM000317",
    "5.3G2033-ICM002046",
    "5.3G1948-ICM000972",
    "5.3G2119-ICM003105",
    "5.3G1937-ICM000511",
    "5.3G2012-ICM001521",
    "5.3G2045-ICM002390",
    "5.3G1930-ICM000384",
    "5.3G2106-ICM002831",
    "5.3G1951-ICM001137",
    "5.3G2026-ICM001874",
    "5.3G1944-ICM000738",
    "5.3G2122-ICM003164",
    "5.3G2018-ICM001669",
    "5.3G1933-ICM000442",
    "5.3G2050-ICM002517",
    "5.3G1939-ICM000553",
    "5.3G2003-ICM001297",
    "5.3G2111-ICM002952",
    "5.3G1946-ICM000861",
    "5.3G2030-ICM001958",
    "5.3G2041-ICM002263",
    "5.3G1928-ICM000349",
    "5.3G2115-ICM003027",
    "5.3G2022-ICM001783",
];

impl Card {
    /// Picks the physical card that hosts the HSM at `index` in a new cluster.
    ///
    /// The first HSM is always on the first card, because the pregenerated cluster certificate
    /// includes that card's serial number. The other HSMs get consecutive cards, starting from an
    /// offset that depends on `seed`.
    pub fn for_hsm(seed: u64, index: usize) -> Self {
        if index == 0 {
            return Self(0);
        }
        let other_cards = SERIAL_NUMBERS.len() - 1;
        let offset = (seed % other_cards as u64) as usize;
        Self((1 + (offset + index - 1) % other_cards) as u8)
    }

    /// Picks a free card for an HSM that's joining a cluster. `taken` lists the cards in use. The
    /// search starts after the last card in that list and wraps around.
    pub fn next_free(taken: &[Self]) -> Self {
        let count = SERIAL_NUMBERS.len() as u8;
        let last = taken.last().map_or(0, |card| card.0);
        (1..=count)
            .map(|step| Self((last % count + step) % count))
            .find(|card| !taken.contains(card))
            .unwrap_or_default()
    }

    /// Returns the card's serial number, such as `5.3G1953-ICM001225`.
    pub fn serial_number(self) -> &'static str {
        // Saved data isn't validated, so the index may be out of range.
        SERIAL_NUMBERS[usize::from(self.0) % SERIAL_NUMBERS.len()]
    }
}

/// One of the certificates that `getCert` can retrieve (`docs/reference/cmu.md` §9.22).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CertificateKind {
    /// The manufacturer's root certificate (`getCert` type 1).
    ManufacturerRoot,
    /// The certificate that the manufacturer issued for the HSM's hardware (`getCert` type 2).
    ManufacturerHardware,
    /// The cluster owner's root certificate, which is the trust anchor (`getCert` type 4).
    CustomerRoot,
    /// The cluster certificate, signed by the cluster's owner (`getCert` type 8).
    Cluster,
    /// The HSM's certificate, which is issued by its hardware card and chains to the manufacturer's
    /// root (`getCert` type 16).
    ClusterByManufacturer,
}

impl CertificateKind {
    /// Parses a `getCert` certificate type. Returns `None` unless `number` is 1, 2, 4, 8, or 16.
    pub const fn from_number(number: u32) -> Option<Self> {
        Some(match number {
            1 => Self::ManufacturerRoot,
            2 => Self::ManufacturerHardware,
            4 => Self::CustomerRoot,
            8 => Self::Cluster,
            16 => Self::ClusterByManufacturer,
            _ => return None,
        })
    }
}

/// The result of comparing a client's certificate file with an HSM's trust anchor
/// (`docs/reference/lifecycle.md` §10.4).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TrustVerdict {
    /// The client's certificate file matches the HSM owner's certificate.
    Trusted,
    /// The client's certificate file doesn't match the HSM owner's certificate, or the HSM has no
    /// owner yet.
    Untrusted,
    /// The client's certificate file doesn't contain a well-formed PEM certificate.
    NotACertificate,
}

/// The SHA-256 digest of the built-in owner certificate, in DER form.
const TRUST_ANCHOR: [u8; 32] = [
    0xf5, 0x4b, 0xb9, 0x1e, 0xa3, 0xd4, 0x4d, 0x7d, 0xff, 0x0b, 0x3b, 0x87, 0xb3, 0x50, 0x69, 0x2c,
    0x2e, 0x2d, 0x27, 0x62, 0x0a, 0x51, 0x81, 0xc2, 0xa7, 0x18, 0x72, 0x81, 0xcf, 0x74, 0x87, 0x95,
];

/// The SHA-256 digest of an earlier built-in owner certificate. It's still trusted because labs
/// saved by older releases contain that certificate.
const LEGACY_TRUST_ANCHOR: [u8; 32] = [
    0x82, 0x2a, 0xbd, 0xef, 0x0b, 0x15, 0x9a, 0xad, 0x80, 0x22, 0x6b, 0xcb, 0x2c, 0x5f, 0x38, 0x6b,
    0xbe, 0xa5, 0xe0, 0x66, 0xcc, 0x7f, 0xeb, 0x19, 0x13, 0xfd, 0x48, 0x37, 0xe4, 0x73, 0xbb, 0x86,
];

impl Hsm {
    /// Returns the physical card that hosts this HSM and determines its hardware certificates.
    pub fn card(&self) -> Card {
        self.card
    }

    /// Moves the HSM to `card`. This changes the HSM's serial number and hardware certificates.
    #[must_use]
    pub fn with_card(mut self, card: Card) -> Self {
        self.card = card;
        self
    }

    /// Returns the serial number of the physical card that hosts this HSM.
    pub fn serial_number(&self) -> &'static str {
        self.card.serial_number()
    }

    /// Returns the asset name of one of the HSM's certificates (`docs/reference/cmu.md` §9.22).
    ///
    /// The owner's root certificate and the cluster certificate are the same on every HSM in a
    /// cluster. For those two kinds, this returns `None` if the HSM has no owner yet.
    pub fn certificate(&self, kind: CertificateKind) -> Option<String> {
        let serial = self.serial_number();
        match kind {
            CertificateKind::CustomerRoot | CertificateKind::Cluster if self.unclaimed => None,
            CertificateKind::ManufacturerRoot => Some("root".to_owned()),
            CertificateKind::ManufacturerHardware => Some(format!("card {serial}")),
            CertificateKind::CustomerRoot => Some(assets::CUSTOMER_CA.to_owned()),
            CertificateKind::Cluster => Some("cluster".to_owned()),
            CertificateKind::ClusterByManufacturer => Some(format!("hsm {serial}")),
        }
    }

    /// Compares a client's copy of the owner certificate with this HSM's trust anchor.
    ///
    /// Only the first certificate in `file` counts. Line endings and surrounding text are ignored.
    pub fn verify_trust_anchor(&self, file: &[u8]) -> TrustVerdict {
        let Some(der) = first_certificate(&String::from_utf8_lossy(file)) else {
            return TrustVerdict::NotACertificate;
        };

        let digest: [u8; 32] = Sha256::digest(der).into();
        let is_owners = match &self.owner {
            Some(owner) => owner.0 == digest,
            None => [TRUST_ANCHOR, LEGACY_TRUST_ANCHOR].contains(&digest),
        };
        if is_owners && !self.unclaimed {
            TrustVerdict::Trusted
        } else {
            TrustVerdict::Untrusted
        }
    }

    /// Replaces the HSM's trust anchor. `certificate` must be DER-encoded, and only its digest is
    /// stored.
    pub(crate) fn trust(&mut self, certificate: &[u8]) {
        self.owner = Some(Bytes(Sha256::digest(certificate).to_vec()));
    }
}

/// Decodes the first PEM certificate in `text` to DER. Returns `None` if there's no certificate or
/// the first one is malformed.
pub fn first_certificate(text: &str) -> Option<Vec<u8>> {
    let mut lines = text.lines().map(str::trim_end);
    lines.find(|line| *line == PEM_BEGIN)?;
    // The end marker isn't required, because the DER length check catches a truncated certificate.
    decode_base64(lines.take_while(|line| *line != PEM_END)).filter(|it| der::is_sequence(it))
}

/// Extracts the certificates from PEM text exactly as written, dropping everything else, such as
/// private keys.
pub(crate) fn extract_certificates(text: &str) -> String {
    let extract_block = |after_begin: &str| {
        // Require the next PEM marker to be the certificate's end marker. Otherwise, an
        // unterminated certificate could include a private key that follows it.
        let (body, rest) = after_begin.split_at(after_begin.find("-----")?);
        let rest = rest.strip_prefix(PEM_END)?;
        let line_break = ["\r\n", "\n"]
            .into_iter()
            .find(|line_break| rest.starts_with(line_break))
            .unwrap_or_default();
        Some(format!("{PEM_BEGIN}{body}{PEM_END}{line_break}"))
    };
    text.split(PEM_BEGIN)
        .skip(1)
        .filter_map(extract_block)
        .collect()
}

/// Decodes Base64 leniently, skipping spaces and stopping at the first `=`. The caller must check
/// that the result is complete.
fn decode_base64<'a>(lines: impl Iterator<Item = &'a str>) -> Option<Vec<u8>> {
    const LENIENT: GeneralPurpose = GeneralPurpose::new(
        &alphabet::STANDARD,
        NO_PAD.with_decode_allow_trailing_bits(true),
    );
    let text: String = lines.collect();
    let digits = text.split('=').next()?.replace(' ', "");
    LENIENT.decode(digits).ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        assets::Certificates,
        hsm::{Policy, UserType},
        secret::{Salt, Secret},
    };

    fn new_hsm() -> Hsm {
        let officer = (
            UserType::Co,
            "admin",
            Secret::new(&Salt::from_seed(1), "co12345"),
        );
        Hsm::initialized("hsm-aaaaaaaaaaa", Policy::default(), officer)
    }

    fn verify_trust_anchor(text: &str) -> TrustVerdict {
        new_hsm().verify_trust_anchor(text.as_bytes())
    }

    #[test]
    fn hsms_in_cluster_get_distinct_cards() {
        for seed in [0, 1, 26, 27, u64::MAX] {
            let mut cards: Vec<_> = (0..28).map(|index| Card::for_hsm(seed, index)).collect();
            for _ in 0..100 {
                let serials: std::collections::BTreeSet<_> =
                    cards.iter().map(|card| card.serial_number()).collect();
                assert_eq!(serials.len(), 28, "{seed}");
                cards.remove(seed as usize % 27);
                cards.push(Card::next_free(&cards));
            }
        }

        assert_eq!(Card::for_hsm(5, 0).serial_number(), "5.3G1953-ICM001225");
        assert_ne!(Card::for_hsm(5, 1), Card::for_hsm(6, 1));
        assert_eq!(Card(255).serial_number(), Card(255 % 28).serial_number());
        assert_eq!(
            Card::next_free(&[Card(255)]),
            Card(255 % 28 + 1),
            "an out-of-range card from saved data should wrap around"
        );
    }

    #[test]
    fn certificate_kinds_use_cmu_numbers() {
        let valid: Vec<_> = (0..=64)
            .filter(|number| CertificateKind::from_number(*number).is_some())
            .collect();
        assert_eq!(valid, [1, 2, 4, 8, 16]);
    }

    #[test]
    fn only_hardware_certificates_differ_between_cards() {
        let first = new_hsm();
        let second = new_hsm().with_card(Card(7));
        let certificates = Certificates::built_in();
        for number in [1, 2, 4, 8, 16] {
            let kind = CertificateKind::from_number(number).unwrap();
            let name = first.certificate(kind);
            let text = name.as_deref().and_then(|name| certificates.text(name));
            assert!(first_certificate(text.unwrap()).is_some(), "{number}");

            let is_shared = name == second.certificate(kind);
            assert_eq!(is_shared, !matches!(number, 2 | 16), "{number}");
        }
    }

    #[test]
    fn unclaimed_hsm_has_no_owner_certificates_or_trust_anchor() {
        let hsm = Hsm {
            unclaimed: true,
            ..new_hsm()
        };
        for (number, stored) in [(1, true), (2, true), (4, false), (8, false), (16, true)] {
            let kind = CertificateKind::from_number(number).unwrap();
            assert_eq!(hsm.certificate(kind).is_some(), stored, "{number}");
        }
        let anchor = assets::installed(assets::CUSTOMER_CA).unwrap();
        assert_eq!(
            hsm.verify_trust_anchor(anchor.as_bytes()),
            TrustVerdict::Untrusted
        );
    }

    #[test]
    fn accepts_owner_certificate_regardless_of_formatting() {
        let text = assets::installed(assets::CUSTOMER_CA).unwrap();
        let in_one_line = text
            .replace('\n', "")
            .replace("E-----", "E-----\n")
            .replace("-----END", "\n-----END");
        let chain = format!("{text}{}", Certificates::built_in().text("root").unwrap());
        for file in [
            text,
            &text.replace('\n', "\r\n"),
            &format!("subject=...\n\n{text}more"),
            &in_one_line,
            &chain,
        ] {
            assert_eq!(verify_trust_anchor(file), TrustVerdict::Trusted, "{file}");
        }
        let between_bytes = [b"\xff\n", text.as_bytes(), b"\xff"].concat();
        assert_eq!(
            new_hsm().verify_trust_anchor(&between_bytes),
            TrustVerdict::Trusted
        );
    }

    #[test]
    fn rejects_other_certificates() {
        let text = assets::installed(assets::CUSTOMER_CA).unwrap();
        let certificates = Certificates::built_in();
        let [root, cluster] = ["root", "cluster"].map(|name| certificates.text(name).unwrap());
        for foreign in [
            root,
            &format!("{root}{text}"),
            cluster,
            &text.replacen("US", "UA", 1),
        ] {
            assert_eq!(
                verify_trust_anchor(foreign),
                TrustVerdict::Untrusted,
                "{foreign}"
            );
        }
        assert_eq!(
            verify_trust_anchor(assets::installed(assets::CLIENT_CRT).unwrap()),
            TrustVerdict::Untrusted
        );
    }

    #[test]
    fn detects_malformed_certificates() {
        let text = assets::installed(assets::CUSTOMER_CA).unwrap();
        let lines: Vec<_> = text.lines().collect();
        let without_a_line = [&lines[..5], &lines[6..]].concat().join("\n");
        let key = assets::installed(assets::CLIENT_KEY).unwrap();
        let empty = "-----BEGIN CERTIFICATE-----\n-----END CERTIFICATE-----\n";
        let truncated = &text[..text.len() / 2];
        for garbage in [
            "",
            "x",
            empty,
            key,
            truncated,
            &without_a_line,
            &text.replacen("MII", "M!I", 1),
            &text.replacen("MII", "NII", 1),
        ] {
            assert_eq!(
                verify_trust_anchor(garbage),
                TrustVerdict::NotACertificate,
                "{garbage}"
            );
        }
    }

    #[test]
    fn parses_short_and_long_der_lengths() {
        let is_valid =
            |header: &[u8], length: usize| der::is_sequence(&[header, &vec![0; length]].concat());
        assert!(is_valid(&[0x30, 0x7f], 0x7f));
        assert!(is_valid(&[0x30, 0x81, 0x80], 0x80));
        assert!(is_valid(&[0x30, 0x82, 1, 2], 0x102));

        assert!(!is_valid(&[0x30, 0x82, 1, 2], 0x101));
        assert!(!is_valid(&[0x30, 0x80], 0));
        assert!(!is_valid(&[0x31, 1], 1));
        assert!(!is_valid(&[], 0));
    }
}
