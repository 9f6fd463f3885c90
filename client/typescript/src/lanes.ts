/** A delivery's place in its lane. */
export interface Place {
  readonly lane: string;
  isFirst: boolean;
  wake: (() => void) | undefined;
}

/**
 * Keeps a worker's deliveries of one stream in the order of their arrival. After a change of
 * leaders an event comes again, while its first delivery may still be buffered or running.
 */
export class Lanes {
  readonly #places = new Map<string, Place[]>(); // no list is empty

  enter(lane: string): Place {
    const earlier = this.#places.get(lane);
    const place = { lane, isFirst: earlier === undefined, wake: undefined };
    if (earlier) earlier.push(place);
    else this.#places.set(lane, [place]);
    return place;
  }

  /** Resolves when a place that is not the first has become it. */
  turnOf(place: Place): Promise<void> {
    return new Promise((resolve) => {
      place.wake = resolve;
    });
  }

  /** Call it once for each place. */
  leave(place: Place): void {
    const places = this.#places.get(place.lane) as Place[];
    if (places.length === 1) {
      this.#places.delete(place.lane);
      return;
    }
    places.splice(places.indexOf(place), 1);
    const first = places[0] as Place;
    first.isFirst = true;
    first.wake?.();
  }
}
