#!/usr/bin/env python3
"""The native program as pipelines use it: pexpect, several processes, and no environment variable.

    pipelines.py PROGRAM

PROGRAM is the built hsm-dojo. `pipelines.rs` runs this file with the other tests.
"""

import filecmp
import os
import shlex
import signal
import subprocess
import sys
import tempfile
import unittest

import pexpect

PROGRAM = os.path.abspath(sys.argv.pop(1))
CONFIG = "/opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg"
PROMPT = "aws-cloudhsm>"
SHELL = r"\[ec2-user@ip-10-0-0-10 ~\]\$ "


class Pipelines(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = folder.name

    def run_dojo(self, *words, status=0, **options):
        """Runs the program without environment variables, and returns what it prints."""
        done = subprocess.run([PROGRAM, *words], cwd=self.folder, env={}, capture_output=True, text=True, **options)
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stdout + done.stderr

    def install(self, preset):
        self.run_dojo("init", "world", "--preset", preset, "--seed", "1")
        self.run_dojo("install", "bin", "--state", "world")

    def spawn(self, program, *words):
        """Starts a program on a terminal, as `env -i` does."""
        child = pexpect.spawn("env", ["-i", program, *words], cwd=self.folder, encoding="utf-8", timeout=60)
        self.addCleanup(child.close, force=True)
        return child

    def utility(self):
        child = self.spawn("bin/cloudhsm_mgmt_util", CONFIG)
        child.expect_exact(PROMPT)
        return child

    def ask(self, child, line, prompt=PROMPT):
        """Types a line, and returns what is printed up to a prompt."""
        child.sendline(line)
        child.expect_exact(prompt)
        return child.before

    def assert_ended(self, child, status):
        child.expect(pexpect.EOF)
        child.wait()
        self.assertEqual((child.exitstatus, child.signalstatus), (status, None))

    def test_utilities_and_configure_share_a_world(self):
        self.install("three-hsms")
        configured = self.spawn("bin/configure", "-a", "10.0.3.11")
        self.assert_ended(configured, 0)
        one, other = self.utility(), self.utility()
        self.assertIn("loginHSM success on server 0(10.0.3.11)", self.ask(one, "loginHSM CO admin co12345"))
        self.ask(one, "createUser CU alice password1", "(y/n)?")
        self.assertIn("createUser success on server 0(10.0.3.11)", self.ask(one, "y"))
        self.assertIn("alice", self.ask(other, "listUsers"))
        self.assertIn("loginHSM success", self.ask(other, "loginHSM CU alice password1"))
        self.ask(one, "deleteUser CU alice", "(R/B/I):")
        os.kill(other.pid, signal.SIGKILL)
        other.wait()
        self.assertIn("deleteUser success", self.ask(one, "R"), "the login has ended with its process")
        one.sendline("quit")
        self.assert_ended(one, 0)

    def test_a_hidden_entry_is_not_echoed(self):
        self.install("single")
        child = self.utility()
        child.sendline("loginHSM CO admin -hpswd")
        child.expect_exact("Enter password:")
        self.assertTrue(child.waitnoecho(timeout=60))
        shown = self.ask(child, "co12345")
        self.assertIn("loginHSM success", shown)
        self.assertNotIn("co12345", shown)
        self.assertNotIn("dojo", shown.lower())

    def test_a_fault_that_is_set_while_a_script_waits_is_met_by_its_command(self):
        self.install("three-hsms")
        child = self.utility()
        self.ask(child, "loginHSM CO admin co12345")
        planned = "slow; fails createUser alice 1 RET_MXN_AUTH_FAILED; fails createUser bob 1 user-exists"
        self.run_dojo("fault", "world", "10.0.2.9", planned)
        self.run_dojo("fault", "world", "10.0.2.9", planned)
        self.ask(child, "createUser CU alice password1", "(y/n)?")
        self.assertIn("createUser failed: RET_MXN_AUTH_FAILED", self.ask(child, "y", "(R/I/A):"))
        self.assertEqual(self.ask(child, "R").count("createUser success"), 3)
        self.assertIn('"slow","fails createUser bob 1 user-exists"', self.run_dojo("fault", "world", "--json"))

    def test_strict_mode_and_foreign_names_end_with_their_own_status(self):
        self.install("single")
        later = "quorum token-sign set-timeout --generated 5\nquit\n"
        self.run_dojo("--strict", "--state", "world", "cli", "interactive", input=later, status=69)
        self.run_dojo("--state", "world", "cli", "interactive", input=later)
        child = self.spawn("bin/pkpspeed")
        child.expect_exact("pkpspeed is a link to hsm-dojo, but")
        self.assert_ended(child, 69)

    def test_a_configuration_of_the_machine_decides_what_it_may(self):
        self.run_dojo("init", "world", "--preset", "single")
        config = '{{"servers": [{{"name": "a", "hostname": "{}"}}]}}'
        for hostname, status, said in [
            ("10.9.9.9", 1, "Connection to one of servers failed"),
            ("", 1, "Failed to parse"),
            ("10.0.2.9", 0, "Connected to server 'a'"),
        ]:
            with open(os.path.join(self.folder, "own.cfg"), "w") as file:
                file.write(config.format(hostname))
            shown = self.run_dojo("cmu", "--state", "world", "own.cfg", input="quit\n", status=status)
            self.assertIn(said, shown)

    def test_equal_runs_leave_equal_bytes(self):
        for name in ["one", "two"]:
            self.run_dojo("init", name, "--preset", "three-hsms", "--seed", "1")
            for number in range(25):
                lines = f"loginHSM CO admin co12345\ncreateUser CU user_{number} password1\ny\nquit\n"
                self.run_dojo("cmu", "--state", name, CONFIG, input=lines)
        one, two = (os.path.join(self.folder, name) for name in ["one", "two"])
        self.assertTrue(filecmp.cmp(one, two, shallow=False))
        self.assertEqual(self.run_dojo("audit", "one"), self.run_dojo("audit", "two"))

    def test_what_is_typed_ahead_is_run(self):
        child = self.spawn(PROGRAM)
        child.expect(SHELL)
        child.send("pwd\rls /opt/cloudhsm/etc\rexit\r")
        child.expect_exact("/home/ec2-user")
        child.expect_exact("customerCA.crt")
        child.expect_exact("logout")
        self.assert_ended(child, 0)

    def test_ctrl_c_counts_in_a_script_that_runs_in_the_background(self):
        child = self.spawn("sh", "-c", f"trap '' INT QUIT; exec {shlex.quote(PROGRAM)} cmu {CONFIG}")
        child.expect_exact(PROMPT)
        child.sendcontrol("c")
        self.assert_ended(child, 130)

    def test_a_full_device_is_named_and_loses_nothing(self):
        self.install("single")
        before = self.run_dojo("users", "world", "--json")
        with open("/dev/full", "w") as full:
            done = subprocess.run([PROGRAM, "users", "world"], cwd=self.folder, env={}, stdout=full, stderr=subprocess.PIPE)
        self.assertEqual((done.returncode, b"No space left" in done.stderr), (1, True), done.stderr)
        self.assertEqual(self.run_dojo("users", "world", "--json"), before)


if __name__ == "__main__":
    unittest.main()
