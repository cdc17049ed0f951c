# Child modules from a private registry and a private Git repository. Create the Secrets first:
#   kubectl create secret generic registry --from-literal=bearerToken=TOKEN
#   kubectl create secret generic git --from-literal=username=USER --from-literal=password=TOKEN
apiVersion: ashlar.dev/v1alpha1
kind: Workspace
metadata:
  name: network
spec:
  source:
    inline:
      files:
        main.tf: |
          module "network" {
            source  = "registry.example.com/platform/network/aws"
            version = "~> 3.1"
          }
          module "dns" {
            source = "git::https://git.example.com/platform/dns.git?ref=v1.2.0"
          }
  moduleCredentials:
    - host: registry.example.com
      secretRef:
        name: registry
    - host: git.example.com
      secretRef:
        name: git
  approval:
    policy: Manual
