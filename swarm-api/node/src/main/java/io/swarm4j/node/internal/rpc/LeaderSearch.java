package io.swarm4j.node.internal.rpc;

import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Asks managers who leads, without registering the node. Each question is a session call on which
 * nothing is sent. A follower closes such a call with the leader's address, and the leader accepts
 * it. Managers of every version answer in this way. This class is thread-safe.
 */
final class LeaderSearch {
  private final ManagerClient client;
  private final Consumer<HostPort> found;
  private final Map<HostPort, ManagedChannel> channels = new HashMap<>();
  private final Set<HostPort> asked = new HashSet<>();

  /**
   * Creates a search that has not asked any manager yet.
   *
   * @param found receives the leader's address from each answer, on gRPC's threads
   */
  LeaderSearch(ManagerClient client, Consumer<HostPort> found) {
    this.client = client;
    this.found = found;
  }

  /** Asks those of the given managers that have answered the previous question. */
  synchronized void ask(List<HostPort> managers) {
    for (HostPort manager : managers) {
      if (asked.add(manager)) {
        ClientCall<ToManager, FromManager> call =
            channels
                .computeIfAbsent(manager, client::open)
                .newCall(NodeProtocol.SESSION, CallOptions.DEFAULT);
        call.start(new Answer(manager), new Metadata());
        call.request(1);
      }
    }
  }

  /** Closes the connections. A later question opens them again. */
  void stop() {
    List<ManagedChannel> open;
    synchronized (this) {
      open = List.copyOf(channels.values());
      channels.clear();
    }
    open.forEach(ManagedChannel::shutdownNow);
  }

  private synchronized void answered(HostPort manager) {
    asked.remove(manager);
  }

  private final class Answer extends ClientCall.Listener<FromManager> {
    private final HostPort manager;

    Answer(HostPort manager) {
      this.manager = manager;
    }

    @Override
    public void onMessage(FromManager first) {
      found.accept(manager);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      answered(manager);
      String leader = trailers.get(NodeProtocol.LEADER);
      if (leader != null) {
        found.accept(HostPort.parse(leader));
      }
    }
  }
}
