//! Infers what's already set up on the client instance.

use dojo_base::clock::Era;
use dojo_cluster::service::{Account, identity};
use dojo_lab::staging;
use dojo_lesson::{Change, ClientKind, Stage, WorldChange};
use dojo_machine::{Flavour, MachineId, files::Contents};
use dojo_world::{
    ClientFiles, ClientPaths, Preset, Software, Tool, World,
    account::{ROOTS, complete_stage},
    probe::Component,
    set_up_openssl_module,
};

use super::{
    choices::Decisions,
    script::{Call, Script},
};
use crate::{Document, Launch, invocation::file_name, spelling::is_near};

pub(super) fn host(document: &Document, decisions: &mut Decisions) -> Flavour {
    let written_for = |flavour| {
        document
            .steps
            .iter()
            .filter(|step| !step.is_on_request)
            .flat_map(|step| &step.commands)
            .filter(move |command| command.host == Some(flavour))
    };
    let only_windows = written_for(Flavour::Windows)
        .filter(|it| !it.has_alternative)
        .count();
    let inferred = if only_windows > written_for(Flavour::Linux).count() {
        Flavour::Windows
    } else {
        Flavour::Linux
    };
    let flavour = decisions.choices.flavour().unwrap_or(inferred);
    let text = match flavour {
        Flavour::Linux => "The client instance runs Linux.",
        Flavour::Windows => "The client instance runs Windows.",
    };
    decisions.record("host", flavour.id(), text);
    flavour
}

fn installs(call: &Call, packages: &[&str]) -> bool {
    let is_installer = match call.program() {
        "yum" | "dnf" | "apt" | "apt-get" => call.has_any(&["install", "localinstall"]),
        "rpm" | "dpkg" => call.has_any(&["-i", "-ivh", "--install"]),
        _ => call.mentions("msiexec"),
    };
    is_installer && call.mentions_any(packages)
}

pub(super) fn software(
    script: &Script,
    era: Era,
    accepts_ubuntu: bool,
    decisions: &mut Decisions,
) -> Software {
    let mut simulated = match era {
        Era::Y2023 => vec![".el7.", "*"],
        Era::Y2026 => vec![".amzn2023.", ".msi", "*"],
    };
    simulated.extend(accepts_ubuntu.then_some(".04_"));
    let has_preset = decisions.choices.preset().is_some();
    // The lab's own copy stands in for another distribution's package, unless it's used too early.
    let is_missing = |packages: &[&str], uses: fn(&Call) -> bool| {
        let earlier = || script.before(|call| installs(call, packages));
        let is_upgrade = earlier().any(|call| {
            call.mentions("cloudhsm")
                && call.has_any(&["remove", "erase", "stop", "--version", "-q"])
        });
        !is_upgrade
            && !has_preset
            && script.any(|call| installs(call, packages))
            && (earlier().any(uses)
                || script.any(|call| installs(call, packages) && installs(call, &simulated)))
    };
    let sdk_3 = [
        "cloudhsm-client-latest",
        "cloudhsm-client-3",
        "cloudhsm-client_",
        "cloudhsm-mgmt-util",
    ];
    let cli = [
        "cloudhsm-cli-",
        "cloudhsm-cli_",
        "cloudhsm-cli*",
        "awscloudhsmcli-",
    ];
    let inferred = match (
        is_missing(&sdk_3, Call::uses_sdk_3),
        is_missing(&cli, Call::uses_cli),
    ) {
        (false, false) => Software::Both,
        (false, true) if script.any(Call::uses_sdk_3) => Software::Sdk3,
        (true, false) if script.any(Call::uses_cli) => Software::Sdk5,
        _ => Software::None,
    };
    let chosen = decisions.chosen("client").and_then(Software::find);
    let software = match (chosen.unwrap_or(inferred), era) {
        (Software::Both, Era::Y2026) => Software::Sdk5,
        (Software::Sdk3, Era::Y2026) => Software::None,
        (software, _) => software,
    };
    let text = match software {
        Software::Sdk3 => "Client SDK 3 is installed.",
        Software::Sdk5 => "CloudHSM CLI is installed.",
        Software::Both => "Client SDK 3 and CloudHSM CLI are installed.",
        Software::None => "No client software is installed.",
    };
    decisions.record("client", software.id(), text);
    software
}

fn hsm_addresses(account: &Account) -> Vec<&str> {
    let hsms = account.clusters.iter().flat_map(super::aliases::hsms);
    hsms.map(|(_, address)| address).collect()
}

/// Points the installed tools at the current cluster's HSMs.
pub(super) fn configure(world: &mut World) {
    let account = world.effective_account().into_owned();
    for (path, text) in world.instance.configurations_for(&hsm_addresses(&account)) {
        replace_file(world, path, text);
    }
}

fn replace_file(world: &mut World, path: &str, text: String) {
    if world.instance.read_file(path).is_some() {
        _ = world.put_file(MachineId::Instance, path, Some(text));
    }
}

