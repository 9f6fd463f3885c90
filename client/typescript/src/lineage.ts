// Chooses among the histories of one cluster.
//
// A restore begins a new history under the same cluster id, and the old nodes may still run.
// docs/internals/formats/history.md has the rules, and scenarios/vectors/histories.json the cases
// for all clients.

/** The history of each address. One that is down shows nothing. */
export type Sightings = ReadonlyMap<string, string>;

/** An id names its three nearest ancestors; see docs/internals/formats/history.md. */
function descends(history: string, ancestor: string): boolean {
  return names(history, ancestor) && !names(ancestor, history);
}

function names(history: string, ancestor: string): boolean {
  const digits = history.replaceAll("-", "");
  return [14, 20, 26].some((at) => digits.slice(at, at + 6) === ancestor.slice(0, 6));
}

export class Lineage {
  /** The history in use. */
  own: string | undefined;
  /** Why changes are refused. */
  conflict: string | undefined;
  #seen = new Set<string>();
  /** The sets of other histories that were reported since `own` was chosen. */
  readonly #warned = new Set<string>();

  /** Whether an address that shows this history may change the choice by itself. */
  isNews(history: string): boolean {
    if (history === this.own) return false;
    return !this.#seen.has(history) || !(this.conflict || this.#isReplaced(history));
  }

  /** Whether these answers allow a decision without those that are still missing. */
  isSettled(shown: Sightings): boolean {
    const present = [...shown.values()];
    const hasOwn = present.some((history) => history === this.own);
    return !this.conflict && hasOwn && !present.some((history) => this.isNews(history));
  }

  /** Chooses after a survey, and returns a warning if one is due. */
  decide(given: readonly string[], shown: Sightings): string | undefined {
    const present = [...new Set(shown.values())];
    const [first] = present;
    if (first === undefined) return undefined;
    const [before, seenBefore] = [this.own, this.#seen];
    const isUnanimous = present.length === 1 && given.every((address) => shown.has(address));
    // If all addresses show an ancestor, the restore was undone.
    const kept = [...seenBefore].filter((later) => !(isUnanimous && descends(later, first)));
    this.#seen = new Set([...kept, ...present]);
    const votes = [...shown.values()].filter((history) => !this.#isReplaced(history));
    if (votes.length > 0 && !votes.some((history) => history === before)) {
      this.own = mostFrequent(votes);
      this.#warned.clear();
    }

    const places = describe(shown);
    this.conflict = votes.some((history) => history !== this.own)
      ? `two histories of the cluster answer, and neither is known to descend from the other: ${places}. The client refuses changes, and reads from history ${this.own}. Stop the nodes of the history that must not continue`
      : undefined;
    const others = present.filter((history) => history !== this.own).sort();
    if (others.length === 0) {
      const returns = first !== before && seenBefore.has(first);
      return returns
        ? `history ${before} no longer answers, so the client switches to ${places}`
        : undefined;
    }
    if (this.#warned.has(others.join())) return undefined;
    this.#warned.add(others.join());
    if (this.conflict) return this.conflict;
    return votes.length === 0
      ? `only nodes from before a restore or recovery answer: ${places}. The client waits for history ${this.own}. Start its nodes, or restart the client to go back`
      : `two histories of the cluster answer: ${places}. The client uses history ${this.own}, because a restore or recovery has replaced the other. Stop the other's nodes, since they may still take appends`;
  }

  /** Says why a node of another history is not used. */
  refusal(history: string): string {
    const text = `it has history ${history}, and the client uses history ${this.own}`;
    return this.#isReplaced(history)
      ? `${text}; a restore or recovery has replaced the node's history. Start the restored nodes, or restart the client to go back`
      : text;
  }

  #isReplaced(history: string): boolean {
    return [...this.#seen].some((later) => descends(later, history));
  }
}

/** Returns the earliest of the most frequent ids. */
export function mostFrequent(ids: (string | undefined)[]): string | undefined {
  const count = (id: string | undefined) => (id ? ids.filter((each) => each === id).length : 0);
  return ids.reduce((best, id) => (count(id) > count(best) ? id : best), undefined);
}

function describe(shown: Sightings): string {
  const at = (history: string) => [...shown.keys()].filter((each) => shown.get(each) === history);
  const histories = [...new Set(shown.values())];
  return histories.map((history) => `history ${history} at ${at(history).join(", ")}`).join("; ");
}
