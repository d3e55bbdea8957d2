//! Tests saved labs that have been corrupted or edited by hand.
//!
//! Most tests change one JSON value at a time. The result must either be rejected with an error or
//! load as a usable lab. It must never cause a panic.

use std::panic::{AssertUnwindSafe, catch_unwind};

use dojo_cluster::cloud::Fault;
use dojo_lab::{FIRST_TERMINAL, Input};
use dojo_machine::Flavour;
use dojo_world::Preset;
use serde_json::{Value, json};

use crate::support::{
    Terminal,
    aws_shell::{SUBNETS, Shell},
    effort, fuzz, load_lab,
};

/// Returns at least eight values to try in place of `value`.
fn replacements_for(value: &Value) -> Vec<Value> {
    let mut replacements = vec![
        Value::Null,
        json!(0),
        json!(-1),
        json!(u64::MAX),
        json!(""),
        json!("\u{0}\n\u{202e}../../etc"),
        json!([]),
        json!({}),
    ];
    match value {
        // A narrower field rejects `u64::MAX`, so it needs its own maximum to overflow.
        Value::Number(_) => replacements.extend([
            json!(u8::MAX),
            json!(u16::MAX),
            json!(u32::MAX),
            json!(i64::MAX),
        ]),
        Value::Array(items) => {
            replacements.push(items.iter().chain(items).cloned().collect());
            replacements.push(items.iter().rev().cloned().collect());
            if !items.is_empty() {
                replacements.push(Value::from(items[1..].to_vec()));
            }
        }
        Value::Object(map) => {
            // For each field, try one copy with the field removed and one with it renamed.
            for name in map.keys() {
                let mut modified = map.clone();
                let value = modified.remove(name).unwrap_or_default();
                replacements.push(modified.clone().into());
                modified.insert(u32::MAX.to_string(), value);
                replacements.push(modified.into());
            }
        }
        _ => {}
    }
    replacements
}

/// Appends the JSON pointer of every value in `tree` to `found`. `prefix` is the root's pointer.
fn collect_pointers(tree: &Value, prefix: &str, found: &mut Vec<String>) {
    let escape = |name: &str| name.replace('~', "~0").replace('/', "~1");
    match tree {
        Value::Array(items) => {
            for (index, item) in items.iter().enumerate() {
                collect_pointers(item, &format!("{prefix}/{index}"), found);
            }
        }
        Value::Object(map) => {
            for (name, value) in map {
                collect_pointers(value, &format!("{prefix}/{}", escape(name)), found);
            }
        }
        _ => {}
    }
    found.push(prefix.to_owned());
}

/// Corrupts each value in the JSON `text` in turn and asserts that `open` never panics.
///
/// A normal run tries only every seventh replacement, so the kind of damage varies between values.
/// Every value is still covered, because each has at least eight replacements.
fn assert_survives(text: &str, open: fn(&[u8])) {
    assert_subtree_survives(text, "", effort::stride(97, 1), open);
}

/// Like [`assert_survives`], but limited to the subtree at the JSON pointer `root`. Corrupts only
/// one in every `stride` values.
fn assert_subtree_survives(text: &str, root: &str, stride: usize, open: fn(&[u8])) {
    let tree: Value = serde_json::from_str(text).unwrap();
    let mut pointers = Vec::new();
    collect_pointers(tree.pointer(root).unwrap(), root, &mut pointers);

    let mut failures = Vec::new();
    let changes = pointers.iter().step_by(stride).flat_map(|pointer| {
        replacements_for(tree.pointer(pointer).unwrap())
            .into_iter()
            .map(move |replacement| (pointer, replacement))
    });
    for (pointer, replacement) in changes.step_by(effort::stride(1, 13)) {
        let mut changed = tree.clone();
        *changed.pointer_mut(pointer).unwrap() = replacement.clone();
        let text = changed.to_string();
        if catch_unwind(AssertUnwindSafe(|| open(text.as_bytes()))).is_err() {
            let preview: String = replacement.to_string().chars().take(60).collect();
            failures.push(format!("{pointer} = {preview}"));
        }
    }

    assert!(
        failures.is_empty(),
        "{} changes caused a panic:\n{}",
        failures.len(),
        failures.join("\n")
    );
}

/// Runs [`assert_survives`] on a saved lab. First checks that the unmodified lab still loads after
/// a round trip through `serde_json`.
fn assert_lab_survives(text: &str) {
    let rewritten = serde_json::from_str::<Value>(text).unwrap().to_string();
    assert!(
        load_lab(&rewritten).is_ok(),
        "the lab should still load after it's reserialized without changes"
    );
    assert_survives(text, fuzz::lab);
}

