package io.swarm4j.raft.internal.ratis;

import io.swarm4j.time.Loop;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a follower's connections to the other followers open.
 *
 * <p>Ratis opens them when it asks for votes: an election that has to shake hands first runs into
 * that of the next candidate, and neither is elected. A connection that is found broken is opened
 * anew: gRPC by itself waits longer and longer between its tries, and meanwhile no vote gets
 * through to a member that has started again.
 */
public final class OpenConnections implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OpenConnections.class);
  private static final Duration PERIOD = Duration.ofMillis(500);

  private final Wires wires;
  private final Loop loop;

  /** The connections of a member. Any thread. */
  public interface Wires {

    /** The members that this one may have to ask for their votes; none if it leads. */
    List<String> voters();

    /** Sends something of no effect to a member; completes when it answers. */
    CompletionStage<?> touch(String member);

    /** Drops the connection to a member, for a new one with the next call. May block. */
    void drop(String member, Throwable why);
  }

  /**
   * Begins after one period, so that its handshakes do not delay those that a start waits for.
   *
   * @param loop ends with this
   */
  public OpenConnections(Wires wires, Loop loop) {
    this.wires = wires;
    this.loop = loop;
    loop.schedule(PERIOD, this::touchAll);
  }

  private void touchAll() {
    loop.schedule(PERIOD, this::touchAll);
    wires.voters().forEach(this::touch);
  }

  private void touch(String member) {
    wires
        .touch(member)
        .whenComplete(
            (answer, failure) -> {
              if (failure != null) {
                loop.execute(() -> drop(member, failure));
              }
            });
  }

  /**
   * A member has another address. Its connection is dropped, also by a leader: Ratis would keep
   * sending its entries to the former one, where nothing answers or refuses them. Any thread.
   */
  public void moved(String member) {
    loop.execute(() -> drop(member, new IOException("it has another address")));
  }

  private void drop(String member, Throwable failure) {
    LOG.debug("member {} is not in reach: {}", member, failure.toString());
    wires.drop(member, failure);
  }

  @Override
  public void close() {
    loop.close();
  }
}
