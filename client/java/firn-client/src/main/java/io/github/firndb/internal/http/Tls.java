package io.github.firndb.internal.http;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Builds a TLS context from PEM files. */
public final class Tls {
  private Tls() {}

  /** Returns a context that trusts only {@code ca}, or else the JVM's authorities. */
  public static SSLContext context(
      @Nullable Path ca, @Nullable Path certificate, @Nullable Path key) {
    try {
      var context = SSLContext.getInstance("TLS");
      context.init(
          certificate == null ? null : keyManagers(certificate, requireNonNull(key)),
          ca == null ? null : trustManagers(ca),
          null);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalArgumentException(
          "the TLS files cannot be used ("
              + e.getMessage()
              + "); check them, and that each certificate of a chain is followed by its issuer",
          e);
    }
  }

  private static TrustManager[] trustManagers(Path ca)
      throws GeneralSecurityException, IOException {
    KeyStore store = emptyStore();
    for (Certificate certificate : new PemFile(ca).certificates()) {
      store.setCertificateEntry("ca-" + store.size(), certificate);
    }
    var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return factory.getTrustManagers();
  }

  private static KeyManager[] keyManagers(Path certificate, Path key)
      throws GeneralSecurityException, IOException {
    Certificate[] chain =
        new PemFile(certificate).certificates().stream().distinct().toArray(Certificate[]::new);
    char[] password = "unused".toCharArray(); // the store never leaves memory
    KeyStore store = emptyStore();
    store.setKeyEntry(
        "user", PrivateKeys.read(new PemFile(key), chain[0].getPublicKey()), password, chain);
    var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, password);
    return factory.getKeyManagers();
  }

  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    var store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    return store;
  }
}
