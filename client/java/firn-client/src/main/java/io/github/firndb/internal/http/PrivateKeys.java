package io.github.firndb.internal.http;

import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.RSAKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;

/** Reads the private key of a certificate, as PKCS#8, PKCS#1 (RSA) or SEC 1 (EC). */
final class PrivateKeys {
  private static final int INTEGER = 0x02;
  private static final int OCTET_STRING = 0x04;
  private static final int SEQUENCE = 0x30;

  private PrivateKeys() {}

  static PrivateKey read(PemFile file, PublicKey publicKey) {
    List<PemFile.Block> blocks = file.blocks("PRIVATE KEY");
    if (blocks.size() != 1) {
      throw file.invalid(
          "has " + blocks.size() + " private keys; pass a file with exactly one", null);
    }
    PemFile.Block block = blocks.get(0);
    if (block.label().startsWith("ENCRYPTED") || block.content().contains(",ENCRYPTED")) {
      throw file.invalid(
          "has an encrypted key; decrypt it with openssl pkey, or pass an SSLContext", null);
    }
    byte[] pkcs8 =
        switch (block.label()) {
          case "PRIVATE KEY" -> file.decode(block);
          case "RSA PRIVATE KEY", "EC PRIVATE KEY" -> toPkcs8(file.decode(block), publicKey);
          default ->
              throw file.invalid(
                  "has a key in the format " + block.label() + "; convert it to PKCS#8", null);
        };
    String mismatch =
        "does not have the key of the certificate; check both files, and put the user's certificate"
            + " first in a chain";
    try {
      PrivateKey key =
          KeyFactory.getInstance(publicKey.getAlgorithm())
              .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
      if (!isPair(key, publicKey)) {
        throw file.invalid(mismatch, null);
      }
      return key;
    } catch (GeneralSecurityException e) {
      throw file.invalid(mismatch, e);
    }
  }

  private static boolean isPair(PrivateKey key, PublicKey publicKey)
      throws GeneralSecurityException {
    if (key instanceof RSAKey own && publicKey instanceof RSAKey certified) {
      return own.getModulus().equals(certified.getModulus());
    }
    var signature =
        Signature.getInstance(
            key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : key.getAlgorithm());
    signature.initSign(key);
    signature.update((byte) 0);
    byte[] signed = signature.sign();
    signature.initVerify(publicKey);
    signature.update((byte) 0);
    return signature.verify(signed);
  }

  /**
   * Wraps a key in the only format that the JDK reads. The public key supplies the algorithm.
   *
   * <pre>
   * public key:  SEQUENCE { algorithm, BIT STRING }
   * PKCS#8:      SEQUENCE { INTEGER 0, algorithm, OCTET STRING key }
   * DER element: tag | length below 128, or 128 + n and n bytes of length | content
   * </pre>
   */
  private static byte[] toPkcs8(byte[] key, PublicKey publicKey) {
    byte[] encoded = publicKey.getEncoded();
    int start = 2 + (encoded[1] < 0 ? encoded[1] & 0x7f : 0);
    var content = new ByteArrayOutputStream();
    content.writeBytes(element(INTEGER, new byte[1]));
    content.write(
        encoded, start, 2 + (encoded[start + 1] & 0x7f)); // short for RSA and named curves
    content.writeBytes(element(OCTET_STRING, key));
    return element(SEQUENCE, content.toByteArray());
  }

  private static byte[] element(int tag, byte[] content) {
    var out = new ByteArrayOutputStream();
    out.write(tag);
    if (content.length >= 256) {
      out.write(0x82);
      out.write(content.length >> 8);
    } else if (content.length >= 128) {
      out.write(0x81);
    }
    out.write(content.length);
    out.writeBytes(content);
    return out.toByteArray();
  }
}
