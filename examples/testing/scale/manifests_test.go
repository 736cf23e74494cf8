// Package scale checks the Kubernetes manifests beside it against the types of Kubernetes
// itself. It is a module of its own, so that simrun does not depend on those.
package scale

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

// A field that Kubernetes does not know would be ignored there, or rejected.
func TestManifestsAreStrictlyValid(t *testing.T) {
	files, err := filepath.Glob("*.yaml")
	if err != nil || len(files) != 3 {
		t.Fatalf("found %q, %v", files, err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, object := range strings.Split(string(text), "\n---\n") {
			var kind struct{ Kind string }
			if err := yaml.Unmarshal([]byte(object), &kind); err != nil {
				t.Fatalf("%s: %v", file, err)
			}
			var job batch.Job
			into := map[string]any{"Job": &job, "Pod": &core.Pod{}, "PersistentVolumeClaim": &core.PersistentVolumeClaim{}}[kind.Kind]
			if into == nil {
				t.Fatalf("%s: an object of kind %q", file, kind.Kind)
			}
			if err := yaml.UnmarshalStrict([]byte(object), into); err != nil {
				t.Errorf("%s: %s: %v", file, kind.Kind, err)
			}
			if kind.Kind == "Job" {
				checkJob(t, file, job)
			}
		}
	}
}

// checkJob checks what the types do not say. Kubernetes does not tell a pod how many there are,
// so the manifest says it twice.
func checkJob(t *testing.T, file string, job batch.Job) {
	t.Helper()
	pod := job.Spec.Template.Spec
	if (job.Spec.BackoffLimitPerIndex != nil || job.Spec.PodFailurePolicy != nil) && pod.RestartPolicy != core.RestartPolicyNever {
		t.Errorf("%s: backoffLimitPerIndex and podFailurePolicy need the restartPolicy Never", file)
	}
	for _, c := range append(pod.InitContainers, pod.Containers...) {
		for _, v := range c.Env {
			if v.Name == "JOB_COMPLETIONS" && v.Value == strconv.Itoa(int(*job.Spec.Completions)) && *job.Spec.CompletionMode == batch.IndexedCompletion {
				return
			}
		}
	}
	t.Errorf("%s: JOB_COMPLETIONS is not the number of completions", file)
}
