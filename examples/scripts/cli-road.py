#!/usr/bin/env python3
"""Goes from an empty account to an active cluster with a second admin and a crypto user.

    ADMIN_PASSWORD=... SECOND_PASSWORD=... USER_PASSWORD=... cli-road.py NAME

AWS, CLI, CONFIGURE_CLI and CLOUDHSM_ETC override the paths of the tools and of their folder. POLL is the pause in
seconds.
"""

import json
import os
import shutil
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

AWS = os.environ.get("AWS", "aws")
CLI = os.environ.get("CLI", "/opt/cloudhsm/bin/cloudhsm-cli")
CONFIGURE_CLI = os.environ.get("CONFIGURE_CLI", "/opt/cloudhsm/bin/configure-cli")
ETC = Path(os.environ.get("CLOUDHSM_ETC", "/opt/cloudhsm/etc"))


def run(*words: str) -> str:
    result = subprocess.run(words, stdout=subprocess.PIPE, text=True, check=False)
    if result.returncode:
        sys.exit(f"{Path(words[0]).name} {words[1]} failed\n{result.stdout}")
    return result.stdout


def aws(line: str, *words: str) -> Any:
    return json.loads(run(AWS, *line.split(), *words, "--output", "json") or "{}")


def wait(cluster_id: str, query: str) -> Any:
    """Returns the cluster as soon as it passes a JMESPath filter."""
    describe = f"cloudhsmv2 describe-clusters --filters clusterIds={cluster_id} --query"
    while not (found := aws(describe, f"Clusters[?{query}]")):
        time.sleep(int(os.environ.get("POLL", "10")))
    return found[0]


def main(name: str) -> None:
    subnet = next(one for one in aws("ec2 describe-subnets")["Subnets"] if not one["MapPublicIpOnLaunch"])
    created = aws(f"cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS --subnet-ids {subnet['SubnetId']}")
    cluster_id = created["Cluster"]["ClusterId"]
    wait(cluster_id, "State == 'UNINITIALIZED'")
    aws(f"cloudhsmv2 create-hsm --cluster-id {cluster_id} --availability-zone {subnet['AvailabilityZone']}")
    cluster = wait(cluster_id, "Hsms[0].State == 'ACTIVE'")

    Path("cluster.csr").write_text(cluster["Certificates"]["ClusterCsr"])
    run(*"openssl req -x509 -newkey rsa:2048 -nodes -days 3652 -subj /CN=Example -keyout ca.key -out ca.crt".split())
    signed = run(*"openssl x509 -req -days 3652 -in cluster.csr -CA ca.crt -CAkey ca.key -CAcreateserial".split())
    aws(f"cloudhsmv2 initialize-cluster --cluster-id {cluster_id} --trust-anchor file://ca.crt --signed-cert", signed)
    cluster = wait(cluster_id, "State == 'INITIALIZED'")

    instance = aws("ec2 describe-instances")["Reservations"][0]["Instances"][0]
    groups = [group["GroupId"] for group in instance["SecurityGroups"]] + [cluster["SecurityGroup"]]
    aws(f"ec2 modify-instance-attribute --instance-id {instance['InstanceId']} --groups", *groups)
    shutil.copy("ca.crt", ETC / "customerCA.crt")
    run(CONFIGURE_CLI, "-a", cluster["Hsms"][0]["EniIp"])

    run(CLI, "cluster", "activate", "--password", os.environ["ADMIN_PASSWORD"])
    os.environ.update(CLOUDHSM_ROLE="admin", CLOUDHSM_PIN=f"admin:{os.environ['ADMIN_PASSWORD']}")
    for user, role, password in [("admin2", "admin", "SECOND_PASSWORD"), (name, "crypto-user", "USER_PASSWORD")]:
        run(CLI, "user", "create", "--username", user, "--role", role, "--password", os.environ[password])


if __name__ == "__main__":
    main(sys.argv[1])
