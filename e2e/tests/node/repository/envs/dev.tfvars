environment = "dev"
release     = "nightly"
