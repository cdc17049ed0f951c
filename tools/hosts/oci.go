package main

import (
	"io"
	"log"
	"net/http"
	"path/filepath"

	"github.com/google/go-containerregistry/pkg/registry"
)

// ociRegistry returns a registry that stores artifacts in memory.
func ociRegistry(directory string) http.Handler {
	inner := registry.New(registry.Logger(log.New(io.Discard, "", 0)))
	return guarded(func(*http.Request) string { return secret(filepath.Join(directory, "oci-password")) }, inner)
}
