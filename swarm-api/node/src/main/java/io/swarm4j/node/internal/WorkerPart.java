package io.swarm4j.node.internal;

import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.services.Guests;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.membership.Joining;
import io.swarm4j.node.internal.rpc.LeaderCalls;
import io.swarm4j.node.internal.rpc.NodeProtocol;
import io.swarm4j.node.internal.rpc.NodeProtocol.DetachRequest;
import io.swarm4j.node.internal.rpc.NodeProtocol.Done;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Failures;
import java.time.Duration;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * The local API of a node, which is available on both workers and managers. It gives access to the
 * node's own tasks, and attaches standalone containers to swarm networks. This class is
 * thread-safe.
 */
public final class WorkerPart implements AutoCloseable {
  private static final Duration ATTACH_LIMIT = Duration.ofSeconds(15);
  private static final Duration TELL_LIMIT = Duration.ofSeconds(60);
  private static final Duration RETRY = Duration.ofSeconds(1);

  private final Supplier<Host> facade;
  private final Loop loop;
  private final LeaderCalls calls;
  private @Nullable Host host;
  private boolean closed;

  /**
   * Creates the API through which callers on this node reach its own tasks. No work is started yet.
   *
   * @param facade creates the {@link Host} for the node's own tasks when it is first needed
   * @param loop schedules the retries of failed calls to the leader
   */
  WorkerPart(Supplier<Host> facade, Loop loop, LeaderCalls calls) {
    this.facade = facade;
    this.loop = loop;
    this.calls = calls;
  }

  /**
   * Returns the {@link Host} that implements this worker node's {@code Swarm} API, and creates it
   * on first use. That API shows only the node's own tasks.
   */
  synchronized Host host() {
    if (closed) {
      throw new UnavailableException("this node is closed");
    }
    if (host == null) {
      host = facade.get();
    }
    return host;
  }

  /**
   * Asks the leader to reserve network addresses for a standalone container on this node's engine,
   * and blocks until the leader responds.
   *
   * @throws UnavailableException if the leader cannot be reached
   */
  public Guests.Place attach(Guests.Guest guest) {
    return Joining.await(calls.call(NodeProtocol.ATTACH, guest, ATTACH_LIMIT));
  }

  /**
   * Reports the id and name that the engine has given a standalone container. The call is
   * asynchronous, and is retried until the leader is reachable.
   */
  public void identify(Guests.Identity identity) {
    callUntilDelivered(NodeProtocol.IDENTIFY, identity);
  }

  /**
   * Releases the network addresses of a standalone container. The call is asynchronous, and is
   * retried until the leader is reachable.
   */
  public void detach(ServiceId service) {
    callUntilDelivered(NodeProtocol.DETACH, new DetachRequest(service));
  }

  private <T> void callUntilDelivered(MethodDescriptor<T, Done> method, T request) {
    calls
        .call(method, request, TELL_LIMIT)
        .whenComplete((_, failure) -> {
          if (failure != null
              && Failures.cause(failure) instanceof UnavailableException
              && !calls.isClosed()) {
            loop.schedule(RETRY, () -> callUntilDelivered(method, request));
          }
        });
  }

  @Override
  public synchronized void close() {
    closed = true;
    Closeables.quietly(host);
  }
}
