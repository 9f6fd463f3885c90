package io.github.firndb.internal;

import io.github.firndb.Point;
import io.github.firndb.Position;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import io.github.firndb.json.Json;
import io.github.firndb.read.Head;
import org.jspecify.annotations.Nullable;

/** Reads the store's last position. */
public final class Heads {
  private Heads() {}

  /** Returns the head now, or at a point. */
  public static Head read(Session session, @Nullable Point at) {
    Json answer = session.call(Call.get("head").param("at", at == null ? null : Params.point(at)));
    return new Head(new Position(answer.get("position").asLong()), answer.get("history").asUuid());
  }
}
