package io.swarm4j.raft.internal.ratis;

import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Failure detector that starts an election as soon as the leader's process has ended: its stream of
 * entries closes, and its port refuses connections.
 *
 * <p>Ratis ignores the end of that stream, and lets a follower wait for its election timeout. A
 * leader that is only silent is left to that timeout.
 */
public final class LeaderWatch implements ServerInterceptor, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderWatch.class);

  /**
   * Lead of each follower over the next, so that they do not split the vote: longer than an
   * election takes.
   */
  private static final Duration TURN = Duration.ofMillis(150);

  /** A process closes its port a moment after its connections: pauses between probes double. */
  private static final Duration FIRST_PAUSE = Duration.ofMillis(5);

  private static final Duration LAST_PAUSE = Duration.ofSeconds(1);

  /** A machine that is up answers for its ports at once. */
  private static final int PROBE_MILLIS = 200;

  private volatile @Nullable Loop loop;
  private volatile @Nullable Follower follower;
  private @Nullable Timer next; // of the loop

  /** What a follower knows, and may do. */
  public interface Follower {

    /** Where the leader is, if there is one and it is another member. */
    Optional<Leader> leader();

    /** How many followers stand for election before this one. May ask them, and so block. */
    int rank();

    /** Stands for election in the place of a leader that has ended. */
    void stand(String leader) throws IOException;
  }

  /** The member that leads. */
  public record Leader(String id, InetSocketAddress address) {}

  /**
   * Begins to watch; before, it only lets calls pass.
   *
   * @param ownLoop ends with this
   */
  public void begin(Follower newFollower, Loop ownLoop) {
    follower = newFollower;
    loop = ownLoop;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> handler) {
    ServerCall.Listener<Q> listener = handler.startCall(call, headers);
    if (!AppendCalls.isOne(call)) {
      return listener;
    }
    return new SimpleForwardingServerCallListener<>(listener) {
      @Override
      public void onHalfClose() {
        super.onHalfClose();
        broken();
      }

      @Override
      public void onCancel() {
        super.onCancel();
        broken();
      }
    };
  }

  /** A stream of entries has ended. */
  void broken() {
    Loop present = loop;
    if (present != null) {
      present.execute(() -> check(FIRST_PAUSE));
    }
  }

  private void check(Duration pause) {
    Loop present = loop;
    Follower self = follower;
    if (present == null || self == null) {
      return;
    }
    if (next != null) {
      next.cancel(); // a leader has several streams, which end together
    }
    try {
      Leader leader = self.leader().orElse(null);
      if (leader == null) {
        return;
      }
      if (refuses(leader.address())) {
        next = present.schedule(TURN.multipliedBy(self.rank()), () -> stand(self, leader));
      } else if (pause.compareTo(LAST_PAUSE) < 0) {
        next = present.schedule(pause, () -> check(pause.multipliedBy(2)));
      }
    } catch (IllegalStateException closed) {
      LOG.debug("this member ends itself", closed);
    }
  }

  private static boolean refuses(InetSocketAddress address) {
    try (Socket probe = new Socket()) {
      probe.connect(
          new InetSocketAddress(address.getHostString(), address.getPort()), PROBE_MILLIS);
      return false;
    } catch (ConnectException refused) {
      return true;
    } catch (IOException unknown) {
      return false;
    }
  }

  private static void stand(Follower self, Leader leader) {
    if (self.leader().filter(leader::equals).isEmpty()) {
      return; // another one was faster
    }
    try {
      LOG.info("the leading manager {} is gone; this one stands for election", leader.id());
      self.stand(leader.id());
    } catch (IOException | RuntimeException refused) {
      LOG.debug("the election begins later", refused);
    }
  }

  @Override
  public void close() {
    Loop present = loop;
    loop = null;
    if (present != null) {
      present.close();
    }
  }
}
