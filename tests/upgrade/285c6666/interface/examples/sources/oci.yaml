# A module from an OCI registry, at its latest 1.x version. Publish the artifact:
#   flux push artifact oci://ghcr.io/example/network:1.4.0 --path=./network --source=REPOSITORY --revision=COMMIT
# Then create the Secret:
#   kubectl create secret docker-registry ghcr --docker-server=ghcr.io --docker-username=USER --docker-password=TOKEN
apiVersion: ashlar.dev/v1alpha1
kind: Workspace
metadata:
  name: network
spec:
  source:
    oci:
      url: oci://ghcr.io/example/network
      ref:
        semver: ">=1.0.0 <2.0.0"
      secretRef:
        name: ghcr
      interval: 10m
  approval:
    policy: Manual
