#!/usr/bin/env bash
# Saves what HSM Dojo needs to review an AWS CloudHSM cluster, in one new file in this directory.
# Every command only reads, and Ctrl-C stops the script. The file has no passwords, secret keys, or
# private keys. It has:
#   - your AWS identity, the cluster's description, and its custom key store
#   - every backup and every HSM's IP address in the Region, including other clusters'
#   - the VPC and its subnets, route tables, security groups, and instances, with their tags
#   - this host's name, its Client SDK 5 configuration files, and the cluster's CA certificate
#   - the HSMs' details, users, quorum values, and mutual TLS settings, and the keys' attributes
#   - any error that a command printed
#
# Usage: bash check-cluster.sh CLUSTER_ID [USERNAME...]
#
# Run it on a client instance that has AWS CLI version 2, jq, and CloudHSM CLI 5.13 or later. Set
# AWS_REGION if the cluster isn't in your default Region. If the instance can't reach AWS's APIs,
# also run it on a computer that can, on the same day. It offers to log in as one admin and as each
# crypto user, or as only the users that you name. Logins are optional.

# Tracing would print a password, and an exported variable would pass it to other programs.
set +a +e +x
unset CLOUDHSM_PIN CLOUDHSM_ROLE password
set -u
export AWS_PAGER=''

stop() {
  echo "$*" >&2
  exit 1
}

