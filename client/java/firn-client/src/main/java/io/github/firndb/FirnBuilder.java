package io.github.firndb;

import static java.util.Objects.requireNonNull;

import io.github.firndb.codec.Codec;
import io.github.firndb.internal.http.Addresses;
import io.github.firndb.internal.http.Session;
import io.github.firndb.internal.http.Settings;
import io.github.firndb.internal.http.Tls;
import io.github.firndb.internal.http.TokenSource;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Collects the options of a client. Each method changes this builder, and returns it. */
public final class FirnBuilder {
  private static final String FIRN_UP =
      "http://127.0.0.1:7420,http://127.0.0.1:7421,http://127.0.0.1:7422";
  private static final Pattern CLUSTER_ID =
      Pattern.compile("(?![0-]+$)\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  private Map<String, String> environment;
  private boolean usesProxies = true;
  private @Nullable List<String> addresses;
  private @Nullable Supplier<TokenSource> tokens;
  private @Nullable Path ca;
  private @Nullable Path certificate;
  private @Nullable Path key;
  private @Nullable SSLContext sslContext;
  private Duration timeout = Duration.ofSeconds(30);
  private @Nullable UUID clusterId;
  private @Nullable Codec codec;
  private @Nullable Consumer<Warning> onWarning;

  FirnBuilder() {
    this(System.getenv());
  }

  FirnBuilder(Map<String, String> environment) {
    this.environment = environment;
  }

  /**
   * Sets the URLs of the nodes' HTTP ports, such as {@code http://127.0.0.1:7420}. Commas separate
   * several in one string. The default is {@code FIRN_URL}, or else the nodes of {@code firn up}.
   */
  public FirnBuilder addresses(String... addresses) {
    return addresses(List.of(addresses));
  }

  /** Sets the URLs of the nodes, like {@link #addresses(String...)}. */
  public FirnBuilder addresses(List<String> addresses) {
    this.addresses = Addresses.parse(addresses);
    return this;
  }

  /**
   * Sets the user's token. The default is {@code FIRN_TOKEN}, unless {@link #tlsCertificate} or
   * {@link #sslContext} is set.
   */
  public FirnBuilder token(String token) {
    TokenSource fixed = TokenSource.fixed(requireNonNull(token, "token"));
    this.tokens = () -> fixed;
    return this;
  }

  /**
   * Sets a supplier of tokens that expire. The client calls it before the first request, and
   * whenever a node rejects the token. It runs in its own thread, so it does not see the caller's
   * thread-local values.
   */
  public FirnBuilder token(Supplier<String> tokens) {
    requireNonNull(tokens, "tokens");
    this.tokens = () -> TokenSource.renewing(tokens);
    return this;
  }

  /** Trusts only the certificate authorities in a PEM file, instead of the JVM's. */
  public FirnBuilder tlsCa(Path ca) {
    this.ca = requireNonNull(ca, "ca");
    return this;
  }

  /**
   * Identifies the user with a certificate or chain and its unencrypted key. Both are PEM files, or
   * the same one. They are read once, by {@link #build}.
   */
  public FirnBuilder tlsCertificate(Path certificate, Path key) {
    this.certificate = requireNonNull(certificate, "certificate");
    this.key = requireNonNull(key, "key");
    return this;
  }

  /**
   * Sets the TLS context, instead of PEM files. It may identify a user, so {@code FIRN_TOKEN} is
   * not used.
   */
  public FirnBuilder sslContext(SSLContext sslContext) {
    this.sslContext = requireNonNull(sslContext, "sslContext");
    return this;
  }

  /** Sets the time limit for a request, including its retries. The default is 30 seconds. */
  public FirnBuilder timeout(Duration timeout) {
    if (timeout.isNegative() || timeout.isZero()) {
      throw new IllegalArgumentException(
          "the timeout is " + timeout + "; pass a positive duration");
    }
    this.timeout = timeout;
    return this;
  }

  /**
   * Sets the id of the only cluster to use. The default is {@code FIRN_CLUSTER_ID}. Without either,
   * the client stays with the cluster that it finds first.
   */
  public FirnBuilder clusterId(UUID clusterId) {
    return clusterId(clusterId.toString());
  }

  /** Like {@link #clusterId(UUID)}, with the text that {@code firn status} shows. */
  public FirnBuilder clusterId(String clusterId) {
    this.clusterId = parseClusterId(clusterId);
    return this;
  }

  /** Sets the codec for typed events and states. The default uses Jackson, if it is present. */
  public FirnBuilder codec(Codec codec) {
    this.codec = requireNonNull(codec, "codec");
    return this;
  }

  /**
   * Passes warnings to a listener instead of the log. Several threads may call it at once. If it
   * throws, the exception is logged and the call continues.
   */
  public FirnBuilder onWarning(Consumer<Warning> listener) {
    this.onWarning = requireNonNull(listener, "listener");
    return this;
  }

  /** Ignores the {@code FIRN_*} variables and the JVM's proxy settings, as a test should. */
  public FirnBuilder ignoreEnvironment() {
    environment = Map.of();
    usesProxies = false;
    return this;
  }

  /**
   * Returns a new client, which connects on its first call.
   *
   * @throws IllegalArgumentException if options contradict each other, or a variable or a TLS file
   *     is not valid
   */
  public Firn build() {
    TokenSource source = tokenSource();
    return new Firn(Session.open(settings(), source));
  }

  Settings settings() {
    Function<String, List<String>> parse = text -> Addresses.parse(List.of(text));
    List<String> urls =
        addresses != null
            ? addresses
            : variable("FIRN_URL", parse).orElseGet(() -> parse.apply(FIRN_UP));
    UUID id =
        clusterId != null
            ? clusterId
            : variable("FIRN_CLUSTER_ID", FirnBuilder::parseClusterId).orElse(null);
    return new Settings(
        urls,
        id,
        tls(urls),
        usesProxies,
        timeout,
        codec != null ? codec : Codec.detect(),
        onWarning);
  }

  private TokenSource tokenSource() {
    if (tokens != null) {
      return tokens.get();
    }
    if (certificate != null || sslContext != null) {
      return TokenSource.none();
    }
    return variable("FIRN_TOKEN", TokenSource::fixed).orElseGet(TokenSource::none);
  }

  private @Nullable SSLContext tls(List<String> urls) {
    boolean hasFiles = ca != null || certificate != null;
    if (!hasFiles && sslContext == null) {
      return null;
    }
    if (hasFiles && sslContext != null) {
      throw new IllegalArgumentException(
          "sslContext is set together with tlsCa or tlsCertificate; use either the context or the"
              + " files");
    }
    SSLContext context = hasFiles ? Tls.context(ca, certificate, key) : sslContext;
    for (String url : urls) {
      if (!url.startsWith("https:")) {
        throw new IllegalArgumentException(
            "TLS is configured, but " + url + " would not use it; change the address to https");
      }
    }
    return context;
  }

  private <T> Optional<T> variable(String name, Function<String, T> parse) {
    try {
      return Optional.ofNullable(environment.get(name)).filter(text -> !text.isBlank()).map(parse);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(name + ": " + e.getMessage(), e);
    }
  }

  private static UUID parseClusterId(String text) {
    if (!CLUSTER_ID.matcher(text.strip()).matches()) {
      throw new IllegalArgumentException(
          "\"" + text + "\" is not a cluster id; pass the UUID that firn status shows");
    }
    return UUID.fromString(text.strip());
  }
}
