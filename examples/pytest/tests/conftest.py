"""Gives each test its own simulated cluster, which starts from the `active-cluster` preset."""

import json
import os
import subprocess
import sys
from collections.abc import Iterator

import boto3
import pytest

# Prints the lab's environment, and then keeps the lab open until standard input ends.
HOLD = "import json, os, sys; print(json.dumps(dict(os.environ)), flush=True); sys.stdin.read()"


@pytest.fixture(autouse=True)
def lab(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    command = ["hsm-dojo", "run", "--preset", "active-cluster", "--", sys.executable, "-c", HOLD]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        environment = json.loads(process.stdout.readline())
        for name in os.environ.keys() - environment.keys():
            monkeypatch.delenv(name)
        for name, value in environment.items():
            monkeypatch.setenv(name, value)
        # boto3's default session remembers its credentials and endpoints.
        monkeypatch.setattr(boto3, "DEFAULT_SESSION", None)
        yield
    assert process.returncode == 0, "the test made a call that HSM Dojo doesn't simulate"
