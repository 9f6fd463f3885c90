package console

import (
	"html"
	"net/http"
	"regexp"
)

// Tabs share their cookies, so somebody else can sign in while a form is open. Each form therefore
// names the actor to whom it was shown, and is carried out only for that one.
const actorField = "shown-to"

// Only templates can write this: a '<' in data is escaped.
var postFormTag = regexp.MustCompile(`<form [^>]*method="post"[^>]*>`)

// nameActorInForms works on the finished page, so that no template can leave the field out.
func nameActorInForms(page []byte, actor string) []byte {
	if actor == "" {
		return page
	}
	field := `<input type="hidden" name="` + actorField + `" value="` + html.EscapeString(actor) + `">`
	return postFormTag.ReplaceAllFunc(page, func(tag []byte) []byte { return []byte(string(tag) + field) })
}

// forSameActor asks again if a form was shown to another actor than the viewer.
func forSameActor(handle handler) handler {
	return func(v *visit) (answer, error) {
		shownTo := v.r.PostForm.Get(actorField)
		if shownTo == "" || shownTo == v.viewer.Name {
			return handle(v)
		}
		return page{template: "other-actor", status: http.StatusConflict, Title: "Somebody else is signed in", Section: "sign-in", data: struct {
			ShownTo, Actor string
			Form           *keptForm
		}{shownTo, v.viewer.Name, keepForm(v)}}, nil
	}
}
