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
    Call call = Call.get("head").reliesOn(at);
    return fetch(session, call.param("at", at == null ? null : Params.point(at)));
  }

  /** Returns the head of the node that answers, once it has the position, if one is given. */
  public static Head readLocal(Session session, @Nullable Position waitFor) {
    Call call = Call.get("head").reliesOn(waitFor);
    return fetch(
        session,
        waitFor == null ? call.param("local", true) : call.param("wait-for", waitFor.value()));
  }

  private static Head fetch(Session session, Call call) {
    Json answer = session.call(call);
    Position position = Params.parsePosition(answer, "position", "checkpoint_time");
    return new Head(position, answer.get("history").asUuid());
  }
}
