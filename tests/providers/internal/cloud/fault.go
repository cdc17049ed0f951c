package cloud

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
)

// Fault makes one kind of call fail. Faults are listed in faults.json; an empty
// field matches anything, and one that ends with * matches a prefix.
type Fault struct {
	Op      string `json:"op"`
	Type    string `json:"type"`
	Key     string `json:"key"`
	Account string `json:"account"`
	Summary string `json:"summary"`
	Detail  string `json:"detail"`
	Warning bool   `json:"warning"` // answer normally, with a warning added
	Crash   bool   `json:"crash"`   // exit the provider process instead of answering
	Block   bool   `json:"block"`   // complete the call, but delay the response until this entry is removed
	Missing bool   `json:"missing"` // a read reports no object, and a delete succeeds without deleting it
	Stage   Stage  `json:"stage"`   // the resource type itself fails, at this point of its update
}

// Stage is the point at which an update of kilnv5_role fails.
type Stage string

// The stages, in the order of an update.
const (
	Unreachable      Stage = "unreachable"       // nothing has happened
	RolledBack       Stage = "rolled-back"       // the provider has the new ID, but the transaction is undone
	RenameUnanswered Stage = "rename-unanswered" // only the rename took effect, and the provider has the old ID
	AfterRename      Stage = "after-rename"      // only the rename took effect, and the provider has the new ID
	AfterWrite       Stage = "after-write"       // everything took effect, and the final read fails
)

// FaultFor returns the first fault that matches a call and does not block, or nil.
func (w World) FaultFor(op, typ, key string) *Fault {
	return w.findFault(op, typ, key, false)
}

// Blocks reports whether the response to a call must wait.
func (w World) Blocks(op, typ, key string) bool {
	fault := w.findFault(op, typ, key, true)
	return fault != nil && fault.Block
}

func (w World) findFault(op, typ, key string, block bool) *Fault {
	raw, err := os.ReadFile(filepath.Join(w.Dir, "faults.json"))
	if err != nil {
		return nil
	}
	var faults []Fault
	if err := json.Unmarshal(raw, &faults); err != nil {
		return &Fault{Summary: "Unreadable faults.json", Detail: err.Error()}
	}
	for _, f := range faults {
		if f.Block == block && matches(f.Op, op) && matches(f.Type, typ) && matches(f.Key, key) && matches(f.Account, Account()) {
			return &f
		}
	}
	return nil
}

func matches(want, got string) bool {
	if prefix, ok := strings.CutSuffix(want, "*"); ok {
		return strings.HasPrefix(got, prefix)
	}
	return want == "" || want == got
}
