environment = "prod"
release     = "v1"
