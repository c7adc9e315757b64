package io.swarm4j.node.internal.rpc;

import java.util.ArrayDeque;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * The bounded, ordered send queue of one streaming call, with flow control. A node that lets too
 * much gather is hung up on; it gets the whole state of things when it comes back. Thread-safe.
 */
final class Outbox<A> {
  /** Messages that may gather while a node does not read. */
  private static final int MAX_WAITING = 1024;

  private final ServerCall<?, A> call;
  private final int most;
  private final ArrayDeque<A> waiting = new ArrayDeque<>();
  private boolean closed;

  /** Opens the way back to the caller. */
  Outbox(ServerCall<?, A> call) {
    this(call, MAX_WAITING);
  }

  private Outbox(ServerCall<?, A> call, int most) {
    this.call = call;
    this.most = most;
    Metadata headers = new Metadata();
    headers.put(NodeProtocol.VERSIONS, Versions.OWN.toString());
    call.sendHeaders(headers);
  }

  /** The same where what gathers is bounded by other means. */
  static <A> Outbox<A> unlimited(ServerCall<?, A> call) {
    return new Outbox<>(call, Integer.MAX_VALUE);
  }

  synchronized void send(A message) {
    if (closed) {
      return;
    }
    if (waiting.size() >= most) {
      close(
          Status.RESOURCE_EXHAUSTED.withDescription(
              "the node does not read what its manager says: " + most + " messages wait"),
          new Metadata());
      return;
    }
    waiting.add(message);
    drain();
  }

  /** Sends on, now that the node may have read something. */
  synchronized void drain() {
    while (!closed && !waiting.isEmpty() && call.isReady()) {
      call.sendMessage(waiting.remove());
    }
  }

  /** Ends the call; what waits is dropped. Idempotent. */
  synchronized void close(Status status, Metadata trailers) {
    if (!closed) {
      closed = true;
      waiting.clear();
      call.close(status, trailers);
    }
  }

  /** The other side has ended the call. */
  synchronized void cancelled() {
    closed = true;
    waiting.clear();
  }
}
