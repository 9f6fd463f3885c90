// Package security determines who makes a call, and what they may do.
//
// The TCP or HTTP server passes on what a client presents: a token, and the
// user that its certificate names. From this it makes a [Caller], which is in
// the context of each call. What the caller may do is looked up for each call,
// so changes take effect at once.
//
// The token of an identity provider acts as a user, with its tenant filled into that
// user's rules. The name of such an [Account] is the actor USER:TENANT:SUBJECT.
package security
