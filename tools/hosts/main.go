// Command hosts runs module source servers on loopback addresses, for tests. It serves Git over HTTP and SSH with
// git-upload-pack, an OCI registry from go-containerregistry, and a mock that implements Terraform's module registry
// protocol. The tests cannot reach the public registry.
//
// The servers read their content from one directory on every request:
//
//	git/NAME.git           a bare repository; if it has a file "password" (USER:PASSWORD), HTTP requires those credentials
//	git/NAME.git/outage    if it has text, HTTP requests for the repository fail with status 503
//	authorized_keys        the keys that may use SSH; initially only deploy_key, which is generated in the same directory
//	oci-password           USER:PASSWORD for the OCI registry; without it, access is anonymous
//	modules/NS/NAME/SYSTEM/VERSION/   a module in the mock registry
//	module-token           the bearer token for the mock registry; without it, access is anonymous
//	mirror/                a provider network mirror, with the same host and token as the mock registry
//	archives/              static files, served over HTTP
//
// Once all servers are listening, it writes their addresses to hosts.json in that directory. Clients verify the servers
// with known_hosts and ca.crt.
//
// "hosts push" uploads a directory to an OCI registry in the same way as the Flux CLI, and prints the manifest's digest.
//
// "hosts pack" writes a directory as a tar.gz file in the format of a Flux artifact, and prints its digest.
//
// "hosts registry" serves providers and Git repositories to the Pods of the test node. See providers.go.
package main

import (
	"encoding/json"
	"log"
	"net"
	"net/http"
	"os"
	"path/filepath"
)

func main() {
	if len(os.Args) == 4 && os.Args[1] == "push" {
		push(os.Args[2], os.Args[3])
		return
	}
	if len(os.Args) == 4 && os.Args[1] == "pack" {
		packFile(os.Args[2], os.Args[3])
		return
	}
	if len(os.Args) > 4 && os.Args[1] == "registry" {
		serveRegistry(os.Args[2], os.Args[3], os.Args[4:])
		return
	}
	if len(os.Args) != 2 {
		log.Fatal("usage: hosts DIR | hosts push HOST/REPOSITORY:TAG DIR (OCI_PASSWORD=USER:PASSWORD) | hosts pack DIR FILE | hosts registry ADDRESS DIR PROVIDER...")
	}
	directory, err := filepath.Abs(os.Args[1])
	must(err)
	must(os.MkdirAll(filepath.Join(directory, "git"), 0o755))

	plain := http.NewServeMux()
	plain.Handle("/git/", gitOverHTTP(directory))
	plain.Handle("/archives/", http.StripPrefix("/archives/", http.FileServer(http.Dir(filepath.Join(directory, "archives")))))
	certificate, authority := identity("localhost")
	must(os.WriteFile(filepath.Join(directory, "ca.crt"), authority, 0o644))

	addresses := map[string]string{}
	serve := func(name string, handler http.Handler) {
		listener := listen()
		addresses[name] = listener.Addr().String()
		go func() { log.Fatal(http.Serve(listener, handler)) }()
	}
	serve("http", plain)
	serve("oci", ociRegistry(directory))
	modules, shell := listen(), listen()
	// The certificate is issued for localhost.
	_, port, err := net.SplitHostPort(modules.Addr().String())
	must(err)
	addresses["modules"] = "localhost:" + port
	go func() { log.Fatal(serveTLS(modules, certificate, fakeModuleRegistry(directory))) }()
	addresses["ssh"] = shell.Addr().String()
	must(os.WriteFile(filepath.Join(directory, "known_hosts"), serveSSH(shell, directory), 0o644))

	text, err := json.Marshal(addresses)
	must(err)
	draft := filepath.Join(directory, "hosts.json.new")
	must(os.WriteFile(draft, text, 0o644))
	must(os.Rename(draft, filepath.Join(directory, "hosts.json")))
	select {}
}

func listen() net.Listener {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(err)
	return listener
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
