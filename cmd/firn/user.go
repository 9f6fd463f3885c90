package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/access"
	"github.com/firndb/firn/internal/shell"
	"github.com/firndb/firn/server/wire"
)

// accessCalls are the calls about who uses a running node.
type accessCalls interface {
	WhoAmI(ctx context.Context) (firn.Caller, error)
	Connections(ctx context.Context, address string) ([]wire.Connection, error)
}

func newUserCommand(c *console) *cobra.Command {
	cmd := cmdline.Parent("user", "See and change who may do what")
	cmd.Long = `See and change who may do what. docs/guides/users.md says what the roles may do.

Without users everybody who reaches the nodes may do everything. The first user
must be an admin; from then on nobody else is let in.`
	undefine := newUndefineCommand(c, "user", func() firn.DefinitionClass { return firn.UserDefinition }, func() []string { return nil })
	undefine.Short = "Delete a user; its subscriptions and consumers are cut off"
	cmd.AddCommand(
		newUserCreateCommand(c), newUserUpdateCommand(c), newUserRotateCommand(c), undefine,
		newUserSuspendCommand(c, "suspend", "Lock a user out, and keep its rights and tokens", true),
		newUserSuspendCommand(c, "resume", "Let a suspended user in again", false),
		newUserListCommand(c), newUserShowCommand(c), newUserTokenCommand(c),
	)
	return cmd
}

// userFlags are those of the commands that change a user.
type userFlags struct {
	flags.User
	id string
}

// command completes a command that changes a user. check may refuse the change, or add
// to it.
func (o *userFlags) command(c *console, cmd *cobra.Command, expect firn.Expectation, check func(*firn.UserChange) error) *cobra.Command {
	cmd.Flags().StringVar(&o.id, "id", "", "the id of the change, a UUID (default: a new one); the same id again changes nothing more")
	cmd.RunE = func(cmd *cobra.Command, words []string) error {
		change, err := o.Change(c.now)
		if err == nil {
			err = check(&change)
		}
		if err != nil {
			return err
		}
		return o.run(c, cmd, words, expect, change)
	}
	return cmd
}

func newUserCreateCommand(c *console) *cobra.Command {
	var o userFlags
	cmd := &cobra.Command{
		Use: "create NAME [--role ROLE …] [--allow RULE …] [--deny RULE …]", Aliases: []string{"add"},
		Short: "Create a user, and show its token", Args: cmdline.Args("NAME"),
		Example: `  firn user create boss --role admin
  firn user create shop --role write --streams order- --streams cart-
  firn user create billing --allow read:order- --allow read,append:invoice-
  firn user create intern --role read --deny all:payroll- --until 90d`,
	}
	o.AddRights(cmd.Flags())
	o.AddToken(cmd.Flags())
	cmd.Flags().BoolVar(&o.NoToken, "no-token", false, "without a token: it signs in with a client certificate, or through an identity provider")
	return o.command(c, cmd, firn.None, func(change *firn.UserChange) error {
		if change.Role == 0 && change.Roles == nil && change.Allow == nil {
			return usage("--role is missing; give read, write, admin or a named role, or rules with --allow")
		}
		return nil
	})
}

func newUserUpdateCommand(c *console) *cobra.Command {
	var o userFlags
	cmd := &cobra.Command{
		Use: "update NAME [--role ROLE …] [--allow RULE …] [--deny RULE …] [--until TIME]", Short: "Change what a user may do", Args: cmdline.Args("NAME"),
		Long: `Change what a user may do. Each flag replaces what it set before; the rest stays,
and so do the tokens. If the user's rights change, its subscriptions and consumers
end with an error, and can be started again.`,
		Example: `  firn user update shop --role read
  firn user update shop --streams order- --streams invoice-
  firn user update intern --deny none --until never`,
	}
	o.AddRights(cmd.Flags())
	cmd.Flags().BoolVar(&o.AllStreams, "all-streams", false, "every stream")
	return o.command(c, cmd, firn.Exists, func(change *firn.UserChange) error {
		if *change == (firn.UserChange{}) {
			return usage("nothing is to change; give --role, --streams, --all-streams, --allow, --deny or --until")
		}
		return nil
	})
}

