"""Generates an RSA key pair with python-pkcs11 and signs a file with it.

Usage: sign.py LIBRARY LABEL FILE

Reads the PIN from CLOUDHSM_PIN, and writes FILE.sig and LABEL.der (the public key).
"""

import os
import sys
from pathlib import Path

import pkcs11  # type: ignore[import-not-found]
from pkcs11.util.rsa import encode_rsa_public_key  # type: ignore[import-not-found]


def main(library: str, label: str, path: str) -> None:
    token = pkcs11.lib(library).get_token(token_label="hsm1")
    with token.open(rw=True, user_pin=os.environ["CLOUDHSM_PIN"]) as session:
        public, private = session.generate_keypair(
            pkcs11.KeyType.RSA, 2048, id=os.urandom(16), label=label, store=True
        )
        signature = private.sign(
            Path(path).read_bytes(), mechanism=pkcs11.Mechanism.SHA256_RSA_PKCS
        )
        Path(f"{path}.sig").write_bytes(signature)
        Path(f"{label}.der").write_bytes(encode_rsa_public_key(public))


if __name__ == "__main__":
    main(*sys.argv[1:])
