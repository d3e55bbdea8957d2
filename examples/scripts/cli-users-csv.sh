#!/usr/bin/env bash
# Creates the users of a CSV file with the columns name, role and password, as a spreadsheet saves it. No field may
# have a comma or a quote.
#
#   ADMIN_PASSWORD=... cli-users-csv.sh FILE
#
# CLI overrides the path of the tool.
set -euo pipefail
export CLOUDHSM_ROLE=admin CLOUDHSM_PIN="admin:${ADMIN_PASSWORD:?}"

# The last line may lack its line break.
tail -n +2 "${1:?a CSV file}" | tr -d '\r' | while IFS=, read -r name role password || [ -n "$name" ]; do
    [ -n "$name" ] || continue
    "${CLI:-/opt/cloudhsm/bin/cloudhsm-cli}" user create --username "$name" --role "$role" --password "$password" |
        jq -r 'if .error_code == 0 then "\(.data.username): created" else .data end'
done
