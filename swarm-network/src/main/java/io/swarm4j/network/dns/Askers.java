package io.swarm4j.network.dns;

import io.swarm4j.model.NetworkId;
import io.swarm4j.network.dns.AddressHolders.Holder;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** What a data plane knows of those who ask its name server. Thread-safe; does not block. */
public interface Askers {

  /**
   * Whether a client has name servers of its own after this one. Its questions for names that are
   * none of the swarm's are refused, so that it asks them.
   */
  boolean hasOwnServers(Holder asker);

  /**
   * What holds for a container that was connected to networks after its creation.
   *
   * @param networks all of the swarm that it is on, whichever address it asks from
   * @param resolver answers the names that are none of the swarm's; null if there is no special one
   */
  record Outlook(List<NetworkId> networks, @Nullable InetSocketAddress resolver) {
    /** Copies the list. */
    public Outlook {
      networks = List.copyOf(networks);
    }
  }

  /** Null for a client that is on the networks of its task, and on no others. */
  @Nullable Outlook outlook(Holder asker);

  /** Completes, within seconds, once a client can use what it is told; answers wait for that. */
  CompletionStage<?> ready(Holder asker);
}