/// Writes a file and its directories. A relative `path` starts at the home directory.
pub(super) fn add_file(world: &mut World, path: &str, text: &str) {
    let machine = &mut world.instance;
    let style = machine.files.style();
    let owner = if path == machine.flavour.customer_ca() {
        machine.flavour.owner()
    } else {
        &machine.user
    };
    let path = style.display(&style.resolve(&machine.home, path));
    machine
        .files
        .put(&path, Contents::text(text), owner, 0o644, world.clock);
}

pub(super) fn set_up(
    world: &mut World,
    software: Software,
    script: &Script,
    launch: &Launch,
    decisions: &mut Decisions,
) -> Result<(), String> {
    let flavour = world.instance.flavour;
    let is_claimed = !world.cluster.current().nodes().is_empty();
    if software == Software::None && world.era() == Era::Y2026 && is_claimed {
        world.instance = Preset::EmptyAccount
            .world_with(software, flavour, 0)
            .instance;
        let anchor = world.cluster.current().trust_anchor().to_owned();
        add_file(world, flavour.customer_ca(), &anchor);
    }
    if software != Software::None && !world.effective_account().clusters.is_empty() {
        decide_configuration(world, script, decisions);
    }
    launch.put_files(world)?;
    decide_roots(world, script, decisions);
    if is_claimed {
        decide_certificate(world, script, decisions);
    }
    if is_claimed && (flavour, world.era()) == (Flavour::Linux, Era::Y2026) {
        decide_libraries(world, script, decisions);
    }
    if matches!(software, Software::Sdk3 | Software::Both) {
        decide_daemon(world, script, decisions);
    }
    Ok(())
}

fn decide_libraries(world: &mut World, script: &Script, decisions: &mut Decisions) {
    for (module, name) in [
        (Component::Pkcs11, "pkcs11"),
        (Component::OpensslProvider, "openssl-provider"),
        (Component::OpensslEngine, "dyn"),
    ] {
        let (package, tool) = (format!("cloudhsm-{name}"), format!("configure-{name}"));
        let is_used = script.any(|call| match module {
            Component::Pkcs11 => call.program().contains(name),
            _ => call.openssl_module() == Some(module) || call.program() == tool,
        });
        let inferred = is_used.then(|| !script.any(|call| installs(call, &[&package])));
        let kind = ClientKind::from(module);
        let texts: [&str; 2] = [
            &format!("{} is installed and configured.", kind.title()),
            &format!("{} isn't installed.", kind.title()),
        ];
        if decisions.either(&kind.to_string(), inferred, texts) {
            match module {
                Component::Pkcs11 => _ = complete_stage(world, Stage::Pkcs11),
                _ => set_up_openssl_module(world, module),
            }
        }
    }
}

/// Returns `true` if the runbook runs `program` to set a tool up, and not because the HSMs changed.
fn bootstraps(script: &Script, program: &str, options: &[&str]) -> bool {
    let changes = ["create-cluster", "create-hsm", "delete-hsm"];
    script
        .before(|call| changes.iter().any(|it| call.is_api(it)))
        .any(|call| {
            call.program() == program
                && call.has_any(options)
                && !call.has_any(&["add-cluster", "remove-cluster"])
        })
}

fn decide_configuration(world: &mut World, script: &Script, decisions: &mut Decisions) {
    let flavour = world.instance.flavour;
    // `-a` configures both tools, but a runbook that has already used CMU may mean only the daemon.
    let is_for_daemon = script.any(Call::controls_daemon)
        && script
            .before(|call| call.program() == "configure")
            .any(|call| call.tool == Some(Tool::Cmu));
    let sets_cli = bootstraps(script, "configure-cli", &["-a", "--cluster-id"]);
    let sets_daemon = bootstraps(script, "configure", &["-a"]);
    let sets_cmu = bootstraps(script, "configure", &["--cmu"]) || (sets_daemon && !is_for_daemon);
    let files = [
        (flavour.cli_config(), sets_cli),
        (flavour.cmu_config(), sets_cmu),
        (flavour.daemon_config(), sets_daemon),
    ];
    let is_chosen = decisions.chosen("configured").is_some();
    let has_hsms = !hsm_addresses(&world.effective_account()).is_empty();
    let inferred = has_hsms
        && match decisions.choices.preset() {
            Some(preset) => preset != Preset::NewClient,
            None => !files.iter().any(|file| file.1),
        };
    let texts = [
        "The client is configured for the cluster.",
        "The client doesn't have an HSM's IP address yet.",
    ];
    if !decisions.either("configured", Some(inferred), texts) {
        let mut fresh = world.clone();
        fresh.unconfigure();
        for (path, _) in files.into_iter().filter(|file| file.1 || is_chosen) {
            let text = String::from_utf8_lossy(fresh.instance.read_file(path).unwrap_or_default());
            replace_file(world, path, text.into_owned());
        }
    } else if is_chosen && has_hsms {
        configure(world);
    }
}

