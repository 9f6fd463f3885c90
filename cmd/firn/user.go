package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/access"
	"github.com/firndb/firn/internal/shell"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/wire"
)

// accessCalls are the calls about who uses a running node.
type accessCalls interface {
	WhoAmI(ctx context.Context) (firn.Caller, error)
	Connections(ctx context.Context, address string) ([]wire.Connection, error)
}

func newUserCommand(c *console) *cobra.Command {
	cmd := cmdline.Parent("user", "Manage users and their permissions")
	cmd.Long = `Manage users and their permissions. See firn docs guides/users for what each role allows.

Until the first user is created, anyone who can reach the nodes has full access. The
first user must be an admin. From then on, only authenticated users have access.`
	undefine := newUndefineCommand(c, firn.UserDefinition)
	undefine.Short = "Delete a user, and disconnect its subscriptions and consumers"
	cmd.AddCommand(
		newUserCreateCommand(c), newUserUpdateCommand(c), newUserRotateCommand(c), undefine,
		newUserSuspendCommand(c, "suspend", "Lock a user out, but keep its permissions and tokens", true),
		newUserSuspendCommand(c, "resume", "Restore access for a suspended user", false),
		newUserListCommand(c), newUserShowCommand(c), newUserTokenCommand(c),
	)
	return cmd
}

// userFlags are those of the commands that change a user.
type userFlags struct {
	flags.User
	id    string
	force bool
}

// command completes a command that changes a user. check may refuse the change, or add
// to it.
func (o *userFlags) command(c *console, cmd *cobra.Command, expect firn.Expectation, check func(*firn.UserChange) error) *cobra.Command {
	cmd.Flags().StringVar(&o.id, "id", "", "id of the change, a UUID; a retry with the same id has no further effect (default: a new id)")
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
		Use: "create NAME [--role ROLE …] [--allow RULE …] [--deny RULE …]", SuggestFor: []string{"add"},
		Short: "Create a user and print its token", Args: cmdline.Args("NAME"),
		Example: `  firn user create boss --role admin
  firn user create shop --role write --streams order- --streams cart-
  firn user create billing --allow read:order- --allow read,append:invoice-
  firn user create intern --role read --deny all:payroll- --until 90d`,
	}
	o.AddRights(cmd.Flags())
	addForcePrefix(cmd.Flags(), &o.force)
	o.AddToken(cmd.Flags())
	cmd.Flags().BoolVar(&o.NoToken, "no-token", false, "do not generate a token; the user signs in with a client certificate or through an identity provider")
	return o.command(c, cmd, firn.None, func(change *firn.UserChange) error {
		if change.Role == 0 && change.Roles == nil && change.Allow == nil {
			return usage("--role is required; use read, write, admin or a named role, or add rules with --allow")
		}
		return nil
	})
}

func newUserUpdateCommand(c *console) *cobra.Command {
	var o userFlags
	cmd := &cobra.Command{
		Use: "update NAME [--role ROLE …] [--allow RULE …] [--deny RULE …] [--until TIME]", Short: "Change a user's roles, permissions or expiry", Args: cmdline.Args("NAME"),
		Long: `Change a user's roles, permissions or expiry. Each flag that you give replaces the
previous value of that setting. The other settings and the user's tokens are unchanged.

If the user's permissions change, its subscriptions and consumers end with an error, and
can then be restarted.`,
		Example: `  firn user update shop --role read
  firn user update shop --streams order- --streams invoice-
  firn user update intern --deny none --until never`,
	}
	o.AddRights(cmd.Flags())
	addForcePrefix(cmd.Flags(), &o.force)
	cmd.Flags().BoolVar(&o.AllStreams, "all-streams", false, "remove the --streams restriction, so that the role applies to all streams")
	return o.command(c, cmd, firn.Exists, func(change *firn.UserChange) error {
		if *change == (firn.UserChange{}) {
			return usage("no change was specified; use --role, --streams, --all-streams, --allow, --deny or --until")
		}
		return nil
	})
}

func newUserRotateCommand(c *console) *cobra.Command {
	var o userFlags
	cmd := &cobra.Command{
		Use: "rotate [NAME] [--overlap 24h]", Short: "Generate a new token for a user and print it", Args: cmdline.Args("[NAME]"),
		Long: `Generate a new token for a user and print it. Without NAME, the command rotates your own
token, which every user is allowed to do. Only an admin can issue a token that expires
later than the previous token.`,
	}
	cmd.Flags().DurationVar(&o.Overlap, "overlap", 0, "how long the previous tokens remain valid (default: they expire immediately)")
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
	d, err := (&changeFlags{id: o.id, force: o.force}).change(firn.UserDefinition)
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
		if expect == firn.None && change.Role == firn.RoleAdmin {
			if err := s.checkFirstUser(); err != nil {
				return err
			}
		}
		d.words = slices.Concat([]string{"user", cmd.CalledAs(), d.name}, o.Words(&change), d.words)
		return s.changeUser(&d, token, expect != firn.None && change.Token == nil)
	})
}

// checkFirstUser refuses the first user while a member is down, unless the leader is known to check that itself.
func (s *session) checkFirstUser() error {
	const leaderChecksFrom, downNoticedAfter = 8, 2 * time.Second // a cluster version; two rounds of the members' reports
	users, err := s.db.Definitions(s.ctx, firn.UserDefinition, firn.Point{})
	if len(users) > 0 || errors.Is(err, firn.ErrUnauthenticated) || errors.Is(err, firn.ErrForbidden) {
		return nil // the change reports a refusal in its own words
	} else if err != nil {
		return err
	}
	status, err := s.db.Status(s.ctx, "")
	leadsThisRelease := func(n wire.NodeStatus) bool { return n.ID == status.Leader && n.Version == server.Version() }
	leaderChecks := status.Version >= leaderChecksFrom || slices.ContainsFunc(status.Nodes, leadsThisRelease)
	if err != nil || leaderChecks || len(status.Nodes) <= 1 {
		return err
	}
	s.patience.Rest()
	_ = sleep.For(s.ctx, downNoticedAfter) // the next call reports an interruption
	s.patience.Moved()
	status, err = s.db.Status(s.ctx, "")
	if i := slices.IndexFunc(status.Nodes, func(n wire.NodeStatus) bool { return !n.Up }); i >= 0 {
		return firn.Errorf(firn.ErrUnavailable, "the first user was not created, because node %s is down, so it would miss it and serve local reads to anyone; start that node, or if it is lost, run firn cluster remove %[1]s", status.Nodes[i].ID)
	}
	return err
}

func (s *session) userOrSelf(words []string) (string, error) {
	if len(words) > 0 {
		return words[0], nil
	}
	who, err := s.db.WhoAmI(s.ctx)
	if err == nil && who.Name == "" {
		err = usage("NAME is required: this store has no users, so there is no current user")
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
		tellDependents = s.watchUsers()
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
		_, err = fmt.Fprintln(s.err, "Save the token: it is shown only once.")
	}
	return err
}

func newUserTokenCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use: "token", Short: "Generate a random token without assigning it to a user", Args: cmdline.Args(),
		Long: `Generate a token of 256 random bits and print it. The token is not stored or sent
anywhere. Use it with firn serve --admin-token-file, or pass its SHA-256 hash to
firn user create --token-sha256.`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return c.local(cmd, func(s *session) error {
				s.protectOutput()
				_, err := fmt.Fprintln(s.print.W, firn.NewToken())
				return err
			})
		},
	}
}