func newUserRotateCommand(c *console) *cobra.Command {
	var o userFlags
	cmd := &cobra.Command{
		Use: "rotate [NAME] [--overlap 24h]", Short: "Give a user a new token, and show it", Args: cmdline.Args("[NAME]"),
		Long: `Give a user a new token, and show it. Without NAME it is your own, which every user
may change. Only an admin can make a token that ends later than the one before.`,
	}
	cmd.Flags().DurationVar(&o.Overlap, "overlap", 0, "how long the older tokens stay valid (default: not at all)")
	o.AddToken(cmd.Flags())
	return o.command(c, cmd, firn.Exists, func(*firn.UserChange) error { return nil })
}

func newUserSuspendCommand(c *console, verb, short string, suspended bool) *cobra.Command {
	cmd := &cobra.Command{Use: verb + " NAME", Short: short, Args: cmdline.Args("NAME")}
	return new(userFlags).command(c, cmd, firn.Exists, func(change *firn.UserChange) error {
		change.Suspended = &suspended
		return nil
	})
}

// run makes the change, and shows the user, with the token that was made for it.
func (o *userFlags) run(c *console, cmd *cobra.Command, words []string, expect firn.Expectation, change firn.UserChange) error {
	token := ""
	if takesToken := cmd.Flags().Lookup("token-sha256") != nil; takesToken && change.Token == nil && !o.NoToken {
		token = firn.NewToken()
		change.Token = new(firn.TokenHash(token))
	}
	d, err := (&changeFlags{id: o.id}).change(firn.UserDefinition)
	if err != nil {
		return err
	}
	d.expect, d.source = expect, change.Source()
	if _, err := firn.ParseUserChange(d.source); err != nil {
		return err // before anything is asked
	}
	return c.connected(cmd, func(s *session) error {
		if d.name, err = s.userOrSelf(words); err != nil {
			return err
		}
		d.words = append([]string{"user", cmd.CalledAs(), d.name}, o.Words(&change)...)
		return s.changeUser(&d, token, expect != firn.None && change.Token == nil)
	})
}

func (s *session) userOrSelf(words []string) (string, error) {
	if len(words) > 0 {
		return words[0], nil
	}
	who, err := s.db.WhoAmI(s.ctx)
	if err == nil && who.Name == "" {
		err = usage("NAME is missing, and you are no user: this store has none")
	}
	return access.ParseActor(who.Name).User, err
}

// changeUser makes a change of a user. Where its outcome is unknown the token is
// shown all the same: the command that repeats the change does not know it.
func (s *session) changeUser(d *definitionChange, token string, changesRights bool) error {
	if token != "" {
		s.protectOutput()
	}
	tellDependents := func() {}
	if changesRights {
		tellDependents = s.watchDependents(d)
	}
	done, err := s.db.DefineWithOptions(s.ctx, d.id, d.class, d.name, d.source, d.expect, d.options)
	if err != nil {
		err = unknownOutcome(err, []firn.ID{d.id}, func() string { return shell.Command(append(d.words, "--id", d.id.String())) })
		if statusOf(err) == exitUnknown && token != "" {
			s.print.Object(output.Text("user", d.name), output.Text("token", token))
		}
		return err
	}
	defer tellDependents()
	u, err := firn.ParseUser(&done)
	if err != nil {
		return err
	}
	fields := []output.Field{output.Text("user", u.Name), output.Text("role", u.Role.String()), streamsField(&u)}
	if token != "" {
		fields = append(fields, output.Text("token", token))
	}
	fields = append(fields, output.Number("version", done.Version), output.Number("position", done.Position), output.Time("time", done.Time))
	if err := s.print.Object(withRules(&u, fields...)...); err != nil {
		return err
	}
	if token != "" && s.terminalErr {
		_, err = fmt.Fprintln(s.err, "The token is shown now, and never again.")
	}
	return err
}

func newUserTokenCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use: "token", Short: "Make a token, and nothing else", Args: cmdline.Args(),
		Long: `Make a token of 256 random bits and print it. Nothing else knows it: it is for
serve --admin-token-file, or for user create --token-sha256 with its SHA-256.`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return c.local(cmd, func(s *session) error {
				s.protectOutput()
				_, err := fmt.Fprintln(s.print.W, firn.NewToken())
				return err
			})
		},
	}
}
