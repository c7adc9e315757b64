package io.swarm4j.node.internal.relay;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.PortSpec.Protocol;
import io.swarm4j.model.Service;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.network.internal.endpoint.EndpointTable;
import io.swarm4j.network.internal.ports.PortKey;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.pki.NodeTls;
import io.swarm4j.node.internal.pki.OwnCredentials;
import io.swarm4j.node.internal.rpc.AuthInterceptor;
import io.swarm4j.node.internal.rpc.GrpcEventLoops;
import io.swarm4j.node.internal.rpc.Http2Limits;
import io.swarm4j.node.internal.rpc.RelayProtocol;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.store.View;
import io.swarm4j.time.Time;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptors;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.netty.bootstrap.Bootstrap;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelFuture;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoop;
import org.jspecify.annotations.Nullable;

/**
 * The server side of the TCP relay, which connects tunnels from other machines to the tasks of this
 * node.
 *
 * <p>Only members of the swarm may connect, and only to the known ports of this node's running
 * tasks. The ports are restricted because other programs on the machine may also listen on a task's
 * address. Each connection is handled on one of the given Netty event loops.
 */
final class RelayServer implements ServerCallHandler<byte[], byte[]>, AutoCloseable {
  private static final long HANDSHAKE_SECONDS = 5;
  private static final long MIN_KEEP_ALIVE_SECONDS = 5;
  private static final long KEEP_ALIVE_SECONDS = 10;
  private static final int CONNECT_MILLIS = 5000;
  private static final int LARGEST_MESSAGE = 1 << 20;

  private final NodeId node;
  private final Supplier<View> views;
  private final GrpcEventLoops loops;
  private final Http2Limits limits = new Http2Limits();
  private final Server server;

