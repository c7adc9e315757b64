package io.swarm4j.node.internal.rpc;

import java.util.ArrayDeque;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * The bounded, ordered send queue of one streaming call, which respects gRPC's flow control. If the
 * queue overflows because the node does not read, the call is closed, and the node is brought up to
 * date when it reconnects. This class is thread-safe.
 */
public final class Outbox<A> {
  /** The maximum number of messages that are queued for a node that is not reading. */
  private static final int MAX_WAITING = 1024;

  private final ServerCall<?, A> call;
  private final int most;
  private final ArrayDeque<A> waiting = new ArrayDeque<>();
  private boolean closed;

  /** Creates a bounded queue for the call, and sends the response headers. */
  public Outbox(ServerCall<?, A> call) {
    this(call, new Metadata());
  }

  /** Creates an outbox that sends further headers to the caller. */
  public Outbox(ServerCall<?, A> call, Metadata headers) {
    this(call, MAX_WAITING, headers);
  }

  private Outbox(ServerCall<?, A> call, int most, Metadata headers) {
    this.call = call;
    this.most = most;
    headers.put(NodeProtocol.VERSIONS, Versions.OWN.toString());
    call.sendHeaders(headers);
  }

  /** Creates a queue without a size limit, for a call whose backlog is bounded by other means. */
  static <A> Outbox<A> unlimited(ServerCall<?, A> call) {
    return new Outbox<>(call, Integer.MAX_VALUE, new Metadata());
  }

  public synchronized void send(A message) {
    if (closed) {
      return;
    }
    if (waiting.size() >= most) {
      close(
          Status.RESOURCE_EXHAUSTED.withDescription(
              "the node is not reading the messages from its manager: "
                  + most
                  + " messages are queued"),
          new Metadata());
      return;
    }
    waiting.add(message);
    drain();
  }

  /** Sends queued messages for as long as the call is ready to accept them. */
  public synchronized void drain() {
    while (!closed && !waiting.isEmpty() && call.isReady()) {
      call.sendMessage(waiting.remove());
    }
  }

  /** Closes the call and discards the queued messages. This method is idempotent. */
  public synchronized void close(Status status, Metadata trailers) {
    if (!closed) {
      closed = true;
      waiting.clear();
      call.close(status, trailers);
    }
  }

  /** Discards the queued messages, because the caller has cancelled the call. */
  public synchronized void cancelled() {
    closed = true;
    waiting.clear();
  }
}
