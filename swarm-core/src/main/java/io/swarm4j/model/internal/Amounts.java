package io.swarm4j.model.internal;

/**
 * Formats amounts of memory and CPU for messages.
 *
 * @since 0.2.0
 */
public final class Amounts {
  private static final String[] UNITS = {"bytes", "KiB", "MiB", "GiB", "TiB"};
  private static final double NANOS = 1e9;

  private Amounts() {}

  /**
   * Formats a size with a binary unit, such as {@code 4 GiB} or {@code 2.1 GiB}.
   *
   * @param bytes the size in bytes
   * @return the formatted size
   */
  public static String bytes(long bytes) {
    double amount = bytes;
    int unit = 0;
    while (amount >= 1024 && unit < UNITS.length - 1) {
      amount /= 1024;
      unit++;
    }
    return decimal(amount) + " " + UNITS[unit];
  }

  /**
   * Formats an amount of CPU, such as {@code 1 CPU} or {@code 0.5 CPUs}.
   *
   * @param nanos the amount in billionths of a CPU
   * @return the formatted amount
   */
  public static String cpus(long nanos) {
    String count = decimal(nanos / NANOS);
    return count + (count.equals("1") ? " CPU" : " CPUs");
  }

  /**
   * Formats a number rounded to one decimal place, and omits that place if it is zero.
   *
   * @param amount the number to format
   * @return the formatted number, such as {@code 2.1} or {@code 4}
   */
  public static String decimal(double amount) {
    long tenths = Math.round(amount * 10);
    return tenths / 10 + (tenths % 10 == 0 ? "" : "." + Math.abs(tenths % 10));
  }
}