fn decide_certificate(world: &mut World, script: &Script, decisions: &mut Decisions) {
    let flavour = world.instance.flavour;
    let (directory, _) = flavour
        .customer_ca()
        .rsplit_once(['/', '\\'])
        .unwrap_or_default();
    let is_installed = |path: &str| path.starts_with(directory);
    let calls = || script.selected().iter();
    let installed_from = calls().filter_map(|call| call.copied()).find(|(from, to)| {
        is_installed(to)
            && !is_installed(from)
            && [file_name(from), file_name(to)].contains(&"customerCA.crt")
    });
    let source = installed_from.map(|(from, _)| from).or_else(|| {
        calls().find_map(|call| {
            call.option("--trust-anchor-certificate")?
                .strip_prefix("file://")
        })
    });
    let home = regex!(r"^(~/|\$HOME/|\$\{HOME\}/|%USERPROFILE%\\|\$env:USERPROFILE\\)");
    let source = source.map(|path| &path[home.find(path).map_or(0, |it| it.end())..]);
    let Some(source) =
        source.filter(|path| !is_installed(path) && !path.contains(['$', '%', '{', '*']))
    else {
        return;
    };
    // Only a copy of the installed certificate under the same name creates it.
    let fetches = |(from, to): (&str, &str)| {
        let is_directory = [".", "~", "$HOME"].contains(&to.trim_end_matches('/'));
        let name = file_name(if is_directory { from } else { to });
        is_installed(from) && !is_installed(to) && name == file_name(source)
    };
    let is_created = script.any(|call| {
        let mut created = call.created_files().filter(|path| !is_installed(path));
        created.any(|path| is_near(file_name(path), file_name(source)))
            || call.copied().is_some_and(fetches)
    });
    let installs_it = |call: &Call| call.copied() == installed_from;
    let mut copies = script.before(installs_it).filter_map(|call| call.copied());
    let replaces_one = copies.any(|(from, _)| from == flavour.customer_ca());
    let anchor = world.cluster.current().trust_anchor().to_owned();
    let stand_in = match world.home_file(source) {
        Some(own) if own != anchor.as_bytes() => ", instead of your file",
        _ => "",
    };
    let texts: [&str; 2] = [
        &format!("`{source}` is the cluster's issuing certificate{stand_in}."),
        &format!("`{source}` doesn't exist yet."),
    ];
    if decisions.either("certificate", (!is_created).then_some(true), texts) {
        add_file(world, source, &anchor);
        if installed_from.is_some() && !replaces_one && decisions.choices.preset().is_none() {
            _ = world.put_file(MachineId::Instance, flavour.customer_ca(), None);
        }
    }
}

/// Supplies the root certificates for verifying an HSM, which readers download in a browser.
fn decide_roots(world: &mut World, script: &Script, decisions: &mut Decisions) {
    let roots = ROOTS.map(|(stem, asset)| (format!("{stem}.crt"), asset));
    let is_used = script.any(|call| roots.iter().any(|(file, _)| call.has(file)));
    let extracts = script.any(|call| ["unzip", "Expand-Archive"].contains(&call.program()));
    let texts = [
        "The hardware root certificates are in the home directory.",
        "The hardware root certificates haven't been extracted.",
    ];
    if decisions.either("roots", is_used.then_some(!extracts), texts) {
        for (file, asset) in roots {
            add_file(world, &file, identity::pem(asset));
        }
    }
}

fn decide_daemon(world: &mut World, script: &Script, decisions: &mut Decisions) {
    let is_needed = script.any(|call| {
        call.tool == Some(Tool::Kmu) || (call.program() == "configure" && call.has("-m"))
    });
    let starts_it = script
        .before(|call| call.controls_daemon() && call.mentions("stop"))
        .any(|call| {
            (call.controls_daemon() && !call.has_any(&["status", "is-active", "restart"]))
                || (call.program() == "configure" && call.has("-a"))
        });
    let texts = [
        "The client daemon is running.",
        "The client daemon is stopped.",
    ];
    if decisions.either("daemon", is_needed.then_some(!starts_it), texts) {
        let line = match world.instance.flavour {
            Flavour::Linux => "sudo systemctl start cloudhsm-client",
            Flavour::Windows => "net start AWSCloudHSMClient",
        };
        let change = Change {
            after: None,
            until: None,
            server: None,
            since: None,
            action: WorldChange::RunLines(vec![line.to_owned()]),
        };
        _ = staging::apply(&change, world);
    }
}

/// Decides whether the tools are on the reader's `PATH`.
pub(super) fn has_path(script: &Script, document: &Document, decisions: &mut Decisions) -> bool {
    let tools: Vec<_> = script
        .filter(|call| {
            call.is_cloudhsm() && !["aws", "openssl", "pkcs11-tool"].contains(&call.program())
        })
        .filter_map(|call| call.words.first())
        .collect();
    let is_bare = |word: &&String| file_name(word) == *word;
    let sets_it = script.any(|call| {
        call.assignments.iter().any(|(name, value)| {
            name.eq_ignore_ascii_case("PATH") && value.to_lowercase().contains("hsm")
        })
    });
    let inferred = if document.assumes_path() {
        Some(true)
    } else {
        tools
            .iter()
            .any(is_bare)
            .then(|| tools.iter().all(is_bare) && !sets_it)
    };
    let texts = [
        "The CloudHSM tools are on the PATH.",
        "The CloudHSM tools aren't on the PATH.",
    ];
    decisions.either("path", inferred, texts)
}