#[test]
fn modified_lab_is_rejected_or_usable() {
    assert_lab_survives(&Terminal::lesson("activate-linux").lab.save());

    let mut terminal = Terminal::cmu(Preset::Activation);
    terminal.play(&[
        "loginHSM PRECO admin password",
        "changePswd PRECO admin -hpswd",
    ]);
    assert_lab_survives(&terminal.lab.save());
}

#[test]
fn modified_record_of_damage_is_rejected_or_usable() {
    let mut terminal = Terminal::lesson("activate-linux");
    terminal.play(&["^connect", "^start-cmu"]);
    terminal.play(&["loginHSM PRECO admin wrong"; 6]);
    assert_subtree_survives(&terminal.lab.save(), "/state/damage", 1, fuzz::lab);
}

#[test]
fn modified_lab_with_a_running_command_is_rejected_or_usable() {
    assert_lab_survives(&save_during_delete_user(Fault::Healthy, &[]));
    assert_lab_survives(&save_during_delete_user(Fault::Slow, &["server 0"]));
}

#[test]
fn modified_lab_with_a_running_trap_is_rejected_or_usable() {
    let mut terminal = Terminal::sandbox(Preset::ActiveCluster);
    terminal.play(&[
        "export X=outer",
        "f() { local X; trap '(read n; printenv X)' ERR; true | false; echo ${PIPESTATUS[@]}; }",
        "f",
    ]);
    assert_lab_survives(&terminal.lab.save());
}

#[test]
fn modified_lab_with_a_running_eval_is_rejected_or_usable() {
    let mut terminal = Terminal::sandbox(Preset::ActiveCluster);
    terminal.play(&["eval '(set -e; trap : ERR; read n; readonly r; let r=1; true | false || ((1)); echo $n ${PIPESTATUS[@]})' || echo failed"]);
    assert_lab_survives(&terminal.lab.save());
}

#[test]
fn heavy_modified_lab_with_suspended_error_handling_is_rejected_or_usable() {
    let mut terminal = Terminal::sandbox(Preset::ActiveCluster);
    terminal.play(&[
        "ask() { trap 'read n; echo $n' EXIT; : ${u?}; }",
        "f() { local OPTIND; command eval '{ cat <(ask) || :; } > out' || :; cat out; }",
        "set -E; trap 'echo restored' ERR; f; false",
    ]);
    assert_lab_survives(&terminal.lab.save());
}

#[test]
fn modified_lab_with_open_files_is_rejected_or_usable() {
    let mut terminal = Terminal::sandbox(Preset::ActiveCluster);
    terminal.play(&["echo a > f; { echo 0; jq '. + 1' nope -; } | tee >(cat f - > g) || :; cat g"]);
    assert_lab_survives(&terminal.lab.save());
}

/// Returns a lab saved partway through `deleteUser`, while CMU waits for input or a slow HSM.
fn save_during_delete_user(fault: Fault, setup_lines: &[&str]) -> String {
    let mut terminal = Terminal::cmu(Preset::Single);
    terminal.play(&["loginHSM CO admin co12345"]);
    terminal.play(setup_lines);

    let mut world = terminal.lab.world().clone();
    world.cluster.current_mut().set_fault("10.0.2.9", fault);
    terminal.lab.set_world(world);

    let now = terminal.lab.world().clock;
    terminal.lab.apply(
        now,
        FIRST_TERMINAL,
        Input::Line("deleteUser CU nobody".to_owned()),
    );
    terminal.lab.save()
}

