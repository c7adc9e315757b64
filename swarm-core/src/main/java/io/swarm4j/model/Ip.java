package io.swarm4j.model;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An IPv4 or IPv6 address, represented as a 128-bit value. An IPv4 address is stored in its
 * IPv4-mapped IPv6 form.
 *
 * <p>Unlike {@link InetAddress}, this class never performs a DNS lookup, and an instance occupies
 * only 32 bytes.
 *
 * @param hi the upper 64 bits
 * @param lo the lower 64 bits
 */
public record Ip(long hi, long lo) implements Comparable<Ip> {
  private static final long V4_MAPPED = 0xffff_0000_0000L;
  private static final long V4_MASK = 0xffff_ffffL;
  private static final int GROUPS = 8;
  private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
  private static final Pattern V4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");
  private static final Pattern V6 = Pattern.compile("[0-9a-fA-F:.]*:[0-9a-fA-F:.]*");

  /**
   * {@return the IPv4 address with the given bits}
   *
   * @param bits the 32 bits of the address, with the first octet in the highest byte
   */
  public static Ip v4(int bits) {
    return new Ip(0, V4_MAPPED | (bits & V4_MASK));
  }

  /**
   * {@return the IPv4 address {@code a.b.c.d}}
   *
   * @param a the first octet, from 0 to 255
   * @param b the second octet, from 0 to 255
   * @param c the third octet, from 0 to 255
   * @param d the fourth octet, from 0 to 255
   */
  public static Ip v4(int a, int b, int c, int d) {
    return v4(a << 24 | b << 16 | c << 8 | d);
  }

  /**
   * Parses an address such as {@code 10.0.1.2} or {@code fd00::2}. Host names are not accepted.
   *
   * @param text an IPv4 or IPv6 address literal
   * @return the parsed address
   * @throws InvalidSpecException if the text is not an IP address
   */
  public static Ip parse(String text) {
    if (V4.matcher(text).matches() || V6.matcher(text).matches()) {
      try {
        return of(
            InetAddress.getByName(
                // The patterns match only address literals, so this call performs no DNS lookup.
                text));
      } catch (UnknownHostException malformed) {
        // Falls through to the check below, which reports the malformed address.
      }
    }
    Check check = Check.of("Ip");
    check
        .that(false, "address", text, "an IPv4 or IPv6 address such as 10.0.1.2 or fd00::2")
        .orThrow();
    throw new AssertionError("unreachable: the check above throws");
  }

  /**
   * Converts an {@link InetAddress} to an {@code Ip}.
   *
   * @param address the address to convert
   * @return the equivalent address
   */
  public static Ip of(InetAddress address) {
    byte[] bytes = address.getAddress();
    return bytes.length == 4
        ? v4(bytes[0] & 0xff, bytes[1] & 0xff, bytes[2] & 0xff, bytes[3] & 0xff)
        : new Ip(word(bytes, 0), word(bytes, 8));
  }

  private static long word(byte[] bytes, int from) {
    long word = 0;
    for (int i = from; i < from + 8; i++) {
      word = word << 8 | (bytes[i] & 0xff);
    }
    return word;
  }

  /** {@return whether this is an IPv4 address} */
  public boolean isV4() {
    return hi == 0 && (lo & ~V4_MASK) == V4_MAPPED;
  }

  /**
   * {@return the address that results from adding an offset to this address}
   *
   * @param offset the number to add, which may be negative
   */
  public Ip plus(long offset) {
    long sum = lo + offset;
    int order = Long.compareUnsigned(sum, lo);
    long carry = offset > 0 && order < 0 ? 1 : offset < 0 && order > 0 ? -1 : 0;
    return new Ip(hi + carry, sum);
  }

  /** {@return this address as an {@link InetAddress}} */
  public InetAddress toInetAddress() {
    try {
      return InetAddress.getByAddress(bytes());
    } catch (UnknownHostException impossible) {
      throw new AssertionError("4 or 16 bytes are always an address", impossible);
    }
  }

  private byte[] bytes() {
    int length = isV4() ? 4 : 16;
    byte[] bytes = new byte[length];
    for (int i = 0; i < length; i++) {
      int fromEnd = length - 1 - i;
      bytes[i] = (byte) ((fromEnd < 8 ? lo : hi) >>> (8 * (fromEnd % 8)));
    }
    return bytes;
  }

  @Override
  public int compareTo(Ip other) {
    int upper = Long.compareUnsigned(hi, other.hi);
    return upper != 0 ? upper : Long.compareUnsigned(lo, other.lo);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Ip that && hi == that.hi && lo == that.lo;
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(hi) + Long.hashCode(lo);
  }

  /**
   * Returns this address as text, such as {@code 10.0.1.2}. An IPv6 address has the canonical form
   * of RFC 5952, such as {@code fd00::2}.
   */
  @Override
  public String toString() {
    return isV4() ? toInetAddress().getHostAddress() : formatV6();
  }

  /**
   * Formats this address as IPv6. The longest run of two or more zero groups is abbreviated as
   * {@code ::}. If several runs are equally long, the first is abbreviated.
   */
  private String formatV6() {
    int from = GROUPS;
    int length = 1;
    for (int i = 0; i < GROUPS; i++) {
      int end = i;
      while (end < GROUPS && group(end) == 0) {
        end++;
      }
      if (end - i > length) {
        from = i;
        length = end - i;
      }
    }
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < GROUPS; i++) {
      if (i == from) {
        text.append("::");
      } else if (i < from || i >= from + length) {
        text.append(i == 0 || i == from + length ? "" : ":").append(Integer.toHexString(group(i)));
      }
    }
    return text.toString();
  }

  private int group(int index) {
    return (int) ((index < 4 ? hi : lo) >>> (16 * (3 - index % 4))) & 0xffff;
  }
}
