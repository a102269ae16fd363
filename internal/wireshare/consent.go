package wireshare

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/billetdev/terraform-provider-billet/internal/consent"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

// consents holds the parsed consents of a Settings, by attribute.
type consents struct {
	by   map[string]consent.Consent
	used consent.Ledger
}

// parseConsents refuses a consent that is not a fingerprint, so that a typing mistake is not taken
// for a consent to a different authority.
func parseConsents(s Settings) (consents, error) {
	given := consents{by: map[string]consent.Consent{}, used: s.Used}
	for _, argument := range s.consents() {
		attribute := argument[0]
		one, err := consent.Parse(argument[1])
		if err == nil && argument[1] != "" { // white space alone is an error, not an unset consent
			one.Fingerprint, err = wirecert.ParseFingerprint(one.Fingerprint)
		}
		if err != nil {
			return consents{}, &Refusal{Err: ErrConsent, Detail: attribute, Cause: err}
		}
		given.by[attribute] = one
	}
	return given, nil
}

// UsedUp returns a configured consent that is already spent, as attribute = "value", or "".
func (s Settings) UsedUp() string {
	for _, argument := range s.consents() {
		if s.Used.Covers(argument[0], argument[1]) {
			return fmt.Sprintf("%s = %q", argument[0], argument[1])
		}
	}
	return ""
}

// Standing returns the attribute and value of each configured consent that is not spent yet.
func (s Settings) Standing() (list [][2]string) {
	for _, argument := range s.consents() {
		if argument[1] != "" && !s.Used.Covers(argument[0], argument[1]) {
			list = append(list, argument)
		}
	}
	return list
}

// consents returns the name and value of both consent attributes.
func (s Settings) consents() [][2]string {
	return [][2]string{
		{AllowReplacingPublished, s.AllowReplacingPublished},
		{AllowReplacingLocal, s.AllowReplacingLocal},
	}
}

// step is a decision that needs consent. The decision is allowed only if the consent attribute is
// set to the fingerprint.
type step struct {
	attribute, fingerprint string
	then                   Decision
}

// allows reports whether an unspent consent names the step.
func (c consents) allows(s step) bool {
	return c.by[s.attribute].Effective(s.fingerprint, c.used.Of(s.attribute, s.fingerprint).Count)
}

// decide returns the decision of the step that the user consented to. If the user consented to no
// step, decide returns the refusal. Consents to two steps contradict each other and are refused
// too.
func (c consents) decide(o Observation, refusal *Refusal, steps ...step) (Decision, error) {
	var taken []Decision
	for _, one := range steps {
		used := c.used.Of(one.attribute, one.fingerprint)
		switch {
		case c.allows(one):
			d := one.then
			d.Spends = &consent.Use{Attribute: one.attribute, Consent: c.by[one.attribute]}
			taken = append(taken, d)
		case c.by[one.attribute].Names(one.fingerprint):
			refusal.Used = append(refusal.Used, used)
		}
		refusal.Consents = append(refusal.Consents,
			Consent{one.attribute, consent.Next(one.fingerprint, used.Count)})
	}
	switch len(taken) {
	case 0:
		refusal.Stray = c.stray(o, steps)
		return refuse(o, refusal)
	case 1:
		return taken[0], nil
	}
	return refuse(o, &Refusal{Err: ErrContradiction})
}

// stray returns the attributes whose consent names no observed authority, because the fingerprint
// is mistyped or outdated.
func (c consents) stray(o Observation, steps []step) []string {
	found := []string{"", o.Local.Info.Fingerprint, o.Local.Info.PreviousFingerprint,
		o.Published.Info.Fingerprint, o.Published.Info.PreviousFingerprint}
	for _, one := range steps {
		found = append(found, one.fingerprint)
	}
	var list []string
	for _, attribute := range []string{AllowReplacingPublished, AllowReplacingLocal} {
		if !slices.Contains(found, c.by[attribute].Fingerprint) {
			list = append(list, attribute)
		}
	}
	return list
}

