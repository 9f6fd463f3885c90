package console

import (
	"maps"
	"net/http"
	"net/url"
	"path"
)

// keptForm is a form that was not carried out, and that the viewer can send again.
type keptForm struct {
	Address string
	Fields  url.Values

	Does   string // completes "This form …"
	Target string // the name that follows Does; "": there is none
}

// keepForm returns nil if the visit has sent no form.
func keepForm(v *visit) *keptForm {
	if v.r.Method != http.MethodPost {
		return nil
	}
	f := &keptForm{Address: consolePage(v.address()), Fields: maps.Clone(v.r.PostForm)}
	f.Fields.Del(actorField)
	f.Does, f.Target = formPurpose(path.Base(v.r.URL.Path), v.r.Form)
	return f
}

func formPurpose(page string, form url.Values) (does, target string) {
	switch action := form.Get("do"); {
	case page == "append" && form.Has("plan"):
		return "appends an event to", form.Get("stream")
	case page == "append":
		return "prepares an event for", form.Get("stream")
	case page == "erase" && form.Get("kind") == "stream":
		return "erases the stream", form.Get("name")
	case page == "erase":
		return "erases the personal data of", form.Get("name")
	case page == "editor" && action == "confirm":
		return "saves the definition", form.Get("name")
	case page == "editor":
		return "tries a definition without saving it", ""
	case page == "check":
		return "tries an upcaster without saving it", ""
	case page == "parked" && action == "replay":
		return "replays parked events of the group", form.Get("group")
	case page == "parked" && action == "drop":
		return "drops parked events of the group", form.Get("group")
	case page == "redeliver":
		return "redelivers events to the group", form.Get("group")
	case page == "rewind":
		return "rewinds the group", form.Get("group")
	case page == "group" && action == "pause":
		return "pauses the group", form.Get("group")
	case page == "group" && action == "resume", page == "continue":
		return "resumes the group", form.Get("group")
	case page == "schedule" && action == "move":
		return "moves the schedule", form.Get("key")
	case page == "schedule" && action == "retry":
		return "retries the schedule", form.Get("key")
	case page == "schedule" && action == "edit":
		return "edits the schedule", form.Get("key")
	case page == "schedule" && action == "cancel":
		return "cancels the schedule", form.Get("key")
	}
	return "goes to the page", page
}
