package io.github.firndb.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A run of the {@code firn} program that sees none of the developer's settings. */
final class FirnProcess implements AutoCloseable {
  private static final long READY_SECONDS = 60;
  private static final long STOP_SECONDS = 30;

  private final String name;
  private final Path directory;
  private final Process process;
  private final RandomAccessFile out;
  private final RandomAccessFile err;

  /** Starts the program. Its standard input is a pipe that closes when this JVM ends. */
  FirnProcess(Path binary, List<String> arguments, Map<String, String> variables) {
    name = "firn " + arguments.get(0);
    ProcessBuilder builder = new ProcessBuilder(binary.toString());
    builder.command().addAll(arguments);
    try {
      directory = Files.createTempDirectory(TempFiles.userDirectory(TempFiles.root()), "run-");
      try {
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(key -> key.toUpperCase(Locale.ROOT).startsWith("FIRN"));
        environment.put("FIRN_CONFIG_DIR", directory.toString()); // It has no contexts.
        environment.putAll(variables);
        // With pipes for its output, SIGPIPE could end an orphan before it has removed its data.
        File output = directory.resolve("out").toFile();
        File errors = directory.resolve("err").toFile();
        out = new RandomAccessFile(output, "rw");
        err = new RandomAccessFile(errors, "rw");
        process = builder.redirectOutput(output).redirectError(errors).start();
      } finally {
        TempFiles.remove(directory); // Open files stay readable, and Windows keeps them.
      }
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot run " + binary + "; check that it is the firn program for this platform", e);
    }
  }

  String output() {
    return read(out);
  }

  String log() {
    return read(err);
  }

  /** Polls until the condition holds, and fails with the log if the process ends first. */
  void waitUntil(BooleanSupplier ready) {
    long start = System.nanoTime();
    try {
      while (!ready.getAsBoolean()) {
        if (process.waitFor(10, TimeUnit.MILLISECONDS)) {
          throw exited();
        }
        if (System.nanoTime() - start > TimeUnit.SECONDS.toNanos(READY_SECONDS)) {
          throw new IllegalStateException(
              name + " is not ready after " + READY_SECONDS + " seconds:\n" + log());
        }
      }
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  /** Waits for a command to succeed, and returns its standard output. */
  String finish() {
    try {
      closeInput();
      if (process.waitFor() != 0) {
        throw exited();
      }
      return output();
    } catch (InterruptedException e) {
      kill();
      throw interrupted();
    }
  }

  void kill() {
    process.destroyForcibly();
    waitForExit();
  }

  /** Stops a server without a signal, because Windows has none that lets it clean up. */
  @Override
  public void close() {
    try (out;
        err) {
      closeInput();
      if (!waitForExit()) {
        kill();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      TempFiles.remove(directory);
    }
  }

  private void closeInput() {
    try {
      process.getOutputStream().close();
    } catch (IOException e) {
      process.destroy();
    }
  }

  /** Also waits in a thread that is already interrupted, as after a test's timeout. */
  private boolean waitForExit() {
    boolean interrupted = Thread.interrupted();
    try {
      return process.waitFor(STOP_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      interrupted = true;
      return false;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private IllegalStateException exited() {
    return new IllegalStateException(
        name + " exited with status " + process.exitValue() + ":\n" + log() + output());
  }

  private CancellationException interrupted() {
    Thread.currentThread().interrupt();
    return new CancellationException("interrupted while waiting for " + name);
  }

  private static String read(RandomAccessFile file) {
    try {
      byte[] bytes = new byte[Math.toIntExact(file.length())];
      file.seek(0);
      file.readFully(bytes);
      return new String(bytes, UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
