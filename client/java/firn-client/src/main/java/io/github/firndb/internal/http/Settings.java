package io.github.firndb.internal.http;

import io.github.firndb.Warning;
import io.github.firndb.codec.Codec;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** The options that a client shares with those from {@code withToken}. FirnBuilder checks them. */
public record Settings(
    List<String> addresses,
    @Nullable UUID clusterId,
    @Nullable SSLContext tls,
    boolean usesProxies,
    Duration timeout,
    Codec codec,
    @Nullable Consumer<Warning> onWarning) {
  boolean usesTls() {
    return addresses.stream().anyMatch(url -> url.startsWith("https:"));
  }
}
