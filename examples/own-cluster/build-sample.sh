#!/usr/bin/env bash
# Builds a simulated cluster in the current directory, and saves what check-cluster.sh collects from it as
# sample-collection.txt. It needs hsm-dojo, OpenSSL, and jq. Every password is Sample-Passw0rd.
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

# A cluster whose backups last only 14 days.
read -ra subnets < <(aws ec2 describe-subnets --query 'Subnets[?!MapPublicIpOnLaunch].SubnetId' --output text)
aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS --subnet-ids "${subnets[@]:0:3}" \
    --backup-retention-policy Type=DAYS,Value=14
await State UNINITIALIZED
id=$(ask ClusterId)
read -ra zones < <(ask 'SubnetMapping | keys(@)')
aws cloudhsmv2 create-hsm --cluster-id "$id" --availability-zone "${zones[0]}"
await 'Hsms[0].State' ACTIVE
ask Certificates.ClusterCsr > cluster.csr
openssl req -x509 -newkey rsa:2048 -nodes -subj '/CN=Example HSM CA' -days 3652 -keyout ca.key -out etc/customerCA.crt
openssl x509 -req -in cluster.csr -CA etc/customerCA.crt -CAkey ca.key -set_serial 1 -days 3652 -out cluster.crt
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

# A wide rule, and a PKCS #11 client that skips the key availability check.
aws ec2 authorize-security-group-ingress --group-id "$group" --protocol tcp --port 2223-2225 --cidr 10.0.0.0/8
configure-pkcs11 -a "${addresses[@]}" --disable-key-availability-check

for name in officer1 departed; do
    as admin admin user create --role admin --username "$name" --password "$password"
done
for name in issuing_ca payments reports; do
    as admin admin user create --role crypto-user --username "$name" --password "$password"
done

# The CA's key is extractable, and kek can both wrap and decrypt.
as crypto-user issuing_ca key generate-asymmetric-pair ec --curve secp384r1 --public-label ca-2024.pub \
    --private-label ca-2024 --private-attributes sign=true --public-attributes verify=true
aes() {
    as crypto-user "$1" key generate-symmetric aes --label "$2" --key-length-bytes 32 \
        --attributes extractable=false decrypt=true "$3"
}
aes payments pan-dek encrypt=true
as crypto-user payments key share --filter attr.label=pan-dek --username reports --role crypto-user
aes payments kek wrap=true
aes reports archive encrypt=true

# Changing a user takes two of the three admins.
for name in admin officer1 departed; do
    openssl genrsa -out "$name.key" 2048
    openssl rsa -in "$name.key" -pubout -out "$name.pub"
    printf %s "$name" | openssl dgst -sha256 -binary > digest
    jq -n --arg unsigned "$(base64 -w0 digest)" \
        --arg signed "$(openssl pkeyutl -sign -inkey "$name.key" -pkeyopt digest:sha256 -in digest | base64 -w0)" \
        '{version: "2.0", tokens: [{unsigned: $unsigned, signed: $signed}]}' > token.json
    as admin "$name" user change-quorum token-sign register --public-key "$name.pub" --signed-token token.json
done
as admin admin quorum token-sign set-quorum-value --service user --value 2

# The script runs on the simulated client instance, so that the file has that instance's name and paths.
{
    for file in etc/customerCA.crt etc/cloudhsm-{cli,pkcs11}.cfg; do
        echo "sudo tee /opt/cloudhsm/$file > /dev/null << 'END'"
        sed "s|$PWD|/opt/cloudhsm|" "$file"
        printf '\nEND\n'
    done
    echo "cat > check-cluster.sh << 'END'"
    hsm-dojo runbook --script
    printf '%s\n' END "bash check-cluster.sh $id" "$password"{,,,} 'echo; cat cluster-*.txt'
} | hsm-dojo --state cluster.json | sed -n '/^HSM Dojo collection 1$/,/^end$/p' > sample-collection.txt
