package io.github.firndb.testing;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** One process of a {@link FirnCluster}. */
final class ClusterNode implements AutoCloseable {
  private static final String HOST = "127.0.0.1";

  private final String id;
  private final List<Socket> reservations = new ArrayList<>();
  private final int clientPort = reserve();
  private final int peerPort = reserve();
  private final int httpPort = reserve();
  private @Nullable FirnProcess process;

  ClusterNode(String id) {
    this.id = id;
  }

  String id() {
    return id;
  }

  String address() {
    return HOST + ":" + clientPort;
  }

  String peer() {
    return HOST + ":" + peerPort;
  }

  String url() {
    return "http://" + HOST + ":" + httpPort;
  }

  boolean isRunning() {
    return process != null;
  }

  void start(Path binary, Path directory, List<String> flags) {
    var arguments = new ArrayList<>(List.of("serve"));
    arguments.addAll(flags);
    arguments.addAll(
        List.of(
            "--id=" + id,
            "--dir=" + directory,
            "--listen=" + address(),
            "--peer=" + peer(),
            "--http=" + HOST + ":" + httpPort,
            "--stop-on-stdin-close"));
    // Linux lets a process listen on a reserved port, so that no other can be given it meanwhile.
    if (!System.getProperty("os.name").equals("Linux")) {
      releasePorts();
    }
    process = new FirnProcess(binary, arguments, Map.of());
  }

  void waitUntil(BooleanSupplier ready) {
    requireNonNull(process).waitUntil(ready);
  }

  void kill() {
    if (process != null) {
      process.kill();
      process.close();
      process = null;
    }
  }

  @Override
  public void close() {
    kill();
    releasePorts();
  }

  private int reserve() {
    try {
      var socket = new Socket(Proxy.NO_PROXY);
      reservations.add(socket);
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.getAllByName(HOST)[0], 0));
      return socket.getLocalPort();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot reserve a port on " + HOST, e);
    }
  }

  private void releasePorts() {
    try {
      for (Socket socket : reservations) {
        socket.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
