// Command provide prints the path of each named program, and installs the program if necessary.
package main

import (
	"context"
	"fmt"
	"os"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

func main() {
	if len(os.Args) < 2 {
		fmt.Fprintln(os.Stderr, "usage: provide NAME[@VERSION]...")
		os.Exit(2)
	}
	for _, name := range os.Args[1:] {
		path, err := programs.Provide(context.Background(), name, os.Stderr)
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		fmt.Fprintln(os.Stdout, path)
	}
}
