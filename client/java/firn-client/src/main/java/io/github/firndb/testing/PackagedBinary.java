package io.github.firndb.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Extracts the program from the {@code firn-server} jar, once for each user and version. */
final class PackagedBinary {
  static final PackagedBinary DEFAULT =
      new PackagedBinary(
          PackagedBinary::resource,
          classifierOf(System.getProperty("os.name"), System.getProperty("os.arch")),
          TempFiles.root());

  private final Function<String, @Nullable URL> resources;
  private final String classifier;
  private final Path root;
  private final ReentrantLock lock = new ReentrantLock();
  private @Nullable Path verified;

  PackagedBinary(Function<String, @Nullable URL> resources, String classifier, Path root) {
    this.resources = resources;
    this.classifier = classifier;
    this.root = root;
  }

  static String classifierOf(String osName, String architecture) {
    String os = osName.toLowerCase(Locale.ROOT).replaceFirst(" .*", "");
    String processor =
        switch (architecture) {
          case "amd64" -> "x86_64";
          case "aarch64", "arm64" -> "aarch_64";
          default -> architecture;
        };
    return (os.equals("mac") ? "osx" : os) + "-" + processor;
  }

  String classifier() {
    return classifier;
  }

  /** Returns nothing if the class path has no program for this platform. */
  Optional<Path> extract() {
    String folder = "io/github/firndb/server/" + classifier + "/";
    String suffix = classifier.startsWith("windows") ? ".exe" : "";
    URL program = resources.apply(folder + "firn" + suffix);
    if (program == null) {
      return Optional.empty();
    }
    lock.lock();
    try {
      if (verified == null || !Files.exists(verified)) {
        String hash = readHash(folder + "firn.sha256");
        Path target = TempFiles.userDirectory(root).resolve("firn-" + hash + suffix);
        if (!isIntact(target, hash)) {
          install(program, target, hash);
        }
        verified = target;
      }
      return Optional.of(verified);
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot extract " + program + " into " + root + "; set java.io.tmpdir or FIRN_BIN", e);
    } finally {
      lock.unlock();
    }
  }

  private String readHash(String name) throws IOException {
    URL resource = resources.apply(name);
    if (resource != null) {
      try (InputStream in = resource.openStream()) {
        String hash = new String(in.readAllBytes(), UTF_8).strip().toLowerCase(Locale.ROOT);
        if (hash.matches("[0-9a-f]{64}")) {
          return hash;
        }
      }
    }
    throw new IllegalStateException(
        name + " is missing or holds no SHA-256 hash; replace the firn-server jar");
  }

  private static void install(URL program, Path target, String hash) throws IOException {
    Path partial = target.resolveSibling("partial-" + UUID.randomUUID());
    try (InputStream in = program.openStream()) {
      Files.copy(in, partial);
      if (!sha256(partial).equals(hash)) {
        throw new IllegalStateException(
            program + " does not have the hash " + hash + "; replace the firn-server jar");
      }
      if (!partial.toFile().setExecutable(true) || !Files.isExecutable(partial)) {
        throw new IOException("the file system does not allow programs");
      }
      Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      // Windows cannot replace a program that a faster JVM is already running.
      if (!isIntact(target, hash)) {
        throw e;
      }
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  private static boolean isIntact(Path file, String hash) throws IOException {
    return Files.isExecutable(file) && sha256(file).equals(hash);
  }

  private static String sha256(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      new DigestInputStream(in, digest).transferTo(OutputStream.nullOutputStream());
      return HexFormat.of().formatHex(digest.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every Java platform has SHA-256", e);
    }
  }

  private static @Nullable URL resource(String name) {
    URL own = PackagedBinary.class.getClassLoader().getResource(name);
    ClassLoader context = Thread.currentThread().getContextClassLoader();
    return own != null || context == null ? own : context.getResource(name);
  }
}
