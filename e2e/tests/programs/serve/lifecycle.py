"""Calls every served operation with boto3, and checks each response against its model.

The argument is the protocol to use for CloudHSM. The current directory has a CA and an
installation of the tools for an empty account.
"""

import json
import re
import subprocess
import sys
from pathlib import Path

import boto3
import botocore.model
from botocore.exceptions import ClientError

PROTOCOL = sys.argv[1]
PASSWORD = "Kiyomizu7"
JSON_TYPES = {
    "structure": dict,
    "map": dict,
    "list": list,
    "string": str,
    "boolean": bool,
    "integer": int,
    "timestamp": (int, float),
}
called = set()


def check_value(shape, value):
    """Checks raw JSON, since botocore's parser ignores unknown members and limits."""
    context = (shape.name, value)
    assert isinstance(value, JSON_TYPES[shape.type_name]), context
    if shape.type_name == "structure":
        assert set(shape.required_members) <= set(value) <= set(shape.members), context
        for name, member in value.items():
            check_value(shape.members[name], member)
    elif shape.type_name == "map":
        for key, entry in value.items():
            check_value(shape.key, key)
            check_value(shape.value, entry)
    elif shape.type_name == "list":
        for item in value:
            check_value(shape.member, item)
    elif shape.type_name == "string":
        limits = shape.metadata
        assert value in limits.get("enum", [value]), context
        assert limits.get("min", 0) <= len(value) <= limits.get("max", 1e9), context
        # Python's regular expressions don't have Unicode categories.
        pattern = limits.get("pattern", ".*").replace(r"\p{L}\p{Z}\p{N}", r"\w\s")
        # The model's pattern for a VPC ID covers only its first digit.
        pattern += "+" if shape.name == "VpcId" else ""
        assert re.fullmatch(pattern, value, re.DOTALL), context


def check_response(http_response, parsed, model, **_):
    assert parsed["ResponseMetadata"]["RequestId"]
    shape = model.output_shape
    if "Error" in parsed:
        errors = {error.name: error for error in model.error_shapes}
        shape = errors[parsed["Error"]["Code"]]
    else:
        called.add(model.name)
    if shape and model.service_model.resolved_protocol == "json":
        body = json.loads(http_response.content)
        body.pop("__type", None)
        check_value(shape, body)


def checked_client(service):
    client = boto3.client(service)
    client.meta.events.register("after-call", check_response)
    return client


def assert_fails(code, operation, **parameters):
    try:
        operation(**parameters)
    except ClientError as error:
        details = error.response["Error"]
    else:
        raise AssertionError(f"expected {code}")
    assert details["Code"] == code, details
    assert details["Message"]


def shell(command, stdin=""):
    return subprocess.check_output(command, shell=True, input=stdin, text=True)


def settled_cluster():
    """Polls often enough for any operation to finish."""
    for _ in range(3):
        response = hsm.describe_clusters()
    return response["Clusters"][0]


def build_cluster():
    cluster = hsm.create_cluster(
        HsmType="hsm2m.medium",
        Mode="FIPS",
        SubnetIds=["subnet-fd54af9b", "subnet-49a1bc00"],
    )["Cluster"]["ClusterId"]
    assert settled_cluster()["CreateTimestamp"].year == 2026
    hsm.create_hsm(ClusterId=cluster, AvailabilityZone="us-west-2a")
    certificate = shell(
        "openssl x509 -req -CA customerCA.crt -CAkey customerCA.key -CAcreateserial",
        settled_cluster()["Certificates"]["ClusterCsr"],
    )
    hsm.initialize_cluster(ClusterId=cluster, SignedCert=certificate, TrustAnchor=ca)
    assert settled_cluster()["State"] == "INITIALIZED"

    shell(f"bin/configure-cli --cluster-id {cluster} --region us-west-2")
    shell(f"bin/cloudhsm-cli cluster activate --password {PASSWORD}")
    assert settled_cluster()["State"] == "ACTIVE"
    shell(
        f"CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:{PASSWORD} bin/cloudhsm-cli "
        f"user create --username kmsuser --role crypto-user --password {PASSWORD}"
    )
    hsm.create_hsm(ClusterId=cluster, AvailabilityZone="us-west-2b")
    assert len(settled_cluster()["Hsms"]) == 2
    return cluster


