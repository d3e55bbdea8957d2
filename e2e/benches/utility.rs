//! Benchmarks a native build of the simulator, through the same interface that the front ends use.
//! See `docs/benchmarks.md` for the results.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "this benchmark reads the clock and prints a report"
)]

use std::{hint::black_box, time::Instant};

use criterion::{BatchSize, Criterion, Throughput, criterion_group, criterion_main};
use dojo_base::{clock::LabTime, console::Effect, program::FileFailure};
use dojo_cluster::hsm::Client;
use dojo_lab::{Driver, FIRST_TERMINAL, Input, Lab, Start, save::chunks::ChunkWriter};
use dojo_machine::Flavour;
use dojo_world::{ClientPaths, Preset, World};

/// Creates a lab from `preset`, starts CMU without a shell, and tries to log in as `admin`.
fn start_cmu(preset: Preset) -> Lab {
    start_cmu_in(preset.world(Flavour::Linux, 1))
}

fn start_cmu_in(world: World) -> Lab {
    let mut lab = Lab::new(Start::sandbox(Preset::Single, Flavour::Linux, 1), None);
    lab.set_world(world);

    let path = Flavour::Linux.cmu_config().to_owned();
    let files = lab.world().instance.files.clone();
    let read = |path: &str| {
        files
            .read(&files.style().path(path), "root")
            .map(<[u8]>::to_vec)
            .map_err(|_| FileFailure)
    };
    let mut driver = Driver::after(
        FIRST_TERMINAL,
        lab.open_cmu(FIRST_TERMINAL, Client(1), &[path]),
    );
    while let Some(effects) = driver.step(&mut lab) {
        if let Some(Effect::ReadFile(path)) = effects.last() {
            driver.send(lab.world().clock, Input::File(read(path)));
        }
    }
    assert!(
        lab.prompt(FIRST_TERMINAL).is_some(),
        "CMU should be at its prompt"
    );

    enter(&mut lab, &["loginHSM CO admin co12345"]);
    lab
}

/// Enters each line without waiting for simulated delays.
fn enter(lab: &mut Lab, lines: &[&str]) {
    for line in lines {
        black_box(lab.apply(
            LabTime::default(),
            FIRST_TERMINAL,
            Input::Line((*line).to_owned()),
        ));
    }
}

/// Enters `line` and ticks through any simulated delays until the command finishes.
fn run_to_completion(lab: &mut Lab, line: &str) {
    black_box(Driver::line(lab, FIRST_TERMINAL, line).finish(lab));
}

fn fastest_nanos<T>(runs: usize, mut operation: impl FnMut() -> T) -> f64 {
    (0..runs)
        .map(|_| {
            let start = Instant::now();
            operation();
            start.elapsed().as_nanos() as f64
        })
        .fold(f64::INFINITY, f64::min)
}

fn read_only_commands(criterion: &mut Criterion) {
    let mut group = criterion.benchmark_group("commands");
    group.throughput(Throughput::Elements(1));
    for (preset, line) in [
        (Preset::Single, "listUsers"),
        (Preset::Single, "help"),
        (Preset::Single, "nonsense with arguments"),
        (Preset::ThreeHsms, "listUsers"),
    ] {
        let mut lab = start_cmu(preset);
        let command = line.split(' ').next().unwrap_or(line);
        group.bench_function(format!("{}/{command}", preset.id()), |bencher| {
            bencher.iter(|| {
                black_box(lab.apply(
                    LabTime::default(),
                    FIRST_TERMINAL,
                    Input::Line(line.to_owned()),
                ))
            });
        });
    }
    group.finish();
}

/// Measures CMU commands that change users. Each round undoes its own changes. The audit logs still
/// grow, so every batch starts from a fresh copy of the lab.
fn user_changes(criterion: &mut Criterion) {
    const ROUNDS: u64 = 50;
    let create_and_delete = ["createUser CU bob password1", "y", "deleteUser CU bob"];
    let sync_and_delete = ["server 0", "syncUser 3 1", "server 1", "deleteUser CU bob"];
    let mut group = criterion.benchmark_group("changes");
    for (name, preset, setup, lines, commands_per_round) in [
        (
            "single/createUser and deleteUser",
            Preset::Single,
            &[][..],
            &create_and_delete[..],
            2,
        ),
        (
            "three-hsms/createUser and deleteUser",
            Preset::ThreeHsms,
            &[],
            &create_and_delete,
            2,
        ),
        (
            "three-hsms/syncUser and deleteUser",
            Preset::ThreeHsms,
            &["server 0", "createUser CU bob password1", "y"],
            &sync_and_delete,
            4,
        ),
    ] {
        let mut lab = start_cmu(preset);
        enter(&mut lab, setup);
        group.throughput(Throughput::Elements(commands_per_round * ROUNDS));
        group.bench_function(name, |bencher| {
            bencher.iter_batched_ref(
                || lab.clone(),
                |lab| {
                    for _ in 0..ROUNDS {
                        enter(lab, lines);
                    }
                },
                BatchSize::LargeInput,
            );
        });
    }
    group.finish();
}

