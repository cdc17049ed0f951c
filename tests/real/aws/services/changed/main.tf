terraform {
  required_providers {
    aws = { source = "hashicorp/aws", version = "~> 6.0" }
  }
}

provider "aws" {
  region                  = "eu-west-1"
  access_key              = "any"
  secret_key              = "any"
  skip_metadata_api_check = true
  s3_use_path_style       = true

  # The number of attempts. The AWS SDK sometimes closes its own connection during a response, and then retries.
  max_retries = 3

  # Every request goes to the mock, including those for ACCOUNT.HOST that read bucket tags.
  http_proxy  = "@AWS@"
  https_proxy = "@AWS@"
  no_proxy    = "localhost"

  endpoints {
    s3        = "@AWS@"
    dynamodb  = "@AWS@"
    iam       = "@AWS@"
    s3control = "@AWS@"
    sns       = "@AWS@"
    sts       = "@AWS@"
    ec2       = "@AWS@"
  }
}

resource "aws_s3_bucket" "files" {
  bucket        = "files"
  force_destroy = true
}

resource "aws_s3_bucket_versioning" "files" {
  bucket = aws_s3_bucket.files.id

  versioning_configuration {
    status = "Enabled"
  }
}

resource "aws_s3_object" "hello" {
  bucket  = aws_s3_bucket_versioning.files.bucket
  key     = "hello.txt"
  content = "bye"
}

resource "aws_dynamodb_table" "locks" {
  name         = "locks"
  billing_mode = "PAY_PER_REQUEST"
  hash_key     = "id"

  attribute {
    name = "id"
    type = "S"
  }
}

data "aws_iam_policy_document" "assume" {
  statement {
    actions = ["sts:AssumeRole"]

    principals {
      type        = "Service"
      identifiers = ["ec2.amazonaws.com"]
    }
  }
}

data "aws_iam_policy_document" "read" {
  statement {
    actions   = ["s3:GetObject", "s3:ListBucket"]
    resources = ["${aws_s3_bucket.files.arn}/*"]
  }
}

resource "aws_iam_role" "reader" {
  name               = "reader"
  assume_role_policy = data.aws_iam_policy_document.assume.json
}

resource "aws_iam_role_policy" "reader" {
  role   = aws_iam_role.reader.id
  name   = "read"
  policy = data.aws_iam_policy_document.read.json
}

resource "aws_sns_topic" "jobs" {
  name         = "jobs"
  display_name = "Batch jobs"
}

resource "aws_vpc" "main" {
  cidr_block = "10.0.0.0/16"
  tags       = { Name = "first" }
}

resource "aws_subnet" "part" {
  count      = 3
  vpc_id     = aws_vpc.main.id
  cidr_block = cidrsubnet(aws_vpc.main.cidr_block, 8, count.index)
}

output "subnets" {
  value = aws_subnet.part[*].id
}
