//! Tests every parameter constraint in `OPERATIONS` with a request that violates it, both through
//! the AWS CLI and by calling the service directly.

use dojo_base::{
    clock::{Era, LabTime},
    console::{Console, Effect},
    program::Event,
    record::Operator,
    replay::{Need, Stop},
};
use dojo_cluster::{
    aws_cli::{AwsCli, Context, Home, Version},
    secret::Salt,
    service::{
        Account, ApiError, Call, Request,
        network::REGION,
        table::{Bounds, Member, OPERATIONS, Operation, Pattern, Shape, kebab_case},
    },
};
use dojo_machine::Flavour;
use dojo_world::Preset;
use serde_json::{Value, json};

use crate::support::aws_shell::Shell;

/// Candidate values for string parameters. Each pattern constraint in the operation table must
/// match at least one of them.
const SAMPLES: [&str; 19] = [
    "a",
    "7",
    "cluster-aaaaaaaaaaa",
    "backup-aaaaaaaaaaa",
    "hsm-aaaaaaaaaaa",
    "eni-0123abcd",
    "subnet-0123abcd",
    "arn:aws:cloudhsm:us-west-2:111122223333:backup/backup-aaaaaaaaaaa",
    "us-east-1",
    "us-west-2a",
    "10.0.1.12",
    "hsm2m.medium",
    "https://example.com",
    "/kms/xks/v1",
    "com.amazonaws.vpce.us-west-2.vpce-svc-0",
    "111122223333",
    "AAAAAAAAAAAAAAAAAAAA",
    "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa",
    "password1",
];

/// A parameter value that violates exactly one API constraint, with the errors it should cause.
struct Case {
    value: Value,
    /// A substring of the expected CLI error, or `None` if the CLI passes the value to the service.
    client_error: Option<String>,
    /// A substring of the expected service error, or `None` if the service ignores the violation.
    service_error: Option<String>,
}

impl Case {
    fn for_client(value: Value, client_error: &str, service_error: &str) -> Self {
        Self {
            value,
            client_error: Some(client_error.to_owned()),
            service_error: Some(service_error.to_owned()),
        }
    }

    fn for_service(value: Value, service_error: &str) -> Self {
        Self {
            value,
            client_error: None,
            service_error: Some(service_error.to_owned()),
        }
    }

    /// Uses `wrap` to embed the invalid value in a list, map, or structure. The expected errors
    /// stay the same.
    fn inside(self, wrap: impl FnOnce(Value) -> Value) -> Self {
        Self {
            value: wrap(self.value),
            ..self
        }
    }
}

fn valid_value(shape: &Shape) -> Value {
    match *shape {
        Shape::String {
            length, pattern, ..
        } => {
            let allowed = length.min.unwrap_or(0)..=length.max.unwrap_or(i64::MAX);
            let fits = |text: &&str| {
                allowed.contains(&(text.len() as i64)) && pattern.is_none_or(|p| p.matches(text))
            };
            SAMPLES
                .into_iter()
                .find(fits)
                .unwrap_or_else(|| panic!("no sample fits {shape:?}"))
                .into()
        }
        Shape::Enum(values) => values[0].into(),
        Shape::Integer(bounds) => bounds.min.unwrap_or(1).into(),
        Shape::Boolean => true.into(),
        Shape::Blob => "YQ==".into(),
        Shape::List { item, .. } => json!([valid_value(item)]),
        Shape::Map { value, .. } => json!({ "states": valid_value(value) }),
        Shape::Structure(members) => minimal_structure(members).into(),
    }
}

fn minimal_structure(members: &[Member]) -> Request {
    members
        .iter()
        .filter(|member| member.is_required)
        .map(|member| (member.name.to_owned(), valid_value(&member.shape)))
        .collect()
}

fn length_cases(bounds: Bounds, value_of_length: impl Fn(usize) -> Value) -> Vec<Case> {
    let mut found = Vec::new();
    if let Some(min) = bounds.min.filter(|min| *min > 0) {
        found.push(Case::for_client(
            value_of_length(min as usize - 1),
            &format!("valid min length: {min}"),
            &format!("length greater than or equal to {min}"),
        ));
    }
    if let Some(max) = bounds.max {
        found.push(Case::for_service(
            value_of_length(max as usize + 1),
            &format!("length less than or equal to {max}"),
        ));
    }
    found
}

