apiVersion: v2
name: ashlar
description: A Kubernetes operator that plans and applies Terraform configurations.
type: application
version: 0.3.0
appVersion: 0.3.0
kubeVersion: ">=1.30.0-0"
