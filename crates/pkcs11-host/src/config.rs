//! The library's configuration in an environment where `configure-pkcs11` hasn't been run.

use dojo_cluster::cloudhsm_cli::ADDRESS_PLACEHOLDER;
use dojo_lab::Lab;
use dojo_pkcs11::config::PATH;
use dojo_store::Origin;
use dojo_world::{ClientFiles, Preset, World};

/// Returns the contents that `cloudhsm-pkcs11.cfg` starts out with.
///
/// If the environment was created with its tools already configured, the library is too. Otherwise,
/// the file has only a placeholder, so a script that skips `configure-pkcs11` fails as it would on a
/// real instance.
pub(super) fn default_config(world: &World, origin: Option<&Origin>) -> String {
    let starts_unconfigured = origin.is_some_and(|origin| {
        origin.unconfigured
            || origin.preset == Preset::NewClient
            || origin.preset.empty_account_era().is_some()
    });
    let mut addresses: Vec<_> = world
        .cluster
        .current()
        .nodes()
        .iter()
        .map(|node| node.eni_ip.as_str())
        .collect();
    if starts_unconfigured {
        addresses = vec![ADDRESS_PLACEHOLDER];
    }
    world.instance.pkcs11_config_for(&addresses)
}

/// Writes the default configuration to the simulated instance, unless it already has the file.
pub fn add_if_missing(lab: &mut Lab, origin: Option<&Origin>) {
    let mut world = lab.world().clone();
    if world.instance.read_file(PATH).is_some() {
        return;
    }
    let text = default_config(&world, origin);
    let files = &mut world.instance.files;
    // If this fails, `configure-pkcs11` can't write the file either, and it reports the problem.
    _ = files.write(
        &files.style().path(PATH),
        text.into_bytes(),
        "root",
        world.clock,
    );
    lab.set_world(world);
}
