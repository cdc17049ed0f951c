# A module from a private Git repository, fetched over SSH with a deploy key. Create the Secret first:
#   kubectl create secret generic network-deploy-key --from-file=identity=KEY --from-file=known_hosts=KNOWN_HOSTS
apiVersion: ashlar.dev/v1alpha1
kind: Workspace
metadata:
  name: network
spec:
  source:
    git:
      url: ssh://git@github.com/example/infrastructure
      ref:
        branch: main
      secretRef:
        name: network-deploy-key
      interval: 5m
    path: ./network
  approval:
    policy: Manual
