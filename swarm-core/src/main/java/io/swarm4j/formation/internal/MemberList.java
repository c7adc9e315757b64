package io.swarm4j.formation.internal;

import java.util.List;

/**
 * The configured members of a cluster.
 *
 * @param entries the sorted addresses of the members, or a single DNS name with a port
 * @param size the number of members
 * @param dns whether the only entry is a DNS name that resolves to all members
 */
public record MemberList(List<String> entries, int size, boolean dns) {
  /** Ends a message about a DNS name that does not list the local member. */
  public static final String PUBLISH_HINT =
      "; on Kubernetes, check that the headless Service has publishNotReadyAddresses: true, and"
          + " that its selector matches the pods";

  public MemberList {
    entries = entries.stream().sorted().toList();
  }

  /** Creates a list with one member at each address. */
  public static MemberList of(List<String> addresses) {
    return new MemberList(addresses, addresses.size(), false);
  }

  /** Creates a list of {@code size} members whose addresses are resolved from a DNS name. */
  public static MemberList named(String name, int size) {
    return new MemberList(List.of(name), size, true);
  }

  /**
   * Checks whether another list describes the same cluster. Behind the same DNS name, the number of
   * members may differ, as it does while the cluster is resized.
   */
  public boolean isSameCluster(MemberList other) {
    return dns == other.dns && entries.equals(other.entries);
  }

  public int majority() {
    return size / 2 + 1;
  }

  @Override
  public String toString() {
    return dns ? size + " at " + entries.getFirst() : entries.toString();
  }
}
