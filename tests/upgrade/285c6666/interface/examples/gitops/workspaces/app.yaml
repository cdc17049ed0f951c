# Writes the nodes to a file, which stands for a remote object. Editing or deleting it is drift.
apiVersion: ashlar.dev/v1alpha1
kind: Workspace
metadata:
  name: app
spec:
  approval:
    policy: Auto
  deletionPolicy: Destroy
  driftDetection:
    mode: Report
  interval: 30s
  variables:
    # The directory must be in the chart value writableFolders.
    - {name: directory, value: /data}
    - name: nodes
      valueFrom:
        outputRef: {name: cluster, output: nodes}
  source:
    inline:
      files:
        main.tf: |
          variable "directory" {
            type = string
          }

          variable "nodes" {
            type = list(string)
          }

          resource "local_file" "inventory" {
            filename = "${var.directory}/inventory"
            content  = join("\n", var.nodes)
          }
