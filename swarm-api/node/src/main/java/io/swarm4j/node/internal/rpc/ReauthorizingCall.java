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
 * A streaming call that is authorized again for each message, and is closed as soon as the caller
 * is no longer authorized.
 */
final class ReauthorizingCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
  private final Supplier<@Nullable Status> judge;
  private boolean ended;

  /**
   * Wraps {@code call}.
   *
   * @param judge returns the status with which to close the call, or null while the caller is
   *     authorized
   */
  ReauthorizingCall(ServerCall<Q, A> call, Supplier<@Nullable Status> judge) {
    super(call);
    this.judge = judge;
  }

  /**
   * Starts the call through {@code next}, and returns a listener that checks the authorization
   * before each incoming message.
   */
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

  /**
   * Returns whether the call is open and still authorized. Closes the call if the caller has lost
   * its authorization.
   */
  private synchronized boolean isPermitted() {
    Status denied = ended ? null : judge.get();
    if (denied != null) {
      ended = true;
      super.close(denied, Denial.trailersOf(denied));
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
