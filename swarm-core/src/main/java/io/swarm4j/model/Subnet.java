package io.swarm4j.model;

import org.jspecify.annotations.Nullable;

/**
 * A range of IP addresses in CIDR notation. The host bits are preserved, so {@code 10.0.9.4/24}
 * identifies both an address and its subnet.
 *
 * @param address an address inside the range
 * @param prefix the prefix length in bits, from 0 to 32 for IPv4 and from 0 to 128 for IPv6
 */
public record Subnet(Ip address, int prefix) {

  /**
   * Creates and validates a subnet.
   *
   * @param address an address inside the range
   * @param prefix the prefix length in bits, from 0 to 32 for IPv4 and from 0 to 128 for IPv6
   * @throws InvalidSpecException if the prefix length is out of range
   */
  public Subnet {
    Check.of("Subnet")
        .that(
            prefix >= 0 && prefix <= (address.isV4() ? 32 : 128),
            "prefix",
            prefix,
            address.isV4() ? "0 to 32" : "0 to 128")
        .orThrow();
  }

  /**
   * Parses a subnet such as {@code 10.0.9.0/24}.
   *
   * @param text an IPv4 or IPv6 address, a slash and a prefix length
   * @return the parsed subnet
   * @throws InvalidSpecException if the text is not in CIDR notation
   */
  public static Subnet parse(String text) {
    int slash = text.indexOf('/');
    Check check = Check.of("Subnet");
    check
        .that(
            slash > 0 && text.substring(slash + 1).matches("\\d{1,3}"),
            "cidr",
            text,
            "address/prefix such as 10.0.9.0/24")
        .orThrow();
    return new Subnet(
        Ip.parse(text.substring(0, slash)), Integer.parseInt(text.substring(slash + 1)));
  }

  /** {@return the lowest address in this subnet} */
  public Ip first() {
    int free = bits() - prefix;
    long lowMask = free >= 64 ? 0 : -1L << free;
    long highMask = free <= 64 ? -1L : free == 128 ? 0 : -1L << (free - 64);
    return new Ip(address.hi() & highMask, address.lo() & lowMask);
  }

  /** {@return the number of addresses in this subnet, capped at {@link Long#MAX_VALUE}} */
  public long size() {
    int free = bits() - prefix;
    return free >= 63 ? Long.MAX_VALUE : 1L << free;
  }

  /**
   * {@return whether this subnet contains the given address}
   *
   * @param ip the address to test; null is contained in no subnet
   */
  public boolean contains(@Nullable Ip ip) {
    return ip != null
        && ip.isV4() == address.isV4()
        && new Subnet(ip, prefix).first().equals(first());
  }

  /**
   * {@return whether this subnet contains all addresses of another subnet}
   *
   * @param other the subnet to test
   * @since 0.2.0
   */
  public boolean covers(Subnet other) {
    return prefix <= other.prefix && contains(other.address);
  }

  /**
   * {@return whether this subnet and another subnet have at least one address in common}
   *
   * @param other the subnet to test
   */
  public boolean overlaps(Subnet other) {
    return prefix <= other.prefix ? contains(other.address) : other.contains(address);
  }

  private int bits() {
    return address.isV4() ? 32 : 128;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Subnet that && address.equals(that.address) && prefix == that.prefix;
  }

  @Override
  public int hashCode() {
    return 31 * address.hashCode() + prefix;
  }

  @Override
  public String toString() {
    return address + "/" + prefix;
  }
}
