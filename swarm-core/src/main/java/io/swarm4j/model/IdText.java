package io.swarm4j.model;

import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Formats and parses ids, which are written as 25 lower-case base-36 digits with leading zeros. */
final class IdText {
  private static final int RADIX = 36;

  /** The number of base-36 digits that are converted in one step. */
  private static final int GROUP = 5;

  private static final long GROUP_RADIX = (long) RADIX * RADIX * RADIX * RADIX * RADIX;
  private static final int LIMB = 32;
  private static final long LOWER = 0xFFFF_FFFFL;

  private IdText() {}

  /**
   * {@return the 25-character text form of an id}
   *
   * @param hi the upper 64 bits of the id
   * @param lo the lower 64 bits of the id
   */
  static String format(long hi, long lo) {
    long[] limbs = {hi >>> LIMB, hi & LOWER, lo >>> LIMB, lo & LOWER};
    byte[] text = new byte[Id.TEXT_LENGTH];
    for (int end = text.length; end > 0; end -= GROUP) {
      long rest = 0;
      for (int i = 0; i < limbs.length; i++) {
        long dividend = rest << LIMB | limbs[i];
        limbs[i] = dividend / GROUP_RADIX;
        rest = dividend % GROUP_RADIX;
      }
      int digits = (int) rest;
      for (int i = end - 1; i >= end - GROUP; i--) {
        text[i] = (byte) Character.forDigit(digits % RADIX, RADIX);
        digits /= RADIX;
      }
    }
    return new String(text, StandardCharsets.ISO_8859_1);
  }

  /**
   * Parses the 25-character text form of an id.
   *
   * @param <T> the type of the id
   * @param type the name of that type, for the error message
   * @param text the text to parse
   * @param constructor creates the id from its upper and lower 64 bits
   * @return the parsed id
   * @throws InvalidSpecException if the text is not a valid id
   */
  static <T> T parse(String type, String text, BiFunction<Long, Long, T> constructor) {
    long[] found = limbs(text);
    Check.of(type)
        .that(found != null, "text", text, "25 characters of 0-9 and a-z, as printed by Swarm4J")
        .orThrow();
    long[] limbs = Objects.requireNonNull(found);
    return constructor.apply(limbs[0] << LIMB | limbs[1], limbs[2] << LIMB | limbs[3]);
  }

  /**
   * Parses an id into four 32-bit limbs, most significant first. Returns null if the text is not a
   * valid id.
   */
  private static long @Nullable [] limbs(String text) {
    if (text.length() != Id.TEXT_LENGTH) {
      return null;
    }
    long[] limbs = new long[4];
    for (int begin = 0; begin < text.length(); begin += GROUP) {
      long carry = 0;
      for (int i = begin; i < begin + GROUP; i++) {
        char c = text.charAt(i);
        if ((c < '0' || c > '9') && (c < 'a' || c > 'z')) {
          return null;
        }
        carry = carry * RADIX + Character.digit(c, RADIX);
      }
      for (int i = limbs.length - 1; i >= 0; i--) {
        long sum = limbs[i] * GROUP_RADIX + carry;
        limbs[i] = sum & LOWER;
        carry = sum >>> LIMB;
      }
      if (carry != 0) {
        return null; // Rejects the text, because the number does not fit into 128 bits.
      }
    }
    return limbs;
  }
}
