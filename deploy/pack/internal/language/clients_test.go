package language

import (
	"strings"
	"testing"
)

func TestClientWithoutItsToolMustBeLeftOutByName(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	_, err := ChooseClients("python", "typescript")
	if want := "cannot build the java client; install Maven and set JAVA_HOME to JDK 25 or later, or add --without java"; err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
	if chosen, err := ChooseClients("java", "python", "typescript", "java"); err != nil || len(chosen) != 0 {
		t.Errorf("without all clients: %v, %v", chosen, err)
	}
	if _, err := ChooseClients("jvm"); err == nil || !strings.Contains(err.Error(), `"jvm" is not a client`) {
		t.Errorf("an unknown client: %v", err)
	}
}
