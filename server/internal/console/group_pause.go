package console

import (
	"net/http"

	"github.com/firndb/firn"
)

// pauseOrResume asks for no confirmation, because each undoes the other.
func pauseOrResume(v *visit) (answer, error) {
	route, err := groupRoute(v.param("group"))
	if err != nil {
		return nil, err
	}
	action := v.param("do")
	if action != "pause" && action != "resume" {
		return nil, firn.Errorf(firn.ErrInvalid, "the action %.20q is unknown; choose pause or resume", action)
	}
	_, err = call[struct{}](v, http.MethodPost, route+"/"+action, nil)
	return redirect(v.origin()), err
}
