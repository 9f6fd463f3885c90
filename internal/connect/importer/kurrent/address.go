package kurrent

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"net"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/firndb/firn"
)

// IsURL reports whether a text begins like a connection string of KurrentDB's clients.
func IsURL(text string) bool {
	scheme, _, ok := strings.Cut(text, "://")
	return ok && slices.Contains([]string{"kurrentdb", "kurrent", "kdb", "esdb"}, strings.TrimSuffix(scheme, "+discover"))
}

// address is a parsed connection string.
type address struct {
	hosts          []string
	user, password string
	tls            *tls.Config // nil: none
	anyNode        bool        // not only the leader
}

func badURL(format string, args ...any) error {
	return firn.Errorf(firn.ErrInvalid, "--from: "+format, args...)
}

// parseAddress reads a connection string. url.Parse takes no list of hosts, and its errors
// would show the password. Settings that do not matter here are ignored.
func parseAddress(text string) (a address, err error) {
	_, rest, _ := strings.Cut(text, "://")
	rest, query, _ := strings.Cut(rest, "?")
	malformed := badURL("expected kurrentdb://USER:PASSWORD@HOST:PORT,HOST:PORT?tls=false, with special characters percent-encoded")
	if at := strings.LastIndexByte(rest, '@'); at >= 0 {
		user, password, _ := strings.Cut(rest[:at], ":")
		if a.user, err = url.PathUnescape(user); err == nil {
			a.password, err = url.PathUnescape(password)
		}
		if rest = rest[at+1:]; err != nil {
			return a, malformed
		}
	}
	for host := range strings.SplitSeq(strings.TrimSuffix(rest, "/"), ",") {
		u, err := url.Parse("//" + host)
		if err != nil || u.Hostname() == "" || u.Host != host {
			return a, malformed
		}
		a.hosts = append(a.hosts, net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), "2113")))
	}
	values, err := url.ParseQuery(query)
	if err != nil {
		return a, malformed
	}
	settings := map[string]string{"tls": "true", "tlsverifycert": "true", "nodepreference": "leader"}
	for name := range values {
		settings[strings.ToLower(name)] = values.Get(name)
	}
	a.anyNode = !strings.EqualFold(settings["nodepreference"], "leader")
	a.tls, err = tlsConfig(settings)
	return a, err
}

func tlsConfig(settings map[string]string) (*tls.Config, error) {
	secure, err := strconv.ParseBool(settings["tls"])
	if err != nil {
		return nil, badURL("tls=%.20s is not valid; use true or false", settings["tls"])
	}
	verify, err := strconv.ParseBool(settings["tlsverifycert"])
	if err != nil {
		return nil, badURL("tlsVerifyCert=%.20s is not valid; use true or false", settings["tlsverifycert"])
	}
	if !secure {
		return nil, nil
	}
	config := &tls.Config{InsecureSkipVerify: !verify}
	if path := settings["tlscafile"]; path != "" {
		pem, err := os.ReadFile(path)
		if err != nil {
			return nil, badURL("tlsCaFile: %v", err)
		}
		if config.RootCAs = x509.NewCertPool(); !config.RootCAs.AppendCertsFromPEM(pem) {
			return nil, badURL("tlsCaFile: %s has no certificate in PEM format", path)
		}
	}
	if cert, key := settings["usercertfile"], settings["userkeyfile"]; cert+key != "" {
		pair, err := tls.LoadX509KeyPair(cert, key)
		if err != nil {
			return nil, badURL("userCertFile and userKeyFile: %v", err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}

// sendsPassword reports whether the password is safe on its way to a host.
func (a *address) sendsPassword(hostPort string) bool {
	host, _, _ := net.SplitHostPort(hostPort)
	return a.user != "" && (a.tls != nil || host == "localhost" || net.ParseIP(host).IsLoopback())
}
