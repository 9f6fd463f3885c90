package io.github.firndb.testing;

import static java.util.Objects.requireNonNull;

import io.github.firndb.Firn;
import io.github.firndb.FirnBuilder;
import io.github.firndb.codec.Codec;
import io.github.firndb.group.Groups;
import io.github.firndb.group.Idle;
import io.github.firndb.internal.Params;
import io.github.firndb.internal.http.Call;
import io.github.firndb.json.Json;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A temporary store on loopback, with a client. It stops and removes its data when it is closed,
 * and when the JVM ends or is killed.
 *
 * <p>It ignores proxies, saved contexts, and all {@code FIRN_} variables except {@code FIRN_BIN}.
 */
public final class FirnServer implements AutoCloseable {
  private final FirnProcess process;
  private final Connection connection;
  private final Firn anonymous;
  private volatile Firn client;
  private volatile @Nullable String token;

  private FirnServer(FirnProcess process, Connection connection, Firn client) {
    this.process = process;
    this.connection = connection;
    this.anonymous = client;
    this.client = client;
  }

  /** Returns the default options: one node, no definitions, and the machine's clock. */
  public static Options options() {
    return new Options(null, null, null, List.of());
  }

  /** Starts an empty store on one node. */
  public static FirnServer start() {
    return start(options());
  }

  /**
   * Starts a store, and returns once it is ready.
   *
   * @throws IllegalStateException with the program's output, if it fails to start or rejects the
   *     definitions
   */
  public static FirnServer start(Options options) {
    var arguments = new ArrayList<>(List.of("up", "--temp"));
    for (String preset : List.of("--nodes=1", "--port=0")) {
      String prefix = preset.substring(0, preset.indexOf('=') + 1);
      if (options.flags.stream().noneMatch(flag -> (flag + "=").startsWith(prefix))) {
        arguments.add(preset);
      }
    }
    arguments.addAll(options.flags);
    arguments.addAll(List.of("--stop-on-stdin-close", "--output=json"));
    Path binary = options.binary == null ? FirnBinary.find() : options.binary;
    var process = new FirnProcess(binary, arguments, Map.of());
    try {
      process.waitUntil(() -> process.log().lines().anyMatch(line -> line.matches("ready[;,].*")));
      Connection connection = connect(binary, process);
      if (options.definitions != null) {
        connection.run(
            null, "apply", "--yes", "--timeout=60s", "--", options.definitions.toString());
      }
      FirnBuilder builder = connection.clientBuilder(null);
      if (options.codec != null) {
        builder = builder.codec(options.codec);
      }
      return new FirnServer(process, connection, builder.build());
    } catch (RuntimeException | Error e) {
      process.close();
      throw e;
    }
  }

  /** Only the process knows its addresses, because flags can change them. */
  private static Connection connect(Path binary, FirnProcess process) {
    List<Json> nodes =
        process
            .output()
            .lines()
            .filter(line -> line.startsWith("{"))
            .map(Json::parse)
            .filter(line -> line.has("http"))
            .toList();
    List<String> urls =
        nodes.stream().map(node -> "http://" + node.get("http").asString()).toList();
    String addr =
        nodes.stream().map(node -> node.get("address").asString()).collect(Collectors.joining(","));
    Json status =
        urls.stream()
            .findFirst()
            .flatMap(url -> Connection.status(url, null))
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "firn up does not answer at " + urls + ":\n" + process.log()));
    return new Connection(binary, addr, urls, status.get("id").asUuid());
  }

  /** Returns the URL of the first node. */
  public String url() {
    return urls().get(0);
  }

  /** Returns the URLs of all nodes. */
  public List<String> urls() {
    return connection.urls();
  }

  /** Returns the value for {@code --addr} of the {@code firn} command. */
  public String addr() {
    return connection.addr();
  }

  /** Returns a client that is closed with the server. */
  public Firn client() {
    return client;
  }

  /** Returns a builder for another client of this server, which the caller closes. */
  public FirnBuilder clientBuilder() {
    return connection.clientBuilder(token);
  }

  /** Makes later calls of this object's methods act as a user, once a test has created users. */
  public void signIn(String token) {
    this.client = anonymous.withToken(token);
    this.token = token;
  }

  /**
   * Runs a {@code firn} command against this server, and returns its standard output.
   *
   * @throws IllegalStateException with the command's output, if it fails
   */
  public String run(String... arguments) {
    return connection.run(token, arguments);
  }

  /** Returns the time of the {@linkplain Options#testClock test clock}. */
  public Instant now() {
    return connection.call(token, Call.get("clock")).get("now").asInstant();
  }

  /**
   * Moves the test clock, fires each schedule on the way at its due time, and returns the new time.
   * The clock also stops at the retries of the groups, and moves only while they are idle.
   */
  public Instant advance(Duration by, String... groups) {
    return moveClock(by, false, groups);
  }

  /** Like {@link #advance}, but in one step, as after an outage. What is due fires afterwards. */
  public Instant jump(Duration by, String... groups) {
    return moveClock(by, true, groups);
  }

  private Instant moveClock(Duration by, boolean jump, String... groups) {
    Json body =
        Json.object()
            .put("by", Params.duration(by))
            .put("groups", List.of(groups))
            .put("jump", jump)
            .build();
    Call call = Call.post("clock/advance").body(body).key(UUID.randomUUID().toString());
    return connection.call(token, call.changes().longRunning()).get("now").asInstant();
  }

  /** Waits up to 20 seconds until the groups are idle. See {@link Groups#waitUntilIdle}. */
  public Idle waitUntilIdle(String... groups) {
    return client.groups().waitUntilIdle(Duration.ofSeconds(20), groups);
  }

  /** Stops the client's workers and then the server, and removes the data. */
  @Override
  public void close() {
    try (process) {
      anonymous.close();
    }
  }

  /** How a server starts. Each method returns a copy. */
  public static final class Options {
    private final @Nullable Path binary;
    private final @Nullable Path definitions;
    private final @Nullable Codec codec;
    private final List<String> flags;

    private Options(
        @Nullable Path binary,
        @Nullable Path definitions,
        @Nullable Codec codec,
        List<String> flags) {
      this.binary = binary;
      this.definitions = definitions;
      this.codec = codec;
      this.flags = flags;
    }

    /** Runs this program instead of the one that {@link FirnBinary} finds. */
    public Options binary(Path binary) {
      return new Options(binary.toAbsolutePath(), definitions, codec, flags);
    }

    /** Applies the definitions in a directory, as {@code firn apply} does. */
    public Options definitions(Path directory) {
      return new Options(binary, directory.toAbsolutePath(), codec, flags);
    }

    /** Sets the codec of the server's client. */
    public Options codec(Codec codec) {
      return new Options(binary, definitions, requireNonNull(codec, "codec"), flags);
    }

    /** Lets the test read and move the server's clock. */
    public Options testClock() {
      return flags("--test-clock");
    }

    /** Sets the number of nodes, which share one process. */
    public Options nodes(int count) {
      return flags("--nodes=" + count);
    }

    /** Adds flags for {@code firn up}. */
    public Options flags(String... more) {
      var all = new ArrayList<>(flags);
      all.addAll(List.of(more));
      return new Options(binary, definitions, codec, List.copyOf(all));
    }
  }
}