fn pattern_case(length: Bounds, pattern: Pattern) -> Case {
    let text = "€".repeat(length.min.unwrap_or(0).max(2) as usize - 1) + "\n";
    // A log stream's name can have anything but a colon or an asterisk.
    let text = if pattern.matches(&text) {
        text + ":"
    } else {
        text
    };
    Case::for_service(text.into(), &format!("pattern: {}", pattern.source()))
}

/// Returns one invalid value, with its expected errors, for each constraint on `shape` and its
/// nested shapes.
fn cases(shape: &Shape) -> Vec<Case> {
    let mut found = vec![Case::for_client(
        json!(1.5),
        "Invalid type for parameter",
        "must have the type",
    )];
    match *shape {
        Shape::String {
            length, pattern, ..
        } => {
            found.extend(length_cases(length, |count| "a".repeat(count).into()));
            found.extend(pattern.map(|pattern| pattern_case(length, pattern)));
        }
        Shape::Enum(_) => found.push(Case::for_service("other".into(), "enum value set")),
        Shape::Integer(Bounds { min, max }) => {
            if let Some(min) = min {
                let service_error = format!("value greater than or equal to {min}");
                found.push(Case::for_client(
                    (min - 1).into(),
                    &format!("valid min value: {min}"),
                    &service_error,
                ));
            }
            if let Some(max) = max {
                found.push(Case::for_service(
                    (max + 1).into(),
                    &format!("value less than or equal to {max}"),
                ));
            }
        }
        Shape::Boolean | Shape::Blob => {}
        Shape::List { item, length } => {
            found.extend(length_cases(length, |count| {
                vec![valid_value(item); count].into()
            }));
            for case in cases(item) {
                found.push(case.inside(|value| json!([value])));
            }
        }
        Shape::Map { key, value, length } => {
            found.extend(length_cases(length, |count| {
                (0..count)
                    .map(|n| (format!("k{n}"), valid_value(value)))
                    .collect()
            }));
            for case in cases(key) {
                if case.value.is_string() {
                    found.push(
                        case.inside(|key| json!({ key.as_str().unwrap(): valid_value(value) })),
                    );
                }
            }
            for case in cases(value) {
                found.push(case.inside(|value| json!({ "states": value })));
            }
        }
        Shape::Structure(members) => found.extend(structure_cases(members)),
    }
    found
}

fn structure_cases(members: &[Member]) -> Vec<Case> {
    let with_member = |name: &str, value| {
        let mut structure = minimal_structure(members);
        structure.insert(name.to_owned(), value);
        Value::from(structure)
    };

    let mut found = vec![Case {
        value: with_member("Bogus", json!(1)),
        client_error: Some("\"Bogus\", must be one of".to_owned()),
        service_error: None,
    }];
    for member in members {
        if member.is_required {
            let mut structure = minimal_structure(members);
            structure.remove(member.name);
            found.push(Case::for_client(
                structure.into(),
                &format!(": \"{}\"", member.name),
                "must not be null",
            ));
        }
        for case in cases(&member.shape) {
            found.push(case.inside(|value| with_member(member.name, value)));
        }
    }
    found
}

/// A test fixture that calls the CLI and the service on an empty AWS account, without a shell.
struct Harness {
    account: Account,
    clock: LabTime,
    salt: Salt,
}

impl Harness {
    fn new() -> Self {
        let shell = Shell::new(Preset::EmptyAccount, Flavour::Linux);
        let salt = shell.0.lab.world().salt.clone();
        Self {
            account: Account::empty(Era::Y2026, "10.0.0.10"),
            clock: Era::Y2026.start_time(),
            salt,
        }
    }

