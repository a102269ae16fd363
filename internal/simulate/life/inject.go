package life

import (
	"errors"
	"strconv"
	"strings"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/network"
)

// injectedFailures are the failures to inject into one Terraform run.
type injectedFailures struct {
	// decide picks the network failure for each request. It is nil if the network works.
	decide func(network.Request) network.Fault
	// crashAt is the request or disk write at which the provider crashes, counted from 1; 0 for
	// none.
	crashAt    int
	crashAfter bool
	// diskFullAt is the first disk write that finds the disk full, counted from 1; 0 for none.
	diskFullAt int
}

// failuresByName maps the names that steps use to network failures.
var failuresByName = func() map[string]network.Fault {
	all := map[string]network.Fault{}
	for _, one := range network.Every() {
		name := strings.ReplaceAll(one.String(), " ", "-")
		if one.Status != 0 {
			name += "-" + strconv.Itoa(one.Status)
		}
		all[name] = one
	}
	// Responses that a retrying client would retry.
	all["lost"] = network.Fault{Kind: network.Gateway, Status: 504, Carried: true}
	all["lost-500"] = network.Fault{Kind: network.Gateway, Status: 500, Carried: true}
	all["failing"] = network.Fault{Kind: network.Gateway, Status: 500}
	return all
}()

// parseFailures parses the failures for the next run: `die 3`, `die-after 3`, `full 3`, `rate
// PERCENT SEED`, or one or more of OPERATION:WHICH:FAULT. WHICH is `2` for the second request, `+2`
// for the second and all later requests, or `>PUT` for all requests after the first PUT. With `>`,
// the operation `*` matches every request.
func parseFailures(words []string) (injectedFailures, error) {
	if len(words) == 0 {
		return injectedFailures{}, errors.New("no fault is named")
	}
	switch words[0] {
	case "die", "die-after":
		at, err := number(words, 1)
		return injectedFailures{crashAt: at, crashAfter: words[0] == "die-after"}, err
	case "full":
		at, err := number(words, 1)
		return injectedFailures{diskFullAt: at}, err
	case "rate":
		rate, err := number(words, 1)
		seed, err2 := number(words, 2)
		schedule := &network.Schedule{Seed: uint64(seed), Rate: float64(rate) / 100, Most: 6}
		return injectedFailures{decide: schedule.Decide}, errors.Join(err, err2)
	}
	var all []func(network.Request) network.Fault
	for _, word := range words {
		one, err := parseRequestFailure(word)
		if err != nil {
			return injectedFailures{}, err
		}
		all = append(all, one)
	}
	return injectedFailures{decide: func(r network.Request) network.Fault {
		var found network.Fault
		for _, one := range all {
			injected := one(r)
			if found.Kind == network.None {
				found = injected
			}
		}
		return found
	}}, nil
}

func number(words []string, at int) (int, error) {
	if at >= len(words) {
		return 0, errors.New("a number is missing")
	}
	return strconv.Atoi(words[at])
}

func parseRequestFailure(word string) (func(network.Request) network.Fault, error) {
	parts := strings.Split(word, ":")
	if len(parts) != 3 {
		return nil, errors.New("a hit is OPERATION:WHICH:FAULT, not " + word)
	}
	injected, ok := failuresByName[parts[2]]
	if !ok {
		return nil, errors.New("there is no fault " + parts[2])
	}
	if injected.Wait == 0 && injected.Kind == network.Late {
		injected.Wait = time.Second
	}
	if trigger, ok := strings.CutPrefix(parts[1], ">"); ok {
		return failAfter(parts[0], trigger, injected), nil
	}
	nth, on := strings.CutPrefix(parts[1], "+")
	from, err := strconv.Atoi(nth)
	matches := 0
	return func(r network.Request) network.Fault {
		if r.Operation != parts[0] {
			return network.Fault{}
		}
		matches++
		if matches == from || on && matches > from {
			return injected
		}
		return network.Fault{}
	}, err
}

func noFailure(network.Request) network.Fault { return network.Fault{} }

// failAfter fails every request for operation that follows the first request for trigger.
func failAfter(operation, trigger string, injected network.Fault) func(network.Request) network.Fault {
	begun := false
	return func(r network.Request) network.Fault {
		if begun && (operation == "*" || r.Operation == operation) {
			return injected
		}
		begun = begun || r.Operation == trigger
		return network.Fault{}
	}
}
