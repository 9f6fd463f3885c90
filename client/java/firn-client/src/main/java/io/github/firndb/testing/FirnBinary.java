package io.github.firndb.testing;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the {@code firn} program. */
public final class FirnBinary {
  private FirnBinary() {}

  /**
   * Returns the program from {@code FIRN_BIN}, or else from the {@code firn-server} jar on the
   * class path, or else from {@code PATH}.
   *
   * @throws IllegalStateException if there is none, or {@code FIRN_BIN} names no program
   */
  public static Path find() {
    return find(System.getenv("FIRN_BIN"), PackagedBinary.DEFAULT, System.getenv("PATH"));
  }

  static Path find(@Nullable String firnBin, PackagedBinary packaged, @Nullable String searchPath) {
    if (firnBin != null && !firnBin.isEmpty()) {
      Path named = Path.of(firnBin);
      Optional<Path> found =
          named.getParent() == null ? search(firnBin, searchPath) : program(named);
      return found.orElseThrow(
          () ->
              new IllegalStateException(
                  "FIRN_BIN is \"" + firnBin + "\", which is not a program; correct or unset it"));
    }
    return packaged
        .extract()
        .or(() -> search("firn", searchPath))
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "there is no firn program; add the test dependency io.github.firndb:firn-server"
                        + " with the classifier "
                        + packaged.classifier()
                        + ", put firn on PATH, or set FIRN_BIN to its path"));
  }

  private static Optional<Path> search(String name, @Nullable String searchPath) {
    if (searchPath == null) {
      return Optional.empty();
    }
    return Arrays.stream(searchPath.split(File.pathSeparator, -1))
        .map(File::new)
        .filter(File::isDirectory)
        .flatMap(directory -> program(directory.toPath().resolve(name)).stream())
        .findFirst();
  }

  private static Optional<Path> program(Path path) {
    return Stream.of(path, Path.of(path + ".exe"))
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .map(Path::toAbsolutePath)
        .findFirst();
  }
}
