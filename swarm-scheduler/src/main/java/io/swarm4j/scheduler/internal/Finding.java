package io.swarm4j.scheduler.internal;

import io.swarm4j.model.Node;
import io.swarm4j.scheduler.Remedy.Subject;

/**
 * The reason why one filter rejects a node, and the change that would resolve it. Nodes that are
 * rejected for the same reason share one instance, because a swarm can have many similar nodes.
 *
 * @param check the number of the filter in {@link Checks}
 * @param text the reason for the rejection, including the relevant amounts
 * @param cost the relative size of the change, or {@link #NEVER} if no change is known to help
 * @param subject the kind of object that must be changed
 * @param change the suggested change, with {@link #HOST} as a placeholder for the node's name
 */
record Finding(int check, String text, int cost, Subject subject, String change) {
  static final int NEVER = 1 << 20;

  /**
   * The placeholder for the node's name in a suggested change. No host name can contain this
   * character.
   */
  static final String HOST = "\0";

  /**
   * Creates a finding that rejects a node and suggests no change, because no change is known to
   * help.
   */
  static Finding hopeless(int check, String text) {
    return new Finding(check, text, NEVER, Subject.SPEC, "");
  }

  /**
   * Returns the text that suggests how to make the given node suitable for the task. The node's
   * host name replaces the {@link #HOST} placeholder in that text.
   */
  String changeOn(Node node) {
    return change.replace(HOST, node.hostname());
  }
}
