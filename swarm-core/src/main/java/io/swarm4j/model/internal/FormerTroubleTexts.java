package io.swarm4j.model.internal;

import io.swarm4j.model.NodeDescription;

/**
 * Writes and reads the sentences by which nodes up to version 0.8.0 recognize the troubles of
 * another manager. Newer nodes keep sending these sentences, but read them only from older nodes.
 */
public final class FormerTroubleTexts {
  private static final int LAST_LEVEL = 8;
  private static final String BROKEN = "its manager is broken: ";

  private FormerTroubleTexts() {}

  /** Returns the message of a manager that cannot connect to the leader at the given address. */
  public static String cannotConnectTo(String address) {
    return "this manager cannot connect to the leader's Raft port at "
        + address
        + ". Check the firewall";
  }

  static String broken(String message) {
    return BROKEN + message;
  }

  static boolean saysBroken(NodeDescription node) {
    return node.featureLevel() <= LAST_LEVEL && node.trouble().startsWith(BROKEN);
  }

  static boolean saysCannotConnectTo(NodeDescription node, String address) {
    return node.featureLevel() <= LAST_LEVEL && node.trouble().contains(cannotConnectTo(address));
  }
}
