package main

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime"

	"github.com/klauspost/compress/flate"
	"golang.org/x/crypto/openpgp"
	"golang.org/x/crypto/openpgp/armor"
)

const registryHost = "registry.terraform.io"

// serveRegistry runs a mock provider registry on port 443 and a git server on port 80 of the address.
// Each provider is the NAMESPACE/TYPE directory of an unpacked filesystem mirror.
// It writes ca.crt to the directory once it listens, and appends each registry request to requests.log.
func serveRegistry(address, directory string, providers []string) {
	files := filepath.Join(directory, "files")
	must(os.MkdirAll(files, 0o755))
	signer, err := openpgp.NewEntity("Mock registry", "", "registry@example.test", nil)
	must(err)

	mux := http.NewServeMux()
	mux.Handle("GET /files/", http.FileServer(http.Dir(directory)))
	serveJSON(mux, "/.well-known/terraform.json", map[string]any{"providers.v1": "/v1/providers/"})
	for _, provider := range providers {
		publishProvider(mux, provider, files, signer)
	}

	requests, err := os.Create(filepath.Join(directory, "requests.log"))
	must(err)
	plain, err := net.Listen("tcp", net.JoinHostPort(address, "80"))
	must(err)
	secure, err := net.Listen("tcp", net.JoinHostPort(address, "443"))
	must(err)
	certificate, authority := identity(registryHost)
	must(os.WriteFile(filepath.Join(directory, "ca.crt"), authority, 0o644))
	go func() { log.Fatal(http.Serve(plain, gitOverHTTP(directory))) }()
	log.Fatal(serveTLS(secure, certificate, http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		fmt.Fprintln(requests, request.URL.Path)
		mux.ServeHTTP(response, request)
	})))
}

// publishProvider writes the archive and signed checksum of each version to files, and adds the provider's endpoints.
func publishProvider(mux *http.ServeMux, provider, files string, signer *openpgp.Entity) {
	name := filepath.Base(provider)
	endpoint := "/v1/providers/" + filepath.Base(filepath.Dir(provider)) + "/" + name
	platform := runtime.GOOS + "_" + runtime.GOARCH
	entries, err := os.ReadDir(provider)
	must(err)
	var versions []any
	for _, entry := range entries {
		version := entry.Name()
		archive := fmt.Sprintf("terraform-provider-%s_%s_%s.zip", name, version, platform)
		path := filepath.Join(files, archive)
		checksum := zipDirectory(filepath.Join(provider, version, platform), path)
		sums := fmt.Appendf(nil, "%s  %s\n", checksum, archive)
		var signature bytes.Buffer
		must(openpgp.DetachSign(&signature, signer, bytes.NewReader(sums), nil))
		must(os.WriteFile(path+".sums", sums, 0o644))
		must(os.WriteFile(path+".sig", signature.Bytes(), 0o644))

		url := "https://" + registryHost + "/files/" + archive
		serveJSON(mux, fmt.Sprintf("%s/%s/download/%s/%s", endpoint, version, runtime.GOOS, runtime.GOARCH), map[string]any{
			"protocols":             []string{"5.0"},
			"os":                    runtime.GOOS,
			"arch":                  runtime.GOARCH,
			"filename":              archive,
			"shasum":                checksum,
			"download_url":          url,
			"shasums_url":           url + ".sums",
			"shasums_signature_url": url + ".sig",
			"signing_keys":          map[string]any{"gpg_public_keys": []any{publicKey(signer)}},
		})
		versions = append(versions, map[string]any{
			"version":   version,
			"protocols": []string{"5.0"},
			"platforms": []any{map[string]string{"os": runtime.GOOS, "arch": runtime.GOARCH}},
		})
	}
	serveJSON(mux, endpoint+"/versions", map[string]any{"versions": versions})
}

// zipDirectory writes an archive of the directory and returns its SHA-256 checksum.
func zipDirectory(directory, path string) string {
	file, err := os.Create(path)
	must(err)
	hash := sha256.New()
	archive := zip.NewWriter(io.MultiWriter(file, hash))
	// The AWS provider is about a gigabyte: too large to send uncompressed, and slow with the standard compressor.
	archive.RegisterCompressor(zip.Deflate, func(out io.Writer) (io.WriteCloser, error) {
		return flate.NewWriter(out, flate.BestSpeed)
	})
	must(archive.AddFS(os.DirFS(directory)))
	must(archive.Close())
	must(file.Close())
	return fmt.Sprintf("%x", hash.Sum(nil))
}

func publicKey(signer *openpgp.Entity) map[string]string {
	var text bytes.Buffer
	encoder, err := armor.Encode(&text, openpgp.PublicKeyType, nil)
	must(err)
	must(signer.Serialize(encoder))
	must(encoder.Close())
	return map[string]string{"key_id": signer.PrimaryKey.KeyIdString(), "ascii_armor": text.String()}
}

func serveJSON(mux *http.ServeMux, path string, value map[string]any) {
	mux.HandleFunc("GET "+path, func(response http.ResponseWriter, _ *http.Request) { answer(response, value) })
}
