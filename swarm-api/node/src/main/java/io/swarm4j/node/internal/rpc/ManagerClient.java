package io.swarm4j.node.internal.rpc;

import io.swarm4j.model.NodeId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.rpc.NodeProtocol.WriteBatch;
import io.swarm4j.node.internal.rpc.NodeProtocol.WriteOutcome;
import io.swarm4j.node.internal.rpc.NodeProtocol.WriteReplies;
import io.swarm4j.node.internal.rpc.NodeProtocol.WriteRequest;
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
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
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
 * The gRPC client for calls to managers. Unary calls to the same manager share a connection,
 * because a TLS handshake takes many times as long as a call. This class is thread-safe, and {@link
 * #close} blocks for a bounded time.
 */
public final class ManagerClient implements AutoCloseable {
  /**
   * The maximum size of a message from a manager. One message must be able to hold all assignments
   * of a node, including their secrets.
   */
  private static final int LARGEST_MESSAGE = 64 << 20;

  private static final long KEEP_ALIVE_SECONDS = 10;
  private static final long CLOSE_SECONDS = 2;

  private final Supplier<SslContext> tls;
  private final GrpcEventLoops loops;
  private final ClientInterceptor versions;
  private final Set<ManagedChannel> channels = new LinkedHashSet<>();
  private final Map<Target, CachedChannel> kept = new HashMap<>();
  private volatile @Nullable RequiredGroup ofManager;
  private volatile RequiredGroup ofWorker = _ -> null;
  private boolean closed;

  /** Selects the Raft group whose managers may answer a call. */
  public interface RequiredGroup {
    /** Returns the id of the group, or null if any manager of the swarm may answer. */
    @Nullable String of(MethodDescriptor<?, ?> method);
  }

  /**
   * The other end of a connection.
   *
   * @param node the manager that must answer, or null if any manager of the swarm may answer
   */
  private record Target(HostPort address, @Nullable NodeId node) {}

  /**
   * A cached connection for unary calls.
   *
   * @param tls the context with which the connection was created; the connection is replaced when
   *     renewed credentials change the context
   */
  private record CachedChannel(ManagedChannel channel, SslContext tls) {}

  /**
   * Creates a client that takes the TLS context for each new connection from {@code tls}.
   *
   * @param incarnation distinguishes this process from other processes with the same node identity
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

  /**
   * Makes all further calls name the Raft group of this node's manager.
   *
   * @param group null if the node is no longer a manager
   */
  public void require(@Nullable RequiredGroup group) {
    ofManager = group;
  }

  /** Sets the Raft group that calls name while this node has no manager. */
  public void requireAsWorker(RequiredGroup group) {
    ofWorker = group;
  }

  private final class GroupHeader implements ClientInterceptor {
    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      RequiredGroup managing = ofManager;
      String group = (managing != null ? managing : ofWorker).of(method);
      if (group == null) {
        return next.newCall(method, options);
      }
      Metadata headers = new Metadata();
      headers.put(managing != null ? NodeProtocol.GROUP : NodeProtocol.WORKER_GROUP, group);
      return MetadataUtils.newAttachHeadersInterceptor(headers)
          .interceptCall(method, options, next);
    }
  }

  /**
   * Opens a dedicated channel to whichever manager listens at the address. The channel connects
   * when the first call is made, and the caller must shut it down.
   */
  public synchronized ManagedChannel open(HostPort address) {
    return open(new Target(address, null), tls.get());
  }

  private ManagedChannel open(Target target, SslContext context) {
    if (closed) {
      throw new UnavailableException("this node is closed");
    }
    channels.removeIf(ManagedChannel::isTerminated);
    ManagedChannel channel = connect(target, context);
    channels.add(channel);
    return channel;
  }

  @SuppressWarnings("ReferenceEquality")
  private synchronized ManagedChannel keep(Target target) {
    SslContext present = tls.get();
    CachedChannel known = kept.get(target);
    if (known != null && known.tls == present) {
      return known.channel;
    }
    if (known != null) {
      // Shuts the old channel down gracefully, so that calls in progress continue.
      known.channel.shutdown();
    }
    ManagedChannel channel = open(target, present);
    kept.put(target, new CachedChannel(channel, present));
    return channel;
  }

  /**
   * Removes a failed connection from the cache and shuts it down. Otherwise gRPC would reconnect
   * with a growing backoff, and would take long to notice a peer that has silently disappeared.
   */
  @SuppressWarnings("ReferenceEquality")
  private synchronized void drop(Target target, ManagedChannel channel) {
    CachedChannel known = kept.get(target);
    if (known != null && known.channel == channel) {
      kept.remove(target);
    }
    channel.shutdown();
  }

  @SuppressWarnings("deprecation") // The alternative is a registry that the whole JVM shares.
  private NettyChannelBuilder builderFor(HostPort address) {
    return address.isNumeric()
        ? NettyChannelBuilder.forAddress(address.resolve())
        : NettyChannelBuilder.forTarget(HostLookup.TARGET)
            .nameResolverFactory(new HostLookup(address::resolve, loops.lookups()));
  }

  private ManagedChannel connect(Target target, SslContext context) {
    NettyChannelBuilder builder = builderFor(target.address());
    if (target.node() != null) {
      builder.overrideAuthority(target.node().toString());
    }
    return builder
        .sslContext(context)
        .eventLoopGroup(loops.group())
        .channelType(loops.connecting())
        .directExecutor()
        // Runs the resolver inline. It cannot block, because a lookup has a thread of its own.
        .offloadExecutor(Runnable::run)
        .maxInboundMessageSize(LARGEST_MESSAGE)
        // Keep-alive closes connections that a network partition has left half-open.
        .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
        .keepAliveTimeout(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
        .compressorRegistry(PaddedGzipCompressor.registry())
        .intercept(versions, new GroupHeader())
        .build();
  }

  /**
   * Makes one unary call to whichever manager listens at {@code address}, without retries. This is
   * for the search for managers, and for methods that only the leader carries out.
   *
   * @return a stage with the response; it fails with a {@link Refusal} that contains the reason
   */
  public <Q, A> CompletionStage<A> call(
      HostPort address, MethodDescriptor<Q, A> method, Q request, Duration limit) {
    return call(new Target(address, null), method, request, limit);
  }

  /**
   * Makes one unary call to the manager {@code node}, without retries.
   *
   * @return a stage with the response; it fails with a {@link Refusal} that contains the reason.
   *     The refusal is transient if another node listens at {@code address}
   */
  public <Q, A> CompletionStage<A> call(
      NodeId node, HostPort address, MethodDescriptor<Q, A> method, Q request, Duration limit) {
    return call(new Target(address, node), method, request, limit);
  }

  private <Q, A> CompletionStage<A> call(
      Target target, MethodDescriptor<Q, A> method, Q request, Duration limit) {
    HostPort address = target.address();
    ManagedChannel channel;
    try {
      channel = keep(target);
    } catch (RuntimeException unfit) {
      return CompletableFuture.failedFuture(
          new Refusal(Status.UNAVAILABLE.withCause(unfit), null, address.toString()));
    }
    CompletableFuture<A> answer = new CompletableFuture<>();
    CallOptions options =
        CallOptions.DEFAULT.withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS);
    ClientCall<Q, A> call =
        channel.newCall(
            method,
            method == NodeProtocol.JOIN
                ? options.withCompression(PaddedGzipCompressor.name())
                : options);
    ClientCalls.asyncUnaryCall(
        call,
        request,
        new StreamObserver<A>() {
          @Override
          public void onNext(A value) {
            answer.complete(value);
          }

          @Override
          public void onError(Throwable failure) {
            if (isBroken(channel, failure)) {
              drop(target, channel);
            }
            answer.completeExceptionally(refusal(failure, address));
          }

          @Override
          public void onCompleted() {
            // There is nothing to do, because onNext has already delivered the only response.
          }
        });
    var _ =
        answer.whenComplete((_, _) -> {
          // Cancels an abandoned call that is not connected yet, because gRPC would otherwise
          // still send the request once the connection is made.
          if (answer.isCancelled() && channel.getState(false) != ConnectivityState.READY) {
            call.cancel("the caller no longer waits", null);
          }
        });
    return answer;
  }

  /** Returns the connection for writes to a manager, which is also that of the unary calls. */
  WriteStream.Connection forWrites(HostPort address) {
    return new WriteConnection(new Target(address, null));
  }

  private final class WriteConnection implements WriteStream.Connection {
    private final Target target;
    private @Nullable ManagedChannel ofStream;

    WriteConnection(Target target) {
      this.target = target;
    }

    @Override
    public CompletableFuture<WriteOutcome> call(WriteRequest request, Duration limit) {
      return ManagerClient.this
          .call(target, NodeProtocol.WRITE, request, limit)
          .toCompletableFuture();
    }

    @Override
    public @Nullable ClientCall<WriteBatch, WriteReplies> newStream() {
      synchronized (ManagerClient.this) {
        CachedChannel known = kept.get(target);
        ofStream = known == null ? null : known.channel;
      }
      return ofStream == null ? null : ofStream.newCall(NodeProtocol.WRITES, CallOptions.DEFAULT);
    }

    @Override
    public void replace() {
      if (ofStream != null) {
        drop(target, ofStream);
      }
    }
  }

  private static boolean isBroken(ManagedChannel channel, Throwable failure) {
    return channel.getState(false) != ConnectivityState.READY
        || Status.fromThrowable(failure).getCode() == Status.Code.DEADLINE_EXCEEDED;
  }

  /**
   * Closes all connections and waits briefly for them to terminate. Call this method before the
   * event loops are closed. This method is idempotent.
   */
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
        address.toString(),
        Denial.of(Status.fromThrowable(failure), trailers));
  }

  /** The failure of a call to one manager, with the gRPC status and any redirect to the leader. */
  public static final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Status status;
    private final @Nullable String leader;
    private final String peer;
    private final @Nullable Denial denial;

    Refusal(Status status, @Nullable String leader, String peer) {
      this(status, leader, peer, null);
    }

    private Refusal(Status status, @Nullable String leader, String peer, @Nullable Denial denial) {
      super(peer + ": " + status.getCode() + " " + status.getDescription(), status.getCause());
      this.status = status;
      this.leader = leader;
      this.peer = peer;
      this.denial = denial;
    }

    public @Nullable Denial denial() {
      return denial;
    }

    /**
     * Returns the address of the leader to which the manager redirected the call, or null if there
     * was no redirect.
     */
    @Nullable String leader() {
      return leader;
    }

    /**
     * Returns whether the failure is transient, so that the call may succeed on another manager or
     * at a later time.
     */
    public boolean isTransient() {
      return switch (status.getCode()) {
        case UNAVAILABLE, DEADLINE_EXCEEDED, ALREADY_EXISTS, RESOURCE_EXHAUSTED -> true;
        default -> false;
      };
    }

    /**
     * Returns whether retrying this peer is pointless, because it is not a manager of this swarm or
     * can no longer write its log.
     */
    boolean isRetryPointless() {
      return status.getCode() == Status.Code.RESOURCE_EXHAUSTED
          || (status.getCode() == Status.Code.UNAVAILABLE
              && GrpcErrors.isUntrustedOrPlaintext(status.getCause()));
    }

    /** Converts this failure to the exception that is reported to the user. */
    public RuntimeException toException() {
      return GrpcErrors.toException(status, peer);
    }
  }
}
