package io.github.firndb;

import static java.util.Objects.requireNonNull;

import io.github.firndb.append.Appended;
import io.github.firndb.append.Part;
import io.github.firndb.cluster.ClusterInfo;
import io.github.firndb.decide.Command;
import io.github.firndb.decide.Decision;
import io.github.firndb.decide.Decisions;
import io.github.firndb.decide.StateSource;
import io.github.firndb.definition.Definitions;
import io.github.firndb.erasure.Erasures;
import io.github.firndb.group.Groups;
import io.github.firndb.internal.Appender;
import io.github.firndb.internal.Heads;
import io.github.firndb.internal.http.Session;
import io.github.firndb.read.Follow;
import io.github.firndb.read.Head;
import io.github.firndb.read.Read;
import io.github.firndb.schedule.Schedules;
import io.github.firndb.sql.Sql;
import io.github.firndb.stream.Streams;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client of a Firn cluster. Create one, share it between threads, and close it at the end.
 *
 * <p>Calls block. They fail over to other nodes, and their retries never store an event twice. A
 * call that fails throws a {@link io.github.firndb.error.FirnException}.
 */
public final class Firn implements AutoCloseable {
  private final Session session;

  Firn(Session session) {
    this.session = session;
  }

  /** Returns a builder, to set a token, TLS, a timeout or a codec. */
  public static FirnBuilder builder() {
    return new FirnBuilder();
  }

  /** Returns a client for {@code FIRN_URL}, or else for the nodes of {@code firn up}. */
  public static Firn create() {
    return builder().build();
  }

  /** Returns a client for the nodes at these URLs. It connects on its first call. */
  public static Firn create(String... addresses) {
    return builder().addresses(addresses).build();
  }

  /** Returns a client that acts as another user, and shares the connections of this one. */
  public Firn withToken(String token) {
    return new Firn(session.withToken(token));
  }

  /** Like {@link #withToken(String)}, but asks for a new token whenever a node rejects one. */
  public Firn withToken(Supplier<String> tokens) {
    return new Firn(session.withToken(tokens));
  }

  /** Stores all parts or none. */
  public Appended append(Part... parts) {
    return append(List.of(parts));
  }

  /** Stores all parts or none. */
  public Appended append(List<? extends Part> parts) {
    return Appender.append(session.forOperation(), null, parts);
  }

  /** Stores all parts or none. A second call with the same id and parts stores nothing. */
  public Appended append(CommandId id, Part... parts) {
    return append(id, List.of(parts));
  }

  /** Stores all parts or none. A second call with the same id and parts stores nothing. */
  public Appended append(CommandId id, List<? extends Part> parts) {
    return Appender.append(session.forOperation(), Objects.requireNonNull(id, "id"), parts);
  }

  /**
   * Loads a state, and appends what the decision returns unless the state has changed meanwhile.
   * After a conflict it loads and decides again, so a decision must have no side effects.
   */
  public <S> Appended decide(Command command, StateSource<S> state, Decision<S> decision) {
    return Decisions.decide(session.forOperation(), command, state, decision);
  }

  /** Prepares a read of one stream. Iterating over it fetches the events. */
  public Read<Payload> read(String stream) {
    return read(Selection.stream(stream));
  }

  /** Prepares a read of the selected events, all as of one position. */
  public Read<Payload> read(Selection selection) {
    return Read.of(session, selection);
  }

  /** Prepares a subscription to the stored events, and then to new ones. */
  public Follow<Payload> follow(Selection selection) {
    return Follow.of(session, selection);
  }

  /** Returns the store's last position. */
  public Head head() {
    return Heads.read(session.forOperation(), null);
  }

  /** Returns the store's last position at a point in time. */
  public Head head(Point at) {
    return Heads.read(session.forOperation(), at);
  }

  /** Returns the last position of the node that answers, which can lag but needs no quorum. */
  public Head localHead() {
    return Heads.readLocal(session.forOperation(), null);
  }

  /** Returns the last position of the node that answers, once it has the given one. */
  public Head localHead(Position waitFor) {
    return Heads.readLocal(session.forOperation(), requireNonNull(waitFor, "waitFor"));
  }

  /** Prepares a SQL query, with one argument for each {@code ?}. */
  public Sql sql(String text, @Nullable Object... arguments) {
    return Sql.of(session, text, arguments);
  }

  /** Returns the operations on whole streams, such as states, listing and deletion. */
  public Streams streams() {
    return new Streams(session);
  }

  /** Returns the operations that look up schedules. To change one, use an append. */
  public Schedules schedules() {
    return new Schedules(session);
  }

  /** Returns the operations on consumer groups, including their workers. */
  public Groups groups() {
    return new Groups(session);
  }

  /** Returns the operations that declare views, folds, upcasters and schemas. */
  public Definitions definitions() {
    return new Definitions(session);
  }

  /** Returns the operations that erase personal data. */
  public Erasures erasures() {
    return new Erasures(session);
  }

  /** Returns the cluster's nodes and leader, as one node sees them. */
  public ClusterInfo cluster() {
    return ClusterInfo.read(session.forOperation());
  }

  /** Stops this client's workers and subscriptions, and releases its connections. */
  @Override
  public void close() {
    session.close();
  }
}
