package io.github.firndb.internal;

import io.github.firndb.Revision;
import io.github.firndb.codec.Codec;
import io.github.firndb.json.Json;
import io.github.firndb.stream.State;

/** Reads folded states from responses. */
public final class States {
  private States() {}

  /** Returns the state as an instance of a class, which can be {@link Json}. */
  public static <S> State<S> parse(Json answer, Class<S> type, Codec codec) {
    Json json = answer.find("state").orElse(Json.NULL);
    Revision revision = answer.find("revision").map(Json::asLong).map(Revision::new).orElse(null);
    S state =
        EventClasses.decodeState(json, type, codec, answer.get("stream").asString(), revision);
    return new State<>(
        state,
        revision,
        Params.parsePosition(answer, "as_of", "as_of_time"),
        answer.get("partial").asBoolean());
  }
}