  /**
   * Starts listening on the given address.
   *
   * @param views returns the state from which the members of the swarm and this node's tasks are
   *     read
   * @throws UnavailableException if the address is in use
   */
  RelayServer(
      InetSocketAddress address,
      OwnCredentials own,
      Supplier<View> views,
      GrpcEventLoops loops,
      Time time) {
    this.node = own.credentials().identity().node();
    this.views = views;
    this.loops = loops;
    ServerServiceDefinition service =
        ServerServiceDefinition.builder(RelayProtocol.SERVICE)
            .addMethod(RelayProtocol.CONNECT, this)
            .build();
    server =
        limits
            .serverBuilder(address, NodeTls.relayServer(own))
            .bossEventLoopGroup(loops.group())
            .workerEventLoopGroup(loops.group())
            .channelType(loops.listening())
            .directExecutor()
            .handshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS)
            .permitKeepAliveTime(MIN_KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
            .permitKeepAliveWithoutCalls(true)
            // Keep-alive closes the connections of a machine that has disappeared.
            .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
            .keepAliveTimeout(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
            .maxInboundMessageSize(LARGEST_MESSAGE)
            .addService(
                ServerInterceptors.intercept(
                    service, new AuthInterceptor(own, time, new Members())))
            .build();
    try {
      server.start();
    } catch (IOException taken) {
      server.shutdownNow();
      throw new UnavailableException("cannot listen on " + address, taken);
    }
  }

  int port() {
    return server.getPort();
  }

  /** Allows relay calls from every node that is in this node's view of the swarm. */
  private final class Members implements AuthInterceptor.Membership {
    @Override
    public int featureLevel() {
      return FeatureLevel.OLDEST;
    }

    @Override
    public @Nullable Status judge(NodeIdentity caller, boolean asManager) {
      return views.get().node(caller.node()) != null
          ? null
          : Status.PERMISSION_DENIED.withDescription(
              "node "
                  + caller.node()
                  + " is not a member of this swarm, or this node has not learned of it yet");
    }

    @Override
    public @Nullable Status broken() {
      return null;
    }
  }

  @Override
  public ServerCall.Listener<byte[]> startCall(ServerCall<byte[], byte[]> call, Metadata headers) {
    limits.exempt(call); // A member needs one stream for each connection that it relays.
    InetSocketAddress target;
    try {
      target =
          target(
              TaskId.parse(String.valueOf(headers.get(RelayProtocol.TASK))),
              HostPort.parse(String.valueOf(headers.get(RelayProtocol.PLACE))));
    } catch (SwarmException refused) {
      call.close(Status.NOT_FOUND.withDescription(refused.getMessage()), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    EventLoop loop = loops.group().next();
    Incoming incoming = new Incoming(call, loop, headers.containsKey(RelayProtocol.PROBE));
    Bootstrap bootstrap =
        new Bootstrap()
            .group(loop)
            .channel(loops.connecting())
            .option(ChannelOption.AUTO_READ, false)
            .option(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
            .handler(new Nothing());
    // Connects from the socket's event loop, so that the handler for incoming data is installed
    // before any data is read. Disabling auto-read is not enough, because the epoll transport reads
    // all remaining data as soon as the task closes its socket.
    loop.execute(() -> incoming.open(bootstrap.connect(target)));
    return incoming;
  }

  /**
   * Returns the socket address at which to connect to a task of this node.
   *
   * @throws UnavailableException unless the task is running on this node and has the requested
   *     address and port
   */
  private InetSocketAddress target(TaskId id, HostPort place) {
    View view = views.get();
    Task task = view.task(id);
    Service service = task == null ? null : view.service(task.serviceId());
    if (task != null
        && service != null
        && node.equals(task.nodeId())
        && task.state() == TaskState.RUNNING
        && EndpointTable.ports(service, task).contains(new PortKey(Protocol.TCP, place.port()))) {
      Ip asked = Ip.parse(place.host());
      for (Attachment attachment : task.attachments()) {
        if (attachment.address().equals(asked)) {
          return new InetSocketAddress(task.reachedAt(attachment).toInetAddress(), place.port());
        }
      }
    }
    throw new UnavailableException("no task " + id + " is known to listen here at " + place);
  }

  @Override
  public void close() {
    server.shutdownNow();
  }

  /** A placeholder handler for a socket that is still connecting. */
  @ChannelHandler.Sharable
  private static final class Nothing extends ChannelInboundHandlerAdapter {}

  /**
   * An incoming relay call from another node. No message is requested until the task has accepted
   * the connection, so flow control holds back early data.
   */
  private static final class Incoming extends ServerCall.Listener<byte[]>
      implements RelayedConnection.Call {
    private final ServerCall<byte[], byte[]> call;
    private final boolean probe;
    private final EventLoop loop;
    private @Nullable RelayedConnection relayed;
    private boolean closed;

    Incoming(ServerCall<byte[], byte[]> call, EventLoop loop, boolean probe) {
      this.call = call;
      this.loop = loop;
      this.probe = probe;
    }

    void open(ChannelFuture connecting) {
      Channel opened = connecting.channel();
      var _ =
          connecting.addListener(done -> {
            if (!done.isSuccess()) {
              close(Status.UNAVAILABLE.withDescription(String.valueOf(done.cause())));
            } else if (closed || probe) {
              close(Status.OK);
              RelayedConnection.close(opened);
            } else {
              RelayedConnection begun = new RelayedConnection(opened, this);
              relayed = begun;
              // The headers tell the caller that the task has accepted the connection.
              call.sendHeaders(new Metadata());
              opened.pipeline().addLast(begun);
              begun.begin();
            }
          });
    }

    /** Runs an action on the socket's event loop, to which the state of this call is confined. */
    private void onLoop(Runnable task) {
      loop.execute(task);
    }

    private void close(Status status) {
      if (!closed) {
        closed = true;
        call.close(status, new Metadata());
      }
    }

    @Override
    public void onMessage(byte[] message) {
      onLoop(() -> {
        if (relayed != null) {
          relayed.onRemoteData(message);
        }
      });
    }

    @Override
    public void onReady() {
      onLoop(() -> {
        if (relayed != null) {
          relayed.ready();
        }
      });
    }

    @Override
    public void onCancel() {
      onComplete();
    }

    @Override
    public void onComplete() {
      onLoop(() -> {
        closed = true;
        if (relayed != null) {
          relayed.ended(false);
        }
      });
    }

    @Override
    public boolean isReady() {
      return !closed && call.isReady();
    }

    @Override
    public void send(byte[] data) {
      if (!closed) {
        call.sendMessage(data);
      }
    }

    @Override
    public void request() {
      call.request(1);
    }

    @Override
    public void end(boolean broken) {
      close(broken ? Status.ABORTED.withDescription("the task closed the connection") : Status.OK);
    }
  }
}
