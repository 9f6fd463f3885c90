package io.github.firndb.internal.http;

import static java.util.Objects.requireNonNullElse;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.stream.Stream;

/** Checks the URLs of nodes. */
public final class Addresses {
  private Addresses() {}

  /** Returns the distinct URLs without trailing slashes. Commas separate several in one string. */
  public static List<String> parse(List<String> addresses) {
    if (addresses.isEmpty()) {
      throw new IllegalArgumentException(
          "there are no addresses; pass URLs like http://127.0.0.1:7420");
    }
    if (addresses.stream()
        .anyMatch(text -> text.contains("@") || text.contains("?") || text.contains("#"))) {
      // The address is not shown, because it may contain a secret.
      throw new IllegalArgumentException(
          "an address has a user, a query or a fragment; pass URLs like http://127.0.0.1:7420, and"
              + " the token separately");
    }
    return addresses.stream()
        .flatMap(text -> Stream.of(text.split(",", -1)))
        .map(Addresses::normalize)
        .distinct()
        .toList();
  }

  static String normalize(String address) {
    String url = address.strip().replaceFirst("/+$", "");
    String invalid =
        "the address \""
            + address
            + "\" is not valid; pass a URL like http://127.0.0.1:7420 or https://[::1]:7420";
    URI uri;
    try {
      uri = new URI(url);
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(invalid, e);
    }
    if (uri.getHost() == null && requireNonNullElse(uri.getAuthority(), "").contains("_")) {
      throw new IllegalArgumentException(
          "the host name in \""
              + address
              + "\" has an underscore, which Java does not accept in a URL; use an alias"
              + " without one, or the IP address");
    }
    boolean isHttp = url.startsWith("http://") || url.startsWith("https://");
    boolean hasValidPort = uri.getPort() != 0 && uri.getPort() <= 65535;
    if (!isHttp || uri.getHost() == null || !hasValidPort) {
      throw new IllegalArgumentException(invalid);
    }
    return url;
  }
}
