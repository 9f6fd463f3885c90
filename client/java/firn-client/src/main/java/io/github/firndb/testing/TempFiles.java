package io.github.firndb.testing;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;

/** The fixtures' place in the temporary directory, which other users may write to as well. */
final class TempFiles {
  private TempFiles() {}

  static Path root() {
    return Path.of(System.getProperty("java.io.tmpdir")).toAbsolutePath();
  }

  /** Returns a directory that only this user can change, and if possible the same one each time. */
  static Path userDirectory(Path root) throws IOException {
    // A new directory is private, and its owner is right even if user.name is not.
    Path fresh = Files.createTempDirectory(root, "firn-java-");
    var owner = Files.getOwner(fresh);
    Path lasting = root.resolve("firn-java-of-" + owner.getName().replaceAll("\\W", "_"));
    boolean posix = root.getFileSystem().supportedFileAttributeViews().contains("posix");
    var ownerOnly = PosixFilePermissions.fromString("rwx------");
    try {
      if (posix) {
        Files.createDirectory(lasting, PosixFilePermissions.asFileAttribute(ownerOnly));
      } else {
        Files.createDirectory(lasting);
      }
    } catch (FileAlreadyExistsException e) {
      boolean owned =
          Files.getOwner(lasting, LinkOption.NOFOLLOW_LINKS).equals(owner)
              && Files.isDirectory(lasting, LinkOption.NOFOLLOW_LINKS);
      if (!owned) {
        return fresh;
      }
      if (posix && !Files.getPosixFilePermissions(lasting).equals(ownerOnly)) {
        return fresh;
      }
    }
    Files.delete(fresh);
    return lasting;
  }

  /** Removes as much of a file or a tree as it can, and follows no links. */
  static void remove(Path path) {
    if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      for (File child : Objects.requireNonNullElse(path.toFile().listFiles(), new File[0])) {
        remove(child.toPath());
      }
    }
    path.toFile().delete();
  }
}
