//! Compares replies with the real service's (`docs/reference/cluster-setup.md` §14).

use serde_json::{Value, json};

use crate::support::{assert_contains, http, native::run, server::serve};

#[test]
fn a_clusters_life_matches_the_real_services_replies() {
    let (native, server) = serve("empty-account", &[]);
    let call = |operation, request: Value| http::call(&server.url, operation, &request);
    let rejects = |operation, request: Value, message: &str| {
        let request = http::request(operation, &request.to_string());
        let (_, error) = http::send(&server.url, &request).unwrap();
        assert_eq!(error["__type"], "CloudHsmInvalidRequestException");
        assert_contains(&error.to_string(), message);
    };
    let wait_for = |state: &str| {
        let mut polls = (0..20).map(|_| call("DescribeClusters", json!({}))["Clusters"][0].take());
        polls.find(|cluster| cluster["State"] == state).unwrap()
    };
    let new = |subnets: &[&str]| {
        let tags = json!([{"Key": "team", "Value": "blue"}]);
        json!({"HsmType": "hsm2m.medium", "Mode": "FIPS", "SubnetIds": subnets, "TagList": tags})
    };

    rejects(
        "CreateCluster",
        new(&["subnet-x", "subnet-y"]),
        "1 validation error detected: Value '[subnet-x, subnet-y]' at 'subnetIds' failed to satisfy \
         constraint: Member must satisfy constraint: [Member must satisfy regular expression",
    );
    rejects(
        "GetResourcePolicy",
        json!({}),
        "ResourceArn must not be null.",
    );

    call("CreateCluster", new(&["subnet-fd54af9b"]));
    let cluster = wait_for("UNINITIALIZED");
    let id = cluster["ClusterId"].as_str().unwrap();
    rejects(
        "ModifyCluster",
        json!({"ClusterId": id, "HsmType": "hsm1.medium"}),
        "is in state UNINITIALIZED and cannot be modified.",
    );
    let aws = |line: &str| {
        let line = format!("aws --state world {line}");
        let output = run(native.dojo(&line.split(' ').collect::<Vec<_>>()), "");
        output.stdout + &output.stderr
    };
    assert_contains(
        &aws("ec2 describe-security-groups"),
        &format!("Security group for CloudHSM cluster {id}"),
    );
    let create_key = "kms create-key --origin AWS_CLOUDHSM";
    assert_contains(&aws(create_key), "Please specify Custom Key Store ID");
    assert_contains(
        &aws(&format!(
            "{create_key} --custom-key-store-id cks-1 --key-spec HMAC_256"
        )),
        "KeySpec HMAC_256 is not supported for Origin AWS_CLOUDHSM",
    );

    let deleted = call("DeleteCluster", json!({"ClusterId": id}));
    assert_eq!(deleted["Cluster"].get("TagList"), None);
    assert_eq!(wait_for("DELETED")["TagList"], json!([]));
}
