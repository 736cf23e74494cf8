package scenarios

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/goccy/go-yaml"
	"github.com/google/go-cmp/cmp"
	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/required"
)

// schemaFile is the JSON Schema of a scenario file, which editors use to complete
// and check. It is generated here from the reader's own vocabulary.
const schemaFile = "schema.json"

type object = map[string]any

// oneDuration is what time.ParseDuration reads.
const oneDuration = `([+-]?([0-9]+(\.[0-9]+)? ?(ns|us|µs|ms|s|m|min|h) ?)+|0)`

func described(doc string, schema object) object {
	schema["description"] = doc
	return schema
}

func durationSchema() object {
	return times("^" + oneDuration + "$")
}

func rangeSchema() object {
	return times("^" + oneDuration + `(\.\.` + oneDuration + ")?$")
}

// times is text of a pattern, or 0, the one time that needs no unit.
func times(pattern string) object {
	return object{"type": []string{"string", "integer"}, "pattern": pattern, "minimum": 0, "maximum": 0}
}

func atLeast(n int) object { return object{"type": "integer", "minimum": n} }

// mappingSchema describes a table of keys. special has the schemas of their custom values.
func mappingSchema(keys []key, special map[string]object) object {
	properties := object{}
	var required []string
	for _, k := range keys {
		schema := special[k.name]
		if schema == nil {
			schema = valueSchema(k)
		}
		if k.required {
			required = append(required, k.name)
		} else if usual := k.yaml + k.words; usual != "" {
			k.doc += "; default: " + usual
		}
		properties[k.name] = described(k.doc, schema)
	}
	return closed(properties, required...)
}

func valueSchema(k key) object {
	switch k.kind {
	case sentenceValue:
		return object{"type": "string", "minLength": 1, "maxLength": maxText}
	case wordValue:
		return object{"enum": k.oneOf}
	case durationValue:
		return durationSchema()
	case rangeValue:
		return rangeSchema()
	case integerValue:
		schema := atLeast(int(k.low))
		if k.high < math.MaxInt32 {
			schema["maximum"] = k.high
		}
		if k.takesTime {
			return object{"anyOf": []object{schema, durationSchema()}}
		}
		return schema
	}
	panic("the key " + k.name + " has a custom value: give it a schema in schema_test.go")
}

func scenarioSchema() object {
	bounds, expected := object{}, object{}
	for _, name := range boundedProperties() {
		bounds[name] = durationSchema()
	}
	for _, name := range slices.AppendSeq(Properties(), maps.Keys(headings)) {
		expected[name] = object{"enum": []Expectation{Some, None, Every}}
	}
	acquireContext := closed(object{})
	for _, how := range acquireContexts {
		acquireContext["properties"].(object)[how] = rangeSchema()
	}
	acquireContext["minProperties"], acquireContext["maxProperties"] = 1, 1
	return mappingSchema(new(Scenario).keys(), map[string]object{
		"name":    {"type": "string", "pattern": validName.String()},
		"redis":   {"enum": []any{7.2, 8, "7.2", "8", "valkey"}},
		"client":  mappingSchema(new(Client).keys(), map[string]object{"acquire-context": acquireContext}),
		"library": mappingSchema(new(Library).keys(), nil),
		"require": closed(object{"sections": atLeast(1)}),
		"bounds":  closed(bounds),
		"faults":  {"type": "array", "maxItems": maxFaults, "items": faultsSchema()},
		"happens": {"type": "array", "uniqueItems": true, "items": object{"enum": required.Names()}},
		"allow":   {"type": "array", "items": object{"enum": cause.Names(cause.Limit)}},
		"expect":  {"type": "object", "additionalProperties": closed(expected)},
	})
}

// closed is an object with these properties and no others.
func closed(properties object, required ...string) object {
	o := object{"type": "object", "properties": properties, "additionalProperties": false}
	if len(required) > 0 {
		o["required"] = required
	}
	return o
}

// faultsSchema is one fault: a single key, its name, with its parameters.
func faultsSchema() object {
	byName := object{}
	for _, spec := range chaos.Specs() {
		byName[spec.Name] = described(spec.Doc, faultSchema(spec))
	}
	one := closed(byName)
	one["minProperties"], one["maxProperties"] = 1, 1
	return one
}

// commandSchema is the name of a command of Redis.
func commandSchema() object { return object{"type": "string", "pattern": "^[A-Za-z0-9._-]+$"} }

