package io.github.firndb.internal.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A proxy on loopback that answers each CONNECT with a tunnel to one node, whatever it names. */
final class TunnelProxy implements AutoCloseable {
  final List<String> requestLines = new CopyOnWriteArrayList<>();
  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final int nodePort;

  TunnelProxy(String nodeUrl) throws IOException {
    nodePort = URI.create(nodeUrl).getPort();
    threads.execute(this::accept);
  }

  InetSocketAddress address() {
    return (InetSocketAddress) listener.getLocalSocketAddress();
  }

  @Override
  public void close() throws IOException {
    listener.close();
    threads.shutdown();
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        var head = new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII));
        requestLines.add(head.lines().takeWhile(line -> !line.isEmpty()).toList().get(0));
        var node = new Socket(InetAddress.getLoopbackAddress(), nodePort);
        client.getOutputStream().write("HTTP/1.0 200 OK\r\n\r\n".getBytes(US_ASCII));
        threads.execute(() -> copy(client, node));
        threads.execute(() -> copy(node, client));
      }
    } catch (IOException expected) {
      // The test has ended.
    }
  }

  private static void copy(Socket from, Socket to) {
    try (from;
        to) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException expected) {
      // One side has left.
    }
  }
}
