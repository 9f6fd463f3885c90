package io.github.firndb.testing;

import io.github.firndb.Firn;
import io.github.firndb.FirnBuilder;
import io.github.firndb.codec.Codec;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import io.github.firndb.internal.http.Settings;
import io.github.firndb.internal.http.TokenSource;
import io.github.firndb.json.Json;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/** What leads clients and commands to a fixture's own nodes, and to no others. */
record Connection(Path binary, String addr, List<String> urls, UUID clusterId) {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final HttpClient HTTP =
      HttpClient.newBuilder()
          .proxy(HttpClient.Builder.NO_PROXY)
          .version(HttpClient.Version.HTTP_1_1)
          .build();

  /** Returns one node's own view of its cluster. A client could fail over to another node. */
  static Optional<Json> status(String url, @Nullable String token) {
    var request = HttpRequest.newBuilder(URI.create(url + "/v1/cluster")).timeout(TIMEOUT);
    if (token != null) {
      request.header("Authorization", "Bearer " + token);
    }
    try {
      var response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
      if (response.statusCode() == 401) {
        throw new IllegalStateException(
            "the node " + url + " requires a token; start a FirnCluster with --admin-token-file");
      }
      return response.statusCode() == 200
          ? Optional.of(Json.parse(response.body()))
          : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancellationException("interrupted while waiting for " + url);
    }
  }

  FirnBuilder clientBuilder(@Nullable String token) {
    FirnBuilder builder = Firn.builder().ignoreEnvironment().addresses(urls).clusterId(clusterId);
    return token == null ? builder : builder.token(token);
  }

  Json call(@Nullable String token, Call call) {
    var settings = new Settings(urls, clusterId, null, false, TIMEOUT, Codec.detect(), null);
    Session session =
        Session.open(settings, token == null ? TokenSource.none() : TokenSource.fixed(token));
    try {
      return session.call(call);
    } finally {
      session.close();
    }
  }

  String run(@Nullable String token, String... arguments) {
    if (arguments.length == 0) {
      throw new IllegalArgumentException("the command is empty; pass arguments such as \"status\"");
    }
    var variables =
        new HashMap<>(Map.of("FIRN_ADDR", addr, "FIRN_CLUSTER_ID", clusterId.toString()));
    if (token != null) {
      variables.put("FIRN_TOKEN", token);
    }
    try (var command = new FirnProcess(binary, List.of(arguments), variables)) {
      return command.finish();
    }
  }
}
