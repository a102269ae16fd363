package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
)

// commands are one life of a configuration.
var commands = []struct{ name, arguments string }{
	{"apply", "apply -auto-approve"},
	{"plan", "plan -detailed-exitcode"},
	{"refresh-only", "plan -refresh-only"},
	{"destroy", "destroy -auto-approve"},
}

// compare measures each command runs times for each subject of a group, and prints the rows.
func compare(ctx context.Context, cluster *acctest.Cluster, group []subject, runs int) (err error) {
	scratch, err := os.MkdirTemp("", "billet-bench-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(scratch)) }()
	samples := map[string][][]sample{} // by command, subject and run
	for _, command := range commands {
		samples[command.name] = make([][]sample, len(group))
	}
	for run := range runs {
		// Each run has its own directories and namespaces, so that every apply creates.
		workspaces := make([]workspace, len(group))
		for i, s := range group {
			workspaces[i] = workspace{s, cluster, filepath.Join(scratch, strconv.Itoa(run*len(group)+i))}
			if err := workspaces[i].prepare(ctx); err != nil {
				return err
			}
		}
		for _, command := range commands {
			for _, i := range order(len(group), run) {
				got, err := workspaces[i].measure(ctx, strings.Fields(command.arguments))
				if err != nil {
					return fmt.Errorf("%s of %d %s: %w", command.name, group[i].count, group[i].name, err)
				}
				samples[command.name][i] = append(samples[command.name][i], got)
			}
		}
	}
	for _, command := range commands {
		printRows(command.name, group, samples[command.name])
	}
	return nil
}

// order returns the subjects' indexes for one run. Every second run reverses the order, because a
// command inherits the server's caches and unfinished work from the command before it.
func order(subjects, run int) []int {
	indexes := make([]int, subjects)
	for i := range indexes {
		indexes[i] = i
	}
	if run%2 == 1 {
		slices.Reverse(indexes)
	}
	return indexes
}

// columns are the measured figures, in the order of the table's header.
var columns = []column{
	{"%.2f", func(s sample) float64 { return s.CPU }},
	{"%.2f", func(s sample) float64 { return s.wall }},
	{"%.0f", func(s sample) float64 { return float64(s.RSS) / 1024 }},
}

var requestsColumn = column{"%.0f", func(s sample) float64 { return float64(s.requests) }}

type column struct {
	format string
	value  func(sample) float64
}

func printRows(command string, group []subject, samples [][]sample) {
	var baseline []sample
	for i, s := range group {
		fmt.Printf("| %s | %d %s |", command, s.count, s.name)
		for _, c := range columns {
			fmt.Printf(" %s |", c.cell(samples[i], baseline))
		}
		fmt.Printf(" %s |\n", requestsColumn.cell(samples[i], nil))
		baseline = samples[0]
	}
}

// cell returns the median of the samples. With a baseline, cell adds the median and the range of
// the ratios. Each ratio is taken within one run, so a slow period of the machine cancels out.
func (c column) cell(samples, baseline []sample) string {
	var values, ratios []float64
	for run, s := range samples {
		values = append(values, c.value(s))
		if baseline != nil {
			ratios = append(ratios, c.value(s)/c.value(baseline[run]))
		}
	}
	text := fmt.Sprintf(c.format, median(values))
	if baseline != nil {
		text += fmt.Sprintf(" (%.2f, %.2f–%.2f)", median(ratios), slices.Min(ratios), slices.Max(ratios))
	}
	return text
}

func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}
