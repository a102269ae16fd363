package advice

import "testing"

func TestMessage_PrintsOnlyThePartsThatAreSet(t *testing.T) {
	for name, c := range map[string]struct {
		message Message
		want    string
	}{
		"every part": {Message{
			Finding: "Found.", Facts: []Fact{{"A", "1"}, {"Without a value", ""}, {"Longer", "2"}},
			First: Option{Text: "Check."}, Second: Option{"Set:", `a = "b"`}, More: "Other cases", Section: "a.md#b",
		}, "Found.\n\n    A:       1\n    Longer:  2\n\nCheck.\n\nSet:\n\n    a = \"b\"\n\nOther cases: " + Guides + "a.md#b"},
		"a line without its condition": {Message{Finding: "Found.", First: Option{Line: "rm"}, Section: "a.md#b"},
			"Found.\n\nSteps: " + Guides + "a.md#b"},
		"a line break in a fact": {Message{Facts: []Fact{{"Path", "a\n\nrm b"}}}, `    Path:  a\n\nrm b`},
	} {
		if got := c.message.String(); got != c.want {
			t.Errorf("%s: got\n%s\nwant\n%s", name, got, c.want)
		}
	}
}
