package acctest

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

var errKeyMaterial = errors.New("there is key material")

// Leaks returns an error if a file under the directory contains a whole secret, or twelve consecutive
// bytes of a gossip key or a private scalar. It unpacks plan files, and returns the number of files read.
func Leaks(directory string, secrets [][]byte) (files int, err error) {
	patterns, err := leakPatterns(secrets)
	if err != nil {
		return 0, err
	}
	err = filepath.WalkDir(directory, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		files++
		content, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		if err := search(path, content, patterns); err != nil || !strings.HasSuffix(path, ".tfplan") {
			return err
		}
		return searchArchive(path, content, patterns)
	})
	return files, err
}

func searchArchive(path string, content []byte, patterns *patternSet) error {
	archive, err := zip.NewReader(bytes.NewReader(content), int64(len(content)))
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	for _, member := range archive.File {
		reader, err := member.Open()
		if err != nil {
			return err
		}
		text, err := io.ReadAll(reader)
		if err := errors.Join(err, reader.Close()); err != nil {
			return err
		}
		if err := search(path+"/"+member.Name, text, patterns); err != nil {
			return err
		}
	}
	return nil
}

func search(path string, content []byte, patterns *patternSet) error {
	if patterns.foundIn(content) {
		return fmt.Errorf("%w in %s", errKeyMaterial, path)
	}
	return nil
}
