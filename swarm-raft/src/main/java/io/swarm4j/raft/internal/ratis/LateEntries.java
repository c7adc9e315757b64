package io.swarm4j.raft.internal.ratis;

import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Drops the AppendEntries requests that a follower receives while it is closing.
 *
 * <p>Ratis closes a member and its port concurrently, and logs an error for each request that
 * arrives in between.
 */
public final class LateEntries implements ServerInterceptor {
  private volatile boolean ending;

  /**
   * Makes this interceptor drop all further AppendEntries requests. Called when the Raft follower
   * begins to close.
   */
  public void dropFromNowOn() {
    ending = true;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    ServerCall.Listener<Q> listener = next.startCall(call, headers);
    if (!AppendCalls.isAppendEntries(call)) {
      return listener;
    }
    return new SimpleForwardingServerCallListener<>(listener) {
      @Override
      public void onMessage(Q request) {
        if (!ending) {
          super.onMessage(request);
        }
      }
    };
  }
}
