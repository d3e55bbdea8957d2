//! Functions that describe the library, its slots, and its mechanisms (§4 and 7.1).

use dojo_cluster::hsm::HsmType;

use super::Library;
use crate::{
    Access, Host, Result, SlotId, Token,
    mechanism::{MechanismInfo, MechanismType},
};

const VENDOR: &str = "Marvell Semiconductors, Inc.";

/// Both the slot description and the token label, whatever the type of HSM.
const LABEL: &str = "hsm1";

/// What `C_GetInfo` reports. Versions are `[major, minor]`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LibraryInfo {
    /// The version of PKCS #11.
    pub cryptoki_version: [u8; 2],
    /// `manufacturerID`
    pub manufacturer: &'static str,
    /// The real description isn't public, so this one identifies the simulator.
    pub description: &'static str,
    /// The version of the Client SDK.
    pub version: [u8; 2],
}

/// The result of `C_GetInfo`.
pub const LIBRARY_INFO: LibraryInfo = LibraryInfo {
    cryptoki_version: [2, 40],
    manufacturer: "CloudHSM",
    description: "HSM Dojo (not a real HSM)",
    version: [5, 18],
};

/// What `C_GetSlotInfo` reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SlotInfo {
    /// `slotDescription`
    pub description: &'static str,
    /// `manufacturerID`
    pub manufacturer: &'static str,
    /// `CKF_TOKEN_PRESENT` and `CKF_HW_SLOT`
    pub flags: u64,
}

/// What `C_GetTokenInfo` reports. Versions are `[major, minor]`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TokenInfo {
    /// The name that applications select the token by.
    pub label: &'static str,
    /// `manufacturerID`
    pub manufacturer: &'static str,
    /// The HSM's model.
    pub model: &'static str,
    /// The first HSM's serial number, which may be too long for the C structure.
    pub serial_number: &'static str,
    /// `CKF_RNG`, `CKF_LOGIN_REQUIRED`, and `CKF_TOKEN_INITIALIZED`. The real library doesn't set
    /// `CKF_USER_PIN_INITIALIZED`.
    pub flags: u64,
    /// How many sessions this application has open.
    pub sessions: usize,
    /// How many of those are read/write.
    pub writable_sessions: usize,
    /// The shortest and longest PIN. These limits are reported but not enforced.
    pub pin_lengths: [u64; 2],
    /// `hardwareVersion`
    pub hardware_version: [u8; 2],
    /// `firmwareVersion`
    pub firmware_version: [u8; 2],
}

impl<H: Host> Library<H> {
    /// `C_GetInfo`
    pub fn info(&mut self) -> Result<LibraryInfo> {
        self.0.with_token(|_| Ok(LIBRARY_INFO))
    }

    /// `C_GetSlotList`
    pub fn slots(&mut self) -> Result<Vec<SlotId>> {
        self.0
            .with_token(|token| Ok((0..token.slots.len()).map(Token::slot_id).collect()))
    }

    /// `C_GetSlotInfo`
    pub fn slot_info(&mut self, slot: SlotId) -> Result<SlotInfo> {
        self.0.with_token(|token| token.slot_index(slot))?;
        Ok(SlotInfo {
            description: LABEL,
            manufacturer: VENDOR,
            flags: 0x1 | 0x4,
        })
    }

    /// `C_GetTokenInfo`
    pub fn token_info(&mut self, slot: SlotId) -> Result<TokenInfo> {
        self.0.with_cluster(Access::Read, |token, context| {
            let index = token.slot_index(slot)?;
            let cluster = token.slots[index].cluster(context.network.clusters());
            let hsm = cluster.and_then(|cluster| Some(cluster.nodes().first()?.hsm()));
            let (model, firmware_version) = match hsm.map(|hsm| hsm.policy().hsm_type) {
                Some(HsmType::Hsm1) => ("NITROX-III CNN35", [2, 6]),
                _ => ("LS2", [10, 23]),
            };
            let sessions = || token.sessions_on(index);
            Ok(TokenInfo {
                label: LABEL,
                manufacturer: VENDOR,
                model,
                serial_number: hsm.map_or("", |hsm| hsm.serial_number()),
                flags: 0x1 | 0x4 | 0x400,
                sessions: sessions().count(),
                writable_sessions: sessions()
                    .filter(|(_, session)| session.is_writable)
                    .count(),
                pin_lengths: [8, 32],
                hardware_version: [5, 3],
                firmware_version,
            })
        })
    }

    /// `C_GetMechanismList`
    pub fn mechanisms(&mut self, slot: SlotId) -> Result<Vec<MechanismType>> {
        self.0.with_token(|token| token.slot_index(slot))?;
        Ok(MechanismType::listed())
    }

    /// `C_GetMechanismInfo`
    pub fn mechanism_info(&mut self, slot: SlotId, kind: MechanismType) -> Result<MechanismInfo> {
        self.0.with_token(|token| token.slot_index(slot))?;
        kind.info()
            .ok_or_else(|| kind.unsupported_for("any function"))
    }
}
