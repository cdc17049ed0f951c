#!/usr/bin/env bash
# Builds an image inside the node's namespaces, and loads it into containerd. Usage: build-image.sh IMAGE [OPTION...]
# The options are those of `buildah build`. A build reaches the node's mock registry as registry.terraform.io.
set -euo pipefail

image=$1
shift
context=/var/lib/image-context
archive=$TMPDIR/image.tar

buildah --storage-driver=vfs build --pull-never --isolation=chroot \
    --build-context=system=/ --build-context=build="$context" \
    --add-host="registry.terraform.io:$ASHLAR_NODE_ADDRESS" \
    --volume="$ASHLAR_NODE_REGISTRY/ca.crt:/etc/ssl/certs/ca-certificates.crt:ro" \
    --format=docker --tag="docker-archive:$archive:$image" "$@" "$context"
ctr --address "$ASHLAR_NODE_CONTAINERD" --namespace k8s.io images import "$archive"
rm "$archive"
