package wireshare

import (
	"fmt"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
)

// Bounds of the warnings about validity.
const (
	soon      = 365 * 24 * time.Hour
	tolerance = time.Hour
)

const afterExpiry advice.Section = "ca-rotation.md#if-the-authority-has-expired"

func expired(s Side, now time.Time) bool { return now.After(s.Info.NotAfter) }

// validity returns the warnings about the validity periods of the side's authorities. The previous
// authority counts too, because it signs the server's certificate until the retirement.
func validity(s Side, now time.Time) []Warning {
	info := s.Info
	list := expiry(Warning{Fingerprint: info.Fingerprint, Time: info.NotAfter}, now)
	if info.NotBefore.Sub(now) > tolerance {
		list = []Warning{{Kind: WarnNotYetValid, Fingerprint: info.Fingerprint, Time: info.NotBefore}}
	}
	if info.PreviousNotAfter.IsZero() {
		return list
	}
	previous := Warning{Fingerprint: info.PreviousFingerprint, Other: info.Fingerprint, Time: info.PreviousNotAfter}
	return append(list, expiry(previous, now)...)
}

// expiry returns w with the kind that suits w.Time, or nothing if that time is far away.
func expiry(w Warning, now time.Time) []Warning {
	switch {
	case now.After(w.Time):
		w.Kind = WarnExpired
	case w.Time.Sub(now) < soon:
		w.Kind = WarnExpiresSoon
	default:
		return nil
	}
	return []Warning{w}
}

// ExpiryText describes WarnExpired and WarnExpiresSoon, for a plan and for a host command.
func (w Warning) ExpiryText() (summary, detail string) {
	date := w.Time.UTC().Format(time.RFC3339)
	switch isPrevious := w.Other != ""; {
	case w.Kind == WarnExpired && isPrevious:
		return "Previous authority has expired", fmt.Sprintf("%s, the predecessor of %s, expired on %s. No node "+
			"can connect until the predecessor is retired. Issue a certificate for each node that has not renewed, "+
			"and retire at once: %s", w.Fingerprint, w.Other, date, afterExpiry)
	case w.Kind == WarnExpired:
		return "The authority has expired", fmt.Sprintf("%s expired on %s. No node can connect until that "+
			"authority is retired. Rotate, issue the nodes' certificates, and retire at once: %s",
			w.Fingerprint, date, afterExpiry)
	case isPrevious:
		return "Previous authority expires soon", fmt.Sprintf("%s, the predecessor of %s, expires on %s. The "+
			"predecessor signs the server's certificate, so retire it before that date, or no node can connect. %s",
			w.Fingerprint, w.Other, date, HowToRetire)
	default:
		return "The authority expires soon", fmt.Sprintf("%s expires on %s and is not renewed automatically. "+
			"Rotate it with billet.", w.Fingerprint, date)
	}
}