/// Loading a lab serves any pending file request right away. If the saved answers don't match the
/// command's requests, the command must not keep requesting files, or loading would hang.
#[test]
fn command_with_mismatched_saved_answers_terminates() {
    let mut terminal = Terminal::sandbox(Preset::Single);
    terminal.start_cmu(Flavour::Linux);
    terminal.play(&["server 0"]);
    let saved = terminal.lab.save();

    for (command, args, waits_for) in [
        ("enable_e2e", json!([]), json!({ "read": { "path": "x" } })),
        (
            "getCert",
            json!(["x", "4"]),
            json!({ "write": { "path": "x", "bytes": "y" } }),
        ),
    ] {
        let request = json!({
            "command": command,
            "words": args,
            "secret": null,
            "hpswd": false,
            "two_factor": false,
        });
        for answers in [
            json!([{ "line": "x" }]),
            json!([{ "file": null }, { "file": "z" }, { "kept": "x" }]),
        ] {
            let task = json!({
                "request": request,
                "stage": { "server": 0 },
                "answers": answers,
                "earlier_answers": 0,
                "collected": [],
                "failed": false,
                "waited": true,
            });
            let running = json!({ "running": { "task": task, "waits_for": waits_for } });
            let changed = saved.replace(r#""state":"ready""#, &format!(r#""state":{running}"#));
            assert_ne!(changed, saved);
            assert!(load_lab(&changed).is_ok(), "{command} {answers}");
        }
    }
}

#[test]
fn modified_world_is_rejected_or_usable() {
    let world = dojo_base::saved::write(Terminal::cmu(Preset::Single).lab.world());
    assert_survives(&world, fuzz::world);
}

#[test]
fn heavy_modified_account_is_rejected_or_usable() {
    let mut shell = Shell::active();
    shell.ok(&format!(
        "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS --subnet-ids {SUBNETS}"
    ));
    shell.ok("aws cloudhsmv2 create-hsm --cluster-id {cluster} --availability-zone us-west-2a");
    shell.ok("aws ec2 create-vpc --cidr-block 10.9.0.0/16");
    shell.ok("aws cloudhsmv2 delete-hsm --cluster-id {cluster} --eni-ip {address}");

    assert_subtree_survives(
        &shell.0.lab.save(),
        "/state/world/account",
        effort::stride(37, 1),
        |text| {
            let Ok(lab) = load_lab(std::str::from_utf8(text).unwrap()) else {
                return;
            };
            let mut terminal = Terminal::from_lab(lab);
            drop(dojo_view::diagram(&terminal.lab));
            terminal.play(&[
                "for one in clusters backups; do aws cloudhsmv2 describe-$one; done; \
                 aws ec2 describe-security-groups; aws ec2 describe-subnets; sleep 400",
                "id=$(aws cloudhsmv2 describe-clusters --output text \
                 --query 'Clusters[-1].ClusterId')",
                "aws cloudhsmv2 create-hsm --cluster-id $id --availability-zone us-west-2b; \
                 sleep 400",
                "aws cloudhsmv2 delete-hsm --cluster-id {cluster} --eni-ip {address}; sleep 400",
                "aws cloudhsmv2 delete-cluster --cluster-id $id; sleep 400; \
                 aws cloudhsmv2 describe-clusters",
            ]);
        },
    );
}

#[test]
fn modified_keys_are_rejected_or_usable() {
    let saved = Shell::cli(Preset::Keys, "alice").0.lab.save();
    let tree: Value = serde_json::from_str(&saved).unwrap();
    let mut pointers = Vec::new();
    collect_pointers(&tree, "", &mut pointers);
    let keys = pointers
        .iter()
        .find(|pointer| pointer.ends_with("/keys"))
        .unwrap();

    assert_subtree_survives(&saved, keys, effort::stride(5, 1), |text| {
        let Ok(lab) = load_lab(std::str::from_utf8(text).unwrap()) else {
            return;
        };
        let mut terminal = Terminal::from_lab(lab);
        drop(dojo_view::keys(
            terminal.lab.world().cluster.current(),
            "",
            99,
        ));
        terminal.play(&[
            "key list --verbose",
            "key wrap aes-zero-pad --payload-filter attr.label=statements \
             --wrapping-filter attr.label=transport",
            "key generate-file --encoding reference-pem --path f --filter attr.label=statements",
            "key generate-symmetric aes --key-length-bytes 16 --label new",
            "crypto sign rsa-pkcs --key-filter attr.label=statements --hash-function sha256 \
             --data YWJj",
        ]);
    });
}

#[test]
fn truncated_lab_is_rejected() {
    let text = Terminal::lesson("activate-windows").lab.save();
    for length in (0..text.len())
        .step_by(effort::stride(97, 1))
        .filter(|length| text.is_char_boundary(*length))
    {
        assert!(
            load_lab(&text[..length]).is_err(),
            "loaded after truncation to {length} bytes"
        );
    }
}

#[test]
fn jq_continues_from_the_largest_saved_position() {
    let mut terminal = Terminal::sandbox(Preset::ActiveCluster);
    terminal.play(&["jq '. + 1'"]);
    let mut saved: Value = serde_json::from_str(&terminal.lab.save()).unwrap();
    let mut pointers = Vec::new();
    collect_pointers(&saved, "", &mut pointers);
    let position = pointers.iter().find(|it| it.ends_with("/jq/filter/place"));
    *saved.pointer_mut(position.unwrap()).unwrap() = json!([u64::MAX, u64::MAX]);

    let mut terminal = Terminal::from_lab(load_lab(&saved.to_string()).unwrap());
    terminal.play(&["4711", "]"]);
    assert!(terminal.screen.contains("4712"));
    assert!(terminal.screen.contains("Unmatched ']'"));
}
