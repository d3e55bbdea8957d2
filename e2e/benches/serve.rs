//! Compares the startup time and throughput of `hsm-dojo serve` with `moto_server`. See
//! `docs/benchmarks.md` for the results.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "this benchmark runs processes, times them, and prints a report"
)]

use std::{path::Path, sync::LazyLock, thread, time::Instant};

use dojo_e2e::moto;
use dojo_test_support::{
    executable,
    http::call,
    server::{Server, isolated},
};
use serde_json::{Value, json};

const RUNS: usize = 7;
const CLIENTS: u32 = 8;
const REQUESTS: u32 = 400;
const TARGET_RATIO: f64 = 10.0;

const MEASURES: [&str; 5] = [
    "Startup",
    "Reads",
    "Writes",
    "Concurrent reads",
    "Concurrent writes",
];

/// Returns the seconds per request with `clients` concurrent clients. Each request has its own
/// connection, because moto doesn't keep connections open.
fn time_requests(
    server: &Server,
    clients: u32,
    operation: &str,
    parameters: &(dyn Fn(u32) -> Value + Sync),
) -> f64 {
    let started = Instant::now();
    thread::scope(|scope| {
        for client in 0..clients {
            scope.spawn(move || {
                for index in 0..REQUESTS / clients {
                    call(
                        &server.url,
                        operation,
                        &parameters(index * clients + client),
                    );
                }
            });
        }
    });
    started.elapsed().as_secs_f64() / f64::from(REQUESTS)
}

/// Returns the seconds for each of [`MEASURES`]. Startup ends with the first response.
fn measure(start: fn(&Path) -> Server) -> [f64; 5] {
    let directory = tempfile::tempdir().unwrap();
    let started = Instant::now();
    let server = start(directory.path());
    call(&server.url, "DescribeClusters", &json!({}));
    let startup = started.elapsed().as_secs_f64();

    let cluster =
        json!({ "HsmType": "hsm2m.medium", "Mode": "FIPS", "SubnetIds": ["subnet-fd54af9b"] });
    let id = &call(&server.url, "CreateCluster", &cluster)["Cluster"]["ClusterId"];
    let tag = |number: u32| {
        let tag = json!({ "Key": "request", "Value": number.to_string() });
        json!({ "ResourceId": id, "TagList": [tag] })
    };
    let read = |clients| time_requests(&server, clients, "DescribeClusters", &|_| json!({}));
    let write = |clients| time_requests(&server, clients, "TagResource", &tag);
    [startup, read(1), write(1), read(CLIENTS), write(CLIENTS)]
}

/// Returns the seconds that `hsm-dojo run` takes to create a lab, run `true`, and clean up.
fn time_run() -> f64 {
    let directory = tempfile::tempdir().unwrap();
    let mut command = isolated(executable(), directory.path());
    let started = Instant::now();
    let output = command.args(["run", "--", "true"]).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    started.elapsed().as_secs_f64()
}

fn median(runs: &[[f64; 5]], measure: usize) -> f64 {
    let mut values: Vec<f64> = runs.iter().map(|run| run[measure]).collect();
    values.sort_by(f64::total_cmp);
    values[values.len() / 2]
}

fn main() {
    // Locate both programs before the timing starts.
    executable();
    LazyLock::force(&moto::PYTHON);
    let start_dojo = |directory: &Path| Server::dojo(directory, &["--preset=empty-account"]);
    let (dojo, moto): (Vec<_>, Vec<_>) = (0..RUNS)
        .map(|_| (measure(start_dojo), measure(moto::start)))
        .unzip();

    println!(
        "{:18}{:>12}{:>12}  Speedup (target: {TARGET_RATIO}x)",
        "", "HSM Dojo", "moto"
    );
    for (index, name) in MEASURES.into_iter().enumerate() {
        let seconds = [median(&dojo, index), median(&moto, index)];
        let [ours, theirs] = seconds.map(|seconds| match name {
            "Startup" => format!("{:.1} ms", seconds * 1e3),
            _ => format!("{:.0}/s", seconds.recip()),
        });
        println!(
            "{name:18}{ours:>12}{theirs:>12}  {:.1}x",
            seconds[1] / seconds[0]
        );
    }

    let mut runs: Vec<f64> = (0..RUNS).map(|_| time_run()).collect();
    runs.sort_by(f64::total_cmp);
    let (ours, theirs) = (runs[RUNS / 2], median(&moto, 0));
    println!(
        "{:18}{:>9.1} ms{:>9.1} ms  {:.1}x",
        "run -- true",
        ours * 1e3,
        theirs * 1e3,
        theirs / ours
    );
}
