# The objects that examples.yaml refers to.
apiVersion: v1
kind: Secret
metadata: {name: inputs}
stringData: {directory: "$WORLD", password: hunter22}
---
apiVersion: v1
kind: Secret
metadata: {name: login}
stringData: {username: robot-user, password: robot-word}
---
apiVersion: v1
kind: Secret
metadata: {name: git-host}
stringData: {token: "$TOKEN"}
---
apiVersion: v1
kind: Secret
metadata: {name: webhook}
stringData: {token: a-webhook-secret}
---
apiVersion: v1
kind: Secret
metadata: {name: receiver}
stringData: {url: "$RECEIVER"}
---
apiVersion: v1
kind: Secret
metadata: {name: state-keys}
stringData: {first: Jd8fK2mQz7LpV4nRt6YwB1cHs9GuE3oAi5TkZ0vNb}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: infra
  annotations: {ashlar.dev/allow-workspaces: "true"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {region: eu-west-1, more.tfvars: "size = 1"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: backend}
data:
  main.tf: |
    terraform {
      backend "s3" {}
    }
    output "a" { value = "a" }
  prod.tfbackend: |
    bucket         = "states"
    region         = "eu-west-1"
    endpoints      = { s3 = "$S3" }
    use_path_style = true
    access_key     = "test-access-key"
    secret_key     = "test-secret-key"
---
apiVersion: v1
kind: ConfigMap
metadata: {name: module}
data:
  production.tfvars: "size = 2"
  main.tf: |
    terraform {
      required_providers {
        kiln = { source = "forge.test/studio/kiln" }
      }
    }
    variable "flag" { default = null }
    variable "password" { default = null }
    variable "region" { default = null }
    variable "network" { default = null }
    variable "size" { default = null }
    variable "zone" { default = null }
    resource "kiln_pot" "a" { name = "a" }
    output "endpoint" { value = kiln_pot.a.name }
