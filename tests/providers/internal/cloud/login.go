package cloud

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// Authority issues the world's logins. Tests edit it in authority.json.
type Authority struct {
	Host   string `json:"host"`   // the host that a login names
	Prefix string `json:"prefix"` // the start of every password
	Epoch  int    `json:"epoch"`  // incrementing it ends all passwords and sessions
}

// Authority loads the current settings.
func (w World) Authority() (Authority, error) {
	authority := Authority{Host: "host-0", Prefix: "issued"}
	raw, err := os.ReadFile(filepath.Join(w.Dir, "authority.json"))
	if errors.Is(err, fs.ErrNotExist) {
		return authority, nil
	}
	if err != nil {
		return authority, err
	}
	return authority, json.Unmarshal(raw, &authority)
}

// Password returns a password that is valid for the current epoch.
func (a Authority) Password(serial string) string {
	return fmt.Sprintf("%s.%d.%s", a.Prefix, a.Epoch, serial)
}

// HasExpired reports whether a password was issued in an earlier epoch. Other passwords never expire.
func (a Authority) HasExpired(password string) bool {
	return strings.HasPrefix(password, a.Prefix+".") && !strings.HasPrefix(password, a.Password(""))
}
