//! Writes the files that a learner keeps from cluster setup but that no
//! [`Stage`](dojo_lesson::Stage) writes.

use dojo_machine::{MachineId, files::record_encrypted_key};

use crate::{World, registry};

/// Saves the certificates that prove the first HSM's identity in the home directory on the client
/// instance. Returns `None` if the cluster has never had an HSM.
pub fn save_identity_certificates(world: &mut World) -> Option<()> {
    let identity = registry::identity_of(world.account()?.selected_record()?)?;
    for (name, pem) in [
        ("hsm.crt", identity.hsm),
        ("aws.crt", identity.aws_hardware),
        ("maker.crt", identity.manufacturer_hardware),
    ] {
        // The AWS CLI ends its text output with a newline of its own.
        let text = format!("{pem}\n");
        world.put_file(MachineId::Instance, name, Some(text)).ok()?;
    }
    Some(())
}

/// Saves the sample CA's certificate and encrypted key in the home directory on the local computer.
pub fn save_offline_ca(world: &mut World) -> Option<()> {
    let certificate = registry::identity_pem("customer")?;
    let key = registry::identity_pem("encrypted customer key")?;
    let original = registry::identity_pem("customer key")?;
    record_encrypted_key(world, key.as_bytes(), original.as_bytes());
    for (name, pem) in [("customerCA.crt", certificate), ("customerCA.key", key)] {
        let text = pem.to_owned();
        world.put_file(MachineId::Laptop, name, Some(text)).ok()?;
    }
    Some(())
}
