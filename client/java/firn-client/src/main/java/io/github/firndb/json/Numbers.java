package io.github.firndb.json;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Locale;

/** Writes numbers as the Python client does. */
final class Numbers {
  private static final int PLAIN_SCALE_MAX = 99;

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
    String usual = number.toString();
    if (usual.indexOf('E') < 0) {
      return usual;
    }
    BigDecimal digits = shortest(number).stripTrailingZeros();
    int exponent = digits.precision() - digits.scale() - 1;
    if (exponent < -4 || exponent >= 16) {
      return String.format(Locale.ROOT, "%se%+03d", digits.scaleByPowerOfTen(-exponent), exponent);
    }
    return digits.toPlainString() + (digits.scale() > 0 ? "" : ".0");
  }

  /** Java writes at least two digits even if one would do: 4.9E-324 for Python's 5e-324. */
  private static BigDecimal shortest(Number number) {
    BigDecimal digits = new BigDecimal(number.toString());
    BigDecimal one = digits.round(new MathContext(1));
    double read = number instanceof Float ? one.floatValue() : one.doubleValue();
    return read == number.doubleValue() ? one : digits;
  }
}
