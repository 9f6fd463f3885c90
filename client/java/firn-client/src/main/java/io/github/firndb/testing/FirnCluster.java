package io.github.firndb.testing;

import io.github.firndb.Firn;
import io.github.firndb.FirnBuilder;
import io.github.firndb.json.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Three nodes on loopback, each in its own process, for tests that kill one. They are numbered from
 * 0, in the order of {@link #urls}. Threads can share a cluster.
 *
 * <p>Like {@link FirnServer}, it ignores the developer's settings. If the JVM is killed, the nodes
 * stop, and the next JVM that starts a cluster removes their data.
 */
public final class FirnCluster implements AutoCloseable {
  private static final String TOKEN_FLAG = "--admin-token-file";

  private final Path binary;
  private final List<String> flags;
  private final @Nullable String token;
  private final ClusterDirectory directory;
  private final Connection connection;
  private final Firn client;

  private final ReentrantLock lock = new ReentrantLock();
  private final List<ClusterNode> nodes = new ArrayList<>(); // guarded by lock; empty once closed

  private FirnCluster(Path binary, List<String> extraFlags) {
    if (flagValue(extraFlags, "--tls") != null) {
      throw new IllegalArgumentException("FirnCluster does not support --tls; omit the flag");
    }
    this.binary = binary;
    token = adminToken(extraFlags);
    flags = new ArrayList<>(extraFlags);
    directory = new ClusterDirectory();
    try {
      for (int i = 0; i < 3; i++) {
        nodes.add(new ClusterNode("n" + i));
      }
      flags.add("--bootstrap=" + joined(node -> node.id() + "=" + node.peer()));
      nodes.forEach(this::launch);
      waitUntilReady();
      UUID id = status(nodes.get(0)).orElseThrow().get("id").asUuid();
      connection =
          new Connection(
              binary,
              joined(ClusterNode::address),
              nodes.stream().map(ClusterNode::url).toList(),
              id);
      client = connection.clientBuilder(token).build();
    } catch (RuntimeException | Error e) {
      removeNodes();
      throw e;
    }
  }

  /**
   * Starts an empty cluster, and returns once it has a leader.
   *
   * @param extraFlags for each {@code firn serve}. With {@code --admin-token-file}, the clients and
   *     commands use that token.
   */
  public static FirnCluster start(String... extraFlags) {
    return start(FirnBinary.find(), extraFlags);
  }

  /** Like {@link #start(String...)}, but runs this program. */
  public static FirnCluster start(Path binary, String... extraFlags) {
    return new FirnCluster(binary.toAbsolutePath(), List.of(extraFlags));
  }

  /** Returns the URLs of the nodes, which stay the same after a restart. */
  public List<String> urls() {
    return connection.urls();
  }

  /** Returns the value for {@code --addr} of the {@code firn} command. */
  public String addr() {
    return connection.addr();
  }

  /** Returns a client that is closed with the cluster. */
  public Firn client() {
    return client;
  }

  /** Returns a builder for another client of this cluster, which the caller closes. */
  public FirnBuilder clientBuilder() {
    return connection.clientBuilder(token);
  }

  /**
   * Runs a {@code firn} command against this cluster, and returns its standard output.
   *
   * @throws IllegalStateException with the command's output, if it fails
   */
  public String run(String... arguments) {
    return connection.run(token, arguments);
  }

  /** Returns the number of the leader, and waits for an election if there is none. */
  public int leader() {
    lock.lock();
    try {
      List<ClusterNode> running = running();
      if (running.size() < 2) {
        throw new IllegalStateException(
            running.size() + " of 3 nodes cannot elect a leader; restart a node first");
      }
      var leader = new AtomicInteger(-1);
      running
          .get(0)
          .waitUntil(
              () -> {
                running.stream()
                    .filter(this::leads)
                    .findFirst()
                    .map(nodes::indexOf)
                    .ifPresent(leader::set);
                return leader.get() >= 0;
              });
      return leader.get();
    } finally {
      lock.unlock();
    }
  }

  /** Kills the leader's process without warning, and returns its number. */
  public int killLeader() {
    int leader = leader();
    kill(leader);
    return leader;
  }

  /** Kills a node's process without warning, if it is running. */
  public void kill(int node) {
    lock.lock();
    try {
      nodes.get(node).kill();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Starts a node again with its data, after killing it if it is running. If a majority is running
   * then, this waits for a leader.
   */
  public void restart(int node) {
    lock.lock();
    try {
      nodes.get(node).kill();
      launch(nodes.get(node));
      waitUntilReady();
    } finally {
      lock.unlock();
    }
  }

  /** Stops the client's workers and then the nodes, and removes the data. */
  @Override
  public void close() {
    try {
      client.close();
    } finally {
      removeNodes();
    }
  }

  private void removeNodes() {
    lock.lock();
    try (directory) {
      nodes.forEach(ClusterNode::close);
      nodes.clear();
    } finally {
      lock.unlock();
    }
  }

  private void launch(ClusterNode node) {
    node.start(binary, directory.resolve(node.id()), flags);
  }

  private void waitUntilReady() {
    List<ClusterNode> running = running();
    for (ClusterNode node : running) {
      node.waitUntil(() -> status(node).isPresent());
    }
    if (running.size() >= 2) {
      for (ClusterNode node : running) {
        node.waitUntil(() -> status(node).filter(this::isFormed).isPresent());
      }
    }
  }

  /** Comparing the addresses also rules out another cluster's node that has taken a port. */
  private boolean isFormed(Json status) {
    List<String> urls =
        status.get("nodes").asList().stream()
            .map(node -> "http://" + node.get("http").asString())
            .toList();
    // A new cluster goes from version 0 to that of its binary in one step.
    boolean hasAllFeatures = status.get("version").asInt() > 0;
    return !status.get("leader").asString().isEmpty()
        && hasAllFeatures
        && running().stream().allMatch(node -> urls.contains(node.url()));
  }

  private boolean leads(ClusterNode node) {
    return status(node)
        .filter(status -> status.get("leader").asString().equals(node.id()))
        .isPresent();
  }

  private Optional<Json> status(ClusterNode node) {
    return Connection.status(node.url(), token);
  }

  private List<ClusterNode> running() {
    return nodes.stream().filter(ClusterNode::isRunning).toList();
  }

  private String joined(Function<ClusterNode, String> part) {
    return nodes.stream().map(part).collect(Collectors.joining(","));
  }

  private static @Nullable String adminToken(List<String> flags) {
    String file = flagValue(flags, TOKEN_FLAG);
    try {
      return file == null ? null : Files.readString(Path.of(file)).strip();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file + "; check " + TOKEN_FLAG, e);
    }
  }

  private static @Nullable String flagValue(List<String> flags, String name) {
    for (int i = flags.size() - 1; i >= 0; i--) {
      if (flags.get(i).startsWith(name + "=")) {
        return flags.get(i).substring(name.length() + 1);
      }
      if (i > 0 && flags.get(i - 1).equals(name)) {
        return flags.get(i);
      }
    }
    return null;
  }
}
