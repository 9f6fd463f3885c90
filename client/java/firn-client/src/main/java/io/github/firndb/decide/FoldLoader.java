package io.github.firndb.decide;

import static java.util.Objects.requireNonNull;

import io.github.firndb.Expect;
import io.github.firndb.Revision;
import io.github.firndb.error.DeletedException;
import io.github.firndb.error.NotFoundException;
import io.github.firndb.internal.Params;
import io.github.firndb.internal.States;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import io.github.firndb.json.Json;
import io.github.firndb.stream.State;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Asks a node for the state of a declared fold. */
final class FoldLoader<S> implements Loader<S> {
  private final Session session;
  private final String stream;
  private final Fold<S> fold;

  FoldLoader(Session session, Command command, Fold<S> fold) {
    if (!command.loadsWholeStream()) {
      throw new IllegalArgumentException(
          "a Fold cannot be combined with a query or lastEventOnly; use a Decider");
    }
    this.session = session;
    this.stream = requireNonNull(command.target.stream());
    this.fold = fold;
  }

  @Override
  public @Nullable UnaryOperator<S> partialHandler() {
    return fold.partialHandler();
  }

  @Override
  public Loaded<S> load(@Nullable String at) {
    Call read = Call.get("state").param("stream", stream).param("fold", fold.name());
    Json answer;
    try {
      answer = session.call(read.param("at", at));
    } catch (NotFoundException | DeletedException absent) {
      // If it is the fold that does not exist, this fails too.
      S initial = parse(session.call(read.param("at", "start"))).state();
      return new Loaded<>(initial, Guard.of(stream, Expect.NONE), 0);
    }
    State<S> state = parse(answer);
    Revision revision = state.revision();
    if (revision == null || state.partial()) { // hidden events may follow the state's last one
      Call info =
          Call.get("stream").param("stream", stream).param("at", Params.point(state.position()));
      revision = new Revision(session.call(info).get("revision").asLong());
    }
    long position = answer.find("position").map(Json::asLong).orElse(0L);
    return new Loaded<>(state.state(), Guard.of(stream, revision), position, state.partial());
  }

  private State<S> parse(Json answer) {
    return States.parse(answer, fold.stateClass(), session.codec());
  }
}
