package io.swarm4j.node.internal.rpc;

import io.swarm4j.model.UnavailableException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.MetadataUtils;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC client for managers; unary calls to one manager share a connection, because a handshake
 * takes many times as long as an answer. Thread-safe; only closing blocks, within bounds.
 */
public final class ManagerClient implements AutoCloseable {
  /** What a manager may say in one message: all assignments of a node, with their secrets. */
  private static final int LARGEST_MESSAGE = 64 << 20;

  private static final long KEEP_ALIVE_SECONDS = 10;
  private static final long CLOSE_SECONDS = 2;

  private final Supplier<SslContext> tls;
  private final GrpcEventLoops loops;
  private final ClientInterceptor versions;
  private final Set<ManagedChannel> channels = new LinkedHashSet<>();
  private final Map<HostPort, Kept> kept = new HashMap<>();
  private boolean closed;

  /**
   * A connection for single calls.
   *
   * @param tls what it was made with; renewed credentials make a new connection
   */
  private record Kept(ManagedChannel channel, SslContext tls) {}

  /**
   * Connects by {@code tls}.
   *
   * @param incarnation tells this process from others with the same identity
   */
  public ManagerClient(Supplier<SslContext> tls, GrpcEventLoops loops, String incarnation) {
    this(tls, loops, incarnation, Versions.OWN);
  }

  ManagerClient(
      Supplier<SslContext> tls, GrpcEventLoops loops, String incarnation, Versions spoken) {
    this.tls = tls;
    this.loops = loops;
    Metadata headers = new Metadata();
    headers.put(NodeProtocol.VERSIONS, spoken.toString());
    headers.put(NodeProtocol.INCARNATION, incarnation);
    this.versions = MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  /** A connection that the caller closes; it is established with the first call. */
  public synchronized ManagedChannel open(HostPort address) {
    return open(address, tls.get());
  }

  private ManagedChannel open(HostPort address, SslContext context) {
    if (closed) {
      throw new UnavailableException("this node is closed");
    }
    channels.removeIf(ManagedChannel::isTerminated);
    ManagedChannel channel = connect(address, context);
    channels.add(channel);
    return channel;
  }

  private synchronized ManagedChannel keep(HostPort address) {
    SslContext present = tls.get();
    Kept known = kept.get(address);
    if (known != null && known.tls == present) {
      return known.channel;
    }
    if (known != null) {
      known.channel.shutdown(); // calls under way continue
    }
    ManagedChannel channel = open(address, present);
    kept.put(address, new Kept(channel, present));
    return channel;
  }

  /**
   * Gives up a connection that failed: gRPC would wait longer and longer before it tried again, and
   * not find out for long that the other side is gone without a word.
   */
  private synchronized void drop(HostPort address, ManagedChannel channel) {
    Kept known = kept.get(address);
    if (known != null && known.channel == channel) {
      kept.remove(address);
    }
    channel.shutdown();
  }

  private ManagedChannel connect(HostPort address, SslContext context) {
    return NettyChannelBuilder.forAddress(address.resolve())
        .sslContext(context)
        .eventLoopGroup(loops.group())
        .channelType(loops.connecting())
        .directExecutor()
        .offloadExecutor(Runnable::run) // the address is resolved already
        .maxInboundMessageSize(LARGEST_MESSAGE)
        .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS) // ends what a partition left open
        .keepAliveTimeout(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
        .compressorRegistry(PaddedGzipCompressor.registry())
        .intercept(versions)
        .build();
  }

  /**
   * Makes one call.
   *
   * @return the answer; fails with a {@link Refusal} that holds the reason
   */
  public <Q, A> CompletionStage<A> call(
      HostPort address, MethodDescriptor<Q, A> method, Q request, Duration limit) {
    ManagedChannel channel;
    try {
      channel = keep(address);
    } catch (RuntimeException unfit) {
      return CompletableFuture.failedFuture(
          new Refusal(Status.UNAVAILABLE.withCause(unfit), null, address.toString()));
    }
    CompletableFuture<A> answer = new CompletableFuture<>();
    CallOptions options =
        CallOptions.DEFAULT.withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS);
    ClientCalls.asyncUnaryCall(
        channel.newCall(
            method,
            method == NodeProtocol.JOIN
                ? options.withCompression(PaddedGzipCompressor.name())
                : options),
        request,
        new StreamObserver<A>() {
          @Override
          public void onNext(A value) {
            answer.complete(value);
          }

          @Override
          public void onError(Throwable failure) {
            if (isBroken(channel, failure)) {
              drop(address, channel);
            }
            answer.completeExceptionally(refusal(failure, address));
          }

          @Override
          public void onCompleted() {
            // the one answer has come, or onError was called
          }
        });
    return answer;
  }

  private static boolean isBroken(ManagedChannel channel, Throwable failure) {
    return channel.getState(false) != ConnectivityState.READY
        || Status.fromThrowable(failure).getCode() == Status.Code.DEADLINE_EXCEEDED;
  }

  /** Ends all connections, before their threads end. Idempotent. */
  @Override
  public void close() {
    List<ManagedChannel> open;
    synchronized (this) {
      closed = true;
      kept.clear();
      open = List.copyOf(channels);
    }
    open.forEach(ManagedChannel::shutdownNow);
    try {
      for (ManagedChannel each : open) {
        each.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  private static Refusal refusal(Throwable failure, HostPort address) {
    Metadata trailers =
        failure instanceof StatusRuntimeException refused ? refused.getTrailers() : null;
    return new Refusal(
        Status.fromThrowable(failure),
        trailers == null ? null : trailers.get(NodeProtocol.LEADER),
        address.toString());
  }

  /** Why a manager did not do what it was asked, and who may. */
  public static final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Status status;
    private final @Nullable String leader;
    private final String peer;

    Refusal(Status status, @Nullable String leader, String peer) {
      super(peer + ": " + status.getCode() + " " + status.getDescription(), status.getCause());
      this.status = status;
      this.leader = leader;
      this.peer = peer;
    }

    /** Where the caller was led to; null if nowhere. */
    @Nullable String leader() {
      return leader;
    }

    /** Whether another manager, or the same one later, may do it. */
    public boolean isPassing() {
      return switch (status.getCode()) {
        case UNAVAILABLE, DEADLINE_EXCEEDED, ALREADY_EXISTS, RESOURCE_EXHAUSTED -> true;
        default -> false;
      };
    }

    /**
     * Whether the peer is no manager of the swarm at all, or cannot write its log any more, which
     * waiting does not change.
     */
    boolean isUseless() {
      return status.getCode() == Status.Code.RESOURCE_EXHAUSTED
          || status.getCode() == Status.Code.UNAVAILABLE
              && GrpcErrors.isStranger(status.getCause());
    }

    /** What the user of this node gets to see. */
    public RuntimeException toException() {
      return GrpcErrors.toException(status, peer);
    }
  }
}
