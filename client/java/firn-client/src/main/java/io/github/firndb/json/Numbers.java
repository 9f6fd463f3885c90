package io.github.firndb.json;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;

/** Writes numbers as the Python client does. */
final class Numbers {
  private static final int PLAIN_SCALE_MAX = 99;

  /** At a power of two, the nearest decimal may not read back while the next larger one does. */
  private static final List<RoundingMode> ROUNDINGS =
      List.of(RoundingMode.HALF_EVEN, RoundingMode.UP);

  private Numbers() {}

  static String format(Number number) {
    if (number instanceof Long || number instanceof Integer) {
      return number.toString();
    } else if (number instanceof Double || number instanceof Float) {
      return floating(number);
    }
    BigDecimal decimal =
        number instanceof BigDecimal exact ? exact : new BigDecimal(number.toString());
    boolean plain = decimal.scale() >= 0 && decimal.scale() <= PLAIN_SCALE_MAX;
    return plain ? decimal.toPlainString() : decimal.toString();
  }

  private static String floating(Number number) {
    if (!Double.isFinite(number.doubleValue())) {
      throw new JsonException("JSON cannot represent " + number + "; store it as a string");
    }
    if (number.doubleValue() == 0) {
      return number.toString();
    }
    // No two decimals of up to 15 digits are the same double, so such a text is the shortest.
    String usual = number.toString();
    if (number instanceof Double && usual.length() <= 16 && usual.indexOf('E') < 0) {
      return usual;
    }
    BigDecimal digits = shortest(number).stripTrailingZeros();
    int exponent = digits.precision() - digits.scale() - 1;
    if (exponent < -4 || exponent >= 16) {
      return String.format(Locale.ROOT, "%se%+03d", digits.scaleByPowerOfTen(-exponent), exponent);
    }
    return digits.toPlainString() + (digits.scale() > 0 ? "" : ".0");
  }

  /** Avoids Double.toString, whose digits differ between Java 17 and 19. */
  private static BigDecimal shortest(Number number) {
    BigDecimal exact = new BigDecimal(number.doubleValue());
    for (int precision = 1; ; precision++) {
      for (RoundingMode rounding : ROUNDINGS) {
        BigDecimal digits = exact.round(new MathContext(precision, rounding));
        double read = number instanceof Float ? digits.floatValue() : digits.doubleValue();
        if (read == number.doubleValue()) {
          return digits;
        }
      }
    }
  }
}
