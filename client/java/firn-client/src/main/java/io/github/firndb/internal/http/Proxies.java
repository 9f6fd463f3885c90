package io.github.firndb.internal.http;

import java.io.IOException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import java.util.regex.Pattern;

/** Follows the JVM's proxy settings, except that requests to loopback addresses go directly. */
final class Proxies extends ProxySelector {
  private static final Pattern LOOPBACK =
      Pattern.compile("(?i)localhost\\.?|127(\\.\\d+){3}|\\[[0:]+:0*1]");

  @Override
  public List<Proxy> select(URI uri) {
    ProxySelector settings = ProxySelector.getDefault();
    return settings == null || LOOPBACK.matcher(uri.getHost()).matches()
        ? List.of(Proxy.NO_PROXY)
        : settings.select(uri);
  }

  @Override
  public void connectFailed(URI uri, SocketAddress proxy, IOException failure) {
    // HttpClient never calls this.
  }
}
