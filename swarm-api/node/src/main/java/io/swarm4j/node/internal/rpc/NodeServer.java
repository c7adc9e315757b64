package io.swarm4j.node.internal.rpc;

import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.event.AuditReport;
import io.swarm4j.internal.services.Guests;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.AddressTexts;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.rpc.NodeProtocol.Done;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromStream;
import io.swarm4j.node.internal.rpc.NodeProtocol.ToStream;
import io.swarm4j.store.internal.LogPosition;
import io.swarm4j.store.internal.StateDigest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptors;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.ServerTransportFilter;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.jspecify.annotations.Nullable;

/** The gRPC server of a manager, which serves the node protocol to workers and other managers. */
public final class NodeServer implements AutoCloseable {
  /**
   * The maximum size of a message from a node. One message must be able to hold a status report of
   * all the node's tasks.
   */
  private static final int LARGEST_MESSAGE = 8 << 20;

  private static final int LARGEST_HEADERS = 8 << 10;

  /** The timeout for the TLS handshake of a new connection. */
  private static final long HANDSHAKE_SECONDS = 5;

  /**
   * The number of seconds after which the server closes a connection that has no active call. Most
   * nodes make calls more often than this, so their connections stay open.
   */
  private static final long IDLE_SECONDS = 10;

  private static final long MIN_KEEP_ALIVE_SECONDS = 5;
  private static final long CLOSE_SECONDS = 2;

  private final Server server;
  private final Runnable finishStreams;

  private NodeServer(Server server, Runnable finishStreams) {
    this.server = server;
    this.finishStreams = finishStreams;
  }

  /** The handlers for the methods of {@link NodeProtocol}. */
  public interface Calls {
    CompletionStage<NodeProtocol.Admission> join(NodeProtocol.JoinRequest request);

    CompletionStage<NodeProtocol.Certified> renew(NodeProtocol.RenewRequest request);

    CompletionStage<NodeProtocol.WriteOutcome> write(NodeProtocol.WriteRequest request);

    CompletionStage<Done> manage(NodeProtocol.ManageRequest request);

    CompletionStage<NodeProtocol.Located> locate(NodeProtocol.ManageRequest request);

    CompletionStage<Done> leave(NodeProtocol.LeaveRequest request);

    CompletionStage<NodeProtocol.Drained> drain(NodeProtocol.DrainRequest request);

    CompletionStage<Guests.Place> attach(Guests.Guest request);

    CompletionStage<Done> identify(Guests.Identity request);

    CompletionStage<Done> detach(NodeProtocol.DetachRequest request);

    CompletionStage<AuditReport.Part> audit(NodeProtocol.AuditRequest request);

    CompletionStage<StateDigest> digest(NodeProtocol.DigestRequest request);

    CompletionStage<LogPosition> position(LogPosition ofCaller);

    CompletionStage<NodeProtocol.Leadership> leadership(NodeProtocol.LeadershipRequest request);

    CompletionStage<NodeProtocol.Answer> resolve(NodeProtocol.Question question);

    ServerCallHandler<ToManager, FromManager> sessions();

    ServerCallHandler<ToStream, FromStream> streams();

    /**
     * Returns the trailers for a failed call, which redirect the caller to the leader if this
     * manager is a follower.
     */
    Metadata trailers();
  }

  /**
   * Starts a server for a manager.
   *
   * @param members serves the other managers from the cluster's member list, or null if the node
   *     has no member list
   * @throws UnavailableException if the address is in use or does not belong to this machine
   */
  public static NodeServer start(
      InetSocketAddress address,
      SslContext tls,
      GrpcEventLoops loops,
      AuthInterceptor authentication,
      Calls calls,
      @Nullable MeetService members) {
    WriteCalls writes = new WriteCalls(calls::write, calls::trailers, loops::current);
    ServerServiceDefinition service =
        ServerServiceDefinition.builder("swarm4j.Node")
            .addMethod(NodeProtocol.JOIN, unary(calls::join, calls))
            .addMethod(NodeProtocol.RENEW, unary(calls::renew, calls))
            .addMethod(NodeProtocol.WRITE, unary(calls::write, calls))
            .addMethod(NodeProtocol.WRITES, writes)
            .addMethod(NodeProtocol.MANAGE, unary(calls::manage, calls))
            .addMethod(NodeProtocol.LOCATE, unary(calls::locate, calls))
            .addMethod(NodeProtocol.LEAVE, unary(calls::leave, calls))
            .addMethod(NodeProtocol.DRAIN, unary(calls::drain, calls))
            .addMethod(NodeProtocol.ATTACH, unary(calls::attach, calls))
            .addMethod(NodeProtocol.IDENTIFY, unary(calls::identify, calls))
            .addMethod(NodeProtocol.DETACH, unary(calls::detach, calls))
            .addMethod(NodeProtocol.AUDIT, unary(calls::audit, calls))
            .addMethod(NodeProtocol.DIGEST, unary(calls::digest, calls))
            .addMethod(NodeProtocol.POSITION, unary(calls::position, calls))
            .addMethod(NodeProtocol.LEADERSHIP, unary(calls::leadership, calls))
            .addMethod(NodeProtocol.RESOLVE, unary(calls::resolve, calls))
            .addMethod(NodeProtocol.SESSION, calls.sessions())
            .addMethod(NodeProtocol.STREAMS, calls.streams())
            .build();
    UnauthenticatedCallLimiter limiter = new UnauthenticatedCallLimiter(loops.group());
    Http2Limits limits = new Http2Limits();
    List<ServerServiceDefinition> services = new ArrayList<>();
    services.add(
        ServerInterceptors.intercept(
            service, limits.authenticationRecorder(), limiter, authentication));
    if (members != null) {
      services.add(ServerInterceptors.intercept(members.definition(), limiter));
    }
    return new NodeServer(start(address, tls, loops, limits, limiter, services), writes::finish);
  }

