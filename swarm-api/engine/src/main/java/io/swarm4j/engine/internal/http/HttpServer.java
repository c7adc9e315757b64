package io.swarm4j.engine.internal.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.DefaultEventExecutorGroup;
import io.netty.util.concurrent.EventExecutorGroup;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.swarm4j.engine.http.HttpLimits;
import io.swarm4j.engine.internal.budget.BudgetedService;
import io.swarm4j.engine.internal.budget.ClientConnections;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.os.internal.OperatingSystems;
import io.swarm4j.time.Time;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A Netty-based HTTP/1.1 server that listens on one or more TCP or Unix sockets.
 *
 * <p>The server owns its sockets, two I/O threads and four worker threads. An I/O thread reads each
 * request completely, within the {@link HttpLimits}, and passes it to the handler on a worker
 * thread. The requests of one connection are answered one at a time. Buffering whole requests keeps
 * handlers simple but limits the body size, so requests that an {@link Outlet} selects are instead
 * proxied to another server without buffering.
 *
 * <p>Each connection is bound to one worker thread, so a handler that blocks delays the other
 * connections of that thread. This class is thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed close needs no handling.
public final class HttpServer implements AutoCloseable {
  private static final int IO_THREADS = 2;
  private static final int WORKERS = 4;

  private static final WriteBufferWaterMark BUFFERED =
      new WriteBufferWaterMark(64 << 10, 256 << 10);

  private final HttpLimits limits;
  private final RequestMemoryBudget held;
  private final Function<Request, CompletionStage<Response>> service;
  private final Outlet outlet;
  private final EventLoopGroup io;
  private final EventExecutorGroup workers;
  private final ChannelGroup channels = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE);
  private final List<SocketAddress> addresses = new ArrayList<>();
  private final List<Path> socketFiles = new ArrayList<>();

  private HttpServer(
      String name,
      Time time,
      HttpLimits limits,
      Function<Request, CompletionStage<Response>> service,
      Outlet outlet) {
    this.limits = limits;
    this.held = new RequestMemoryBudget(limits.heldBytes());
    this.service = service;
    this.outlet = outlet;
    this.io = EventLoops.start(IO_THREADS, time.newThreads(name + "-io"));
    this.workers = new DefaultEventExecutorGroup(WORKERS, time.newThreads(name + "-worker"));
  }

  /**
   * Starts a server.
   *
   * @param name the prefix of the server's thread names
   * @param time the source of the server's threads
   * @param listens the sockets to listen on
   * @param limits the limits on requests and connections
   * @param service handles each request. It is called on a worker thread, and should not block for
   *     long.
   * @param outlet selects the requests that are proxied to another server
   * @throws UnavailableException if a socket cannot be opened. Sockets that were already opened are
   *     closed.
   */
  public static HttpServer start(
      String name,
      Time time,
      List<Listen> listens,
      HttpLimits limits,
      Function<Request, CompletionStage<Response>> service,
      Outlet outlet) {
    NettyVersion.check();
    HttpServer server = new HttpServer(name, time, limits, service, outlet);
    try {
      for (Listen listen : listens) {
        server.open(listen);
      }
      return server;
    } catch (RuntimeException failed) {
      server.close();
      throw failed;
    }
  }

  /**
   * Returns the addresses on which the server listens, in the order in which they were passed to
   * {@link #start}.
   */
  public List<SocketAddress> addresses() {
    return List.copyOf(addresses);
  }

  private void open(Listen listen) {
    switch (listen) {
      case Listen.Unix unix -> {
        SocketFile.createFolder(unix.path());
        SocketFile.removeStale(unix.path());
        bind(UnixDomainSocketAddress.of(unix.path()), null);
        socketFiles.add(unix.path());
        SocketFile.restrict(unix.path());
      }
      case Listen.Tcp tcp -> bind(tcp.address(), tcp.tls());
    }
  }

  private void bind(SocketAddress address, @Nullable SslContext tls) {
    boolean unix = address instanceof UnixDomainSocketAddress;
    ServerBootstrap bootstrap =
        new ServerBootstrap()
            .group(io)
            .channelFactory(unix ? UnixServerChannel::new : NioServerSocketChannel::new)
            .childOption(ChannelOption.AUTO_READ, false)
            .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, BUFFERED)
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    initialize(channel, tls);
                  }
                });
    if (!unix) {
      bootstrap.option(ChannelOption.SO_REUSEADDR, true).option(ChannelOption.SO_BACKLOG, 1024);
      bootstrap.childOption(ChannelOption.TCP_NODELAY, true);
    }
    ChannelFuture bound = bootstrap.bind(address).awaitUninterruptibly();
    Throwable failure = bound.cause();
    if (failure != null) {
      String remedy =
          unix && OperatingSystems.isWindows()
              ? "Unix sockets are supported only on Linux and macOS, so listen on a TCP port on Windows"
              : "choose another address, or stop the program that uses it";
      throw new UnavailableException(
          "cannot listen on " + address + " (" + failure.getMessage() + "); " + remedy, failure);
    }
    channels.add(bound.channel());
    addresses.add(bound.channel().localAddress());
  }

  private void initialize(Channel channel, @Nullable SslContext tls) {
    if (channels.size() > limits.connections()) {
      channel.close();
      return;
    }
    channels.add(channel);
    ClientConnections.Connection share = count(channel);
    if (tls != null) {
      channel.pipeline().addLast(tls.newHandler(channel.alloc()));
    }
    channel
        .pipeline()
        .addLast(
            new HttpServerCodec(
                new HttpDecoderConfig()
                    .setMaxInitialLineLength(limits.headerBytes())
                    .setMaxHeaderSize(limits.headerBytes())))
        .addLast(
            new RequestReader(
                limits,
                held,
                service,
                workers.next(),
                outlet,
                channel instanceof UnixChannel,
                share));
  }

  /**
   * Registers a new connection with the service's limits on client connections, and returns the
   * connection's accounting entry. Returns null if the service is not a {@link BudgetedService}.
   */
  private ClientConnections.@Nullable Connection count(Channel channel) {
    if (!(service instanceof BudgetedService budgeted)) {
      return null;
    }
    String address =
        channel.remoteAddress() instanceof InetSocketAddress remote
            ? remote.getAddress().getHostAddress()
            : "local";
    Runnable closer =
        () -> {
          var _ = channel.close();
        };
    ClientConnections.Connection share =
        channel instanceof UnixChannel
            ? budgeted.connections().acceptOperator(closer)
            : budgeted.connections().accept(address, closer);
    channel.closeFuture().addListener(_ -> share.closed());
    return share;
  }

  /**
   * Closes all connections and sockets, stops the threads, and deletes the socket files. This
   * method is idempotent and waits only for a bounded time.
   */
  @Override
  public void close() {
    channels.close().awaitUninterruptibly(5, TimeUnit.SECONDS);
    workers.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
    io.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
    for (Path file : socketFiles) {
      try {
        if (SocketFile.isSocket(file)) {
          Files.deleteIfExists(file);
        }
      } catch (IOException leftBehind) {
        throw new SwarmException("cannot delete the socket file " + file, leftBehind);
      }
    }
    socketFiles.clear();
  }
}
