#!/usr/bin/env bash
# Goes from an empty account to an active cluster with a crypto user, with the commands of the guide.
#
#   CA_PASSPHRASE=... ADMIN_PASSWORD=... USER_PASSWORD=... cli-road.sh NAME
#
# CLI, CONFIGURE_CLI and CLOUDHSM_ETC override the paths of the tools and of their folder. POLL is the pause in seconds.
set -euo pipefail
: "${CA_PASSPHRASE:?}" "${ADMIN_PASSWORD:?}" "${USER_PASSWORD:?}"
name=${1:?the name of a crypto user} cli=${CLI:-/opt/cloudhsm/bin/cloudhsm-cli}

ask() {
    aws cloudhsmv2 describe-clusters --filters "clusterIds=$cluster" --query "$1" --output text
}

wait_for() {
    while [ "$(ask "$1")" != "$2" ]; do
        sleep "${POLL:-10}"
    done
}

subnets=$(aws ec2 describe-subnets --query 'Subnets[?!MapPublicIpOnLaunch].SubnetId | [:2]' --output text)
# shellcheck disable=SC2086 # Each subnet is an argument.
cluster=$(aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS --subnet-ids $subnets \
    --query Cluster.ClusterId --output text)
wait_for 'Clusters[].State' UNINITIALIZED

aws cloudhsmv2 create-hsm --cluster-id "$cluster" --availability-zone "$(ask 'keys(Clusters[0].SubnetMapping)[0]')"
wait_for 'Clusters[].Hsms[].State' ACTIVE
ask 'Clusters[].Certificates.ClusterCsr' >"${cluster}_ClusterCsr.csr"

openssl genrsa -aes256 -passout env:CA_PASSPHRASE -out customerCA.key 2048
openssl req -new -x509 -days 3652 -key customerCA.key -passin env:CA_PASSPHRASE -subj /CN=Example -out customerCA.crt
openssl x509 -req -days 3652 -in "${cluster}_ClusterCsr.csr" -CA customerCA.crt -CAkey customerCA.key \
    -passin env:CA_PASSPHRASE -CAcreateserial -out "${cluster}_CustomerHsmCertificate.crt"
aws cloudhsmv2 initialize-cluster --cluster-id "$cluster" \
    --signed-cert "file://${cluster}_CustomerHsmCertificate.crt" --trust-anchor file://customerCA.crt
wait_for 'Clusters[].State' INITIALIZED

instance=$(aws ec2 describe-instances --query 'Reservations[0].Instances[0].InstanceId' --output text)
own=$(aws ec2 describe-instances --query 'Reservations[0].Instances[0].SecurityGroups[0].GroupId' --output text)
aws ec2 modify-instance-attribute --instance-id "$instance" --groups "$own" "$(ask 'Clusters[0].SecurityGroup')"

cp customerCA.crt "${CLOUDHSM_ETC:-/opt/cloudhsm/etc}/customerCA.crt"
"${CONFIGURE_CLI:-/opt/cloudhsm/bin/configure-cli}" -a "$(ask 'Clusters[0].Hsms[0].EniIp')"
"$cli" cluster activate --password "$ADMIN_PASSWORD"
wait_for 'Clusters[].State' ACTIVE
CLOUDHSM_ROLE=admin CLOUDHSM_PIN="admin:$ADMIN_PASSWORD" \
    "$cli" user create --username "$name" --role crypto-user --password "$USER_PASSWORD"