[[ ${1-} =~ ^cluster-[a-z0-9]+$ ]] || stop "Usage: bash check-cluster.sh CLUSTER_ID [USERNAME...]"
command -v jq > /dev/null || stop "This script needs jq. Install it, and run the script again."
cluster=$1
shift
# Outside /opt/cloudhsm, the client is wherever PATH finds it.
cli=/opt/cloudhsm/bin/cloudhsm-cli
[[ -x $cli ]] || cli=$(command -v cloudhsm-cli) || cli=/opt/cloudhsm/bin/cloudhsm-cli
etc=${cli%/*/*}/etc
is_whole=yes

# mktemp never reuses a name, and only you can read what it creates.
work=$(mktemp -d) || exit
trap 'rm -rf "$work"' EXIT
file=$(mktemp "$cluster-$(date -u +%F)-XXXXXX.txt") || exit
printf '%s\n' "HSM Dojo collection 1" "cluster: $cluster" "host: $(uname -n)" > "$file"
trap 'rm -rf "$work"; [[ ! -e $file ]] || printf "\nend\n" >> "$file"' EXIT
trap 'printf "\nnote: The script was interrupted.\n" >> "$file"
  printf "\nStopped. %s has everything that finished.\n" "$file"; exit 130' INT

# Tells you, and the report's reader, why something is missing.
note() {
  echo "$*"
  echo "note: $*" >> "$file"
  is_whole=
}

# Usage: record STATUS COMMAND...
# Saves the last command's output after "|", and its errors after "!". Succeeds if it did.
record() {
  local status=$1
  shift
  {
    printf '\ncommand: %s\ntime: %s\n' "$*" "$(date -u +%FT%TZ)"
    sed 's/\("PreCoPassword": *\)".*"/\1""/; s/^/|/' "$work/out" && echo &&
      sed 's/^/!/' "$work/err" && printf '\nstatus: %s\n' "$status"
  } >> "$file" || stop "Couldn't write to $file."
  [[ $status == 0 ]] && ! grep -q '^ *"error_code": *[1-9]' "$work/out" && return
  if [[ $status == 124 ]]; then echo "Timed out: $*"; else echo "Failed: $*"; fi
  # CloudHSM CLI prints most errors as JSON, and can log many lines to standard error before them.
  jq -er '.data | strings' "$work/out" 2> /dev/null | grep . || grep -h . "$work/err" | tail -n 5
  is_whole=
  return 1
}

# Runs and records a command that needs no login. Without --foreground, Ctrl-C wouldn't reach it.
run() {
  echo "Running: $*"
  timeout --foreground -k 5 120 "$@" < /dev/null > "$work/out" 2> "$work/err"
  record $? "$@"
}

# Runs and records one CloudHSM CLI command as $name. This is the only use of the password.
run_as_user() {
  echo "Running as $name: $cli $*"
  CLOUDHSM_ROLE=$role CLOUDHSM_PIN=$name:$password \
    timeout --foreground -k 5 900 "$cli" "$@" < /dev/null > "$work/out" 2> "$work/err"
  record $? "$cli" "$@" "# as $role $name"
}

collect_from_aws() {
  run aws sts get-caller-identity --output json
  run aws cloudhsmv2 describe-clusters --filters "clusterIds=$cluster" --output json || return
  jq '.Clusters[0]' "$work/out" > "$work/cluster"
  local vpc region list
  vpc=$(jq -r '.VpcId // empty' "$work/cluster")
  if [[ -z $vpc ]]; then
    rm -f "$file"
    stop "AWS has no $cluster in this account and Region. Check the ID and AWS_REGION."
  fi
  region=$(jq -r '.SubnetMapping | keys[0] | .[:-1]' "$work/cluster")
  local options=(--region "$region" --output json)
  # The addresses of every HSM in the Region show whether the client is set up for another cluster.
  run aws cloudhsmv2 describe-clusters --query 'Clusters[].Hsms[].[EniIp,EniIpV6]' "${options[@]}" &&
    cp "$work/out" "$work/addresses"
  run aws cloudhsmv2 describe-backups "${options[@]}"
  run aws kms describe-custom-key-stores "${options[@]}" \
    --query "{CustomKeyStores: CustomKeyStores[?CloudHsmClusterId=='$cluster']}"
  for list in vpcs subnets route-tables security-groups instances; do
    run aws ec2 "describe-$list" --filters "Name=vpc-id,Values=$vpc" "${options[@]}"
  done
}

# CloudHSM CLI's responses don't name their cluster, so its configuration has to. It connects by
# address, so the ID counts only if AWS gave no addresses. A replaced HSM leaves an address that's
# no longer anyone's, which is fine.
check_configuration() {
  jq -rs --arg id "$cluster" '
    [.[0].Hsms[]? | .EniIp, .EniIpV6 | strings | ascii_downcase] as $ours |
    ([.[1][][] | strings | ascii_downcase] - $ours) as $theirs |
    [.[2].clusters[].cluster] as $entries |
    [$entries[].servers[] | select(.enable != false).hostname | ascii_downcase] as $hosts |
    if ($entries | length) > 1 or any($entries[]; (.cluster_id // $id) != $id)
      or ($hosts - $theirs) != $hosts then "lists another cluster"
    elif ($hosts - $ours) != $hosts then "matches"
    elif .[0] != null then "has none of the addresses that AWS lists for this cluster"
    elif $entries[0].cluster_id == $id then "matches"
    else "has no cluster ID" end
  ' "$work/cluster" "$work/addresses" "$etc/cloudhsm-cli.cfg" 2> /dev/null ||
    echo "is missing or unreadable"
}

# A PEM file can hold a private key too, so this prints only whole certificates.
print_certificates() {
  local text block='-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=[:space:]]*-----END CERTIFICATE-----'
  text=$(cat "$1") || return
  while [[ $text =~ $block ]]; do
    echo "${BASH_REMATCH[0]}"
    text=${text#*"${BASH_REMATCH[0]}"}
  done
}

collect_from_client() {
  local anchor
  if [[ $verdict != matches && $verdict != "has no cluster ID" ]]; then
    note "Didn't use CloudHSM CLI, because $etc/cloudhsm-cli.cfg $verdict."
    return 1
  fi
  anchor=$(jq -r '.clusters[0].cluster.hsm_ca_file' "$etc/cloudhsm-cli.cfg")
  [[ $anchor != /opt/cloudhsm/etc/* ]] || anchor=$etc/${anchor#/opt/cloudhsm/etc/}
  print_certificates "$anchor" > "$work/out" 2> "$work/err"
  record $? print_certificates "$anchor"
  run "$cli" cluster hsm-info
  run "$cli" quorum token-sign list-quorum-values
  if [[ $(jq -r .HsmType "$work/cluster") != hsm1.medium ]]; then
    run "$cli" cluster mtls list-trust-anchors && needs_enforcement=yes
  fi
  run "$cli" user list && cp "$work/out" "$work/users"
}

# Prints ROLE:NAME:OBSTACLE for each user to ask. OBSTACLE is why a login isn't safe to try.
list_logins() {
  jq -r --arg wanted " $* " '
    .data.users[] | select(.role == "admin" or .role == "crypto-user") |
    (.username | ascii_downcase) as $name |
    select($wanted == "  " or ($wanted | ascii_downcase | contains(" \($name) "))) |
    "\(.role):\(.username):" +
    if $name == "kmsuser" then "only AWS KMS knows its password"
    elif (.locked | tostring) != "false" then "the user might be locked out"
    elif any(.mfa[]?; .status != "disabled") then "the user has MFA"
    else "" end' "$work/users"
}

# Tries one login. Nothing more runs as this user after a command fails or times out.
collect_as_user() {
  local password
  # Discard anything that was typed before the prompt, even part of a line.
  while read -rs -t 0.2 -n 1000 password; do :; done
  IFS= read -rs -p "$name ($role) password: " password || is_asking=
  echo
  if [[ -z $is_asking || -z $password ]]; then
    note "Skipped $name, because no password was entered."
    return 1
  elif [[ $password == *:* ]]; then
    note "Skipped $name, because CLOUDHSM_PIN can't safely hold a password that has a colon."
    return 1
  fi
  if [[ -n $needs_enforcement ]]; then
    run_as_user cluster mtls get-enforcement || return
    needs_enforcement=
  fi
  if [[ $role == admin ]]; then
    run_as_user key list --max-items 20000 || return
  else
    run_as_user key list --verbose --max-items 20000 || return
  fi
  echo "Listed the keys that $name can see."
}

collect_with_logins() {
  local logins login role name obstacle is_asking=yes has_admin=''
  if ! list_logins "$@" > "$work/logins"; then
    note "Skipped the logins, because the user list couldn't be read."
    return
  fi
  for name in "$@"; do
    grep -qiF -- ":$name:" "$work/logins" || note "There's no admin or crypto user named $name."
  done
  mapfile -t logins < "$work/logins"
  echo "Logins are optional, and add the keys and the mutual TLS setting to the report."
  echo "Each user gets one try, because failed logins lock users out. Don't guess."
  echo "Press Enter to skip a user, or Ctrl-D to skip the rest. They can run this script later."
  for login in ${logins[@]+"${logins[@]}"}; do
    IFS=: read -r role name obstacle <<< "$login"
    if [[ -z $is_asking || ($role == admin && -n $has_admin) ]]; then
      continue
    elif [[ -n $obstacle ]]; then
      note "Skipped $name, because $obstacle."
    elif collect_as_user && [[ $role == admin ]]; then
      has_admin=yes
    fi
  done
}

echo null > "$work/cluster"
echo '[]' > "$work/addresses"
needs_enforcement=
for config in "$etc"/cloudhsm-*.cfg; do
  [[ ! -e $config ]] || run cat "$config"
done
collect_from_aws
verdict=$(check_configuration)
if ! collect_from_client; then
  note "Skipped the logins, because there's no user list."
elif [[ $verdict != matches ]]; then
  note "Skipped the logins, because neither AWS nor a cluster ID shows which cluster this client uses."
elif [[ -t 0 ]]; then
  collect_with_logins "$@"
else
  note "Skipped the logins, because there's no terminal to ask for passwords."
fi

if [[ -n $is_whole ]]; then
  echo "Saved $file. Nothing failed or was skipped."
elif [[ $(< "$work/cluster") == null ]]; then
  echo "Saved $file. A report also needs AWS's side. Check your credentials and AWS_REGION,"
  echo "or run this script today on a computer that can reach AWS, and add both files."
else
  echo "Saved $file. The report will say what's missing from it."
fi
echo "Add it to HSM Dojo's Check a cluster page, or run: hsm-dojo review --from $file"
