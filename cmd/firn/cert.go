package main

import (
	"github.com/spf13/cobra"

	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/certificate"
)

type certOptions struct {
	dir  string
	days int
	certificate.Request
}

func newCertCommand(c *console) *cobra.Command {
	cmd := cmdline.Parent("cert", "Create, list and revoke TLS certificates")
	cmd.Long = `Create, list and revoke the TLS certificates with which nodes and users authenticate
each other. All files are kept in one directory:

  ca.crt                        certificate of the certificate authority (CA), which
                                all nodes and users trust
  ca.key                        the CA's signing key, which no node needs
  node-ID.crt, node-ID.key      a node's certificate and key
  user-NAME.crt, user-NAME.key  a user's certificate and key

Give each node ca.crt and its own two files (firn serve --tls DIR). Give each user
ca.crt and that user's two files (--tls-ca, --tls-cert, --tls-key). Existing files are
not overwritten unless you pass --renew.

See firn docs guides/tls.`
	create := cmdline.Parent("create", "Create a CA, node or user certificate")
	create.SuggestFor = []string{"ca", "node", "user"}
	create.AddCommand(newCertCACommand(c), newCertNodeCommand(c), newCertUserCommand(c))
	cmd.AddCommand(create, newCertRevokeCommand(c), newCertListCommand(c))
	return cmd
}

func newCertCACommand(c *console) *cobra.Command {
	var o certOptions
	cmd := &cobra.Command{
		Use: "ca [--dir D]", Short: "Create the certificate authority (CA) that signs a cluster's certificates", Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return c.local(cmd, func(s *session) error {
				e, err := certificate.CreateAuthority(o.dir, s.now(), o.days)
				return s.printCert(e, err)
			})
		},
	}
	o.flags(cmd, certificate.AuthorityDays)
	return cmd
}

func newCertNodeCommand(c *console) *cobra.Command {
	var o certOptions
	cmd := &cobra.Command{
		Use:   "node ID --host H [--host …] [--dir D]",
		Short: "Create a node certificate",
		Long: `Create a certificate for the node named ID. Clients accept it only for the hosts that it
lists, so pass --host for every host name and IP address that clients use to reach the
node. Other nodes check only the node id.`,
		Args: cmdline.Args("ID"),
		RunE: func(cmd *cobra.Command, words []string) error { return o.issue(c, cmd, certificate.Node, words[0]) },
	}
	o.flags(cmd, certificate.SubjectDays)
	flags.AddList(cmd.Flags(), &o.Hosts, "host", "host name or IP address that clients connect to; may be repeated")
	cmd.Flags().BoolVar(&o.Renew, "renew", false, "replace the existing certificate and key; the hosts stay the same unless --host is given")
	return cmd
}

func newCertUserCommand(c *console) *cobra.Command {
	var o certOptions
	cmd := &cobra.Command{
		Use: "user NAME [--dir D]", Short: "Create a user certificate", Args: cmdline.Args("NAME"),
		RunE: func(cmd *cobra.Command, words []string) error { return o.issue(c, cmd, certificate.User, words[0]) },
	}
	o.flags(cmd, certificate.SubjectDays)
	cmd.Flags().BoolVar(&o.Renew, "renew", false, "replace the existing certificate and key")
	return cmd
}

func newCertRevokeCommand(c *console) *cobra.Command {
	var o certOptions
	cmd := &cobra.Command{
		Use: "revoke CERTIFICATE [--dir D]", Short: "Revoke a certificate", Args: cmdline.Args("CERTIFICATE"),
		Long: `Add a certificate to the CA's revocation list, ca.crl. CERTIFICATE is either the
certificate file or its serial number, as printed by firn cert list and firn cluster
connections.

Then copy ca.crl to the --tls directory of every node. Within seconds, the nodes reject
the certificate and close the connections that use it.

See firn docs guides/tls.`,
		Example: "  firn cert revoke firn-certs/user-ann.crt",
		RunE: func(cmd *cobra.Command, words []string) error {
			return c.local(cmd, func(s *session) error { return runCertRevoke(s, o.dir, words[0]) })
		},
	}
	o.dirFlag(cmd)
	return cmd
}

func runCertRevoke(s *session, dir, which string) error {
	authority, err := certificate.OpenAuthority(dir)
	if err != nil {
		return err
	}
	serial, err := authority.Serial(which)
	if err == nil {
		err = authority.Revoke(dir, serial, s.now())
	}
	if err != nil {
		return err
	}
	return s.print.Object(output.Text("serial", serial.Text(16)), output.Bool("revoked", true), output.Text("file", certificate.RevocationFile(dir)))
}

func newCertListCommand(c *console) *cobra.Command {
	var o certOptions
	cmd := &cobra.Command{
		Use: "list [--dir D]", SuggestFor: []string{"show"}, Short: "List certificates with their owners and expiry dates", Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return c.local(cmd, func(s *session) error { return runCertShow(s, o.dir) })
		},
	}
	o.dirFlag(cmd)
	return cmd
}

func (o *certOptions) dirFlag(cmd *cobra.Command) {
	flags.AddDirectory(cmd.Flags(), &o.dir, "dir", "firn-certs", "directory that holds the certificates")
}

func (o *certOptions) flags(cmd *cobra.Command, days int) {
	o.dirFlag(cmd)
	cmd.Flags().IntVar(&o.days, "days", days, "number of days for which the certificate is valid")
}

func (o *certOptions) issue(c *console, cmd *cobra.Command, kind certificate.Kind, name string) error {
	return c.local(cmd, func(s *session) error {
		o.Subject, o.Days = certificate.Subject{Kind: kind, Name: name}, o.days
		if o.days == 0 {
			return usage("--days must be at least 1, not 0")
		}
		if err := o.Subject.Check(); err != nil {
			return err
		}
		authority, err := certificate.OpenAuthority(o.dir)
		if err != nil {
			return err
		}
		e, err := authority.Issue(o.dir, s.now(), o.Request)
		return s.printCert(e, err)
	})
}

func (s *session) printCert(e certificate.Entry, err error) error {
	if err != nil {
		return err
	}
	return s.print.Object(certFields(&e)...)
}

func runCertShow(s *session, dir string) error {
	entries, err := certificate.List(dir, s.now())
	if err != nil {
		return err
	}
	for i := range entries {
		if err := s.print.As(output.Certificates).Row(certFields(&entries[i])...); err != nil {
			return err
		}
	}
	return nil
}

func certFields(e *certificate.Entry) []output.Field {
	return []output.Field{
		output.Text("kind", e.Kind), output.Text("name", e.Name), output.Text("file", e.File), output.Text("key", e.Key),
		output.List("hosts", e.Hosts),
		output.Time("expires", e.Until), output.Number("days", e.Days), output.Text("problem", e.Problem), output.Text("serial", e.Serial),
	}
}
