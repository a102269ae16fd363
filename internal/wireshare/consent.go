package wireshare

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/billetdev/terraform-provider-billet/internal/consent"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

// consents are those of the settings, read.
type consents struct {
	by   map[string]consent.Consent
	used consent.Ledger
}

// parse reads the consents and refuses one that is no fingerprint: a mistyped consent must not look
// like one that names something else.
func parse(s Settings) (consents, error) {
	given := consents{by: map[string]consent.Consent{}, used: s.Used}
	for _, argument := range s.consents() {
		attribute := argument[0]
		one, err := consent.Parse(argument[1])
		if err == nil && argument[1] != "" { // white space alone is no consent, and no absence of one
			one.Fingerprint, err = wirecert.ParseFingerprint(one.Fingerprint)
		}
		if err != nil {
			return consents{}, &Refusal{Err: ErrConsent, Detail: attribute, Cause: err}
		}
		given.by[attribute] = one
	}
	return given, nil
}

// UsedUp is a consent among the settings that was spent before, as the configuration has it; empty
// if there is none.
func (s Settings) UsedUp() string {
	for _, argument := range s.consents() {
		if s.Used.Covers(argument[0], argument[1]) {
			return fmt.Sprintf("%s = %q", argument[0], argument[1])
		}
	}
	return ""
}

// Standing are the arguments that consent to something still, and their values.
func (s Settings) Standing() (list [][2]string) {
	for _, argument := range s.consents() {
		if argument[1] != "" && !s.Used.Covers(argument[0], argument[1]) {
			list = append(list, argument)
		}
	}
	return list
}

// consents are the arguments that consent, and their values.
func (s Settings) consents() [][2]string {
	return [][2]string{
		{AllowReplacingPublished, s.AllowReplacingPublished},
		{AllowReplacingLocal, s.AllowReplacingLocal},
	}
}

// step is what a consent would allow: the attribute that gives it, the fingerprint to name there, and
// what is done then.
type step struct {
	attribute, fingerprint string
	then                   Decision
}

// allows says that the step was consented to, and that this consent was not used before.
func (c consents) allows(s step) bool {
	return c.by[s.attribute].Effective(s.fingerprint, c.used.Of(s.attribute, s.fingerprint).Count)
}

// decide takes the one step that was consented to, and refuses without one. Consents to two steps at
// once contradict each other.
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

// stray are the attributes whose consent names nothing that was found: a fingerprint that was mistyped,
// or of another day.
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

// eitherWay are the two steps between two authorities: publish over the one, or adopt over the other.
func eitherWay(o Observation) []step {
	return []step{
		{AllowReplacingPublished, o.Published.Info.Fingerprint, publication(o)},
		{AllowReplacingLocal, o.Local.Info.Fingerprint, adoption(o)},
	}
}

// hadHere says that this host positively had the authority: as the accepted one, or as the one before it.
func (s Settings) hadHere(prior, fingerprint string) bool {
	return fingerprint == s.PriorLocalPrevious || fingerprint == prior && !s.Moved
}

// eitherCertificate are the two steps between two certificates of one key. Where a step would also drop
// a previous authority, the consent has to name that one: its key goes, and the other one's stays.
func eitherCertificate(o Observation, prior string, s Settings) []step {
	steps := eitherWay(o)
	lp, pp := o.Local.Info.PreviousFingerprint, o.Published.Info.PreviousFingerprint
	if lp == "" && pp != "" && !s.hadHere(prior, pp) {
		steps[0].fingerprint = pp
	}
	if pp == "" && lp != "" {
		steps[1].fingerprint = lp
	}
	if o.Published.Info.NotBefore.After(o.Local.Info.NotBefore) {
		slices.Reverse(steps) // the newer certificate is the likely one to keep
	}
	return steps
}

// isAhead says that the local authority provably replaced the published one: the host still holds
// the published one as its previous pair, private key included, and the certificate does not claim
// to have replaced another.
func isAhead(o Observation) bool {
	local, published := o.Local.Info, o.Published.Info.Fingerprint
	return local.PreviousFingerprint == published &&
		(local.Replaces == "" || local.Replaces == published)
}

// isBehind says that the published authority replaced the local one: it claims so, or, without any
// claim, it carries the local one as its previous pair.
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

// reissued says that one key stands in two certificates.
func reissued(local, published wirecert.Info) bool {
	return local.CertificateSHA256 != published.CertificateSHA256 ||
		local.PreviousFingerprint == published.PreviousFingerprint &&
			local.PreviousCertificateSHA256 != published.PreviousCertificateSHA256
}

// refuse fills in what was found.
func refuse(o Observation, r *Refusal) (Decision, error) {
	r.Local, r.LocalPrevious = o.Local.Info.Fingerprint, o.Local.Info.PreviousFingerprint
	r.Published = o.Published.Info.Fingerprint
	r.PublishedPrevious = o.Published.Info.PreviousFingerprint
	return Decision{}, r
}

// moved is the side whose authority the decision is about.
func moved(o Observation, d Decision) Side {
	if o.Local.State == NoHost {
		return o.Published
	}
	switch d.Action {
	case ActionPublish, ActionHold:
		return o.Local
	case ActionAdopt:
		return o.Published
	}
	return Side{}
}
