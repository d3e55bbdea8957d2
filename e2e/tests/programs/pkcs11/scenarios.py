"""Long-running applications for python.rs. Usage: scenarios.py FUNCTION"""

import ctypes
import json
import os
import signal
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pkcs11
from pkcs11 import Attribute, KeyType, Mechanism, ObjectClass

CKR_CRYPTOKI_NOT_INITIALIZED = 0x190

library = pkcs11.lib(os.environ["MODULE"])


def log_in():
    return library.get_token(token_label="hsm1").open(rw=True, user_pin="alice:password1")


def run(command):
    return subprocess.run(command, shell=True, check=True, stdout=subprocess.PIPE).stdout


def generate(session, label):
    return session.generate_key(KeyType.AES, 256, label=label, store=True)


def sign(key):
    return key.sign(b"data", mechanism=Mechanism.AES_CMAC)


def assert_raises(error, function, *arguments):
    try:
        function(*arguments)
    except error:
        return
    raise AssertionError(f"expected {error.__name__}")


def lost_hsm():
    session = log_in()
    key = generate(session, "orders")
    expected = sign(key)

    run("hsm-dojo fault w.json 10.0.2.10 unreachable")
    assert [sign(key) for _ in range(3)] == [expected] * 3
    log = "".join(path.read_text() for path in Path("run").glob("cloudhsm-pkcs11.log*"))
    assert log.count("after a restart") == 1
    found = session.get_key(label="orders")
    assert_raises(pkcs11.FunctionFailed, sign, found)
    assert_raises(pkcs11.FunctionFailed, generate, session, "refunds")

    if (child_id := os.fork()) == 0:
        try:
            assert ctypes.CDLL(os.environ["MODULE"]).C_Initialize(None) == 0
            assert_raises(pkcs11.FunctionFailed, sign, log_in().get_key(label="orders"))
            os._exit(0)
        finally:
            os._exit(1)
    assert os.waitpid(child_id, 0)[1] == 0
    assert sign(key) == expected

    run("hsm-dojo fault w.json 10.0.2.10 healthy")
    assert sign(found) == expected

    aws = "hsm-dojo aws --state w.json cloudhsmv2"
    cluster = json.loads(run(f"{aws} describe-clusters"))["Clusters"][0]["ClusterId"]

    def wait_for_active_hsms(count):
        for _ in range(20):
            states = json.loads(run(f"{aws} describe-clusters --query Clusters[].Hsms[].State"))
            if states == ["ACTIVE"] * count:
                return
        raise AssertionError(states)

    run(f"{aws} delete-hsm --cluster-id {cluster} --eni-ip 10.0.1.10")
    wait_for_active_hsms(1)
    assert sign(key) == expected
    found = session.get_key(label="orders")
    assert_raises(pkcs11.FunctionFailed, sign, found)
    run(f"{aws} create-hsm --cluster-id {cluster} --availability-zone us-west-2c")
    wait_for_active_hsms(2)
    assert sign(found) == expected


def replacement_hsm():
    """Only signs, with no other process to bring the state file up to date."""
    session = log_in()
    generate(session, "orders")
    aws = "hsm-dojo aws --state w.json cloudhsmv2"
    cluster = json.loads(run(f"{aws} describe-clusters"))["Clusters"][0]
    target = f"--cluster-id {cluster['ClusterId']}"
    zone = cluster["Hsms"][0]["AvailabilityZone"]
    run(f"{aws} delete-hsm {target} --eni-ip 10.0.1.10")
    key = session.get_key(label="orders")
    assert_raises(pkcs11.FunctionFailed, sign, key)

    run(f"{aws} create-hsm {target} --availability-zone {zone}")
    assert_raises(pkcs11.FunctionFailed, sign, key)
    # Creation takes 330 simulated seconds. Another process skips most of them, and the
    # application's clock has to continue from there.
    run("echo sleep 325 | hsm-dojo --state w.json")
    for _ in range(600):
        try:
            sign(key)
        except pkcs11.FunctionFailed:
            time.sleep(0.05)
        else:
            return
    raise AssertionError("the application never connected to the new HSM")


