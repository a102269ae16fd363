package main

import (
	"slices"
	"testing"
)

func TestOrder_AlternatesBetweenRuns(t *testing.T) {
	for run, want := range [][]int{{0, 1}, {1, 0}, {0, 1}} {
		if got := order(2, run); !slices.Equal(got, want) {
			t.Errorf("run %d: got %v, want %v", run, got, want)
		}
	}
}

func TestCell_ReportsMedianAndRangeOfPairedRatios(t *testing.T) {
	wall := column{"%.2f", func(s sample) float64 { return s.wall }}
	samples := func(seconds ...float64) (all []sample) {
		for _, one := range seconds {
			all = append(all, sample{wall: one})
		}
		return all
	}
	for _, test := range []struct {
		samples, baseline []sample
		want              string
	}{
		{samples(3, 1, 2), nil, "2.00"},
		{samples(4, 1, 2, 9), nil, "3.00"},
		{samples(3), samples(2), "3.00 (1.50, 1.50–1.50)"},
		{samples(2, 3, 8), samples(4, 1, 4), "3.00 (2.00, 0.50–3.00)"}, // the ratio of the medians is 0.75
	} {
		if got := wall.cell(test.samples, test.baseline); got != test.want {
			t.Errorf("got %q, want %q", got, test.want)
		}
	}
}
