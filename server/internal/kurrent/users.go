package kurrent

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/grpc/codes"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb/userspb"
)

// users is the service Users, without the calls that carry a password.
type users struct{ *Door }

func (s users) Delete(ctx context.Context, m *userspb.UserReq) (*pb.Empty, error) {
	return s.define(ctx, m, nil)
}

func (s users) Disable(ctx context.Context, m *userspb.UserReq) (*pb.Empty, error) {
	return s.define(ctx, m, (&firn.UserChange{Suspended: new(true)}).Source())
}

func (s users) Enable(ctx context.Context, m *userspb.UserReq) (*pb.Empty, error) {
	return s.define(ctx, m, (&firn.UserChange{Suspended: new(false)}).Source())
}

func (s users) define(ctx context.Context, m *userspb.UserReq, source []byte) (*pb.Empty, error) {
	name := m.Options.GetLoginName()
	_, err := s.guard.Define(ctx, firn.NewID(), firn.UserDefinition, name, source, firn.Exists, firn.DefineOptions{})
	if errors.Is(err, firn.ErrNotFound) {
		err = userNotFound(name)
	}
	return &pb.Empty{}, err
}

// Details describes one user, or without a name all of them. Roles are shown as groups.
func (s users) Details(m *userspb.UserReq, call userspb.Users_DetailsServer) error {
	all, err := s.guard.Definitions(call.Context(), firn.UserDefinition, firn.Point{}, firn.Consistency{})
	if err != nil {
		return err
	}
	if name := m.Options.GetLoginName(); name != "" {
		if all = slices.DeleteFunc(all, func(d firn.Definition) bool { return d.Name != name }); len(all) == 0 {
			return userNotFound(name)
		}
	}
	for _, d := range all {
		u, err := firn.ParseUser(&d)
		if err != nil {
			return err
		}
		groups := u.Roles
		if u.Role == firn.RoleAdmin {
			groups = append(groups, "$admins")
		} else if u.Role != 0 {
			groups = append(groups, u.Role.String())
		}
		err = call.Send(&userspb.DetailsResp{UserDetails: &userspb.DetailsResp_UserDetails{
			LoginName: u.Name, FullName: u.Name, Groups: groups, Disabled: u.Suspended,
			LastUpdated: &userspb.DetailsResp_DateTime{TicksSinceEpoch: kurrentdb.Ticks(d.Time)},
		}})
		if err != nil {
			return err
		}
	}
	return nil
}

// showUser turns the first definition of a user into an event of $users. Test harnesses
// read that stream to learn that a server is ready.
func (p *presenter) showUser(e *firn.Event) (bool, error) {
	var defined struct {
		Name    string `json:"name"`
		Version uint64 `json:"version"`
	}
	if err := json.Unmarshal(e.Data, &defined); err != nil {
		return false, err
	}
	e.Stream, e.Revision = p.name, firn.Revision(p.positions.Shown(e.Position))
	e.Type, e.ContentType, e.Data = "$User", kurrentdb.Binary, []byte(defined.Name)
	return defined.Version == 1, nil
}

func userNotFound(name string) error {
	name = fmt.Sprintf("%.128s", name)
	return &exception{codes.NotFound, "user-not-found", fmt.Sprintf("there is no user %q", name), []string{"login-name", name}}
}
