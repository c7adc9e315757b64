package io.swarm4j.node.internal;

import io.swarm4j.internal.Closeables;
import io.swarm4j.internal.Guests;
import io.swarm4j.internal.Host;
import io.swarm4j.internal.Waiting;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.membership.Joining;
import io.swarm4j.node.internal.rpc.LeaderCalls;
import io.swarm4j.node.internal.rpc.NodeProtocol;
import io.swarm4j.node.internal.rpc.NodeProtocol.DetachRequest;
import io.swarm4j.node.internal.rpc.NodeProtocol.Done;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * The local API of a node in any role: its own tasks, and the network attachments of standalone
 * containers. Thread-safe.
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
   * Does nothing by itself.
   *
   * @param facade makes the host of the facade when it is first needed
   * @param loop for what is tried again
   */
  WorkerPart(Supplier<Host> facade, Loop loop, LeaderCalls calls) {
    this.facade = facade;
    this.loop = loop;
    this.calls = calls;
  }

  /** What a facade on the node's own tasks stands on. */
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
   * Has the swarm hold addresses for a container that this node's engine runs by itself.
   *
   * @throws UnavailableException if no manager that leads is reached
   */
  public Guests.Place attach(Guests.Guest guest) {
    return Joining.await(calls.call(NodeProtocol.ATTACH, guest, ATTACH_LIMIT));
  }

  /** Tells what the engine has called it, as soon as a manager hears it. */
  public void identify(Guests.Identity identity) {
    tell(NodeProtocol.IDENTIFY, identity);
  }

  /** Gives its addresses back, as soon as a manager hears it. */
  public void detach(ServiceId service) {
    tell(NodeProtocol.DETACH, new DetachRequest(service));
  }

  private <T> void tell(MethodDescriptor<T, Done> method, T request) {
    calls
        .call(method, request, TELL_LIMIT)
        .whenComplete(
            (done, failure) -> {
              if (failure != null
                  && Waiting.cause(failure) instanceof UnavailableException
                  && !calls.isClosed()) {
                loop.schedule(RETRY, () -> tell(method, request));
              }
            });
  }

  @Override
  public synchronized void close() {
    closed = true;
    Closeables.quietly(host);
  }
}
