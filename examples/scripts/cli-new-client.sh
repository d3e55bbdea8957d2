#!/usr/bin/env bash
# Sets up a client that nobody has configured, and activates its cluster.
#
#   ADMIN_PASSWORD=... cli-new-client.sh CERTIFICATE ADDRESS
#
# CLI, CONFIGURE_CLI and CLOUDHSM_ETC override the paths of the tools and of their folder.
set -euo pipefail
: "${ADMIN_PASSWORD:?}"
certificate=${1:?the certificate of your CA} address=${2:?the address of the HSM}
etc=${CLOUDHSM_ETC:-/opt/cloudhsm/etc}

cp "$certificate" "$etc/customerCA.crt"
"${CONFIGURE_CLI:-/opt/cloudhsm/bin/configure-cli}" -a "$address" --disable-key-availability-check

# Some versions write the type of the older HSMs.
config=$(jq '.clusters[0].type = "hsm2m"' "$etc/cloudhsm-cli.cfg")
printf '%s\n' "$config" >"$etc/cloudhsm-cli.cfg"

"${CLI:-/opt/cloudhsm/bin/cloudhsm-cli}" cluster activate --password "$ADMIN_PASSWORD" | jq -r .data
