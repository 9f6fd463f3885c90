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
	cmd := cmdline.Parent("cert", "Make and look at certificates")
	cmd.Long = `Make and look at the certificates by which nodes and users know each other.

They are in one directory: ca.crt, the authority that all trust; ca.key, which
signs, and which no node needs; node-ID.crt and node-ID.key; user-NAME.crt and
user-NAME.key. A node gets ca.crt and its own two files (firn serve --tls DIR), a
user ca.crt and the user's two (--tls-ca, --tls-cert, --tls-key). Files that are
there are not overwritten.`
	create := cmdline.Parent("create", "Make the certificate of the authority, of a node or of a user")
	for _, kind := range []func(*console) *cobra.Command{newCertCACommand, newCertNodeCommand, newCertUserCommand} {
		create.AddCommand(kind(c))
		cmd.AddCommand(cmdline.Unlisted(kind(c)))
	}
	cmd.AddCommand(create, newCertRevokeCommand(c), newCertListCommand(c))
	return cmd
}

func newCertCACommand(c *console) *cobra.Command {
	var o certOptions
	cmd := &cobra.Command{
		Use: "ca [--dir D]", Short: "Make the authority that signs a cluster's certificates", Args: cmdline.Args(),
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
		Short: "Make a node's certificate",
		Long: `Make the certificate of the node ID. Clients take it for the hosts that are
named: give every name and IP address by which they connect to the node. Other
nodes look at its id alone.`,
		Args: cmdline.Args("ID"),
		RunE: func(cmd *cobra.Command, words []string) error { return o.issue(c, cmd, certificate.Node, words[0]) },
	}
	o.flags(cmd, certificate.SubjectDays)
	flags.AddList(cmd.Flags(), &o.Hosts, "host", "a name or an IP address by which clients connect; may be repeated")
	cmd.Flags().BoolVar(&o.Renew, "renew", false, "put a new certificate and key in place of those that are there, for the same hosts unless --host names others")
	return cmd
}

func newCertUserCommand(c *console) *cobra.Command {
	var o certOptions
	cmd := &cobra.Command{
		Use: "user NAME [--dir D]", Short: "Make a user's certificate", Args: cmdline.Args("NAME"),
		RunE: func(cmd *cobra.Command, words []string) error { return o.issue(c, cmd, certificate.User, words[0]) },
	}
	o.flags(cmd, certificate.SubjectDays)
	cmd.Flags().BoolVar(&o.Renew, "renew", false, "put a new certificate and key in place of those that are there")
	return cmd
}

func newCertRevokeCommand(c *console) *cobra.Command {
	var o certOptions
	cmd := &cobra.Command{
		Use: "revoke CERTIFICATE [--dir D]", Short: "Revoke one certificate", Args: cmdline.Args("CERTIFICATE"),
		Long: `Put a certificate on the authority's revocation list, ca.crl. CERTIFICATE is its
file, or its serial number as firn cert list and firn cluster connections print it.

Copy ca.crl to the --tls directory of every node. Within seconds the nodes refuse
the certificate, and close the connections that were made with it.`,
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
		Use: "list [--dir D]", Aliases: []string{"show"}, Short: "List certificates, whose they are, and when they expire", Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return c.local(cmd, func(s *session) error { return runCertShow(s, o.dir) })
		},
	}
	o.dirFlag(cmd)
	return cmd
}

func (o *certOptions) dirFlag(cmd *cobra.Command) {
	flags.AddDirectory(cmd.Flags(), &o.dir, "dir", "firn-certs", "where the certificates lie")
}

func (o *certOptions) flags(cmd *cobra.Command, days int) {
	o.dirFlag(cmd)
	cmd.Flags().IntVar(&o.days, "days", days, "how long it holds")
}

func (o *certOptions) issue(c *console, cmd *cobra.Command, kind certificate.Kind, name string) error {
	return c.local(cmd, func(s *session) error {
		o.Subject, o.Days = certificate.Subject{Kind: kind, Name: name}, o.days
		if o.days == 0 {
			return usage("--days 0; give 1 or more")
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
		if err := s.print.Row(certFields(&entries[i])...); err != nil {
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
