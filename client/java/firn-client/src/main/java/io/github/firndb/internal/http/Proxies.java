package io.github.firndb.internal.http;

import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Follows the JVM's proxy settings, except that requests to loopback addresses go directly. */
final class Proxies {
  private static final Pattern LOOPBACK =
      Pattern.compile("(?i)localhost\\.?|127(\\.\\d+){3}|\\[[0:]+:0*1]");

  private Proxies() {}

  /** Returns the HTTP proxy for an address, or null for a direct connection. */
  static @Nullable InetSocketAddress select(URI uri) {
    ProxySelector settings = ProxySelector.getDefault();
    if (settings == null || LOOPBACK.matcher(uri.getHost()).matches()) {
      return null;
    }
    List<Proxy> proxies = settings.select(uri);
    boolean isHttp = !proxies.isEmpty() && proxies.get(0).type() == Proxy.Type.HTTP;
    return isHttp ? (InetSocketAddress) proxies.get(0).address() : null;
  }
}
