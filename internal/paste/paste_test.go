package paste

import (
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

func TestCommand_ShellReceivesEachWordUnchanged(t *testing.T) {
	for _, word := range []string{"", "/plain/path", "two words", "it's", `$(echo x) "y" \z`, "*", "~", "#2", "a;b"} {
		got, err := programs.Command(t, "sh", "-c", Block(Command("printf", "[%s]", word, "end"))).Output()
		if want := "[" + word + "][end]"; err != nil || string(got) != want {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
	}
}

func TestTidy_SeparatesBlocksFromProse(t *testing.T) {
	got := Tidy("Run: " + Block("a:\n  b: c\n") + "; then run:" + Block("d") + Block("e"))
	if want := "Run:\n\n    a:\n      b: c\n\nthen run:\n\n    d\n\n    e"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
