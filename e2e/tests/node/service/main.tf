terraform {
  required_providers {
    aws     = { source = "hashicorp/aws", version = "~> 6.0" }
    archive = { source = "hashicorp/archive" }
  }
}

provider "aws" {
  region = "eu-west-1"
}

module "network" {
  source = "./network"
}

# The module's empty dynamic blocks must leave this route and this rule alone.
resource "aws_route" "internet" {
  route_table_id         = module.network.route_table_id
  destination_cidr_block = "0.0.0.0/0"
  gateway_id             = module.network.gateway_id
}

resource "aws_vpc_security_group_ingress_rule" "https" {
  security_group_id = module.network.security_group_id
  cidr_ipv4         = "10.0.0.0/16"
  ip_protocol       = "tcp"
  from_port         = 443
  to_port           = 443
}

# src has an executable and a binary file. The archive equals Terraform's only if contents and modes are preserved.
data "archive_file" "function" {
  type        = "zip"
  source_dir  = "${path.module}/src"
  output_path = "${path.module}/build/function.zip"
}

# status.plan shows addresses and no values, so the key publishes the checksum of the planned archive.
resource "terraform_data" "archive" {
  for_each = toset([data.archive_file.function.output_base64sha256])
}

resource "aws_iam_role" "function" {
  name = "function"
  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "lambda.amazonaws.com" } }]
  })
}

resource "aws_lambda_function" "hello" {
  function_name    = "hello"
  role             = aws_iam_role.function.arn
  runtime          = "provided.al2023"
  handler          = "bootstrap"
  filename         = data.archive_file.function.output_path
  source_code_hash = filebase64sha256(data.archive_file.function.output_path)
}

output "uploaded_checksum" {
  description = "The checksum that the Lambda API computed from the uploaded code."
  value       = aws_lambda_function.hello.code_sha256
}
