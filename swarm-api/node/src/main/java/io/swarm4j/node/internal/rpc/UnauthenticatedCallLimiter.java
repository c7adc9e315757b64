package io.swarm4j.node.internal.rpc;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ServerStreamTracer;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Limits the request size, the time to send the request, and the number of concurrent calls for the
 * methods that need no certificate.
 */
final class UnauthenticatedCallLimiter extends ServerStreamTracer.Factory
    implements ServerInterceptor {
  private static final int LARGEST_REQUEST = 64 << 10;
  private static final long SECONDS = 5;
  private static final int MAX_COUNT = 256;

  private static final Context.Key<Measure> MEASURE = Context.key("swarm4j-stranger");

  private final ScheduledExecutorService timer;
  private final AtomicInteger unfinished = new AtomicInteger();

  UnauthenticatedCallLimiter(ScheduledExecutorService timer) {
    this.timer = timer;
  }

  private static boolean isUnauthenticated(String method) {
    return AuthInterceptor.UNAUTHENTICATED.contains(method);
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return isUnauthenticated(method) ? new Measure() : new ServerStreamTracer() {};
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (!isUnauthenticated(call.getMethodDescriptor().getFullMethodName())) {
      return next.startCall(call, headers);
    }
    if (unfinished.incrementAndGet() > MAX_COUNT) {
      unfinished.decrementAndGet();
      call.close(
          Status.UNAVAILABLE.withDescription(
              "too many nodes are joining at the same time; try again"),
          new Metadata());
      return new ServerCall.Listener<>() {};
    }
    Unfinished<Q, A> limited = new Unfinished<>(call);
    Measure measure = MEASURE.get();
    if (measure != null) {
      measure.tooLarge =
          () ->
              limited.refuse(
                  Status.RESOURCE_EXHAUSTED.withDescription(
                      "a request to join must not exceed " + LARGEST_REQUEST + " bytes"));
    }
    return limited.begin(next, headers);
  }

  /**
   * Counts the bytes of a request as they arrive, and rejects the call when they exceed the limit.
   */
  private static final class Measure extends ServerStreamTracer {
    private long bytes;
    private volatile @Nullable Runnable tooLarge;

    @Override
    public Context filterContext(Context context) {
      return context.withValue(MEASURE, this);
    }

    @Override
    public void inboundWireSize(long more) {
      boolean was = bytes > LARGEST_REQUEST;
      bytes += more;
      Runnable refusal = tooLarge;
      if (!was && bytes > LARGEST_REQUEST && refusal != null) {
        refusal.run();
      }
    }
  }

  /**
   * An unauthenticated call that counts against the concurrency limit until its request has
   * arrived.
   */
  private final class Unfinished<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private final Future<?> deadline;
    private boolean arrived;
    private boolean closed;

    Unfinished(ServerCall<Q, A> call) {
      super(call);
      deadline =
          timer.schedule(
              () ->
                  refuse(
                      Status.DEADLINE_EXCEEDED.withDescription(
                          "the request to join did not arrive within " + SECONDS + " s")),
              SECONDS,
              TimeUnit.SECONDS);
    }

    ServerCall.Listener<Q> begin(ServerCallHandler<Q, A> next, Metadata headers) {
      return new SimpleForwardingServerCallListener<>(next.startCall(this, headers)) {
        @Override
        public void onMessage(Q message) {
          arrive();
          super.onMessage(message);
        }

        @Override
        public void onCancel() {
          arrive();
          super.onCancel();
        }
      };
    }

    private synchronized void arrive() {
      if (!arrived) {
        arrived = true;
        deadline.cancel(false);
        unfinished.decrementAndGet();
      }
    }

    void refuse(Status why) {
      // Close the call later, because gRPC may be in the middle of reading the request.
      timer.execute(() -> closeUnlessArrived(why));
    }

    private synchronized void closeUnlessArrived(Status why) {
      if (!arrived) {
        arrive();
        close(why, new Metadata());
      }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
      arrive();
      if (!closed) {
        closed = true;
        super.close(status, trailers);
      }
    }
  }
}
