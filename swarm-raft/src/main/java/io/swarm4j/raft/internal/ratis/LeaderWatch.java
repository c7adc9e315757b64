package io.swarm4j.raft.internal.ratis;

import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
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
 * Starts an election as soon as the leader's process has exited. The exit is detected when the
 * leader's AppendEntries stream closes and its port refuses connections.
 *
 * <p>Ratis ignores the end of that stream, and makes followers wait for their election timeout.
 * That timeout still applies to a leader that is merely unresponsive.
 */
public final class LeaderWatch implements ServerInterceptor, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderWatch.class);

  /**
   * Delay between the elections that successive followers start. It is longer than an election
   * takes, so that the followers do not split the vote.
   */
  private static final Duration CANDIDATE_DELAY = Duration.ofMillis(150);

  /**
   * The initial delay between probes of the leader's port. The delay doubles after each probe.
   * Probes are repeated because an exiting process closes its connections first, and its listening
   * port only shortly afterwards.
   */
  private static final Duration FIRST_PAUSE = Duration.ofMillis(5);

  private static final Duration LAST_PAUSE = Duration.ofSeconds(1);

  /**
   * Connect timeout for probing the leader's port, in milliseconds. A running machine accepts or
   * refuses a connection immediately.
   */
  private static final int PROBE_MILLIS = 200;

  private volatile @Nullable Loop loop;
  private volatile @Nullable Follower follower;
  private @Nullable Timer next; // Accessed only on the loop.

  /** The operations of the local Raft follower that the watch needs. */
  public interface Follower {

    /**
     * Returns the id and address of the leader, or an empty optional if no leader is known or this
     * member is the leader.
     */
    Optional<Leader> leader();

    /**
     * Returns the number of followers that should start an election before this follower. May block
     * while it queries the other followers.
     */
    int rank();

    /** Starts an election to replace the given leader, whose process has exited. */
    void stand(String leader) throws IOException;
  }

  /** The id and network address of the current leader. */
  public record Leader(String id, InetSocketAddress address) {}

  /**
   * Starts watching for the exit of the leader's process. Before this call, nothing happens when
   * the leader's AppendEntries stream closes.
   *
   * @param ownLoop the loop on which the leader is probed. It is closed together with this watch
   */
  public void begin(Follower newFollower, Loop ownLoop) {
    follower = newFollower;
    loop = ownLoop;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> handler) {
    ServerCall.Listener<Q> listener = handler.startCall(call, headers);
    if (!AppendCalls.isAppendEntries(call)) {
      return listener;
    }
    return new SimpleForwardingServerCallListener<>(listener) {
      @Override
      public void onHalfClose() {
        super.onHalfClose();
        onStreamClosed();
      }

      @Override
      public void onCancel() {
        super.onCancel();
        onStreamClosed();
      }
    };
  }

  /**
   * Schedules a check of whether the leader's process has exited, which tests whether its port
   * refuses connections. This method is called when the leader's Raft AppendEntries stream has
   * closed.
   */
  void onStreamClosed() {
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
      // Cancels the pending check, so that only one is scheduled. Each closed stream from the
      // leader triggers a check, and the leader's streams all close at the same time.
      next.cancel();
    }
    try {
      Leader leader = self.leader().orElse(null);
      if (leader == null) {
        return;
      }
      if (refuses(leader.address())) {
        next =
            present.schedule(CANDIDATE_DELAY.multipliedBy(self.rank()), () -> stand(self, leader));
      } else if (pause.compareTo(LAST_PAUSE) < 0) {
        next = present.schedule(pause, () -> check(pause.multipliedBy(2)));
      }
    } catch (IllegalStateException closed) {
      LOG.debug("the leader check was skipped because this manager is shutting down", closed);
    }
  }

  private static boolean refuses(InetSocketAddress address) {
    try (Socket probe = new Socket(Proxy.NO_PROXY)) {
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
      // This manager no longer follows the stopped leader, which means that another follower has
      // already started an election. Do not start a second one.
      return;
    }
    try {
      LOG.info("the leader {} has stopped; this manager starts an election", leader.id());
      self.stand(leader.id());
    } catch (IOException | RuntimeException refused) {
      LOG.debug(
          "an early election could not be started; it starts after the election timeout", refused);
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
