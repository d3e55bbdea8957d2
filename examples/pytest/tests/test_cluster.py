"""Ordinary tests of the CloudHSM API and the PKCS #11 library, with no setup code."""

import os

import boto3
import pkcs11


def test_cluster_is_active() -> None:
    [cluster] = boto3.client("cloudhsmv2").describe_clusters()["Clusters"]
    assert cluster["State"] == "ACTIVE"


def test_key_signs_and_verifies() -> None:
    token = pkcs11.lib(os.environ["PKCS11_MODULE"]).get_token(token_label="hsm1")
    with token.open(rw=True, user_pin="alice:password1") as session:
        public, private = session.generate_keypair(
            pkcs11.KeyType.RSA, 2048, label="invoices", store=True
        )
        signature = private.sign(b"an invoice", mechanism=pkcs11.Mechanism.SHA256_RSA_PKCS)
        assert public.verify(b"an invoice", signature, mechanism=pkcs11.Mechanism.SHA256_RSA_PKCS)
