package io.github.firndb.decide;

import static java.util.Objects.requireNonNull;

import io.github.firndb.Expect;
import io.github.firndb.Position;
import io.github.firndb.Query;
import io.github.firndb.Revision;
import io.github.firndb.Selection;
import io.github.firndb.append.Check;
import io.github.firndb.append.Unless;
import io.github.firndb.error.DeletedException;
import io.github.firndb.error.NotFoundException;
import io.github.firndb.internal.Heads;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import io.github.firndb.json.Json;
import io.github.firndb.read.Head;
import java.util.List;

/** Guards an append against events of some types, instead of against any new event. */
final class ConflictingTypes {
  private ConflictingTypes() {}

  /** Replaces the exact revision by conditions, unless the state has no event or events expire. */
  static <S> Loaded<S> load(Session session, Command command, Loader<S> loader)
      throws OvertakenException {
    String stream = requireNonNull(command.target.stream());
    // These come before the load, so that a change during it fails the append too.
    List<Check> nothingHidden =
        List.of(unchanged(session, "$$" + stream), unchanged(session, "$categories"));
    Head head = Heads.read(session, null);
    boolean mayMissEvents = mayMissEvents(session, stream);

    Loaded<S> loaded = loader.load(null);
    if (loaded.position() == 0 || mayMissEvents) {
      return loaded;
    }
    Position after = new Position(Math.max(head.position().value(), loaded.position()));
    Selection conflicting = command.target.matching(Query.of(command.conflictingTypes, List.of()));
    Unless condition = Unless.matches(conflicting).after(after, head.history());
    return loaded.withGuard(new Guard(new Check(stream, Expect.EXISTS), condition, nothingHidden));
  }

  /** A condition would miss an event that a retention policy hides at once. */
  private static boolean mayMissEvents(Session session, String stream) {
    try {
      return info(session, stream).find("expires").map(Json::asBoolean).orElse(false);
    } catch (NotFoundException | DeletedException absent) {
      return true;
    }
  }

  /** System streams record deletes, erasures and retention, which hide events from a condition. */
  private static Check unchanged(Session session, String systemStream) {
    try {
      return new Check(
          systemStream, new Revision(info(session, systemStream).get("revision").asLong()));
    } catch (NotFoundException absent) {
      return new Check(systemStream, Expect.NONE);
    }
  }

  private static Json info(Session session, String stream) {
    return session.call(Call.get("stream").param("stream", stream));
  }
}
