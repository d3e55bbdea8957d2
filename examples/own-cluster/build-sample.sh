#!/usr/bin/env bash
# Builds the simulated cluster behind sample-collection.txt, in the current directory. It needs hsm-dojo, OpenSSL, and
# jq. To collect from it, put ./bin first on PATH, and run check-cluster.sh. Every password is Sample-Passw0rd.
set -euo pipefail
password=Sample-Passw0rd
export AWS_EC2_METADATA_DISABLED=true AWS_REGION=us-west-2
hsm-dojo init cluster.json --preset empty-account --seed "${HSM_DOJO_SEED:-7}"
hsm-dojo install bin --state cluster.json --aws
PATH=$PWD/bin:$PATH
[[ $(command -v aws) == "$PWD/bin/aws" ]]

ask() { aws cloudhsmv2 describe-clusters --query "Clusters[0].$1" --output text; }
await() { until [[ $(ask "$1") == "$2" ]]; do :; done; }
as() { CLOUDHSM_ROLE=$1 CLOUDHSM_PIN=$2:$password cloudhsm-cli "${@:3}"; }

# A non-FIPS cluster whose certificates last three years, and whose backups last 14 days.
read -ra subnets < <(aws ec2 describe-subnets --query 'Subnets[?!MapPublicIpOnLaunch].SubnetId' --output text)
aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode NON_FIPS --subnet-ids "${subnets[@]:0:3}" \
    --backup-retention-policy Type=DAYS,Value=14
await State UNINITIALIZED
id=$(ask ClusterId)
read -ra zones < <(ask 'SubnetMapping | keys(@)')
aws cloudhsmv2 create-hsm --cluster-id "$id" --availability-zone "${zones[0]}"
await 'Hsms[0].State' ACTIVE
ask Certificates.ClusterCsr > cluster.csr
openssl req -x509 -newkey rsa:2048 -nodes -subj '/CN=Example HSM CA' -days 1096 -keyout ca.key -out etc/customerCA.crt
openssl x509 -req -in cluster.csr -CA etc/customerCA.crt -CAkey ca.key -set_serial 1 -days 1096 -out cluster.crt
aws cloudhsmv2 initialize-cluster --cluster-id "$id" --signed-cert file://cluster.crt \
    --trust-anchor file://etc/customerCA.crt
await State INITIALIZED
group=$(ask SecurityGroup)
read -r instance own_group < <(aws ec2 describe-instances --output text \
    --query 'Reservations[0].Instances[0].[InstanceId,SecurityGroups[0].GroupId]')
aws ec2 modify-instance-attribute --instance-id "$instance" --groups "$own_group" "$group"
configure-cli -a "$(ask 'Hsms[0].EniIp')"
cloudhsm-cli cluster activate --password "$password"
await State ACTIVE
for index in 1 2; do
    aws cloudhsmv2 create-hsm --cluster-id "$id" --availability-zone "${zones[index]}"
    await "Hsms[?State=='ACTIVE'] | length(@)" $((index + 1))
done
read -ra addresses < <(ask 'Hsms[].EniIp')
configure-cli -a "${addresses[@]}"

# A wide rule, and a PKCS #11 client that lists one HSM and skips the key availability check.
aws ec2 authorize-security-group-ingress --group-id "$group" --protocol tcp --port 2223-2225 --cidr 10.0.0.0/8
configure-pkcs11 -a "${addresses[0]}" --disable-key-availability-check

for name in officer1 officer2 departed; do
    as admin admin user create --role admin --username "$name" --password "$password"
done
for name in issuing_ca payments reports old_batch; do
    as admin admin user create --role crypto-user --username "$name" --password "$password"
done

as crypto-user issuing_ca key generate-asymmetric-pair ec --curve secp384r1 --public-label ca-2024.pub \
    --private-label ca-2024 --private-attributes sign=true --public-attributes verify=true
for name in reports old_batch; do
    as crypto-user issuing_ca key share --filter attr.label=ca-2024 --username "$name" --role crypto-user
done
aes() { as crypto-user "$1" key generate-symmetric aes --label "$2" --key-length-bytes "$3" --attributes "${@:4}"; }
aes payments pan-dek 32 encrypt=true decrypt=true
as crypto-user payments key share --filter attr.label=pan-dek --username reports --role crypto-user
aes payments pan-dek 16 encrypt=true decrypt=true
aes payments kek 16 wrap=true decrypt=true
aes reports archive 32 encrypt=true decrypt=true extractable=false
aes old_batch batch 32 encrypt=true decrypt=true

# A user who's missing from one HSM, and one who's locked out.
hsm-dojo fault cluster.json "${addresses[1]}" unreachable
as admin admin user create --role crypto-user --username tokenizer --password "$password"
hsm-dojo fault cluster.json "${addresses[1]}" healthy
for _ in {1..6}; do password=Wrong-Passw0rd as crypto-user old_batch key list || true; done

# Changing a user takes both of the only two approvers.
for name in admin departed; do
    openssl genrsa -out "$name.key" 2048
    openssl rsa -in "$name.key" -pubout -out "$name.pub"
    printf %s "$name" | openssl dgst -sha256 -binary > digest
    jq -n --arg unsigned "$(base64 -w0 digest)" \
        --arg signed "$(openssl pkeyutl -sign -inkey "$name.key" -pkeyopt digest:sha256 -in digest | base64 -w0)" \
        '{version: "2.0", tokens: [{unsigned: $unsigned, signed: $signed}]}' > token.json
    as admin "$name" user change-quorum token-sign register --public-key "$name.pub" --signed-token token.json
done
as admin admin quorum token-sign set-quorum-value --service user --value 2

hsm-dojo fault cluster.json "${addresses[2]}" unreachable