func faultSchema(spec *chaos.Spec) object {
	server := object{"type": "integer", "minimum": 1, "maximum": maxServers}
	special := map[string]object{
		"after":   {"anyOf": []object{rangeSchema(), {"const": anyMoment}}},
		"command": commandSchema(),
		"script":  {"type": "string", "minLength": 1},
		"client":  {"type": "string"},
		"server":  {"anyOf": []object{{"enum": chaos.ServerWords()}, server, {"type": "array", "items": server, "minItems": 1}}},
	}
	for _, p := range spec.Params {
		kinds := map[chaos.ParamKind]object{
			chaos.KindDuration:   durationSchema(),
			chaos.KindNumber:     {"type": "number"},
			chaos.KindCount:      atLeast(1),
			chaos.KindWord:       {"enum": p.OneOf},
			chaos.KindAttributes: {"type": "object", "additionalProperties": atLeast(0)},
			chaos.KindCommands:   {"anyOf": []object{commandSchema(), {"type": "array", "items": commandSchema(), "minItems": 1}}},
		}
		special[p.Name] = kinds[p.Kind]
	}
	ends := spec.Lasts || spec.Name == "message"
	keys := slices.DeleteFunc(faultKeys{Plan: &chaos.Plan{Spec: spec}}.keys(), func(k key) bool {
		return refuses(spec, k.name) != "" || !ends && (k.name == "until" || k.name == "plus")
	})
	o := mappingSchema(keys, special)
	o["oneOf"] = []object{{"required": []string{"at"}}, {"required": []string{"on"}}}
	return o
}

func schema(t *testing.T) []byte {
	t.Helper()
	all := scenarioSchema()
	all["$schema"] = "https://json-schema.org/draft/2020-12/schema"
	all["title"] = "simrun scenario"
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", "  ")
	if err := enc.Encode(all); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestSchemaIsCurrent(t *testing.T) {
	want := schema(t)
	if *update {
		if err := os.WriteFile(schemaFile, want, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	got, err := os.ReadFile(schemaFile)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), string(got)); diff != "" {
		t.Errorf("%s is not what the reader accepts (-want +got; go test ./scenarios -update rewrites it):\n%s", schemaFile, diff)
	}
}

func compiled(t *testing.T) *jsonschema.Schema {
	t.Helper()
	doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(schema(t)))
	if err != nil {
		t.Fatal(err)
	}
	c := jsonschema.NewCompiler()
	if err := c.AddResource(schemaFile, doc); err != nil {
		t.Fatal(err)
	}
	return c.MustCompile(schemaFile)
}

func validate(t *testing.T, s *jsonschema.Schema, src []byte) error {
	t.Helper()
	text, err := yaml.YAMLToJSON(src)
	if err != nil {
		t.Fatal(err)
	}
	doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	return s.Validate(doc)
}

// An editor must not fault what simrun reads.
func TestSchemaAcceptsEveryScenario(t *testing.T) {
	s := compiled(t)
	check := func(path string) {
		src, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if err := validate(t, s, src); err != nil {
			t.Errorf("%s: %v", path, err)
		}
	}
	entries, err := fs.ReadDir(os.DirFS("library"), ".")
	if err != nil || len(entries) == 0 {
		t.Fatal("no scenarios", err)
	}
	for _, e := range entries {
		check(filepath.Join("library", e.Name()))
	}
	check("../examples/scenarios/batch-job.yaml")
}

func TestSchemaRefusesWhatTheReaderRefuses(t *testing.T) {
	s := compiled(t)
	const head = "name: x\nsummary: y\nwork: 1s\n"
	for name, src := range map[string]string{
		"no summary":                   "name: x\nwork: 1s\n",
		"unknown key":                  head + "leas: 30s\n",
		"duration without a unit":      head + "lease: 30\n",
		"bad name":                     "name: X Y\nsummary: y\nwork: 1s\n",
		"no clients":                   head + "clients: 0\n",
		"unknown fault":                head + "faults: [{paus: {for: 1s, at: 1s}}]\n",
		"fault without a time":         head + "faults: [{pause: {for: 1s}}]\n",
		"fault with two times":         head + "faults: [{pause: {for: 1s, at: 1s, on: entered}}]\n",
		"fault without its duration":   head + "faults: [{pause: {at: 1s}}]\n",
		"fault of Redis with a client": head + "faults: [{clock-jump: {by: 1s, at: 1s, client: A}}]\n",
		"two faults in one":            head + "faults: [{crash: {at: 1s}, noop: {at: 1s}}]\n",
		"unknown property":             head + "expect: {naive: {overlapp: some}}\n",
		"unknown expectation":          head + "expect: {naive: {overlap: never}}\n",
		"bound of no bounded property": head + "bounds: {overlap: 1s}\n",
	} {
		if _, err := Parse("x.yaml", []byte(src)); err == nil {
			t.Errorf("%s: the reader accepts it, so it is no case", name)
		}
		if validate(t, s, []byte(src)) == nil {
			t.Errorf("%s: the schema accepts it", name)
		}
	}
}