    /// Runs the AWS CLI and returns its exit status and standard error.
    fn run_cli(&mut self, operation: &Operation, options: &[String]) -> (i32, String) {
        let command = [
            operation.service.name().to_owned(),
            operation.command(),
            format!("--region={REGION}"),
        ];
        let mut home = Home {
            has_role: true,
            ..Home::default()
        };
        let mut console = Console::default();
        let mut context = Context {
            has_windows_instance: false,
            account: &mut self.account,
            clock: &mut self.clock,
            real_time: None,
            operator: Operator::Person,
            salt: &self.salt,
            version: Version::V2_36,
            home: &mut home,
            console: &mut console,
        };
        let exit = AwsCli::default()
            .handle(Event::Started([&command, options].concat()), &mut context)
            .unwrap();

        let mut stderr = String::new();
        for effect in console.into_effects() {
            if let Effect::PrintError(text) = effect {
                stderr.extend(text.0.into_iter().map(|span| span.text));
            }
        }
        (exit.status, stderr)
    }

    fn service_error(&mut self, operation: &Operation, request: &Request) -> Option<ApiError> {
        let mut call = Call {
            account: &mut self.account,
            clock: &mut self.clock,
            real_time: None,
            operator: Operator::Person,
            salt: &self.salt,
            region: REGION,
            has_role: true,
            request,
            job: &mut |job| Err(Need::Job(job)),
        };
        match operation.invoke(&mut call) {
            Err(Stop::Ended(error)) => Some(error),
            _ => None,
        }
    }
}

fn as_options(request: &Request) -> Vec<String> {
    let option = |(name, value): (&String, &Value)| match value {
        Value::Bool(true) => format!("--{}", kebab_case(name)),
        Value::String(text) => format!("--{}={text}", kebab_case(name)),
        other => format!("--{}={other}", kebab_case(name)),
    };
    request.iter().map(option).collect()
}

#[test]
fn each_constraint_is_enforced_by_the_client_or_the_service() {
    let mut harness = Harness::new();
    let untouched = harness.account.clone();
    let mut count = 0;
    for operation in OPERATIONS {
        for case in structure_cases(operation.members) {
            let request = case.value.as_object().unwrap();
            let expected = case
                .client_error
                .as_ref()
                .or(case.service_error.as_ref())
                .unwrap();
            let label = format!("{}: {expected}", operation.name);
            let expected_status = if case.client_error.is_some() {
                252
            } else {
                254
            };

            let (status, error) =
                harness.run_cli(operation, &[format!("--cli-input-json={}", case.value)]);
            assert_eq!(status, expected_status, "{label}\n{error}");
            assert!(error.contains(expected), "{label}\n{error}");

            // Repeat the request with command-line options instead of JSON input. Skip the
            // wrong-type cases, because only JSON input can express their float values.
            if !request.values().any(Value::is_f64) {
                let (status, error) = harness.run_cli(operation, &as_options(request));
                assert_eq!(status, expected_status, "{label}\n{error}");
            }
            if let Some(expected) = &case.service_error {
                let message = harness
                    .service_error(operation, request)
                    .expect(&label)
                    .message;
                assert!(
                    message.starts_with("1 validation error detected"),
                    "{label}\n{message}"
                );
                assert!(message.contains(expected), "{label}\n{message}");
            }
            count += 1;
        }
    }
    assert_eq!(harness.account, untouched);
    assert!(count > 600, "only {count} constraints");
}

#[test]
fn each_member_has_an_option_that_works_or_gets_a_notice() {
    let mut harness = Harness::new();
    for operation in OPERATIONS {
        for member in operation.members {
            let mut request = minimal_structure(operation.members);
            request.insert(member.name.to_owned(), valid_value(&member.shape));
            let (status, error) = harness.run_cli(operation, &as_options(&request));
            let label = format!(
                "{} {}: status {status}\n{error}",
                operation.name, member.name
            );
            let allowed: &[i32] = if member.missing_feature.is_some() {
                &[127]
            } else {
                &[0, 127, 254]
            };
            assert!(allowed.contains(&status), "{label}");
            assert!(!error.contains("Member must satisfy"), "{label}");
        }
    }
}
