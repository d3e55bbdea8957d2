#!/usr/bin/env bash
# Takes the cluster with a tag one step further in each round, until it is active and has a crypto user.
# The script keeps no state of its own, so it goes on where an earlier run has stopped.
#
#   ADMIN_PASSWORD=... USER_PASSWORD=... cli-road-resume.sh NAME SUBNET ZONE
#
# CLI, CONFIGURE_CLI and CLOUDHSM_ETC override the paths of the tools and of their folder. POLL is the pause in seconds,
# and ROUNDS the number of rounds at most.
set -euo pipefail
: "${ADMIN_PASSWORD:?}" "${USER_PASSWORD:?}"
name=${1:?the name of a crypto user} subnet=${2:?a subnet} zone=${3:?its zone}
cli=${CLI:-/opt/cloudhsm/bin/cloudhsm-cli}

ask() {
    aws cloudhsmv2 describe-clusters --query "Clusters[?TagList[?Value=='payments']] | [0].$1" --output text
}

initialize() {
    ask Certificates.ClusterCsr >cluster.csr
    ask Certificates.HsmCertificate >hsm.crt
    openssl req -in cluster.csr -noout -pubkey >csr.pub
    openssl x509 -in hsm.crt -noout -pubkey >hsm.pub
    diff csr.pub hsm.pub
    [ -f ca.crt ] || openssl req -x509 -newkey rsa:3072 -nodes -days 3652 -subj /CN=Example -keyout ca.key -out ca.crt
    openssl x509 -req -days 3652 -in cluster.csr -CA ca.crt -CAkey ca.key -set_serial 1 -out cluster.crt
    aws cloudhsmv2 initialize-cluster --cluster-id "$id" --signed-cert file://cluster.crt --trust-anchor file://ca.crt
}

activate() {
    aws ec2 modify-instance-attribute --groups "$(ask SecurityGroup)" \
        --instance-id "$(aws ec2 describe-instances --query 'Reservations[0].Instances[0].InstanceId' --output text)"
    cp ca.crt "${CLOUDHSM_ETC:-/opt/cloudhsm/etc}/customerCA.crt"
    "${CONFIGURE_CLI:-/opt/cloudhsm/bin/configure-cli}" -a "$(ask 'Hsms[0].EniIp')"
    # AWS still reports INITIALIZED for a minute or more after activation, so ask the HSM.
    users=$("$cli" user list)
    if jq -e 'any(.data.users[]; .role == "unactivated-admin")' <<<"$users"; then
        "$cli" cluster activate --password "$ADMIN_PASSWORD"
    else
        sleep "${POLL:-10}"
    fi
}

for _ in $(seq "${ROUNDS:-200}"); do
    read -r id state hsm <<<"$(ask '[ClusterId, State, Hsms[0].State]')"
    case "$id $state $hsm" in
    None*)
        aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS --subnet-ids "$subnet" \
            --tag-list Key=Name,Value=payments
        ;;
    *DEGRADED) aws cloudhsmv2 delete-hsm --cluster-id "$id" --hsm-id "$(ask 'Hsms[0].HsmId')" ;;
    *" UNINITIALIZED None") aws cloudhsmv2 create-hsm --cluster-id "$id" --availability-zone "$zone" ;;
    *" UNINITIALIZED ACTIVE") initialize ;;
    *" INITIALIZED ACTIVE") activate ;;
    *" ACTIVE ACTIVE")
        export CLOUDHSM_ROLE=admin CLOUDHSM_PIN="admin:$ADMIN_PASSWORD"
        "$cli" user list | jq -e --arg name "$name" 'any(.data.users[]; .username == $name)' ||
            "$cli" user create --username "$name" --role crypto-user --password "$USER_PASSWORD"
        exit
        ;;
    *) sleep "${POLL:-10}" ;;
    esac
done
echo "the cluster is not active yet" >&2
exit 1