def use_tags_and_backups(cluster):
    tags = [{"Key": "部門", "Value": "2026-01-01T00:00:00+00:00"}]
    hsm.tag_resource(ResourceId=cluster, TagList=tags)
    assert hsm.list_tags(ResourceId=cluster)["TagList"] == tags
    hsm.untag_resource(ResourceId=cluster, TagKeyList=["部門"])
    retention = {"Type": "DAYS", "Value": "30"}
    hsm.modify_cluster(ClusterId=cluster, BackupRetentionPolicy=retention)

    pages = list(hsm.get_paginator("describe_backups").paginate(MaxResults=1))
    assert len(pages) == 2
    backup = pages[0]["Backups"][0]["BackupId"]
    arn = pages[0]["Backups"][0]["BackupArn"]
    hsm.copy_backup_to_region(BackupId=backup, DestinationRegion="eu-west-1")
    hsm.delete_backup(BackupId=backup)
    hsm.restore_backup(BackupId=backup)
    hsm.modify_backup_attributes(BackupId=backup, NeverExpires=True)
    hsm.put_resource_policy(ResourceArn=arn, Policy='{"Statement": []}')
    assert "Statement" in hsm.get_resource_policy(ResourceArn=arn)["Policy"]
    hsm.delete_resource_policy(ResourceArn=arn)


def use_key_store(cluster):
    anchor = ca.strip().replace("\n", "\r\n")
    settings = {
        "CloudHsmClusterId": cluster,
        "KeyStorePassword": PASSWORD,
        "TrustAnchorCertificate": anchor,
    }
    create = kms.create_custom_key_store
    store = create(CustomKeyStoreName="a", **settings)["CustomKeyStoreId"]
    settings["CustomKeyStoreName"] = "b"
    assert_fails("CloudHsmClusterInUseException", create, **settings)
    kms.delete_custom_key_store(CustomKeyStoreId=store)

    store = create(**settings)["CustomKeyStoreId"]
    kms.update_custom_key_store(CustomKeyStoreId=store, NewCustomKeyStoreName="c")
    kms.connect_custom_key_store(CustomKeyStoreId=store)
    for state in ["CONNECTING", "CONNECTED"]:
        [described] = kms.describe_custom_key_stores()["CustomKeyStores"]
        assert described["ConnectionState"] == state
    assert described["TrustAnchorCertificate"] == anchor

    kms.create_key(Origin="AWS_CLOUDHSM", CustomKeyStoreId=store)
    [key] = kms.list_keys()["Keys"]
    for operation in [
        kms.disable_key,
        kms.enable_key,
        kms.get_key_policy,
        kms.list_resource_tags,
        kms.schedule_key_deletion,
        kms.describe_key,
        kms.cancel_key_deletion,
    ]:
        operation(KeyId=key["KeyId"])
    kms.disconnect_custom_key_store(CustomKeyStoreId=store)


def tear_down(cluster):
    delete = hsm.delete_cluster
    assert_fails("CloudHsmInvalidRequestException", delete, ClusterId=cluster)
    for device in settled_cluster()["Hsms"]:
        hsm.delete_hsm(ClusterId=cluster, HsmId=device["HsmId"])
    assert settled_cluster()["Hsms"] == []
    delete(ClusterId=cluster)
    assert settled_cluster()["State"] == "DELETED"
    assert_fails("CloudHsmResourceNotFoundException", delete, ClusterId=cluster)


botocore.model.PRIORITY_ORDERED_SUPPORTED_PROTOCOLS = (
    PROTOCOL,
    *botocore.model.PRIORITY_ORDERED_SUPPORTED_PROTOCOLS,
)
ca = Path("customerCA.crt").read_text()
hsm = checked_client("cloudhsmv2")
kms = checked_client("kms")
assert hsm.meta.service_model.resolved_protocol == PROTOCOL
assert checked_client("sts").get_caller_identity()["Account"] == "111122223333"

cluster_id = build_cluster()
use_tags_and_backups(cluster_id)
use_key_store(cluster_id)
tear_down(cluster_id)
assert called >= set(hsm.meta.service_model.operation_names)

# Each of these services expects its errors in a different format.
assert_fails("NotSimulated", boto3.client("ec2").describe_vpcs)
assert_fails("NotSimulated", boto3.client("iam").get_user)
assert_fails("NotSimulated", boto3.client("s3").list_buckets)
assert_fails("NotSimulated", boto3.client("ssm").describe_parameters)
