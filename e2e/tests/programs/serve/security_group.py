"""Checks a cluster's subnets and security group against moto."""

import boto3

session = boto3.Session(region_name="eu-west-1")
ec2 = session.client("ec2")
cloudhsm = session.client("cloudhsmv2")
created = ec2.create_vpc(CidrBlock="10.5.0.0/16", AmazonProvidedIpv6CidrBlock=True)
vpc = created["Vpc"]["VpcId"]

# The second subnet reuses the first one's address range.
for zone in ["eu-west-1c", "eu-west-1b"]:
    subnet = ec2.create_subnet(
        VpcId=vpc, CidrBlock="10.5.1.0/24", AvailabilityZone=zone
    )["Subnet"]["SubnetId"]
    cloudhsm.create_cluster(HsmType="hsm2m.medium", Mode="FIPS", SubnetIds=[subnet])
    for _ in range(3):
        cluster = cloudhsm.describe_clusters()["Clusters"][0]
    assert cluster["VpcId"] == vpc
    assert cluster["SubnetMapping"] == {zone: subnet}

    group_id = cluster["SecurityGroup"]
    [group] = ec2.describe_security_groups(GroupIds=[group_id])["SecurityGroups"]
    assert group["GroupName"] == f"cloudhsm-{cluster['ClusterId']}-sg"
    for [rule] in [group["IpPermissions"], group["IpPermissionsEgress"]]:
        assert (rule["FromPort"], rule["ToPort"]) == (2223, 2225)
        assert rule["UserIdGroupPairs"][0]["GroupId"] == group_id

    cloudhsm.delete_cluster(ClusterId=cluster["ClusterId"])
    for _ in range(2):
        cloudhsm.describe_clusters()
    ec2.delete_subnet(SubnetId=subnet)

groups = ec2.describe_security_groups(Filters=[{"Name": "vpc-id", "Values": [vpc]}])
assert [group["GroupName"] for group in groups["SecurityGroups"]] == ["default"]
