package io.github.firndb.testing;

import static java.util.Objects.requireNonNull;

import io.github.firndb.CommandId;
import io.github.firndb.Event;
import io.github.firndb.Payload;
import io.github.firndb.append.NewEvent;
import io.github.firndb.codec.Codec;
import io.github.firndb.decide.Command;
import io.github.firndb.decide.Decider;
import io.github.firndb.decide.Decision;
import io.github.firndb.decide.Fold;
import io.github.firndb.internal.EventClasses;
import io.github.firndb.internal.Events;
import io.github.firndb.internal.PartEncoder;
import io.github.firndb.json.Json;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Tests a decision against past events, with any test framework.
 *
 * <pre>{@code
 * Given.events(BALANCE, NewEvent.of("account-1", new Deposited(TEN)))
 *     .when(balance -> withdraw(balance, ONE))
 *     .then(NewEvent.of("account-1", new Withdrawn(ONE)));
 * }</pre>
 */
public final class Given<S> {
  private static final Codec DEFAULT_CODEC = Codec.detect();

  private final Function<Codec, S> load;
  private final Codec codec;

  private Given(Function<Codec, S> load, Codec codec) {
    this.load = load;
    this.codec = codec;
  }

  /**
   * Folds all of the events without a server. Their data passes through the codec, as it would
   * through the store.
   */
  public static <S> Given<S> events(Decider<S, ?> decider, NewEvent... past) {
    List<NewEvent> events = List.of(past);
    return new Given<>(codec -> fold(decider, events, codec), DEFAULT_CODEC);
  }

  /**
   * Takes a stream's state from a declared fold. Each call of {@link #when} or {@link #state}
   * starts a temporary server, and appends the events with the definitions in force.
   *
   * @param definitions a directory for {@code firn apply}
   */
  public static <S> Given<S> events(
      Fold<S> fold, Path definitions, String stream, NewEvent... past) {
    List<NewEvent> events = List.of(past);
    List<String> streams = events.stream().map(NewEvent::stream).distinct().toList();
    if (!streams.isEmpty() && !streams.contains(stream)) {
      throw new IllegalArgumentException(
          "no given event is in the stream \"" + stream + "\"; name one of " + streams);
    }
    FirnServer.Options options = FirnServer.options().definitions(definitions);
    return new Given<>(
        codec -> foldInStore(fold, options.codec(codec), stream, events), DEFAULT_CODEC);
  }

  /** Returns a copy that uses the application's codec. */
  public Given<S> codec(Codec codec) {
    return new Given<>(load, requireNonNull(codec, "codec"));
  }

  /** Computes a new instance of the state. */
  public S state() {
    return load.apply(codec);
  }

  /** Runs the decision on its own instance of the state, and keeps what it returns or throws. */
  public Outcome when(Decision<S> decision) {
    S state = state();
    try {
      return new Outcome(List.copyOf(decision.decide(state)), null, codec);
    } catch (Exception rejection) { // Kotlin and Lombok can throw checked exceptions here
      return new Outcome(List.of(), rejection, codec);
    }
  }

  private static <S, E> S fold(Decider<S, E> decider, List<NewEvent> events, Codec codec) {
    EventClasses<E> classes = EventClasses.of(decider.eventClass(), codec);
    Map<String, Long> counts = new HashMap<>();
    long position = 0;
    S state = decider.initialState();
    for (Json sent : PartEncoder.encode(events, CommandId.random(), codec).get("events").asList()) {
      long revision = counts.merge(sent.get("stream").asString(), 1L, Long::sum) - 1;
      state = decider.evolve(state, classes.decode(asStored(sent, ++position, revision)));
    }
    return state;
  }

  private static Event<Payload> asStored(Json sent, long position, long revision) {
    Json.Builder stored =
        sent.toBuilder()
            .put("position", position)
            .put("revision", revision)
            .put("time", Instant.now())
            .put("schema", sent.find("schema").orElse(Json.of(0)));
    for (String field : List.of("data", "metadata")) {
      if (!sent.has(field + "_base64")) {
        byte[] bytes = sent.has(field) ? sent.get(field).toBytes() : new byte[0];
        stored.put(field + "_base64", Base64.getEncoder().encodeToString(bytes));
      }
    }
    return Events.parse(stored.build());
  }

  private static <S> S foldInStore(
      Fold<S> fold, FirnServer.Options options, String stream, List<NewEvent> events) {
    try (FirnServer server = FirnServer.start(options)) {
      if (!events.isEmpty()) {
        server.client().append(events);
      }
      List<S> seen = new ArrayList<>();
      server
          .client()
          .decide(
              Command.on(stream),
              fold,
              state -> {
                seen.add(state);
                return List.of();
              });
      return seen.get(0);
    }
  }
}
