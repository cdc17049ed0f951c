# The Workspace of docs/tutorial.md. It manages one ConfigMap in its own cluster.
apiVersion: ashlar.dev/v1alpha1
kind: Workspace
metadata:
  name: hello
spec:
  serviceAccountName: terraform
  deletionPolicy: Destroy
  source:
    inline:
      files:
        main.tf: |
          terraform {
            required_providers {
              kubernetes = { source = "hashicorp/kubernetes", version = "~> 3.1" }
            }
          }
          variable "message" { default = "Hello" }
          resource "kubernetes_config_map_v1" "greeting" {
            metadata {
              name      = "greeting"
              namespace = "tutorial"
            }
            data = { message = var.message }
          }
          output "message" { value = kubernetes_config_map_v1.greeting.data.message }
