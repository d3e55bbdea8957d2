"""Creates a network and a secret in moto and a cluster in HSM Dojo. Prints its ID."""

import boto3

session = boto3.Session(region_name="us-east-1")
ec2 = session.client("ec2")
cloudhsm = session.client("cloudhsmv2")
secrets = session.client("secretsmanager")

vpc = ec2.create_vpc(CidrBlock="10.5.0.0/16")["Vpc"]["VpcId"]
subnet = ec2.create_subnet(
    VpcId=vpc, CidrBlock="10.5.1.0/24", AvailabilityZone="us-east-1d"
)["Subnet"]["SubnetId"]
cluster = cloudhsm.create_cluster(
    HsmType="hsm2m.medium", Mode="FIPS", SubnetIds=[subnet]
)["Cluster"]["ClusterId"]
for _ in range(3):
    cloudhsm.describe_clusters()
hsm = cloudhsm.create_hsm(ClusterId=cluster, AvailabilityZone="us-east-1d")["Hsm"]
assert hsm["SubnetId"] == subnet

secrets.create_secret(Name="cluster", SecretString=cluster)
print(secrets.get_secret_value(SecretId="cluster")["SecretString"])
