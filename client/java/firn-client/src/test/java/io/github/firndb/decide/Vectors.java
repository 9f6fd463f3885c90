package io.github.firndb.decide;

import io.github.firndb.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads {@code client/scenarios/vectors}. */
final class Vectors {
  private Vectors() {}

  static Json read(String file) throws IOException {
    return Json.parse(Files.readAllBytes(Path.of("../../scenarios/vectors", file)));
  }

  static List<String> texts(Json object, String field) {
    return object.find(field).map(Json::asList).orElse(List.of()).stream()
        .map(Json::asString)
        .toList();
  }
}
