package io.github.firndb.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.firndb.internal.EventClasses;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DetectedCodecTest {
  /** Runs in a class loader that lacks some jars. */
  public static final class Application implements Supplier<String> {
    record Paid(int amount, @Nullable String note) {}

    private final Codec codec = Codec.detect();

    @Override
    public String get() {
      try {
        return encode();
      } catch (IllegalStateException first) {
        return encode(); // a class that failed to load fails differently the second time
      }
    }

    private String encode() {
      return new String(EventClasses.encode(new Paid(1, null), codec), UTF_8);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"jackson-(core|data.*)-2.*", "jackson-(.*-3|datatype).*"})
  void worksWithEitherJackson(String absentJars) throws Exception {
    assertThat(runWithout(absentJars)).isEqualTo("{\"amount\":1,\"note\":null}");
  }

  @Test
  void saysWhatToAddWithNeither() {
    assertThatThrownBy(() -> runWithout("jackson-.*"))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("jackson-databind");
  }

  @Test
  void saysEachTimeThatJacksonsJarsDoNotMatch() {
    assertThatThrownBy(() -> runWithout("jackson-annotations.*"))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("jackson-annotations")
        .hasCauseInstanceOf(LinkageError.class);
  }

  private static Object runWithout(String jars) throws Exception {
    List<URL> urls = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      File file = new File(entry);
      if (!file.getName().matches(jars)) {
        urls.add(file.toURI().toURL());
      }
    }
    try (var loader =
        new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      return ((Supplier<?>)
              loader.loadClass(Application.class.getName()).getConstructor().newInstance())
          .get();
    }
  }
}
