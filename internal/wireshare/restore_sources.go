package wireshare

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

// Origin says where a key pair is: the path of a directory or a copy, PlaceStore or PlaceBackup.
type Origin struct {
	Fingerprint string `json:"fingerprint"`
	Place       string `json:"place"`
}

// The places that are no path.
const PlaceStore, PlaceBackup = "the store", "the backup"

// CopyReader is a CopyKeeper whose copies Restore can search.
type CopyReader interface {
	CopyKeeper
	ReadCopy(ctx context.Context, path string) ([]byte, error)
	// Modified returns when the published document was last written.
	Modified(ctx context.Context) (time.Time, error)
}

// source is a directory or a document that may hold key pairs.
type source struct {
	place string
	wirecert.Pairs
}

func (s source) holds() Target {
	fingerprint := func(pair *wirecert.Authority) string {
		if pair == nil {
			return ""
		}
		return pair.Info().Fingerprint
	}
	return Target{fingerprint(s.Current), fingerprint(s.Previous)}
}

// findTarget sets the plan's authorities. It searches the copies only if the two sides do not suffice, so
// that an unreadable copy causes no needless warning.
func (t *transfer) findTarget(ctx context.Context, p *restorePlan, backup *wirecert.Authority) error {
	sources := slices.Concat(t.sourceOf(filepath.Dir(wirecert.Path(t.stateDir, wirecert.KeyName)), p.local),
		t.sourceOf(PlaceStore, p.stored.authority))
	if p.choosePairs(sources, t.now()) == nil {
		return nil
	}
	copies, skipped := t.readCopies(ctx)
	if err := ctx.Err(); err != nil {
		return err
	}
	isListed := func(s source) bool { return p.local != nil && s.place == sources[0].place }
	copies = slices.DeleteFunc(copies, isListed)
	for _, err := range skipped {
		p.warnings = append(p.warnings, Warning{Kind: WarnCopySkipped, Other: err.Error()})
	}
	return p.choosePairs(slices.Concat(sources, copies, t.sourceOf(PlaceBackup, backup)), t.now())
}

func (t *transfer) sourceOf(place string, a *wirecert.Authority) []source {
	if a == nil {
		return nil
	}
	return []source{{place, wirecert.PairsIn(a.Files(), t.deployment)}}
}

// readCopies returns ca/, which may be damaged, and an unfinished installation, and then the copies beside the host's
// files and the store, newest first.
func (t *transfer) readCopies(ctx context.Context) (copies []source, skipped []error) {
	dirs, err := wirecert.KeyDirectories(t.stateDir)
	skipped = append(skipped, err)
	for _, dir := range dirs {
		files, err := wirecert.ReadKeyDirectory(dir)
		copies = append(copies, source{dir, wirecert.PairsIn(files, t.deployment)})
		skipped = append(skipped, err)
	}
	if file, ok := t.store.(CopyReader); ok {
		paths, err := file.Copies(ctx)
		skipped = append(skipped, err)
		for _, path := range paths {
			a, err := t.readCopy(ctx, file, path)
			copies, skipped = append(copies, t.sourceOf(path, a)...), append(skipped, err)
		}
	}
	slices.SortStableFunc(copies, func(a, b source) int { return cmp.Compare(age(b.place), age(a.place)) })
	return copies, slices.DeleteFunc(skipped, func(err error) bool { return err == nil })
}

func (t *transfer) readCopy(ctx context.Context, file CopyReader, path string) (*wirecert.Authority, error) {
	body, err := file.ReadCopy(ctx, path)
	if err != nil {
		return nil, err
	}
	doc, err := DecodeDocument(body, t.deployment)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return doc.Authority, nil
}

var superseded = regexp.MustCompile(`\.superseded-(\d{8}T\d{6}Z(?:-\d+)?)?[^/]*$`)

// age returns a key that sorts older places first. A copy that was named by hand counts as the oldest.
func age(place string) string {
	if match := superseded.FindStringSubmatch(place); match != nil {
		return match[1]
	}
	return "now"
}

// choosePairs takes each pair of the target from the first source that has the pair. Each side keeps its
// own certificate of a key, because nodes may depend on either certificate.
func (p *restorePlan) choosePairs(sources []source, now time.Time) (err error) {
	var found []Origin
	var pairs []*wirecert.Authority
	for _, s := range sources {
		for _, pair := range []*wirecert.Authority{s.Current, s.Previous} {
			if pair != nil {
				found, pairs = append(found, Origin{pair.Info().Fingerprint, s.place}), append(pairs, pair)
			}
		}
	}
	var origins, otherCertificates []Origin
	var missing []string
	var chosen, forHost, forStore [2]*wirecert.Authority
	for role, fingerprint := range p.target.Fingerprints() {
		at := slices.IndexFunc(found, func(o Origin) bool { return o.Fingerprint == fingerprint })
		if at < 0 {
			missing = append(missing, fingerprint)
			continue
		}
		if info := pairs[at].Info(); now.After(info.NotAfter) {
			refusal := p.refusal(ErrTargetExpired)
			refusal.Detail = describeExpiry(info, now)
			return refusal
		}
		chosen[role], origins = pairs[at], append(origins, found[at])
		forHost[role] = p.host.WithOwnCertificate(pairs[at], now)
		if forHost[role].Info().CertificateSHA256 != pairs[at].Info().CertificateSHA256 {
			otherCertificates = append(otherCertificates, found[at])
		}
		forStore[role] = forHost[role]
		if found[at].Place == PlaceStore {
			forStore[role] = pairs[at]
		}
	}
	if len(missing) > 0 {
		refusal := p.refusal(ErrPairMissing)
		refusal.Missing, refusal.Found = missing, found
		return refusal
	}
	if p.target.isSwapped(byRole(chosen), p.host, sources) {
		return p.refusal(ErrSwapped)
	}
	p.origins, p.otherCertificates = origins, otherCertificates
	if p.forStore, err = byRole(forStore).Join(p.Deployment); err != nil {
		return err
	}
	p.forHost, err = byRole(forHost).Join(p.Deployment)
	return err
}

func byRole(pairs [2]*wirecert.Authority) wirecert.Pairs {
	return wirecert.Pairs{Current: pairs[0], Previous: pairs[1]}
}

// isSwapped reports whether the previous authority came after the current authority. An overlap that
// billet has made is right, even if a clock was wrong or the previous certificate was reissued later.
// The evidence counts in this order: a whole overlap, a named predecessor, a damaged host, the dates.
func (t Target) isSwapped(pairs wirecert.Pairs, host wirecert.Contents, sources []source) bool {
	isFound := func(overlap Target) bool {
		return slices.ContainsFunc(sources, func(s source) bool { return s.holds() == overlap })
	}
	if pairs.Previous == nil || isFound(t) {
		return false
	}
	current, previous := pairs.Current.Info(), pairs.Previous.Info()
	switch {
	case isFound(Target{t.Previous, t.Current}), previous.Replaces == t.Current:
		return true
	case current.Replaces == t.Previous, host.ShowsOverlap(t.Current, t.Previous):
		return false
	}
	return host.ShowsOverlap(t.Previous, t.Current) || previous.NotBefore.After(current.NotBefore)
}
