#!/usr/bin/env bash
# Builds an active cluster with two HSMs and a crypto user. jq reads the answers, and the CA has an EC key.
#
#   ADMIN_PASSWORD=... USER_PASSWORD=... cli-road-jq.sh NAME SUBNET SUBNET
#
# CLI, CONFIGURE_CLI and CLOUDHSM_ETC override the paths of the tools and of their folder. POLL is the pause in seconds.
set -euo pipefail
: "${ADMIN_PASSWORD:?}" "${USER_PASSWORD:?}"
name=${1:?the name of a crypto user} cli=${CLI:-/opt/cloudhsm/bin/cloudhsm-cli}
shift

ask() {
    aws cloudhsmv2 describe-clusters --filters "clusterIds=$cluster" --output json | jq -er ".Clusters[0] | $1"
}

wait_until() {
    until ask "$1" >/dev/null; do
        sleep "${POLL:-10}"
    done
}

add_hsm() {
    hsm=$(aws cloudhsmv2 create-hsm --cluster-id "$cluster" --availability-zone "$1" | jq -r .Hsm.HsmId)
    wait_until ".Hsms[] | select(.HsmId == \"$hsm\") | .State == \"ACTIVE\""
}

cluster=$(aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode NON_FIPS --subnet-ids "$@" |
    jq -r .Cluster.ClusterId)
wait_until '.State == "UNINITIALIZED"'
add_hsm "$(ask '.SubnetMapping | keys[0]')"

ask .Certificates.ClusterCsr >cluster.csr
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-384 -nodes -days 3652 -subj /CN=Example -keyout ca.key -out ca.crt
openssl x509 -req -days 3652 -in cluster.csr -CA ca.crt -CAkey ca.key -CAcreateserial -out cluster.crt
aws cloudhsmv2 initialize-cluster --cluster-id "$cluster" --signed-cert file://cluster.crt --trust-anchor file://ca.crt
wait_until '.State == "INITIALIZED"'

own=$(aws ec2 describe-instances | jq -r '.Reservations[0].Instances[0].SecurityGroups[0].GroupId')
aws ec2 authorize-security-group-ingress --group-id "$(ask .SecurityGroup)" --protocol tcp --port 2223-2225 \
    --source-group "$own"

cp ca.crt "${CLOUDHSM_ETC:-/opt/cloudhsm/etc}/customerCA.crt"
region=$(ask '.SubnetMapping | keys[0] | .[:-1]')
"${CONFIGURE_CLI:-/opt/cloudhsm/bin/configure-cli}" --cluster-id "$cluster" --region "$region"
"$cli" cluster activate --password "$ADMIN_PASSWORD"
wait_until '.State == "ACTIVE"'
add_hsm "$(ask '.SubnetMapping | keys[1]')"

export CLOUDHSM_ROLE=admin CLOUDHSM_PIN="admin:$ADMIN_PASSWORD"
"$cli" user create --username "$name" --role crypto-user --password "$USER_PASSWORD"
