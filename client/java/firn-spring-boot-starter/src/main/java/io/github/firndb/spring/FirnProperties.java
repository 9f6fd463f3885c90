package io.github.firndb.spring;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationUnit;

/**
 * The {@code firn.*} properties.
 *
 * @param url URLs of the nodes' HTTP ports. Defaults to the nodes of "firn up".
 * @param token Token of a user.
 * @param tokenFile File that contains only a token. It is read again when a node rejects the token.
 * @param timeout Time limit for a request, including all retries. A plain number means seconds.
 * @param clusterId Id of the only cluster to use.
 * @param tls Certificates for https URLs.
 * @param health Settings of the health indicator.
 * @param workers Settings of the workers.
 */
@ConfigurationProperties("firn")
public record FirnProperties(
    @Nullable List<String> url,
    @Nullable String token,
    @Nullable String tokenFile,
    @DefaultValue("30s") @DurationUnit(ChronoUnit.SECONDS) Duration timeout,
    @Nullable String clusterId,
    @DefaultValue Tls tls,
    @DefaultValue Health health,
    @DefaultValue Workers workers) {

  /** Leaves out everything that could contain a secret. */
  @Override
  public String toString() {
    return "FirnProperties[timeout=" + timeout + ", clusterId=" + clusterId + "]";
  }

  /**
   * The {@code firn.tls.*} properties.
   *
   * @param ca PEM file with the certificate authority that signed the nodes' certificates.
   * @param cert PEM file with the user's certificate.
   * @param key PEM file with the key of the user's certificate.
   * @param bundle Name of an SSL bundle to use instead of PEM files.
   */
  public record Tls(
      @Nullable String ca, @Nullable String cert, @Nullable String key, @Nullable String bundle) {}

  /**
   * The {@code firn.health.*} properties.
   *
   * @param timeout Time after which a health check reports DOWN. A plain number means seconds.
   */
  public record Health(@DefaultValue("2s") @DurationUnit(ChronoUnit.SECONDS) Duration timeout) {
    /** Rejects a timeout that no check could meet. */
    public Health {
      if (timeout.toMillis() < 1) {
        throw new IllegalArgumentException(
            "firn.health.timeout is " + timeout + "; set a positive time, such as 2s");
      }
    }
  }

  /**
   * The {@code firn.workers.*} properties.
   *
   * @param enabled Whether to declare the Group beans and run the FirnWorker methods.
   */
  public record Workers(@DefaultValue("true") boolean enabled) {}
}
