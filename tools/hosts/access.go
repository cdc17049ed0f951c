package main

import (
	"net/http"
	"os"
	"strings"
)

// secret returns the trimmed contents of a file, or an empty string if the file cannot be read.
func secret(file string) string {
	text, err := os.ReadFile(file)
	if err != nil {
		return ""
	}
	return strings.TrimSpace(string(text))
}

// guarded requires HTTP basic authentication, unless password returns an empty string.
func guarded(password func(*http.Request) string, inner http.Handler) http.Handler {
	return http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		wanted := password(request)
		user, given, _ := request.BasicAuth()
		if wanted != "" && user+":"+given != wanted {
			response.Header().Set("WWW-Authenticate", `Basic realm="hosts"`)
			http.Error(response, "authentication required", http.StatusUnauthorized)
			return
		}
		inner.ServeHTTP(response, request)
	})
}
