//go:build integration && long

package clients_test

import (
	"path/filepath"
	"testing"

	"github.com/edigw/edigw/internal/testkit"
)

func TestGeneratedJavaClient(t *testing.T) {
	testClient(t, func(t *testing.T, dir string) []string {
		openAPIGenerator(t, dir, "java")
		libraries := filepath.Join(testkit.Tool(t, "openapi-generator", "java-client/jars"), "*")
		sources, err := filepath.Glob(filepath.Join(dir, "client/src/main/java/org/openapitools/client/*/*.java"))
		if err != nil || sources == nil {
			t.Fatalf("the generator has written no sources: %v", err)
		}
		javac := []string{"javac", "-J" + quickJVM, "-encoding", "UTF-8", "-cp", libraries, "-d", "classes",
			"-sourcepath", "client/src/main/java", copyProgram(t, "Program.java", dir)}
		run(t, dir, append(javac, sources...)...)
		return []string{"java", quickJVM, "-cp", filepath.Join(dir, "classes") + string(filepath.ListSeparator) + libraries, "Program"}
	})
}

func TestGeneratedTypeScriptClient(t *testing.T) {
	testClient(t, func(t *testing.T, dir string) []string {
		openAPIGenerator(t, dir, "typescript-fetch")
		modules := testkit.Tool(t, "openapi-generator", "typescript-client/node_modules")
		run(t, dir, filepath.Join(modules, ".bin/tsc"), "--strict", "--target", "es2022", "--module", "commonjs",
			"--types", "node", "--typeRoots", filepath.Join(modules, "@types"), "--outDir", "compiled", copyProgram(t, "program.ts", dir))
		return []string{"node", filepath.Join(dir, "compiled/program.js")}
	})
}

// quickJVM turns off the optimising compiler, which only slows a short run.
const quickJVM = "-XX:TieredStopAtLevel=1"

// openAPIGenerator writes a client to the subdirectory client.
func openAPIGenerator(t *testing.T, dir, language string) {
	jars := filepath.Join(testkit.Tool(t, "openapi-generator", "openapi-generator/jars"), "*")
	run(t, dir, "java", quickJVM, "-cp", jars, "org.openapitools.codegen.OpenAPIGenerator",
		"generate", "-i", "openapi.json", "-g", language, "-o", "client")
}
