package cloud

import (
	"encoding/base64"
	"encoding/json"
	"os"
	"strings"
)

// Account returns the name of the ServiceAccount whose token is in the file
// KILN_TOKEN_FILE, or "". It does not verify the token.
func Account() string {
	token, _ := os.ReadFile(os.Getenv("KILN_TOKEN_FILE"))
	parts := strings.Split(string(token), ".")
	if len(parts) != 3 {
		return ""
	}

	payload, _ := base64.RawURLEncoding.DecodeString(parts[1])
	var claims struct {
		Subject string `json:"sub"`
	}
	if json.Unmarshal(payload, &claims) != nil {
		return ""
	}
	return claims.Subject[strings.LastIndex(claims.Subject, ":")+1:]
}