  /**
   * Starts a server that offers only the {@link MeetService}. A node uses this server while it is
   * configured with a list of cluster members but has not become a manager yet.
   */
  public static NodeServer start(
      InetSocketAddress address, SslContext tls, GrpcEventLoops loops, MeetService members) {
    UnauthenticatedCallLimiter limiter = new UnauthenticatedCallLimiter(loops.group());
    ServerServiceDefinition service = ServerInterceptors.intercept(members.definition(), limiter);
    return new NodeServer(
        start(address, tls, loops, new Http2Limits(), limiter, List.of(service)), () -> {});
  }

  private static Server start(
      InetSocketAddress address,
      SslContext tls,
      GrpcEventLoops loops,
      Http2Limits limits,
      UnauthenticatedCallLimiter limiter,
      List<ServerServiceDefinition> services) {
    HandshakeQueue handshakes = new HandshakeQueue();
    Server server =
        limits
            .serverBuilder(address, tls)
            .bossEventLoopGroup(loops.group())
            .workerEventLoopGroup(loops.group())
            .channelFactory(() -> loops.listener(handshakes))
            .addTransportFilter(
                new ServerTransportFilter() {
                  @Override
                  public Attributes transportReady(Attributes connection) {
                    handshakes.ended(connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
                    return connection;
                  }
                })
            .directExecutor()
            .handshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS)
            .maxConnectionIdle(IDLE_SECONDS, TimeUnit.SECONDS)
            .permitKeepAliveTime(MIN_KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
            .maxConcurrentCallsPerConnection(Http2Limits.MAX_STREAMS)
            .maxInboundMessageSize(LARGEST_MESSAGE)
            .maxInboundMetadataSize(LARGEST_HEADERS)
            .addStreamTracerFactory(limiter)
            .addServices(services)
            .build();
    try {
      return server.start();
    } catch (IOException taken) {
      server.shutdownNow();
      Throwable cause = taken.getCause() == null ? taken : taken.getCause();
      throw new UnavailableException(
          "cannot listen on "
              + AddressTexts.of(address.getHostString(), address.getPort())
              + ": "
              + reason(cause)
              + "; choose another address to listen on"
              + (address.getPort() == HostPort.DEFAULT_PORT
                  ? ". If Docker swarm mode has this port, see docs/moving-from-docker.md"
                  : ""),
          taken);
    }
  }

  /**
   * Returns the message of a socket error without its prefix, which holds the name and error number
   * of the system call.
   */
  static String reason(Throwable refused) {
    String message = String.valueOf(refused.getMessage());
    return message.substring(message.lastIndexOf(": ") + 1).strip();
  }

  private static <Q, A> ServerCallHandler<Q, A> unary(
      Function<Q, CompletionStage<A>> answer, Calls calls) {
    return ServerCalls.asyncUnaryCall((request, response) -> {
      CompletionStage<A> stage;
      try {
        stage = answer.apply(request);
      } catch (RuntimeException refused) {
        response.onError(GrpcErrors.of(refused).asRuntimeException(calls.trailers()));
        return;
      }
      stage.whenComplete((value, failure) -> {
        if (failure != null) {
          response.onError(GrpcErrors.of(failure).asRuntimeException(calls.trailers()));
        } else {
          response.onNext(value);
          response.onCompleted();
        }
      });
    });
  }

  /** Returns the port on which this server listens. */
  public int port() {
    return server.getPort();
  }

  @Override
  public void close() {
    server.shutdown();
    finishStreams.run();
    try {
      if (!server.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
        server.shutdownNow();
      }
    } catch (InterruptedException stop) {
      server.shutdownNow();
      Thread.currentThread().interrupt();
    }
  }
}
