package io.github.firndb.internal.http;

import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One URL of a node, its idle connections, and the IP addresses at which it has failed. */
final class Endpoint {
  final URI uri;
  final String authority;
  final int port;
  final boolean usesTls;

  // Guarded by this object's lock.
  private final Deque<Connection> idle = new ArrayDeque<>(); // the last one used comes first
  private final List<InetSocketAddress> failed = new ArrayList<>(); // the last failure comes last
  private boolean closed;

  Endpoint(String url) {
    uri = URI.create(URI.create(url).toASCIIString());
    authority = uri.getRawAuthority();
    usesTls = uri.getScheme().equals("https");
    int usualPort = usesTls ? 443 : 80;
    port = uri.getPort() < 0 ? usualPort : uri.getPort();
  }

  /** Returns the host, without the brackets of an IPv6 address. */
  String host() {
    return uri.getHost().replace("[", "").replace("]", "");
  }

  /** Returns a connection that the peer has not closed, if there is one. */
  @Nullable Connection takeIdle() {
    while (true) {
      Connection connection;
      synchronized (this) {
        connection = idle.pollFirst();
      }
      if (connection == null || connection.resume()) {
        return connection;
      }
    }
  }

  void addIdle(Connection connection) {
    synchronized (this) {
      while (!idle.isEmpty() && !idle.getLast().isOpen()) {
        idle.removeLast();
      }
      if (!closed) {
        idle.addFirst(connection);
        return;
      }
    }
    connection.close();
  }

  /** Puts the addresses that have not failed first, and the one that failed last at the end. */
  synchronized List<InetSocketAddress> inOrderOfTrial(List<InetSocketAddress> addresses) {
    failed.retainAll(addresses);
    return addresses.stream().sorted(Comparator.comparingInt(failed::indexOf)).toList();
  }

  void failedAt(InetSocketAddress address) {
    synchronized (this) {
      failed.remove(address);
      failed.add(address);
    }
    dropIdle();
  }

  /** What has broken one connection has often broken all, and each would cost an attempt. */
  void dropIdle() {
    List<Connection> dropped;
    synchronized (this) {
      dropped = List.copyOf(idle);
      idle.clear();
    }
    dropped.forEach(Connection::close);
  }

  /** Closes the idle connections, and the others when their requests end. */
  void close() {
    synchronized (this) {
      closed = true;
    }
    dropIdle();
  }
}