/// Measures `listUsers` on HSMs that are at their user limit, and checks that the time per row
/// doesn't grow much with cluster size.
fn list_users_scaling(criterion: &mut Criterion) {
    const USERS: u64 = 1_024;
    let mut group = criterion.benchmark_group("listUsers");
    let mut nanos_per_row = Vec::new();
    for count in [1, 7, 28] {
        let addresses: Vec<String> = (1..=count)
            .map(|number| format!("10.0.0.{number}"))
            .collect();
        let mut lab = start_cmu_in(Preset::Big.world_at(Flavour::Linux, 1, &addresses));
        let rows = count * USERS;
        group.throughput(Throughput::Elements(rows));
        group.bench_function(format!("{count} HSMs of {USERS} users"), |bencher| {
            bencher.iter(|| enter(&mut lab, &["listUsers"]));
        });
        let nanos = fastest_nanos(50, || enter(&mut lab, &["listUsers"]));
        nanos_per_row.push(nanos / rows as f64);
    }
    group.finish();

    let [small, medium, large] = nanos_per_row[..] else {
        unreachable!("there are three cluster sizes");
    };
    println!(
        "listUsers time per row on 1, 7, and 28 HSMs: {small:.0}, {medium:.0}, and {large:.0} ns"
    );
}

/// Measures activating a cluster, including the time to create the lab and start CMU.
fn activation(criterion: &mut Criterion) {
    let lines = [
        "loginHSM PRECO admin password",
        "changePswd PRECO admin NewPassword1",
        "y",
        "listUsers",
        "quit",
    ];
    criterion.bench_function("activation", |bencher| {
        bencher.iter(|| {
            let mut lab = start_cmu(Preset::Activation);
            enter(&mut lab, &lines);
        });
    });
}

/// Measures saving a lab, which the web app does after every command. Also checks that saving
/// doesn't get much slower as the session gets longer.
fn saving(criterion: &mut Criterion) {
    let lab = Lab::new(Start::sandbox(Preset::Activation, Flavour::Linux, 1), None);
    println!(
        "Size of the saved activation lab: {} bytes",
        lab.save().len()
    );
    let mut group = criterion.benchmark_group("save");
    group.bench_function("activation", |bencher| {
        bencher.iter(|| black_box(lab.save()));
    });

    let mut fastest = Vec::new();
    for commands in [20, 2_000] {
        let mut lab = start_cmu(Preset::Single);
        for _ in 0..commands / 2 {
            enter(&mut lab, &["logoutHSM", "loginHSM CO admin co12345"]);
        }
        let mut chunk_writer = ChunkWriter::default();
        let mut save = || black_box(lab.save_chunked(&mut chunk_writer)).head.len();
        println!("Size of a save after {commands} commands: {} bytes", save());
        group.bench_function(format!("after {commands} commands"), |bencher| {
            bencher.iter(&mut save);
        });
        fastest.push(fastest_nanos(200, save));
    }
    group.finish();

    let ratio = fastest[1] / fastest[0];
    println!("Time to save after 2,000 commands, relative to 20 commands: {ratio:.2}x");
}

fn key_count(lab: &Lab) -> usize {
    lab.world().cluster.current().nodes()[0].hsm().keys().len()
}

/// Returns a lab with `count` keys on each of two HSMs, where CloudHSM CLI is logged in as `alice`.
fn lab_with_keys(count: usize) -> Lab {
    let mut lab = Lab::new(Start::sandbox(Preset::Keys, Flavour::Linux, 1), None);
    run_to_completion(&mut lab, "/opt/cloudhsm/bin/cloudhsm-cli interactive");
    run_to_completion(
        &mut lab,
        "login --username alice --role crypto-user --password password1",
    );
    for number in key_count(&lab)..count {
        run_to_completion(
            &mut lab,
            &format!("key generate-symmetric aes --key-length-bytes 32 --label key-{number}"),
        );
    }
    assert_eq!(key_count(&lab), count);
    lab
}

/// Measures operations on HSMs that are at their key limit. Unchanged keys shouldn't make saving
/// slower.
fn many_keys(criterion: &mut Criterion) {
    let mut group = criterion.benchmark_group("keys");
    let mut lab = lab_with_keys(3_300);
    for (name, line) in [
        ("first page", "key list --verbose"),
        ("filter", "key list --filter attr.label=key-3000"),
        ("whole list", "key list --max-items 3300"),
    ] {
        group.bench_function(name, |bencher| {
            bencher.iter(|| run_to_completion(&mut lab, line));
        });
    }
    group.bench_function("diagram", |bencher| {
        bencher.iter(|| dojo_view::diagram(&lab));
    });
    group.bench_function("tab", |bencher| {
        bencher.iter(|| dojo_view::keys(lab.world().cluster.current(), "key-30", 50).1);
    });

    for mut lab in [lab_with_keys(330), lab] {
        let count = key_count(&lab);
        let mut chunk_writer = ChunkWriter::default();
        let mut value = false;
        group.bench_function(format!("change one of {count} and save"), |bencher| {
            bencher.iter(|| {
                value = !value;
                let line = format!(
                    "key set-attribute --filter key-reference=100 --name encrypt --value {value}"
                );
                run_to_completion(&mut lab, &line);
                lab.save_chunked(&mut chunk_writer).head.len()
            });
        });
    }
    group.finish();
}

criterion_group!(
    benches,
    read_only_commands,
    user_changes,
    list_users_scaling,
    activation,
    saving,
    many_keys
);
criterion_main!(benches);
