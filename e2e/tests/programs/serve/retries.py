"""Creates a cluster with at most three attempts, and prints how that went."""

import boto3
from botocore.config import Config
from botocore.exceptions import ClientError

config = Config(retries={"mode": "standard", "total_max_attempts": 3})
try:
    response = boto3.client("cloudhsmv2", config=config).create_cluster(
        HsmType="hsm2m.medium", Mode="FIPS", SubnetIds=["subnet-fd54af9b"]
    )
except ClientError as error:
    response = error.response
    print(response["Error"]["Code"], end=" ")
metadata = response["ResponseMetadata"]
print(metadata["HTTPStatusCode"], "after", metadata["RetryAttempts"], "retries")
