// A library's loan desk. A book is lent once, a member has at most three, and a loan becomes
// overdue by itself.

import type { Decider, Firn, Point } from "@firndb/client";

export type Loan = { book: string; member: string; due: string };
export type LoanEvent = { type: "Lent"; data: Loan } | { type: "Returned" } | { type: "Overdue" };
export type Desk = Firn<LoanEvent>;

export class Refused extends Error {}

/** The loans that are open, by their stream. */
const openLoans: Decider<Map<string, Loan>, LoanEvent> = {
  initial: () => new Map(),
  evolve(loans, event) {
    if (event.type === "Lent") loans.set(event.stream, event.data);
    if (event.type === "Returned") loans.delete(event.stream);
    return loans;
  },
};

const tagsOf = (book: string, member: string) => [`book:${book}`, `member:${member}`];

/** Lends a book. The loan's id is the command id, so the request can be sent again. */
export function lend(firn: Desk, id: string, book: string, member: string, due: Date) {
  const stream = `loan-${id}`;
  const tags = tagsOf(book, member);
  const query = tags.map((tag) => ({ tags: [tag] })); // about this book, or this member

  return firn.decide(openLoans, { query, commandId: `${stream}/lend` }, (state) => {
    const loans = [...state.values()];
    if (loans.some((loan) => loan.book === book)) throw new Refused(`${book} is out`);
    if (loans.filter((loan) => loan.member === member).length >= 3) {
      throw new Refused(`${member} has three books`);
    }
    return [
      { stream, type: "Lent", data: { book, member, due: due.toISOString() }, tags },
      {
        schedule: `${stream}/due`,
        due,
        events: [{ stream, type: "Overdue", tags, unlessHas: ["Returned"] }],
      },
    ];
  });
}

export function giveBack(firn: Desk, id: string) {
  const stream = `loan-${id}`;

  return firn.decide(openLoans, { stream, commandId: `${stream}/return` }, (state) => {
    const loan = state.get(stream);
    if (!loan) throw new Refused(`there is no loan ${id}`);
    return [
      { type: "Returned", tags: tagsOf(loan.book, loan.member) },
      { cancel: `${stream}/due` },
    ];
  });
}

/** The rows of the page of overdue loans, now or as of a moment. */
export function overdue(firn: Desk, at?: Point) {
  const sql = "SELECT _key AS loan, book, member, due FROM loans WHERE overdue ORDER BY due";
  return firn.sql<{ loan: string; book: string; member: string; due: Date }>(sql, [], { at });
}
