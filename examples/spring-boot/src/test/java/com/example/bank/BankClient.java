package com.example.bank;

import io.github.firndb.json.Json;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** Calls the service over HTTP. */
record BankClient(int port) {
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  int post(String path, String key, String amount) throws IOException, InterruptedException {
    HttpRequest request =
        request(path)
            .header("Idempotency-Key", key)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString("{\"amount\":" + amount + "}"))
            .build();
    return HTTP.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
  }

  Json get(String path) throws IOException, InterruptedException {
    return Json.parse(
        HTTP.send(request(path).build(), HttpResponse.BodyHandlers.ofString()).body());
  }

  String firnHealth() throws IOException, InterruptedException {
    return get("/actuator/health").get("components").get("firn").get("status").asString();
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
        .timeout(Duration.ofMinutes(2));
  }
}
