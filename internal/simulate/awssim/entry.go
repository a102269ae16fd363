package awssim

import (
	"bytes"
	"maps"
	"slices"
	"time"
)

// secret is one immutable state of a secret. To get a changed copy, call the method named "with".
type secret struct {
	name, arn, description, key string
	tags                        []tag
	created, changed            time.Time
	deletion                    time.Time // when the secret is deleted; zero unless scheduled
	deletionRequested           time.Time
	versions                    map[string]*version
	stages                      map[string]string // the version that has each stage
	primary                     string            // the primary region, "" if never replicated
	replicas                    []string
}

type version struct {
	text    string
	binary  []byte
	created time.Time
}

func (v *version) equal(other *version) bool {
	return v.text == other.text && (v.binary == nil) == (other.binary == nil) &&
		bytes.Equal(v.binary, other.binary)
}

func (s *secret) with(change func(*secret)) *secret {
	next := *s
	next.versions, next.stages = maps.Clone(s.versions), maps.Clone(s.stages)
	change(&next)
	return &next
}

// holder returns the ID of the version that has the stage, or "".
func (s *secret) holder(stage string) string { return s.stages[stage] }

func (s *secret) stagesOf(id string) []string {
	found := []string{}
	for stage, holder := range s.stages {
		if holder == id {
			found = append(found, stage)
		}
	}
	slices.Sort(found)
	return found
}

// attach moves a stage to a version. The version that loses AWSCURRENT gets AWSPREVIOUS.
func (s *secret) attach(stage, id string) {
	before := s.stages[stage]
	if before == id {
		return
	}
	s.stages[stage] = id
	if stage != currentStage {
		return
	}
	if s.stages[previousStage] == id {
		delete(s.stages, previousStage)
	}
	if before != "" {
		s.stages[previousStage] = before
	}
}

// isReplica reports whether the secret's primary is in another region.
func (s *secret) isReplica(region string) bool { return s.primary != "" && s.primary != region }

// parameter is one immutable state of a parameter, with its versions from oldest to newest.
type parameter struct {
	versions []parameterVersion
	tags     []tag
}

type parameterVersion struct {
	number                 int
	value, kind, tier, key string
	modified               time.Time
}

func (p *parameter) newest() parameterVersion { return p.versions[len(p.versions)-1] }

const (
	currentStage  = "AWSCURRENT"
	previousStage = "AWSPREVIOUS"
)