// eitherWay returns the two ways to resolve different authorities: publish the local authority, or
// adopt the published authority.
func eitherWay(o Observation) []step {
	return []step{
		{AllowReplacingPublished, o.Published.Info.Fingerprint, publication(o)},
		{AllowReplacingLocal, o.Local.Info.Fingerprint, adoption(o)},
	}
}

// hostHeld reports whether this host is known to have held the authority, as its accepted or its
// previous authority.
func (s Settings) hostHeld(prior, fingerprint string) bool {
	return fingerprint == s.PriorLocalPrevious || fingerprint == prior && !s.Moved
}

// eitherCertificate is eitherWay for two certificates of the same key. If a step also drops a
// previous authority, the consent must name the previous authority, because only that key is lost.
func eitherCertificate(o Observation, prior string, s Settings) []step {
	steps := eitherWay(o)
	lp, pp := o.Local.Info.PreviousFingerprint, o.Published.Info.PreviousFingerprint
	if lp == "" && pp != "" && !s.hostHeld(prior, pp) {
		steps[0].fingerprint = pp
	}
	if pp == "" && lp != "" {
		steps[1].fingerprint = lp
	}
	// Offer the newer certificate first, unless the nodes of the older certificate cannot use it.
	reissue := o.Reissue()
	if reissue.Published.After(reissue.Local) != reissue.Renamed {
		slices.Reverse(steps)
	}
	return steps
}

// Reissue compares the sides' certificates for the same key. If both keys were reissued, a changed
// subject matters most.
func (o Observation) Reissue() wirecert.Reissue {
	all := wirecert.FindReissues(o.Local.Info, o.Published.Info)
	if len(all) == 0 {
		return wirecert.Reissue{Local: o.Local.Info.NotBefore, Published: o.Published.Info.NotBefore}
	}
	return all[max(0, slices.IndexFunc(all, func(r wirecert.Reissue) bool { return r.Renamed }))]
}

// isAhead reports whether the local authority provably replaced the published authority: the host
// still holds the published authority as its previous pair, private key included, and the local
// certificate names no other predecessor.
func isAhead(o Observation) bool {
	local, published := o.Local.Info, o.Published.Info.Fingerprint
	return local.PreviousFingerprint == published &&
		(local.Replaces == "" || local.Replaces == published)
}

// hasRetiredPublished reports whether the local certificate names the published authority as its
// predecessor, and the host no longer holds a previous pair.
func (o Observation) hasRetiredPublished() bool {
	local := o.Local.Info
	return local.Replaces == o.Published.Info.Fingerprint && local.PreviousFingerprint == ""
}

// isBehind reports whether the published authority replaced the local authority. The published
// certificate names its predecessor; if it names none, the previous pair counts instead.
func (o Observation) isBehind() bool {
	local, published := o.Local.Info.Fingerprint, o.Published.Info
	if published.Replaces != "" {
		return published.Replaces == local
	}
	return local != "" && published.PreviousFingerprint == local
}

// Predecessor returns the fingerprint of the authority that info replaced, or "" if none is known.
// Older billet versions name no predecessor in the certificate, so the previous pair stands in.
func Predecessor(info wirecert.Info) string {
	return cmp.Or(info.Replaces, info.PreviousFingerprint)
}

// reissued reports whether the two sides hold different certificates for the same key.
func reissued(local, published wirecert.Info) bool {
	return local.CertificateSHA256 != published.CertificateSHA256 ||
		local.PreviousFingerprint == published.PreviousFingerprint &&
			local.PreviousCertificateSHA256 != published.PreviousCertificateSHA256
}

// refuse adds the observed fingerprints to the refusal.
func refuse(o Observation, r *Refusal) (Decision, error) {
	r.Local = cmp.Or(o.Local.Info.Fingerprint, o.Local.Other.Fingerprint)
	r.Published = cmp.Or(o.Published.Info.Fingerprint, o.Published.Other.Fingerprint)
	r.LocalPrevious, r.PublishedPrevious = o.Local.Info.PreviousFingerprint, o.Published.Info.PreviousFingerprint
	r.Observed = o
	return Decision{}, r
}
