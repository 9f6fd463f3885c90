package io.github.firndb.testing;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A cluster's data. A file lock marks it as in use, so that a later run can remove what a killed
 * JVM has left.
 */
final class ClusterDirectory implements AutoCloseable {
  private static final String PREFIX = "cluster-";
  private static final String OWN_PREFIX = PREFIX + ProcessHandle.current().pid() + "-";
  private static final String LOCK = "lock";
  private static final AtomicBoolean cleaned = new AtomicBoolean();

  private final Path path;
  private final RandomAccessFile lock;

  ClusterDirectory() {
    try {
      Path parent = TempFiles.userDirectory(TempFiles.root());
      if (!cleaned.getAndSet(true)) {
        removeAbandoned(parent);
      }
      path = Files.createTempDirectory(parent, OWN_PREFIX);
      lock = new RandomAccessFile(path.resolve(LOCK).toFile(), "rw");
      lock.getChannel().lock();
      lock.write(1); // An empty file is about to be locked.
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot create a directory in " + TempFiles.root() + "; set java.io.tmpdir", e);
    }
  }

  Path resolve(String name) {
    return path.resolve(name);
  }

  static void removeAbandoned(Path parent) throws IOException {
    try (DirectoryStream<Path> directories = Files.newDirectoryStream(parent, PREFIX + "*")) {
      for (Path directory : directories) {
        // Closing a second channel to one of this process's files would release its lock.
        if (!directory.toFile().getName().startsWith(OWN_PREFIX) && isAbandoned(directory)) {
          TempFiles.remove(directory);
        }
      }
    }
  }

  private static boolean isAbandoned(Path directory) {
    try (FileChannel file = FileChannel.open(directory.resolve(LOCK), StandardOpenOption.WRITE)) {
      return file.size() > 0 && file.tryLock() != null;
    } catch (IOException e) {
      return false; // Another JVM is creating or removing it.
    }
  }

  @Override
  public void close() {
    try {
      lock.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      TempFiles.remove(path);
    }
  }
}
