package io.github.firndb.internal.http;

import static java.util.Objects.requireNonNull;

import io.github.firndb.Warning;
import io.github.firndb.error.FirnException;
import io.github.firndb.error.Retry;
import io.github.firndb.error.UnauthenticatedException;
import io.github.firndb.error.UnavailableException;
import io.github.firndb.json.Json;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Asks addresses for their cluster and its members, on behalf of one attempt of a call. */
final class Discovery implements ClusterIdentity.Probe {
  private static final Call CLUSTER = Call.get("cluster");
  private static final String OLDEST_RELEASE = "0.6";
  private static final int CLUSTER_VERSION_MIN = 7;

  private final Session session;
  private final Nodes nodes;
  private final ClusterIdentity identity;
  private final Surveys surveys;
  private final @Nullable Token token;
  private final long limitNanos;

  Discovery(Session session, @Nullable Token token, long limitNanos) {
    this.session = session;
    this.nodes = session.transport.nodes;
    this.identity = session.transport.identity;
    this.surveys = session.transport.surveys;
    this.token = token;
    this.limitNanos = limitNanos;
  }

  /** Makes sure that the address has the client's cluster and history, and returns them. */
  @Nullable Store check(String url) {
    Store own = surveys.store();
    if (!nodes.claimCheck(url, own)) {
      return own;
    }
    boolean isGiven = nodes.isGiven(url);
    Json cluster = isGiven ? askGiven(url) : askDiscovered(url);
    if (cluster == null) {
      return own; // the request itself will tell, and the next one asks again
    }
    String shown = ClusterIdentity.known(text(cluster, "id"));
    if (shown != null) {
      identity.admit(url, shown);
    } else if (cluster.has("id")) {
      if (identity.id() != null) {
        throw new UnavailableException("the node has not joined a cluster yet");
      }
      checkVersion(cluster);
      return null;
    }
    String history = ClusterIdentity.known(text(cluster, "history"));
    if (isGiven && shown != null && history != null) {
      surveys.admit(history);
    }
    Store store = shown != null ? new Store(shown, history) : own;
    if (!isGiven && (shown == null || !Objects.equals(store, surveys.store()))) {
      throw new UnavailableException(
          "the node's history id differs from that of the node that listed it");
    }
    cluster
        .find("nodes")
        .filter(Json::isArray)
        .map(Json::asList)
        .ifPresent(
            members ->
                nodes.discover(
                    members.stream()
                        .map(member -> text(member, "http"))
                        .filter(address -> !address.isEmpty())
                        .toList()));
    checkVersion(cluster);
    nodes.markChecked(url, store);
    return store;
  }

  @Override
  public ClusterIdentity.Shown ask(String url, boolean withToken, @Nullable Store store) {
    Response response;
    try {
      response =
          new Exchange(session, url, CLUSTER, withToken ? token : null, limitNanos, store)
              .response();
    } catch (FirnException unreachable) {
      return new ClusterIdentity.Shown(0, null, null);
    }
    Json about = response.isSuccess() || response.status() == 401 ? response.json() : null;
    String id = response.clusterId();
    if (id == null && about != null) {
      id = text(about, "id");
    }
    String history = about == null ? null : ClusterIdentity.known(text(about, "history"));
    return new ClusterIdentity.Shown(response.status(), ClusterIdentity.known(id), history);
  }

  /** An old member could become the leader at any time. Only the cluster version rules that out. */
  private static void checkVersion(Json cluster) {
    long version = cluster.find("version").map(Json::asLong).orElse((long) CLUSTER_VERSION_MIN);
    if (version >= CLUSTER_VERSION_MIN) {
      return;
    }
    String message =
        "the cluster version is "
            + version
            + ", but this client needs "
            + CLUSTER_VERSION_MIN
            + " or higher; upgrade every node to Firn "
            + OLDEST_RELEASE
            + " or later, and start those that are down";
    // A new cluster has version 0 for a moment.
    throw version > 0 ? new Failures.OldNodeException(message) : new UnavailableException(message);
  }

  private @Nullable Json askGiven(String url) {
    try {
      return read(url, token);
    } catch (FirnException e) {
      if (e.retry() == Retry.SAFE || e.getCause() instanceof IOException) {
        throw e;
      }
      if (e.retry() != Retry.NO || e instanceof UnauthenticatedException) {
        return null;
      }
      warnOfUncheckedVersion(url);
      return Json.object().build(); // a proxy hides this route
    }
  }

  private void warnOfUncheckedVersion(String url) {
    if (session.transport.warnedOfUncheckedVersion.compareAndSet(false, true)) {
      String message =
          "cannot read the cluster version at "
              + url
              + "/v1/cluster, so the client cannot refuse nodes before Firn "
              + OLDEST_RELEASE
              + "; let your proxy pass that route on";
      session.warn(new Warning("version_unchecked", message));
    }
  }

  /** Whatever answers at a discovered address, the other nodes may still work. */
  private Json askDiscovered(String url) {
    try {
      return readWithTokenIfNeeded(url);
    } catch (FirnException e) {
      throw Failures.causedBy(e, new UnavailableException(e.getMessage()));
    }
  }

  private Json readWithTokenIfNeeded(String url) {
    try {
      return read(url, null);
    } catch (UnauthenticatedException e) {
      if (token == null) {
        throw e;
      }
    }
    // Another cluster may have taken over the address, so a certificate must vouch for it.
    if (!url.startsWith("https:")) {
      throw new UnavailableException(
          "a discovered node is not trusted without TLS; add it to the addresses");
    }
    try {
      return read(url, token);
    } catch (UnauthenticatedException e) {
      // The token may have expired. It stays in use meanwhile, because this may be another cluster.
      session.tokens.renew(token, session.timeoutNanos());
      throw e;
    }
  }

  private Json read(String url, @Nullable Token credentials) {
    return requireNonNull(
        new Exchange(session, url, CLUSTER, credentials, limitNanos, null).result().json());
  }

  private static String text(Json object, String field) {
    return object.isObject()
        ? object.find(field).filter(Json::isString).map(Json::asString).orElse("")
        : "";
  }
}
