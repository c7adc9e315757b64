package io.swarm4j.raft.internal.ratis;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Detects a disk that keeps refusing the leader's snapshot. Ratis reports such a failure only to
 * the leader, which retries without end. This class is thread-safe.
 */
public final class SnapshotFailures implements ServerInterceptor {
  private static final int MAX_ATTEMPTS = 3;
  private static final String METHOD =
      RaftServerProtocolServiceGrpc.getInstallSnapshotMethod().getFullMethodName();

  private final AtomicInteger failedAttempts = new AtomicInteger();
  private final Consumer<Throwable> diskFailed;

  /** A state machine through which a transport without gRPC finds the member's detector. */
  public interface Owner {
    SnapshotFailures snapshotFailures();
  }

  public SnapshotFailures(Consumer<Throwable> diskFailed) {
    this.diskFailed = diskFailed;
  }

  /** Records that the member has failed to process a part of a snapshot. */
  public void failed(Throwable failure) {
    if (comesFromDisk(failure) && failedAttempts.incrementAndGet() >= MAX_ATTEMPTS) {
      diskFailed.accept(failure);
    }
  }

  /** Forgets the failures so far, because the member has installed a snapshot. */
  public void installed() {
    failedAttempts.set(0);
  }

  /**
   * Checks whether a file operation of the JDK has failed. The exception's type does not suffice,
   * because Ratis also throws a plain {@link IOException} for a part that arrives out of order.
   */
  private static boolean comesFromDisk(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      StackTraceElement[] trace = cause.getStackTrace();
      if (cause instanceof IOException
          && trace.length > 0
          && "java.base".equals(trace[0].getModuleName())) {
        return true;
      }
    }
    return false;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (!call.getMethodDescriptor().getFullMethodName().equals(METHOD)) {
      return next.startCall(call, headers);
    }
    return next.startCall(
        new SimpleForwardingServerCall<>(call) {
          @Override
          public void close(Status status, Metadata trailers) {
            Throwable failure = status.getCause();
            if (failure != null) {
              failed(failure);
            }
            super.close(status, trailers);
          }
        },
        headers);
  }
}
