# Creates a network and a client instance in a general AWS emulator, and a cluster with one HSM in HSM Dojo.
# Start HSM Dojo with `hsm-dojo serve FILE --ec2-endpoint MOTO_URL`.

terraform {
  required_providers {
    aws = {
      source  = "hashicorp/aws"
      version = "~> 6.0"
    }
  }
}

variable "dojo_url" {
  type = string
}

variable "moto_url" {
  type = string
}

provider "aws" {
  region                  = "us-west-2"
  access_key              = "practice"
  secret_key              = "practice"
  skip_metadata_api_check = true

  endpoints {
    cloudhsmv2 = var.dojo_url
    kms        = var.dojo_url
    sts        = var.dojo_url
    ec2        = var.moto_url
  }
}

resource "aws_vpc" "main" {
  cidr_block = "10.20.0.0/16"
}

resource "aws_subnet" "private" {
  count             = 2
  vpc_id            = aws_vpc.main.id
  cidr_block        = cidrsubnet(aws_vpc.main.cidr_block, 8, count.index)
  availability_zone = ["us-west-2a", "us-west-2b"][count.index]
}

resource "aws_cloudhsm_v2_cluster" "main" {
  hsm_type   = "hsm2m.medium"
  mode       = "FIPS"
  subnet_ids = aws_subnet.private[*].id

  tags = {
    Name = "example"
  }
}

resource "aws_cloudhsm_v2_hsm" "first" {
  cluster_id = aws_cloudhsm_v2_cluster.main.cluster_id
  subnet_id  = aws_subnet.private[0].id
}

resource "aws_instance" "client" {
  ami                    = "ami-12c6146b" # One of moto's built-in images
  instance_type          = "m5.large"
  subnet_id              = aws_subnet.private[0].id
  vpc_security_group_ids = [aws_cloudhsm_v2_cluster.main.security_group_id]
}
