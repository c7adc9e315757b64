package io.swarm4j.network.dns;

import io.swarm4j.network.dns.AddressHolders.Holder;
import java.util.concurrent.CompletionStage;

/** What a data plane knows of those who ask its name server. Thread-safe; does not block. */
public interface Askers {

  /**
   * Whether somebody has name servers of its own after this one. Its questions for names that are
   * none of the swarm's are refused, so that it asks them.
   */
  boolean hasOwnServers(Holder asker);

  /** Completes, within seconds, once somebody can use what it is told; answers wait for that. */
  CompletionStage<?> ready(Holder asker);
}
