package io.swarm4j.internal.api;

import io.swarm4j.model.Node;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.Confinement;
import io.swarm4j.store.View;

/** Checks whether nodes know the requests for usage and connections, which 0.3.0 introduced. */
final class OldNodes {
  private static final int LEVEL = 3;

  private OldNodes() {}

  /**
   * Throws an {@link UnavailableException} if the leader runs a Swarm4J version before 0.3.0. Such
   * a leader does not know the request, and would react to it by aborting all streams of this
   * manager.
   */
  static void requireLeaderSupports(View view, String what) {
    View whole = Confinement.whole(view);
    if (whole.cluster().featureLevel() >= LEVEL) {
      return;
    }
    for (Node node : whole.nodes()) {
      if (node.manager() != null && node.manager().leader() && isOld(node)) {
        throw new UnavailableException(
            what
                + " is not available: the leader "
                + node.hostname()
                + " runs a release before 0.3.0; upgrade it");
      }
    }
  }

  static boolean isOld(Node node) {
    return node.description().featureLevel() < LEVEL;
  }
}