def sharing():
    session = log_in()
    as_bob = "CLOUDHSM_PIN=bob:password1 cloudhsm-cli key"
    access = "--filter attr.label=bobs --username alice --role crypto-user"
    run(f"{as_bob} generate-symmetric aes --label bobs --key-length-bytes 32")
    assert list(session.get_objects()) == []

    run(f"{as_bob} share {access}")
    key = session.get_key(label="bobs")
    sign(key)
    run(f"{as_bob} unshare {access}")
    assert_raises(pkcs11.KeyHandleInvalid, sign, key)


def threads():
    session = log_in()

    def work(number):
        if number % 4 == 0:
            run(f"cloudhsm-cli key generate-symmetric aes --label {number} --key-length-bytes 32")
            return
        with session.token.open(rw=True) as own_session:
            key = generate(own_session, str(number))
            assert len({sign(key) for _ in range(20)}) == 1

    with ThreadPoolExecutor(8) as pool:
        list(pool.map(work, range(24)))
    assert sorted(int(key.label) for key in session.get_objects()) == list(range(24))


def fork():
    session = log_in()
    key = generate(session, "orders")
    is_done = threading.Event()

    # Keep the library's locks and the state file's lock busy while the children are forked.
    def keep_busy():
        with session.token.open(rw=True) as own_session:
            while not is_done.is_set():
                own_session.generate_key(KeyType.AES, 128).destroy()

    raw = ctypes.CDLL(os.environ["MODULE"])

    def child(number):
        assert raw.C_Logout(ctypes.c_ulong(1)) == CKR_CRYPTOKI_NOT_INITIALIZED
        assert raw.C_Initialize(None) == 0
        with log_in() as own_session:
            Path(f"random-{number}").write_bytes(own_session.generate_random(128))
            generate(own_session, f"child-{number}")

    thread = threading.Thread(target=keep_busy, daemon=True)
    thread.start()
    children = []
    for number in range(4):
        if (child_id := os.fork()) == 0:
            try:
                child(number)
                os._exit(0)
            finally:
                os._exit(1)
        children.append(child_id)
    statuses = [os.waitpid(child_id, 0)[1] for child_id in children]
    is_done.set()
    thread.join()

    assert statuses == [0] * 4
    values = {path.read_bytes() for path in Path().glob("random-*")}
    assert len(values | {session.generate_random(128)}) == 5
    assert len({sign(each) for each in list(session.get_objects())}) == 5
    sign(key)


def daemonize():
    """Forks while another thread is writing, and exits without waiting for that thread."""
    session = log_in()
    has_started = threading.Event()

    def keep_busy():
        while True:
            session.generate_key(KeyType.AES, 128).destroy()
            has_started.set()

    threading.Thread(target=keep_busy, daemon=True).start()
    has_started.wait()
    time.sleep(0.05)
    if os.fork() == 0:
        signal.alarm(120)
        assert ctypes.CDLL(os.environ["MODULE"]).C_Initialize(None) == 0
        print("initialized", flush=True)
    os._exit(0)


def no_writes():
    session = log_in()
    generate(session, "orders")
    before = Path("w.json").read_bytes()
    sign(session.get_key(label="orders"))
    session.generate_random(128)
    assert Path("w.json").read_bytes() == before


def ecdh():
    session = log_in()
    own = session.get_key(ObjectClass.PRIVATE_KEY)
    # python-pkcs11 sets CKA_SENSITIVE by default, which CloudHSM rejects for a derived key.
    derived = own.derive_key(
        KeyType.AES,
        256,
        mechanism_param=(pkcs11.KDF.NULL, None, Path("peer.point").read_bytes()),
        template={Attribute.SENSITIVE: pkcs11.DEFAULT},
    )
    secret = Path("secret").read_bytes().hex()
    block = run(f"head -c 16 /dev/zero | openssl enc -aes-256-ecb -nopad -K {secret}")
    assert derived[Attribute.CHECK_VALUE] == block[:3]


globals()[sys.argv[1]]()
