#!/usr/bin/env bash
# Goes from an empty account to an active cluster with a crypto user, as people did with hsm1.medium and CMU.
#
#   CO_PASSWORD=... USER_PASSWORD=... road.sh NAME SUBNET ZONE
#
# CMU, CONFIGURE and CLOUDHSM_ETC override the paths of the tools and of their folder. POLL is the pause in seconds.
set -euo pipefail
: "${CO_PASSWORD:?}" "${USER_PASSWORD:?}"
name=${1:?the name of a crypto user} subnet=${2:?a subnet} zone=${3:?its zone}
etc=${CLOUDHSM_ETC:-/opt/cloudhsm/etc}

ask() {
    aws cloudhsmv2 describe-clusters --filters "clusterIds=$cluster" --query "Clusters[0].$1" --output text
}

wait_for() {
    while true; do
        state=$(ask "$1")
        case "$state" in
        "$2") break ;;
        *_IN_PROGRESS | INITIALIZED) sleep "${POLL:-10}" ;;
        *) echo "unexpected state $state" >&2 && exit 1 ;;
        esac
    done
}

cluster=$(aws cloudhsmv2 create-cluster --hsm-type hsm1.medium --subnet-ids "$subnet" \
    --query Cluster.ClusterId --output text)
wait_for State UNINITIALIZED
aws cloudhsmv2 create-hsm --cluster-id "$cluster" --availability-zone "$zone"
wait_for 'Hsms[0].State' ACTIVE

ask Certificates.ClusterCsr >cluster.csr
openssl req -x509 -newkey rsa:2048 -nodes -days 3652 -subj /CN=Example -keyout ca.key -out ca.crt
openssl x509 -req -days 3652 -in cluster.csr -CA ca.crt -CAkey ca.key -CAcreateserial -out cluster.crt
aws cloudhsmv2 initialize-cluster --cluster-id "$cluster" --signed-cert file://cluster.crt --trust-anchor file://ca.crt
wait_for State INITIALIZED

aws ec2 authorize-security-group-ingress --group-id "$(ask SecurityGroup)" --protocol tcp --port 2223-2225 \
    --cidr 10.0.0.0/16
cp ca.crt "$etc/customerCA.crt"
"${CONFIGURE:-/opt/cloudhsm/bin/configure}" --cmu "$(ask 'Hsms[0].EniIp')"

"${CMU:-/opt/cloudhsm/bin/cloudhsm_mgmt_util}" "$etc/cloudhsm_mgmt_util.cfg" <<EOF
loginHSM PRECO admin password
changePswd PRECO admin $CO_PASSWORD
y
logoutHSM
loginHSM CO admin $CO_PASSWORD
createUser CU $name $USER_PASSWORD
y
quit
EOF
# The utility ends with 0 whatever has happened. The service knows.
wait_for State ACTIVE
