package io.swarm4j.network.internal.lb;

/** The transport protocol of a {@link Frontend}. */
public enum Protocol {
  /** Balances TCP connections. */
  TCP,
  /**
   * Balances UDP flows. All datagrams from one client address and port form a flow and go to the
   * same backend. A flow ends after an idle timeout, or immediately when its backend is removed.
   */
  UDP
}
