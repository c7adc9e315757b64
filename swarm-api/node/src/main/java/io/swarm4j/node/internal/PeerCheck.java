package io.swarm4j.node.internal;

import io.swarm4j.Diagnosis;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription.Relay;
import io.swarm4j.model.NodeId;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.store.View;
import io.swarm4j.time.Time;
import java.io.IOException;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tests the user-space data path for {@code swarm4j doctor} by connecting to the relay port of
 * every ready node on another machine. The only node of a swarm connects to its own relay instead.
 */
record PeerCheck(NodeId self, Supplier<View> states, Time time) {
  private static final Duration LIMIT = Duration.ofSeconds(5);

  /**
   * Tries all connections in parallel. The result is one diagnosis that lists the failed
   * connections, or an empty list if none failed.
   */
  CompletionStage<List<Diagnosis>> run() {
    View view = states.get();
    Node own = view.node(self);
    Relay here = own == null ? null : own.description().relay();
    if (own == null || here == null) {
      return CompletableFuture.completedFuture(List.of());
    }
    ThreadFactory threads = time.newThreads("swarm-" + own.hostname() + "-doctor");
    List<CompletableFuture<@Nullable Difference>> tries = new ArrayList<>();
    for (Node node : view.nodes()) {
      Relay there = node.description().relay();
      if (there != null
          && node.status().state() == Node.NodeState.READY
          && (view.nodes().size() == 1 || !there.machine().equals(here.machine()))) {
        tries.add(
            CompletableFuture.supplyAsync(
                () -> connect(node.hostname(), there.address()),
                work -> threads.newThread(work).start()));
      }
    }
    return CompletableFuture.allOf(tries.toArray(CompletableFuture[]::new))
        .thenApply(_ -> {
          List<Difference> found =
              tries.stream().map(CompletableFuture::join).filter(Objects::nonNull).toList();
          long revision = view.revision();
          return found.isEmpty()
              ? List.of()
              : List.of(new Diagnosis(own.hostname(), revision, revision, found, ""));
        });
  }

  private static @Nullable Difference connect(String node, String address) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(HostPort.parse(address).resolve(), (int) LIMIT.toMillis());
      return null;
    } catch (IOException | InvalidSpecException failed) {
      return new Difference(
          "data path to node " + node + " at " + address,
          "open",
          "this node cannot connect to it (" + failed.getMessage() + ")",
          "open that TCP port; if the address neither belongs to that node's host nor is forwarded"
              + " to it, restart that node with the correct address in the setting advertise or"
              + " data-path-addr");
    }
  }
}
