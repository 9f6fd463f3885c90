package io.github.firndb.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FirnBinaryTest {
  private static final String HASH_OF_ABC =
      "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";

  @TempDir Path jar;
  @TempDir Path root;
  private final Map<String, URL> resources = new HashMap<>();

  @Test
  void prefersTheVariableThenTheJarThenThePath() throws IOException {
    Path onPath = program("firn");
    assertThat(FirnBinary.find("", packaged(), root.toString())).isEqualTo(onPath);
    pack("abc", HASH_OF_ABC);
    assertThat(FirnBinary.find(null, packaged(), root.toString())).hasContent("abc");
    Path named = program("named");
    assertThat(FirnBinary.find(named.toString(), packaged(), null)).isEqualTo(named);
    assertThat(FirnBinary.find("named", packaged(), root.toString())).isEqualTo(named);
  }

  @Test
  void saysWhatIsMissing() throws IOException {
    assertThatThrownBy(() -> FirnBinary.find(null, packaged(), null))
        .hasMessageContainingAll("firn-server", "linux-x86_64");
    pack("abc", HASH_OF_ABC);
    assertThatThrownBy(() -> FirnBinary.find("frin", packaged(), null))
        .hasMessageContainingAll("FIRN_BIN", "frin");
  }

  @Test
  void concurrentExtractionsLeaveOneFile() throws Exception {
    pack("abc", HASH_OF_ABC + "\n");
    ExecutorService threads = Executors.newCachedThreadPool();
    var results = threads.invokeAll(Collections.<Callable<Path>>nCopies(8, this::extract));
    threads.shutdown();
    for (Future<Path> result : results) {
      assertThat(result.get()).isExecutable().hasContent("abc");
    }
    assertThat(files()).hasSize(1);
  }

  @Test
  void extractsAgainOnlyIfTheCopyIsCorrupt() throws IOException {
    pack("abc", HASH_OF_ABC);
    Files.writeString(extract(), "ab");
    assertThat(extract()).hasContent("abc");
    Files.delete(jar.resolve("firn"));
    assertThat(extract()).hasContent("abc");
  }

  @Test
  void refusesCorruptJar() throws IOException {
    pack("abd", HASH_OF_ABC);
    assertThatThrownBy(this::extract).hasMessageContaining("does not have the hash");
    pack("abc", "");
    assertThatThrownBy(this::extract).hasMessageContaining("no SHA-256 hash");
    assertThat(files()).isEmpty();
  }

  @Test
  void avoidsDirectoryThatOthersCanChange() throws IOException {
    Path usual = TempFiles.userDirectory(root);
    Files.setPosixFilePermissions(usual, PosixFilePermissions.fromString("rwxrwxrwx"));
    assertThat(TempFiles.userDirectory(root)).isNotEqualTo(usual);
    Files.delete(usual);
    Files.createSymbolicLink(usual, jar);
    assertThat(TempFiles.userDirectory(root)).isNotEqualTo(usual);
  }

  @Test
  void namesPlatformsAsMavenDoes() {
    assertThat(PackagedBinary.classifierOf("Linux", "amd64")).isEqualTo("linux-x86_64");
    assertThat(PackagedBinary.classifierOf("Mac OS X", "x86_64")).isEqualTo("osx-x86_64");
    assertThat(PackagedBinary.classifierOf("Windows 11", "aarch64")).isEqualTo("windows-aarch_64");
  }

  private PackagedBinary packaged() {
    return new PackagedBinary(resources::get, "linux-x86_64", root);
  }

  private Path extract() {
    return packaged().extract().orElseThrow();
  }

  private void pack(String program, String hash) throws IOException {
    for (var entry : Map.of("firn", program, "firn.sha256", hash).entrySet()) {
      Path file = Files.writeString(jar.resolve(entry.getKey()), entry.getValue());
      resources.put("io/github/firndb/server/linux-x86_64/" + entry.getKey(), file.toUri().toURL());
    }
  }

  private Path program(String name) throws IOException {
    Path file = Files.createFile(root.resolve(name));
    assertThat(file.toFile().setExecutable(true)).isTrue();
    return file;
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> all = Files.walk(root)) {
      return all.filter(Files::isRegularFile).toList();
    }
  }
}
