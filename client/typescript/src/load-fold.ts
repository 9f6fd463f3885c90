import { isKind } from "./errors.js";
import type { Loaded } from "./load.js";
import { type State, state, streamInfo } from "./read.js";
import type { Extra, Shape } from "./shape.js";
import type { Transport } from "./transport.js";
import type { AsOf } from "./types.js";

/** Takes the place of a decider: the node computes the state, from its latest snapshot. */
export interface DeclaredFold<S, F extends string = string> {
  /** The name of a fold for the stream's category. */
  fold: F;
  /** Without it, the state is as `parseJson` reads it. */
  shape?: Shape<S>;
  /** As for `state`. */
  extra?: Extra;
  /** As for a decider. */
  onPartial?(state: S): S;
}

export async function loadFold<S>(
  transport: Transport,
  { fold, shape, extra }: DeclaredFold<S>,
  stream: string,
  call: AsOf,
): Promise<Loaded<S>> {
  const options = { ...call, fold, shape, extra };
  let current: State<S>;
  try {
    current = await state(transport, stream, options);
  } catch (error) {
    if (!isKind(error, "not-found", "deleted")) throw error;
    // If it is the fold that does not exist, this fails too.
    const initial = await state(transport, stream, { ...options, at: "start" });
    return { state: initial.state, position: 0, partial: false, expect: "none" };
  }
  const { position, revision, partial, asOf } = current;
  const loaded = { state: current.state, position: position ?? 0, time: current.time, partial };
  // Only a stream's first events can be hidden, so a visible event that ends the state is the last.
  if (position !== undefined && revision !== undefined) return { ...loaded, expect: revision };

  const info = await streamInfo(transport, stream, { ...call, at: { position: asOf } });
  return { ...loaded, partial: partial || info.revision !== revision, expect: info.revision };
}
