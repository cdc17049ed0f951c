#!/usr/bin/env bash
# The repository of the guide.
set -euo pipefail

mkdir -p backends modules/vpc stacks/billing stacks/network
for name in dev prod; do
  printf 'bucket = "%s"\nregion = "eu-west-1"\n' "states-$name" > "backends/$name.s3.tfbackend"
  echo "name = \"$name\"" > "stacks/network/$name.tfvars"
done
for name in billing network; do
  printf 'terraform {\n  backend "s3" { key = "%s" }\n}\n' "$name" > "stacks/$name/main.tf"
done
printf 'variable "name" {}\nmodule "vpc" { source = "../../modules/vpc" }\n' >> stacks/network/main.tf
echo 'resource "aws_vpc" "main" {}' > modules/vpc/main.tf
printf 'apply:\n\ttofu apply\n' > Makefile

git init --quiet --initial-branch=main
git remote add origin https://git.example.com/infra.git
git add backends modules stacks Makefile
git -c user.name=Test -c user.email=test@example.test commit --quiet --message=stacks
