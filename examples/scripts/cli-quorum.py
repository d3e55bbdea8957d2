#!/usr/bin/env python3
"""Creates a crypto user with the approval of two admins, in CloudHSM CLI.

    ADMINS=officer1:...,officer2:... USER_PASSWORD=... cli-quorum.py NAME

Each admin has a key in the present folder, NAME.key, which is made if it is missing. An admin without a registered key
registers it, in a session of its own. The quorum for users is set to 2, unless it is set already. Prints what was done.
Exits with 1 and the reason if a command fails.

CLI overrides the path of the tool.
"""

import base64
import json
import os
import subprocess
import sys

import pexpect

PROMPT = "aws-cloudhsm > "


def openssl(*words, data=None):
    return subprocess.run(["openssl", *words], check=True, capture_output=True, input=data).stdout


def sign(name, token):
    """Returns the signature over a token. It is a SHA-256 value already, so it is not hashed again."""
    words = ["-sign", "-inkey", f"{name}.key", "-pkeyopt", "digest:sha256"]
    return base64.b64encode(openssl("pkeyutl", *words, data=base64.b64decode(token))).decode()


def log_in(admin):
    """Starts the tool and logs an admin in."""
    child = pexpect.spawn(os.environ.get("CLI", "/opt/cloudhsm/bin/cloudhsm-cli"), ["interactive"], encoding="utf-8")
    child.expect_exact(PROMPT)
    ask(child, "login --username {} --role admin --password {}".format(*admin))
    return child


def ask(child, line):
    """Types a command. Returns the data of the answer."""
    child.sendline(line)
    child.expect_exact(PROMPT, timeout=60)
    answer = json.loads(child.before[child.before.index("{") :])
    if answer["error_code"] != 0:
        sys.exit(f"{line.split(' --')[0]}: {answer['data']}")
    return answer["data"]


def register(admin):
    """Makes a key for an admin and registers it, where either is missing."""
    name = admin[0]
    if not os.path.exists(f"{name}.key"):
        openssl("genrsa", "-out", f"{name}.key", "2048")
    openssl("rsa", "-in", f"{name}.key", "-pubout", "-out", f"{name}.pub")
    child = log_in(admin)
    own = next(user for user in ask(child, "user list")["users"] if user["username"] == name)
    if not own.get("quorum"):
        ask(child, "quorum token-sign generate --service registration --token registration.json")
        with open("registration.json") as file:
            registration = json.load(file)
        for token in registration["tokens"]:
            token["signed"] = sign(name, token["unsigned"])
        with open("registration.json", "w") as file:
            json.dump(registration, file)
        ask(child, f"user change-quorum token-sign register --public-key {name}.pub --signed-token registration.json")
        print(f"{name}: registered")
    child.sendline("quit")
    child.expect(pexpect.EOF)


def main():
    user, password = sys.argv[1], os.environ["USER_PASSWORD"]
    admins = [admin.split(":") for admin in os.environ["ADMINS"].split(",")]
    for admin in admins:
        register(admin)
    child = log_in(admins[0])
    if ask(child, "quorum token-sign list-quorum-values")["user"] == 1:
        ask(child, f"quorum token-sign set-quorum-value --service user --value {len(admins)}")
        print(f"quorum: {len(admins)}")
    ask(child, "quorum token-sign generate --service user --token user.json")
    with open("user.json") as file:
        approval = json.load(file)
    approval["signatures"] = [{"username": name, "role": "admin", "signature": sign(name, approval["token"])} for name, _ in admins]
    with open("user.json", "w") as file:
        json.dump(approval, file)
    ask(child, f"user create --username {user} --role crypto-user --password {password} --approval user.json")
    print(f"{user}: created")
    child.sendline("quit")
    child.expect(pexpect.EOF)


main()
