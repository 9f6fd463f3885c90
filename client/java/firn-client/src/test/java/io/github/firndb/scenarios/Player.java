package io.github.firndb.scenarios;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.firndb.Firn;
import io.github.firndb.Payload;
import io.github.firndb.Revision;
import io.github.firndb.Selection;
import io.github.firndb.error.FirnException;
import io.github.firndb.json.Json;
import io.github.firndb.read.Subscription;
import io.github.firndb.read.Update;
import io.github.firndb.testing.FirnCluster;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Plays steps with one client. The players of a file share what its steps have saved. */
final class Player {
  /** Ends a test that hangs. */
  static final Duration PATIENCE = Duration.ofMinutes(2);

  private final FirnCluster cluster;
  private final Supplier<Firn> newClient;
  private final Map<String, Json> saved;
  private final Queue<Integer> killed;
  private final Firn firn;

  Player(FirnCluster cluster, Supplier<Firn> newClient, Map<String, Json> users, Firn firn) {
    this.cluster = cluster;
    this.newClient = newClient;
    this.saved = new ConcurrentHashMap<>(users);
    this.killed = new ConcurrentLinkedQueue<>();
    this.firn = firn;
  }

  private Player(Player parent, Firn firn) {
    this.cluster = parent.cluster;
    this.newClient = parent.newClient;
    this.saved = parent.saved;
    this.killed = parent.killed;
    this.firn = firn;
  }

  /** Returns the step's result, or its expected error. */
  Json play(Json step) {
    Arguments in = new Arguments(resolve(step));
    boolean mustFail = in.has("error");
    Optional<Json> expected = in.find(mustFail ? "error" : "want");
    final Optional<Json> name = in.find("as");
    Json result;
    try {
      result = Results.of(run(in));
      assertThat(mustFail).withFailMessage("expected an error, but got %s", result).isFalse();
    } catch (FirnException e) {
      if (!mustFail) {
        in.assertAllRead(); // an enclosing step may count this error as an outcome
        throw e;
      }
      result = Results.ofError(e);
    }
    in.assertAllRead();
    if (expected.isPresent()) {
      Results.assertMatches(result, expected.get(), in.text("do"));
    }
    if (name.isPresent()) {
      saved.put(name.get().asString(), result);
    }
    return result;
  }

  private Object run(Arguments in) {
    return switch (in.text("do")) {
      case "ids" -> StoreSteps.ids(firn, in);
      case "append" -> StoreSteps.append(firn, in);
      case "read" -> StoreSteps.read(firn, in);
      case "copy" -> StoreSteps.copy(firn, in);
      case "streams" -> StoreSteps.streams(firn, in);
      case "state" -> StoreSteps.state(firn, in);
      case "delete" -> firn.streams().delete(in.text("stream"));
      case "tombstone" -> firn.streams().tombstone(in.text("stream"));
      case "truncate" ->
          firn.streams().truncate(in.text("stream"), new Revision(in.number("before")));
      case "scavenge" -> cluster.run("scavenge", "--timeout=60s");
      case "erase" -> StoreSteps.erase(firn, in);
      case "erasures" -> StoreSteps.erasures(firn, in);
      case "schedule" -> firn.schedules().get(in.text("key"));
      case "sql" -> StoreSteps.sql(firn, in, this::savedAs);
      case "declare" -> StoreSteps.declare(firn, in);
      case "decide" -> new DecideStep(in, this::playWithOwnClient).run(firn);
      case "typed" -> TypedStep.run(firn, in);
      case "follow" -> ConsumerSteps.follow(firn, in);
      case "group" -> ConsumerSteps.group(firn, in);
      case "work" -> ConsumerSteps.work(firn, in);
      case "deliveries" -> ConsumerSteps.deliveries(firn, in);
      case "idle" -> ConsumerSteps.idle(firn, in);
      case "outstanding" -> ConsumerSteps.outstanding(firn, in);
      case "redeliver" -> ConsumerSteps.redeliver(firn, in);
      case "with_token" -> withToken(in.text("token"), in.get("steps").asList());
      case "repeat" -> copies(in).map(this::play).toList();
      case "burst" ->
          concurrently(
              copies(in).map(step -> step.toBuilder().put("do", "decide").build()), this::play);
      case "at_once" -> new AtOnceStep(in.flag("lose_response")).run(cluster, copies(in).toList());
      case "together" -> together(in.get("steps").asList());
      case "kill_leader" -> killLeader(in.selection(), in.number("count"));
      default -> throw in.unknown("do");
    };
  }

  /** Leaves arrays alone, since the steps in one may refer to results that do not exist yet. */
  private Json resolve(Json value) {
    if (value.isString() && value.asString().startsWith("$")) {
      String[] reference = value.asString().substring(1).split("\\.", 2);
      return savedAs(reference[0]).get(reference[1]);
    }
    if (!value.isObject()) {
      return value;
    }
    Json.Builder resolved = Json.object();
    value.asMap().forEach((name, field) -> resolved.put(name, resolve(field)));
    return resolved.build();
  }

  private Json savedAs(String name) {
    return requireNonNull(saved.get(name), "no result is saved as " + name);
  }

  private Json playWithOwnClient(Json step) {
    try (Firn own = newClient.get()) {
      return new Player(this, own).play(step);
    }
  }

  private Object withToken(String token, List<Json> steps) {
    try (Firn user = firn.withToken(token)) {
      return steps.stream().map(new Player(this, user)::play).toList();
    }
  }

  private Object together(List<Json> steps) {
    try {
      return concurrently(steps.stream(), this::playWithOwnClient);
    } finally {
      while (!killed.isEmpty()) {
        cluster.restart(killed.remove());
      }
    }
  }

  private Object killLeader(Selection selection, int count) {
    int leader = cluster.leader();
    try (Subscription<Payload> updates = firn.follow(selection).open()) {
      Iterator<Update<Payload>> iterator = updates.iterator();
      int seen = 0;
      while (seen < count) {
        if (iterator.next() instanceof Update.Received) {
          seen++;
        }
      }
      cluster.kill(leader);
    }
    killed.add(leader);
    return Json.NULL;
  }

  private static Stream<Json> copies(Arguments in) {
    String step = in.get("step").toString();
    return IntStream.range(0, in.number("times"))
        .mapToObj(i -> Json.parse(step.replace("{i}", Integer.toString(i))));
  }

  private static Object concurrently(Stream<Json> steps, UnaryOperator<Json> play) {
    Map<String, Integer> counts =
        new ConcurrentHashMap<>(Map.of("ok", 0, "refused", 0, "reused", 0, "decisions", 0));
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      var runs =
          steps
              .map(
                  step ->
                      CompletableFuture.runAsync(
                          () -> count(() -> play.apply(step), counts), threads))
              .toList();
      runs.forEach(run -> assertThat(run).succeedsWithin(PATIENCE));
    } finally {
      threads.shutdownNow();
    }
    return counts;
  }

  private static void count(Supplier<Json> step, Map<String, Integer> counts) {
    try {
      Json result = step.get();
      counts.merge("ok", 1, Integer::sum);
      if (result.has("decisions")) {
        counts.merge("decisions", result.get("decisions").asInt(), Integer::sum);
      }
    } catch (FirnException e) {
      switch (e.kind()) {
        case "refused" -> counts.merge("refused", 1, Integer::sum);
        case "id-reused" -> counts.merge("reused", 1, Integer::sum);
        default -> throw e;
      }
    }
  }
}
