#!/usr/bin/env bash
# Makes sure that a cluster is active and has some crypto users on every HSM. A second run changes nothing.
#
#   ADMIN_PASSWORD=... USER_PASSWORD=... cli-play.sh NAME...
#
# CLI overrides the path of the tool.
set -euo pipefail
: "${ADMIN_PASSWORD:?}" "${USER_PASSWORD:?}"
cli() { "${CLI:-/opt/cloudhsm/bin/cloudhsm-cli}" "$@"; }
# has CONDITION [OPTION_OF_JQ]...: some user of the list fits.
has() { jq -e "any(.data.users[]; $1)" "${@:2}" <<<"$users" >/dev/null; }

changed=0
users=$(cli user list)
if has '.role == "unactivated-admin"'; then
    cli cluster activate --password "$ADMIN_PASSWORD"
    changed=$((changed + 1))
fi

export CLOUDHSM_ROLE=admin CLOUDHSM_PIN="admin:$ADMIN_PASSWORD"
for name; do
    # The same command completes a user who is only on some HSMs.
    if ! has '.username == $name and ."cluster-coverage" == "full"' --arg name "$name"; then
        cli user create --username "$name" --role crypto-user --password "$USER_PASSWORD"
        changed=$((changed + 1))
    fi
done
echo "changed: $changed"
