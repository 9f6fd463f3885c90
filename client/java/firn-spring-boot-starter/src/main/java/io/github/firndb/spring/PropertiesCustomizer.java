package io.github.firndb.spring;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.firndb.FirnBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/** Applies the properties to a builder. An empty value counts as unset, except for the URL. */
record PropertiesCustomizer(FirnProperties properties, ObjectProvider<SslBundles> bundles)
    implements FirnBuilderCustomizer {

  @Override
  public void customize(FirnBuilder builder) {
    List<String> urls = properties.url();
    if (urls != null) {
      if (urls.isEmpty()) {
        throw new IllegalStateException("firn.url is empty; set it to the URLs of the nodes");
      }
      builder.addresses(urls);
    }
    String clusterId = emptyToNull(properties.clusterId());
    if (clusterId != null) {
      builder.clusterId(clusterId);
    }
    builder.timeout(properties.timeout());
    setToken(builder);
    setTls(builder);
  }

  private void setToken(FirnBuilder builder) {
    String token = emptyToNull(properties.token());
    String file = emptyToNull(properties.tokenFile());
    if (token != null && file != null) {
      throw new IllegalStateException("firn.token and firn.token-file are both set; remove one");
    }
    if (token != null) {
      builder.token(token);
    }
    if (file != null) {
      readToken(file); // A wrong path fails the start instead of the first request.
      builder.token(() -> readToken(file));
    }
  }

  private static String readToken(String file) {
    try {
      String token = decode(Files.readAllBytes(Path.of(file))).strip();
      if (token.isEmpty()) {
        // The client retries after an exception, so it outlasts a file that is being rewritten.
        throw new IllegalStateException(
            "firn.token-file " + file + " is empty; write a token to it");
      }
      return token;
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot read firn.token-file " + file + "; check the path and its permissions", e);
    }
  }

  /** Editors and PowerShell on Windows write a byte order mark, or UTF-16. */
  private static String decode(byte[] text) {
    boolean isUtf16 = text.length > 0 && (text[0] == (byte) 0xff || text[0] == (byte) 0xfe);
    return new String(text, isUtf16 ? UTF_16 : UTF_8).replace("\uFEFF", "");
  }

  private void setTls(FirnBuilder builder) {
    String ca = emptyToNull(properties.tls().ca());
    String cert = emptyToNull(properties.tls().cert());
    String key = emptyToNull(properties.tls().key());
    String bundle = emptyToNull(properties.tls().bundle());
    if (bundle != null) {
      if (ca != null || cert != null || key != null) {
        throw new IllegalStateException("firn.tls has both a bundle and PEM files; remove either");
      }
      setBundle(builder, bundle);
    }
    if (ca != null) {
      builder.tlsCa(Path.of(ca));
    }
    if (cert != null && key != null) {
      requireNoToken("firn.tls.cert");
      builder.tlsCertificate(Path.of(cert), Path.of(key));
    } else if (cert != null || key != null) {
      throw new IllegalStateException(
          "only one of firn.tls.cert and firn.tls.key is set; set both");
    }
  }

  private void setBundle(FirnBuilder builder, String name) {
    SslBundle bundle = bundles.getObject().getBundle(name);
    if (bundle.getOptions().isSpecified()) {
      throw new IllegalStateException(
          "the SSL bundle "
              + name
              + " has options, which the client cannot apply; use a bundle without them");
    }
    if (bundle.getStores().getKeyStore() != null) {
      requireNoToken("the SSL bundle " + name);
    }
    builder.sslContext(bundle.createSslContext());
  }

  /** Nodes prefer a token to a certificate, so a stray FIRN_TOKEN would change the user. */
  private void requireNoToken(String certificate) {
    if (emptyToNull(properties.token()) != null || emptyToNull(properties.tokenFile()) != null) {
      throw new IllegalStateException(
          "both a token and "
              + certificate
              + " identify a user; remove one, and check FIRN_TOKEN and FIRN_TOKEN_FILE");
    }
  }

  private static @Nullable String emptyToNull(@Nullable String value) {
    return value == null || value.isEmpty() ? null : value;
  }
}
