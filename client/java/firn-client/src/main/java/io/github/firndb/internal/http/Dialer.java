package io.github.firndb.internal.http;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** Opens connections: directly or through a proxy, to each address of a host name, and with TLS. */
final class Dialer {
  private static final long CONNECT_MAX_NANOS = 3 * Nanos.SECOND;
  private static final Pattern IP_ADDRESS = Pattern.compile("[\\d.]+|.*:.*");

  private final Settings settings;
  private final Resolver resolver;

  /** Looks up a host. Tests replace it. */
  interface Resolver {
    List<InetSocketAddress> resolve(String host, int port) throws UnknownHostException;
  }

  Dialer(Settings settings) {
    this(settings, Dialer::resolve);
  }

  Dialer(Settings settings, Resolver resolver) {
    this.settings = settings;
    this.resolver = resolver;
  }

  Connection open(Endpoint endpoint, long end, Cancellation cancellation) throws IOException {
    InetSocketAddress proxy = settings.usesProxies() ? Proxies.select(endpoint.uri) : null;
    List<InetSocketAddress> addresses =
        endpoint.inOrderOfTrial(
            proxy == null
                ? resolver.resolve(endpoint.host(), endpoint.port)
                : resolver.resolve(proxy.getHostString(), proxy.getPort()));
    boolean sendsWholeUrl = proxy != null && !endpoint.usesTls;
    String prefix = sendsWholeUrl ? endpoint.uri.toString() : endpoint.uri.getRawPath();
    for (int i = 0; ; i++) {
      // An address that drops packets must leave time for the others.
      boolean isLast = i == addresses.size() - 1;
      long nanos = Math.min(CONNECT_MAX_NANOS, Nanos.until(end) / (isLast ? 1 : 2));
      var connection = new Connection(endpoint, addresses.get(i), prefix);
      Socket plain;
      try {
        plain = connection.connect(System.nanoTime() + nanos, cancellation);
      } catch (IOException e) {
        if (isLast || Nanos.until(end) <= 0) {
          throw (IOException) new ConnectException(e.getMessage()).initCause(e);
        }
        continue;
      }
      if (endpoint.usesTls) {
        if (proxy != null) {
          tunnel(connection, end, cancellation);
        }
        connection.within(end, cancellation, () -> connection.use(handshake(endpoint, plain)));
      }
      return connection;
    }
  }

  private static List<InetSocketAddress> resolve(String host, int port)
      throws UnknownHostException {
    return Stream.of(InetAddress.getAllByName(host))
        .map(address -> new InetSocketAddress(address, port))
        .toList();
  }

  private static void tunnel(Connection connection, long end, Cancellation cancellation)
      throws IOException {
    int status = connection.tunnel(end, cancellation);
    if (status / 100 != 2) {
      connection.close();
      throw new IOException(
          "the proxy refused the connection with status "
              + status
              + "; proxy passwords are not supported, so add the host to http.nonProxyHosts");
    }
  }

  private SSLSocket handshake(Endpoint endpoint, Socket plain) throws IOException {
    String host = endpoint.host().replaceFirst("\\.$", "");
    var socket =
        (SSLSocket) context().getSocketFactory().createSocket(plain, host, endpoint.port, true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS"); // checks the host name
    if (!IP_ADDRESS.matcher(host).matches()) {
      parameters.setServerNames(List.of(new SNIHostName(host)));
    }
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }

  private SSLContext context() throws SSLException {
    try {
      return settings.tls() != null ? settings.tls() : SSLContext.getDefault();
    } catch (NoSuchAlgorithmException e) {
      throw new SSLException("the JVM's TLS settings are not valid", e);
    }
  }
}
