package io.github.firndb.internal.http;

import java.lang.System.Logger;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;

/** The state that all sessions of a client share. */
final class Transport {
  static final Logger LOG = System.getLogger("io.github.firndb");

  final Settings settings;
  final Connections connections;
  final SharedAppends appends;
  final ClusterIdentity identity;
  final Nodes nodes;
  final Surveys surveys;
  final Map<String, Turns> queues = new ConcurrentHashMap<>();
  final Map<Class<?>, Object> shared = new ConcurrentHashMap<>();
  final AtomicBoolean warnedOfUncheckedVersion = new AtomicBoolean();

  Transport(Settings settings) {
    this.settings = settings;
    connections = new Connections(new Dialer(settings));
    appends = new SharedAppends(connections);
    identity = new ClusterIdentity(settings);
    nodes = new Nodes(settings);
    surveys = new Surveys(settings, identity, nodes);
  }

  /** Returns a factory of daemons that keep nothing of their first caller's context. */
  static ThreadFactory daemons(String name) {
    return Thread.ofPlatform().name(name).daemon().inheritInheritableThreadLocals(false).factory();
  }

  void close() {
    connections.close();
    appends.close();
  }
}
