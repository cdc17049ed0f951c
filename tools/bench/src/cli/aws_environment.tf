# One environment of `cargo xtask bench providers`: 50 resource instances of 16 types.

variable "name" {
  type = string
}

variable "cidr" {
  type = string
}

locals {
  zones    = ["us-east-1a", "us-east-1b", "us-east-1c"]
  services = { api = 8080, auth = 8081, web = 8082, worker = 8083 }
  tags     = { Environment = var.name }
}

resource "aws_vpc" "main" {
  cidr_block           = var.cidr
  enable_dns_hostnames = true
  tags                 = merge(local.tags, { Name = var.name })
}

resource "aws_internet_gateway" "main" {
  vpc_id = aws_vpc.main.id
  tags   = local.tags
}

resource "aws_subnet" "main" {
  count             = length(local.zones)
  vpc_id            = aws_vpc.main.id
  availability_zone = local.zones[count.index]
  cidr_block        = cidrsubnet(var.cidr, 8, count.index)
  tags              = merge(local.tags, { Name = "${var.name}-${count.index}" })
}

resource "aws_route_table" "main" {
  vpc_id = aws_vpc.main.id
  tags   = local.tags

  route {
    cidr_block = "0.0.0.0/0"
    gateway_id = aws_internet_gateway.main.id
  }
}

resource "aws_route_table_association" "main" {
  count          = length(local.zones)
  subnet_id      = aws_subnet.main[count.index].id
  route_table_id = aws_route_table.main.id
}

resource "aws_ecs_cluster" "main" {
  name = var.name
  tags = local.tags
}

resource "aws_security_group" "service" {
  for_each = local.services
  name     = "${var.name}-${each.key}"
  vpc_id   = aws_vpc.main.id
  tags     = local.tags

  dynamic "ingress" {
    for_each = [443, each.value]
    content {
      from_port   = ingress.value
      to_port     = ingress.value
      protocol    = "tcp"
      cidr_blocks = [var.cidr]
    }
  }
}

resource "aws_s3_bucket" "service" {
  for_each = local.services
  bucket   = "${var.name}-${each.key}"
  tags     = local.tags
}

resource "aws_sqs_queue" "service" {
  for_each = local.services
  name     = "${var.name}-${each.key}"
  tags     = local.tags
}

resource "aws_dynamodb_table" "service" {
  for_each     = local.services
  name         = "${var.name}-${each.key}"
  billing_mode = "PAY_PER_REQUEST"
  hash_key     = "id"
  tags         = local.tags

  attribute {
    name = "id"
    type = "S"
  }
}

resource "aws_cloudwatch_log_group" "service" {
  for_each          = local.services
  name              = "/${var.name}/${each.key}"
  retention_in_days = 30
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
  for_each = aws_iam_role.service
  role     = each.value.id

  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [
      { Effect = "Allow", Action = "s3:GetObject", Resource = "${aws_s3_bucket.service[each.key].arn}/*" },
      { Effect = "Allow", Action = "sqs:SendMessage", Resource = aws_sqs_queue.service[each.key].arn },
      { Effect = "Allow", Action = "dynamodb:GetItem", Resource = aws_dynamodb_table.service[each.key].arn },
    ]
  })
}

resource "aws_lb_target_group" "service" {
  for_each    = local.services
  port        = each.value
  protocol    = "HTTP"
  target_type = "ip"
  vpc_id      = aws_vpc.main.id
  tags        = local.tags

  health_check {
    path = "/healthz"
  }
}

resource "aws_ecs_task_definition" "service" {
  for_each      = local.services
  family        = "${var.name}-${each.key}"
  network_mode  = "awsvpc"
  task_role_arn = aws_iam_role.service[each.key].arn
  tags          = local.tags

  container_definitions = jsonencode([{
    name         = each.key
    image        = "registry.example.com/${each.key}:1"
    memory       = 512
    portMappings = [{ containerPort = each.value }]
    logConfiguration = {
      logDriver = "awslogs"
      options   = { awslogs-group = aws_cloudwatch_log_group.service[each.key].name }
    }
  }])
}

resource "aws_ecs_service" "service" {
  for_each        = local.services
  name            = each.key
  cluster         = aws_ecs_cluster.main.id
  task_definition = aws_ecs_task_definition.service[each.key].arn
  desired_count   = 2
  tags            = local.tags

  network_configuration {
    subnets         = aws_subnet.main[*].id
    security_groups = [aws_security_group.service[each.key].id]
  }

  load_balancer {
    target_group_arn = aws_lb_target_group.service[each.key].arn
    container_name   = each.key
    container_port   = each.value
  }
}
