package io.swarm4j.node.internal.rpc;

import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * A streaming call that is authorized again with each message, and closed once the caller is no
 * longer allowed to make it.
 */
final class ReauthorizingCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
  private final Supplier<@Nullable Status> judge;
  private boolean ended;

  /**
   * Watches {@code call}.
   *
   * @param judge why the caller may not make it now; null if it may
   */
  ReauthorizingCall(ServerCall<Q, A> call, Supplier<@Nullable Status> judge) {
    super(call);
    this.judge = judge;
  }

  /** Starts the call by {@code next}. */
  ServerCall.Listener<Q> begin(Function<ServerCall<Q, A>, ServerCall.Listener<Q>> next) {
    return new SimpleForwardingServerCallListener<>(next.apply(this)) {
      @Override
      public void onMessage(Q message) {
        if (isPermitted()) {
          super.onMessage(message);
        }
      }

      @Override
      public void onHalfClose() {
        if (isPermitted()) {
          super.onHalfClose();
        }
      }
    };
  }

  /** Ends the call if not. */
  private synchronized boolean isPermitted() {
    Status denied = ended ? null : judge.get();
    if (denied != null) {
      ended = true;
      super.close(denied, new Metadata());
    }
    return !ended;
  }

  @Override
  public synchronized void sendMessage(A message) {
    if (isPermitted()) {
      super.sendMessage(message);
    }
  }

  @Override
  public synchronized void close(Status status, Metadata trailers) {
    if (!ended) {
      ended = true;
      super.close(status, trailers);
    }
  }
}
