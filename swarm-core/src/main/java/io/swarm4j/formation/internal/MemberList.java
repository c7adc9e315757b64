package io.swarm4j.formation.internal;

import java.util.List;

/**
 * The configured members of a cluster.
 *
 * @param entries their addresses, sorted; or the one DNS name, with the port
 * @param size how many members there are
 * @param dns whether the only entry is a name that resolves to all of them
 */
public record MemberList(List<String> entries, int size, boolean dns) {

  public MemberList {
    entries = entries.stream().sorted().toList();
  }

  /** One member at each address. */
  public static MemberList of(List<String> addresses) {
    return new MemberList(addresses, addresses.size(), false);
  }

  /** {@code size} members at the addresses of a name. */
  public static MemberList named(String name, int size) {
    return new MemberList(List.of(name), size, true);
  }

  public int majority() {
    return size / 2 + 1;
  }

  @Override
  public String toString() {
    return dns ? size + " at " + entries.get(0) : entries.toString();
  }
}
