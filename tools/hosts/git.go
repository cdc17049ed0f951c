package main

import (
	"net/http"
	"net/http/cgi"
	"os/exec"
	"path/filepath"
	"strings"
)

// gitOverHTTP serves the repositories in the git subdirectory with git-http-backend.
func gitOverHTTP(directory string) http.Handler {
	git, err := exec.LookPath("git")
	must(err)
	backend := &cgi.Handler{
		Path: git,
		Args: []string{"http-backend"},
		Root: "/git",
		Env:  []string{"GIT_PROJECT_ROOT=" + filepath.Join(directory, "git"), "GIT_HTTP_EXPORT_ALL=1"},
		// The repositories may be owned by another user.
		InheritEnv: []string{"PATH", "HOME"},
	}
	setting := func(request *http.Request, file string) string {
		name, _, _ := strings.Cut(strings.TrimPrefix(request.URL.Path, "/git/"), "/")
		return secret(filepath.Join(directory, "git", filepath.Base(name), file))
	}
	authenticated := guarded(func(request *http.Request) string { return setting(request, "password") }, backend)
	return http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		if message := setting(request, "outage"); message != "" {
			// A client does not wait this long, so it fails without retries.
			response.Header().Set("Retry-After", "3600")
			http.Error(response, message, http.StatusServiceUnavailable)
			return
		}
		authenticated.ServeHTTP(response, request)
	})
}
