package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strconv"

	"github.com/vmihailenco/msgpack/v5"
	"github.com/vmihailenco/msgpack/v5/msgpcode"
	"google.golang.org/protobuf/encoding/protowire"
)

// recorded lists the DynamicValue fields of each recorded RPC. Protocols 5 and 6 use the same field numbers.
var recorded = map[string]map[protowire.Number]string{
	"Configure":           {2: "config"},
	"ConfigureProvider":   {2: "config"},
	"ReadResource":        {2: "prior_state"},
	"ReadDataSource":      {2: "config"},
	"PlanResourceChange":  {2: "prior_state", 3: "proposed_state", 4: "config"},
	"ApplyResourceChange": {2: "prior_state", 3: "planned_state", 4: "config"},
}

// refinedUnknown is the MessagePack extension type of an unknown value with refinements.
const refinedUnknown = 12

func record(method string, request []byte) error {
	names, path := recorded[method], os.Getenv("RECORDER_LOG")
	if names == nil || path == "" {
		return nil
	}
	fields := bytesFields(request)
	values := map[string]any{}
	for number, name := range names {
		value, err := decode(msgpack.NewDecoder(bytes.NewReader(bytesFields(fields[number])[1])))
		if err != nil {
			return fmt.Errorf("failed to decode %s of %s: %w", name, method, err)
		}
		values[name] = value
	}
	// The first field is the resource type, or the engine's version when a provider is configured.
	line, err := json.Marshal(map[string]any{"subject": method + " " + string(fields[1]), "values": values})
	if err != nil {
		return err
	}
	file, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = file.Write(append(line, '\n'))
	return errors.Join(err, file.Close())
}

// bytesFields returns the length-delimited fields of a protobuf message.
func bytesFields(encoded []byte) map[protowire.Number][]byte {
	fields := map[protowire.Number][]byte{}
	for len(encoded) > 0 {
		number, kind, size := protowire.ConsumeField(encoded)
		if size < 0 {
			break
		}
		if kind == protowire.BytesType {
			fields[number], _ = protowire.ConsumeBytes(encoded[protowire.SizeTag(number):])
		}
		encoded = encoded[size:]
	}
	return fields
}

// decode converts a value to JSON without its schema. Unknown values become strings that show their refinements.
func decode(decoder *msgpack.Decoder) (any, error) {
	code, err := decoder.PeekCode()
	switch {
	case err != nil:
		return nil, err
	case msgpcode.IsExt(code):
		return decodeUnknown(decoder)
	case msgpcode.IsFixedMap(code) || code == msgpcode.Map16 || code == msgpcode.Map32:
		length, err := decoder.DecodeMapLen()
		entries := map[string]any{}
		for ; length > 0 && err == nil; length-- {
			var key any
			if key, err = decode(decoder); err == nil {
				entries[fmt.Sprint(key)], err = decode(decoder)
			}
		}
		return entries, err
	case msgpcode.IsFixedArray(code) || code == msgpcode.Array16 || code == msgpcode.Array32:
		length, err := decoder.DecodeArrayLen()
		elements := make([]any, max(length, 0))
		for index := 0; index < length && err == nil; index++ {
			elements[index], err = decode(decoder)
		}
		return elements, err
	case code == msgpcode.Float || code == msgpcode.Double:
		// JSON has no infinity.
		number, err := decoder.DecodeFloat64()
		return "(float) " + strconv.FormatFloat(number, 'g', -1, 64), err
	default:
		return decoder.DecodeInterfaceLoose()
	}
}

func decodeUnknown(decoder *msgpack.Decoder) (any, error) {
	kind, length, err := decoder.DecodeExtHeader()
	if err != nil {
		return nil, err
	}
	payload := make([]byte, length)
	if err := decoder.ReadFull(payload); err != nil || kind != refinedUnknown {
		return "(unknown)", err
	}
	refinements, err := decode(msgpack.NewDecoder(bytes.NewReader(payload)))
	return fmt.Sprintf("(unknown) %v", refinements), err
}
