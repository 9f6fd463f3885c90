// Package aggregatetest tests the decisions of aggregates in the form given,
// when, then: given these past events, when this command is handled, then these
// events are appended, or this error is returned.
//
//	aggregatetest.Given(t, carts, draft("ItemAdded", `{"item":"pen"}`)).
//		When(AddItem("ink")).
//		Then(draft("ItemAdded", `{"item":"ink"}`))
//
// Only the aggregate's type and the decision are used; there is no store. For
// deadlines, a [Timeline] has one, and a clock that the test moves. For a declared fold,
// [GivenFold] starts one.
package aggregatetest
