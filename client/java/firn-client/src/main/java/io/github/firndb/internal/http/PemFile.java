package io.github.firndb.internal.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The blocks of a PEM file. Text around them, line endings and indentation do not matter. */
final class PemFile {
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)(-----END \\1-----|\\z)", Pattern.DOTALL);

  record Block(String label, String content) {}

  private final Path path;
  private final List<Block> blocks = new ArrayList<>();

  PemFile(Path path) {
    this.path = path;
    String text;
    try {
      // PEM is ASCII, so dropping the zero bytes also reads the UTF-16 that PowerShell writes.
      text = Files.readString(path, ISO_8859_1).replace("\0", "");
    } catch (IOException e) {
      throw invalid(
          "cannot be read ("
              + e.getClass().getSimpleName()
              + "); check the path and its permissions",
          e);
    }
    Matcher matcher = BLOCK.matcher(text);
    while (matcher.find()) {
      if (matcher.group(3).isEmpty()) {
        throw invalid(
            "has no line \"-----END " + matcher.group(1) + "-----\"; copy the whole file again",
            null);
      }
      blocks.add(new Block(matcher.group(1), matcher.group(2)));
    }
    if (blocks.isEmpty()) {
      throw invalid(
          "is not a PEM file; convert it with openssl, or load a key store into an SSLContext and"
              + " pass that",
          null);
    }
  }

  List<Block> blocks(String labelSuffix) {
    return blocks.stream().filter(block -> block.label().endsWith(labelSuffix)).toList();
  }

  byte[] decode(Block block) {
    try {
      // A literal \n is what remains of a line break after a trip through JSON or a variable.
      return Base64.getDecoder().decode(block.content().replaceAll("\\s|\\\\[rn]", ""));
    } catch (IllegalArgumentException e) {
      throw invalid("has invalid base64 in its " + block.label() + "; copy the file again", e);
    }
  }

  List<Certificate> certificates() {
    var certificates = new ArrayList<Certificate>();
    for (Block block : blocks("CERTIFICATE")) {
      try {
        certificates.add(
            CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(decode(block))));
      } catch (CertificateException e) {
        throw invalid("has a certificate that cannot be parsed; copy the file again", e);
      }
    }
    if (certificates.isEmpty()) {
      throw invalid("has no certificate; pass the file with \"BEGIN CERTIFICATE\"", null);
    }
    return certificates;
  }

  IllegalArgumentException invalid(String problem, @Nullable Throwable cause) {
    return new IllegalArgumentException(path + " " + problem, cause);
  }
}
