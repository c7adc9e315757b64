package io.swarm4j.raft.internal.ratis;

import io.swarm4j.time.Loop;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.ServerTransportFilter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a follower's connections to the other followers open, so that elections are fast.
 *
 * <p>Ratis opens these connections only when it requests votes. An election that has to wait for
 * handshakes overlaps with the next candidate's election, and neither candidate wins. Broken
 * connections are reset, because gRPC's increasing reconnect backoff would otherwise keep vote
 * requests from reaching a member that has restarted.
 *
 * <p>A working connection is probed only every 15 s, because an idle follower would otherwise spend
 * a third of its processor time on the probes. It is also probed whenever a connection to this
 * member's server opens or closes. Followers connect to each other, so that happens when a peer
 * starts or exits.
 *
 * <p>A connection that gRPC has given up for ever is replaced in every role, because Ratis keeps
 * it.
 */
public final class OpenConnections implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OpenConnections.class);
  private static final Duration PERIOD = Duration.ofMillis(500);

  private static final long QUIET_NANOS = Duration.ofSeconds(15).toNanos();

  private final Connections wires;
  private final Inbound inbound;
  private final Loop loop;

  /** The time of the last probe of each member whose connection is assumed to work. */
  private final Map<String, Long> probedAt = new HashMap<>(); // Accessed only on the loop.

  /** Notes that a connection to this member's server has opened or closed. */
  public static final class Inbound extends ServerTransportFilter {
    private final AtomicBoolean changed = new AtomicBoolean();

    @Override
    public Attributes transportReady(Attributes attributes) {
      changed.set(true);
      return attributes;
    }

    @Override
    public void transportTerminated(@Nullable Attributes attributes) {
      changed.set(true);
    }
  }

  /**
   * The operations on a member's connections to its peers. The methods may be called on any thread.
   */
  public interface Connections {

    /**
     * Returns the members of the Raft group other than this member and the leader. This member
     * would request their votes in an election. The list is empty if this member is the leader.
     */
    List<String> voters();

    /** Returns the members whose connections can never carry a call again. */
    List<String> unusable();

    /**
     * Sends a request without side effects to a member, and returns a stage that completes when the
     * member replies.
     */
    CompletionStage<?> touch(String member);

    /**
     * Closes the connection to a member, so that the next call opens a new connection. May block.
     */
    void drop(String member, Throwable why);
  }

  /**
   * Creates the keep-alive task. The first round runs after one period, so that its handshakes do
   * not delay those needed for startup.
   *
   * @param loop the loop on which the task runs; it is closed together with this object
   */
  public OpenConnections(Connections wires, Inbound inbound, Loop loop) {
    this.wires = wires;
    this.inbound = inbound;
    this.loop = loop;
    loop.schedule(PERIOD, this::touchAll);
  }

  private void touchAll() {
    loop.schedule(PERIOD, this::touchAll);
    if (inbound.changed.getAndSet(false)) {
      probedAt.clear();
    }
    SharedThreads.startMissing();
    wires.unusable().forEach(member -> drop(member, new IOException("gRPC has given it up")));
    long now = loop.nanoTime();
    List<String> voters = wires.voters();
    probedAt.keySet().retainAll(voters);
    for (String member : voters) {
      Long last = probedAt.get(member);
      if (last == null || now - last >= QUIET_NANOS) {
        probedAt.put(member, now);
        touch(member);
      }
    }
  }

  private void touch(String member) {
    wires
        .touch(member)
        .whenComplete((_, failure) -> {
          if (failure != null) {
            loop.execute(() -> drop(member, failure));
          }
        });
  }

  /**
   * Closes the connection to a member whose address has changed. May be called on any thread.
   *
   * <p>Even the leader must close such a connection. Otherwise Ratis would keep sending log entries
   * to the old address, where they are neither answered nor refused.
   */
  public void moved(String member) {
    loop.execute(() -> drop(member, new IOException("the member's address has changed")));
  }

  private void drop(String member, Throwable failure) {
    LOG.debug("the connection to member {} is reset: {}", member, failure.toString());
    probedAt.remove(member);
    wires.drop(member, failure);
  }

  @Override
  public void close() {
    loop.close();
  }
}
