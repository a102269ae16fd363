package redact

import (
	"net/url"
	"regexp"
	"strings"
)

var (
	scheme = regexp.MustCompile(`[A-Za-z][A-Za-z0-9+.-]*://`)
	// userInfo is what stands before the host of an address. A password that was not escaped may have
	// any sign in it but blanks.
	userInfo = regexp.MustCompile(`://([^\s/@:]*):([^\s/?#]*|\S*)@`)
	// port is what the second group begins with if it is no password.
	port = regexp.MustCompile(`^[0-9]{1,5}[/?#]`)
	// tokenInfo is a token in place of the user.
	tokenInfo = regexp.MustCompile(`://([^\s/@:?#]+)@`)
)

// addPasswords adds the passwords of all addresses in a text.
func (r *Redactor) addPasswords(text string) {
	if !strings.Contains(text, "://") {
		return
	}
	text = scheme.ReplaceAllString(text, " $0") // a list may have no blanks between its addresses
	for _, found := range userInfo.FindAllStringSubmatch(text, -1) {
		if port.MatchString(found[2]) {
			continue
		}
		r.Add(found[2])
		if plain, err := url.PathUnescape(found[2]); err == nil {
			r.Add(plain)
		}
	}
	for _, found := range tokenInfo.FindAllStringSubmatch(text, -1) {
		if opaque(found[1]) {
			r.Add(found[1])
		}
	}
}

// AddProxy adds the password of a proxy, whose address may have no scheme.
func (r *Redactor) AddProxy(address string) {
	if !strings.Contains(address, "://") {
		address = "http://" + address
	}
	r.addPasswords(address)
	// It has no path, so that the last @ is the one before the host, whatever the password is.
	if _, user, found := strings.Cut(address[:max(strings.LastIndex(address, "@"), 0)], "://"); found {
		_, password, _ := strings.Cut(user, ":")
		r.Add(password)
	}
	if parsed, err := url.Parse(address); err == nil {
		r.AddURL(parsed) // whose user may have an @ in it
	}
}

// AddURL adds the password inside an address.
func (r *Redactor) AddURL(address *url.URL) {
	if address == nil || address.User == nil {
		return
	}
	if password, ok := address.User.Password(); ok {
		r.Add(password)
	}
}
