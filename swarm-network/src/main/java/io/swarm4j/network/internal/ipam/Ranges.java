package io.swarm4j.network.internal.ipam;

import io.swarm4j.model.Ip;
import io.swarm4j.model.Subnet;

/** Arithmetic on IPv4 and IPv6 address ranges. */
public final class Ranges {
  private Ranges() {}

  static boolean isV4(Subnet subnet) {
    return subnet.address().isV4();
  }

  /** Returns the subnet with the host bits of its address cleared. */
  public static Subnet aligned(Subnet subnet) {
    return new Subnet(subnet.first(), subnet.prefix());
  }

  /** Returns the highest address of a subnet. */
  public static Ip last(Subnet subnet) {
    int free = (isV4(subnet) ? 32 : 128) - subnet.prefix();
    Ip first = subnet.first();
    long lowMask = free >= 64 ? -1L : (1L << free) - 1;
    long highMask = free <= 64 ? 0 : free == 128 ? -1L : (1L << (free - 64)) - 1;
    return new Ip(first.hi() | highMask, first.lo() | lowMask);
  }

  /**
   * Returns the address that follows the highest address of a subnet. For the last subnet of an
   * address family, the result lies outside that family or wraps around to zero.
   */
  public static Ip after(Subnet subnet) {
    return last(subnet).plus(1);
  }

  /**
   * Returns the distance from {@code base} to {@code ip}, or a negative number if {@code ip} is
   * lower than {@code base} or too far away.
   */
  static long offset(Ip base, Ip ip) {
    return base.hi() == ip.hi() && Long.compareUnsigned(ip.lo(), base.lo()) >= 0
        ? ip.lo() - base.lo()
        : -1;
  }
}
