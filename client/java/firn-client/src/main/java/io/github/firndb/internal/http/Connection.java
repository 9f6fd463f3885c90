package io.github.firndb.internal.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A socket that the calling thread writes and reads itself. With Apache HttpClient 5.7, a lone
 * append takes about 1.4 times the processor time, and with the JDK's HttpClient about 5 times.
 * Apache's documented sockets also miss a platform thread's interrupt, and take 1 ms to probe.
 *
 * <p>A blocked thread is freed by closing the socket. The {@link Watchdog} does so at a deadline, a
 * {@link Cancellation} when it is cancelled, and the channel itself at an interrupt.
 */
final class Connection {
  private static final long IDLE_MAX_NANOS = 30 * Nanos.SECOND;

  /** After a shorter pause, a close by the peer is as unlikely as one that crosses the request. */
  private static final long PROBE_AFTER_NANOS = 2 * Nanos.MILLISECOND;

  /** A node reads a smaller body even if it rejects the request. */
  private static final int INLINE_WRITE_BYTES_MAX = 128 << 10;

  final Endpoint endpoint;
  final InetSocketAddress peer;
  private final String targetPrefix;
  private final SocketChannel channel = SocketChannel.open();
  private final ResponseReader reader = new ResponseReader();

  /** Whoever removes a wait from here decides whether the connection stays open. */
  private final AtomicReference<@Nullable Wait> waiting = new AtomicReference<>();

  private InputStream in = InputStream.nullInputStream();
  private OutputStream out = OutputStream.nullOutputStream();
  private volatile boolean writing;
  private volatile boolean closed; // by this client; TLS also closes the channel after a failure

  /** A step that may block. */
  interface Step<T> {
    T run() throws IOException;
  }

  /** Prepares a connection. The prefix goes before each request's target. */
  Connection(Endpoint endpoint, InetSocketAddress peer, String targetPrefix) throws IOException {
    this.endpoint = endpoint;
    this.peer = peer;
    this.targetPrefix = targetPrefix;
  }

  /** Returns the plain socket. */
  Socket connect(long end, Cancellation cancellation) throws IOException {
    return within(
        end,
        cancellation,
        () -> {
          Watchdog.watch(this);
          Socket socket = channel.socket();
          socket.setTcpNoDelay(true);
          socket.connect(peer, (int) Math.max(1, TimeUnit.NANOSECONDS.toMillis(Nanos.until(end))));
          return use(socket);
        });
  }

  /** Reads and writes through this socket, which is the plain one or a layer on it. */
  Socket use(Socket socket) throws IOException {
    in = socket.getInputStream();
    out = socket.getOutputStream();
    return socket;
  }

  /** Sends a request, and waits for the head of its response. The caller must close the body. */
  ResponseBody send(Request request, long end, Cancellation cancellation) throws IOException {
    return within(
        end,
        cancellation,
        () -> {
          write(request.toBytes(targetPrefix, endpoint.authority));
          return reader.read(in, this);
        });
  }

  /** Asks a proxy for a tunnel to the endpoint, and returns its status. */
  int tunnel(long end, Cancellation cancellation) throws IOException {
    String target = endpoint.uri.getHost() + ":" + endpoint.port;
    return within(
        end,
        cancellation,
        () -> {
          write(new Request("CONNECT", target).toBytes("", target));
          return reader.readHead(in).getCode();
        });
  }

  /** Runs a step until the deadline. Any failure closes the connection. */
  <T> T within(long end, Cancellation cancellation, Step<T> step) throws IOException {
    var wait = new Wait(end);
    boolean succeeded = false;
    try {
      waiting.set(wait);
      cancellation.addHook(wait);
      cancellation.check();
      T result = step.run();
      succeeded = true;
      return result;
    } catch (IOException e) {
      cancellation.check();
      boolean isOverdue = Nanos.until(end) <= 0;
      if (isOverdue || !closed) {
        endpoint.failedAt(peer);
      }
      throw isOverdue ? new SocketTimeoutException("the request timed out") : e;
    } finally {
      if (!waiting.compareAndSet(wait, null) || !succeeded) {
        close();
      }
      cancellation.removeHook(wait);
    }
  }

  /** Keeps the connection for another request, if nothing is left of this one. */
  void release() {
    if (writing || reader.hasUnreadBytes() || !channel.isOpen()) {
      close();
      return;
    }
    waiting.set(new Wait(System.nanoTime() + IDLE_MAX_NANOS));
    endpoint.addIdle(this);
  }

  /** Ends the idle time, and returns whether the connection can still be used. */
  boolean resume() {
    Wait idle = waiting.getAndSet(null);
    if (idle == null) {
      return false;
    }
    boolean wasJustUsed = IDLE_MAX_NANOS - Nanos.until(idle.end) < PROBE_AFTER_NANOS;
    if (wasJustUsed || isQuiet()) {
      return true;
    }
    close();
    return false;
  }

  /** Returns the nanoseconds until it must be called again. */
  long closeIfOverdue() {
    Wait wait = waiting.get();
    long left = wait == null ? Nanos.FOREVER : Nanos.until(wait.end);
    if (wait != null && left <= 0) {
      wait.run();
    }
    return left;
  }

  boolean isOpen() {
    return channel.isOpen();
  }

  /** Closes the plain socket, because closing its TLS layer could block. */
  void close() {
    closed = true;
    Watchdog.forget(this);
    try {
      channel.close();
    } catch (IOException e) {
      Transport.LOG.log(Level.DEBUG, "could not close a connection", e);
    }
  }

  /** On an idle connection, even a byte of TLS announces its end. */
  private boolean isQuiet() {
    try {
      channel.configureBlocking(false);
      int read = channel.read(ByteBuffer.allocate(1));
      channel.configureBlocking(true);
      return read == 0;
    } catch (IOException broken) {
      return false;
    }
  }

  /**
   * A node can reject a large request and close the connection without reading it. Its response is
   * lost unless this thread reads meanwhile.
   */
  private void write(byte[] bytes) throws IOException {
    if (bytes.length <= INLINE_WRITE_BYTES_MAX) {
      out.write(bytes);
      return;
    }
    writing = true;
    Thread.ofPlatform().name("firn-upload").daemon().start(() -> writeInPieces(bytes));
  }

  /** The JDK copies each write into native memory of the same size. */
  private void writeInPieces(byte[] bytes) {
    try {
      for (int start = 0; start < bytes.length; start += INLINE_WRITE_BYTES_MAX) {
        out.write(bytes, start, Math.min(INLINE_WRITE_BYTES_MAX, bytes.length - start));
      }
      writing = false;
    } catch (IOException e) { // The reading thread gets the response, or a failure of its own.
      Transport.LOG.log(Level.DEBUG, "could not send a whole request", e);
    }
  }

  /** A step or an idle time. Running it closes the connection, unless the wait has ended. */
  private final class Wait implements Runnable {
    final long end;

    Wait(long end) {
      this.end = end;
    }

    @Override
    public void run() {
      if (waiting.compareAndSet(this, null)) {
        close();
      }
    }
  }
}
