//! Harms that lose a file that the cluster depends on.

use dojo_cluster::hsm::{PublicKey, TrustVerdict, User};
use dojo_machine::MachineId;
use dojo_world::World;

use super::{Done, current, done, hsms, run};

const MACHINES: [MachineId; 2] = [MachineId::Instance, MachineId::Laptop];

fn files(world: &World, test: &dyn Fn(&[u8]) -> bool) -> Vec<(MachineId, String)> {
    let on_machine = |id| {
        let files = &world.machine(id).files;
        let paths = files.paths_with_contents(test).into_iter();
        paths.map(move |path| (id, files.style().display(&path)))
    };
    MACHINES.into_iter().flat_map(on_machine).collect()
}

fn trust_anchors(world: &World) -> Vec<(MachineId, String)> {
    files(world, &|bytes| {
        let mut hsms = hsms(world).into_iter();
        hsms.any(|hsm| hsm.verify_trust_anchor(bytes) == TrustVerdict::Trusted)
    })
}

pub(super) fn delete_every_trust_anchor(_: &World, world: &mut World) -> Option<Done> {
    current(world).filter(|cluster| cluster.state().is_claimed())?;
    let copies = trust_anchors(world);
    copies.first()?;
    for (machine, path) in copies {
        world.put_file(machine, &path, None).unwrap();
    }
    done("original", |world| trust_anchors(world).is_empty())
}

/// Replaces the private half of `public` with an unrelated key. OpenSSL matches up the halves.
fn overwrite_private_key(world: &mut World, public: &str) -> Option<Done> {
    let is_key = |bytes: &[u8]| String::from_utf8_lossy(bytes).contains("PRIVATE KEY-----");
    let mut paths = files(world, &is_key);
    paths.retain(|(machine, path)| {
        let mut scratch = world.clone();
        run(
            &mut scratch,
            &format!("openssl pkey -in {path} -passin pass:none -pubout -out /tmp/half"),
        );
        let half = scratch.instance.read_file("/tmp/half").unwrap_or_default();
        *machine == MachineId::Instance && String::from_utf8_lossy(half).trim() == public.trim()
    });
    let (_, path) = paths.pop().filter(|_| paths.is_empty())?;
    run(
        world,
        &format!("openssl ecparam -genkey -noout -name prime256v1 -out {path}"),
    );
    let replacement = world.instance.read_file(&path)?.to_vec();
    done("", move |world| {
        world.instance.read_file(&path) == Some(&replacement)
    })
}

fn lose_user_key(world: &mut World, key: fn(&User) -> Option<&PublicKey>) -> Option<Done> {
    let users = hsms(world).first()?.users().to_vec();
    users.iter().find_map(|user| {
        let public = key(user)?.clone();
        let Done { remains, .. } = overwrite_private_key(world, public.pem()?)?;
        done(user.name(), move |world| {
            let mut users = hsms(world).into_iter().flat_map(|hsm| hsm.users());
            remains(world) && users.any(|user| key(user) == Some(&public))
        })
    })
}

pub(super) fn lose_mfa_key(_: &World, world: &mut World) -> Option<Done> {
    lose_user_key(world, User::two_factor)
}

pub(super) fn lose_quorum_key(_: &World, world: &mut World) -> Option<Done> {
    lose_user_key(world, |user| {
        user.quorum_key().filter(|_| !user.has_two_factor())
    })
}

pub(super) fn overwrite_client_ca_key(_: &World, world: &mut World) -> Option<Done> {
    let anchor = hsms(world)
        .first()?
        .mutual_tls()
        .anchors
        .first()?
        .pem
        .clone();
    let mut scratch = world.clone();
    scratch
        .put_file(MachineId::Instance, "/tmp/anchor", Some(anchor))
        .unwrap();
    run(
        &mut scratch,
        "openssl x509 -in /tmp/anchor -noout -pubkey > /tmp/public",
    );
    let public = String::from_utf8_lossy(scratch.instance.read_file("/tmp/public")?).into_owned();
    overwrite_private_key(world, &public)
}
