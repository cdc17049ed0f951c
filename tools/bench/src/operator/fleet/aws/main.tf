# The module of each Workspace of `cargo xtask bench fleet --aws`: 20 resource instances of five types.

# It has no `endpoints` block, which the provider needs several seconds to validate.
provider "aws" {
  region = "us-east-1"
}

variable "name" {
  type = string
}

variable "retention_days" {
  type = number
}

locals {
  services = toset(["api", "auth", "web", "worker"])
  tags     = { Environment = var.name }
}

resource "aws_sqs_queue" "service" {
  for_each = local.services
  name     = "${var.name}-${each.key}"
  tags     = local.tags
}

resource "aws_ssm_parameter" "service" {
  for_each = local.services
  name     = "/${var.name}/${each.key}/queue"
  type     = "String"
  value    = aws_sqs_queue.service[each.key].arn
  tags     = local.tags
}

resource "aws_cloudwatch_log_group" "service" {
  for_each          = local.services
  name              = "/${var.name}/${each.key}"
  retention_in_days = var.retention_days
  tags              = local.tags
}

resource "aws_iam_role" "service" {
  for_each = local.services
  name     = "${var.name}-${each.key}"
  tags     = local.tags

  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ecs-tasks.amazonaws.com" } }]
  })
}

resource "aws_iam_role_policy" "service" {
  for_each = local.services
  name     = "access"
  role     = aws_iam_role.service[each.key].id

  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [
      { Effect = "Allow", Action = "sqs:SendMessage", Resource = aws_sqs_queue.service[each.key].arn },
      { Effect = "Allow", Action = "ssm:GetParameter", Resource = aws_ssm_parameter.service[each.key].arn },
      { Effect = "Allow", Action = "logs:PutLogEvents", Resource = "${aws_cloudwatch_log_group.service[each.key].arn}:*" },
    ]
  })
}
