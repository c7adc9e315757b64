package io.swarm4j.node.internal.rpc;

import io.swarm4j.raft.internal.ratis.RatisInternals;
import io.swarm4j.raft.internal.ratis.SharedThreads;
import io.swarm4j.raft.internal.ratis.TransportInitializer;
import io.swarm4j.time.Time;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.ServerChannel;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.Epoll;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.EpollEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.EpollServerSocketChannel;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.EpollSocketChannel;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioServerSocketChannel;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.EventExecutor;

/**
 * Owns the two Netty event loop threads that a node's gRPC servers and clients share. Code that
 * runs on these threads must not block, because it would delay every other connection on the same
 * thread.
 *
 * <p>The native epoll transport is used where it is available, because it takes less time per
 * message, and the JDK's NIO transport is used otherwise.
 *
 * <p>This class is thread-safe. {@link #close} blocks for up to five seconds while the threads
 * stop.
 */
public final class GrpcEventLoops implements AutoCloseable {
  static {
    TransportInitializer.run();
  }

  private static final int THREADS = 2;
  private static final long CLOSE_SECONDS = 5;

  private final boolean epoll = Epoll.isAvailable();
  private final EventLoopGroup group;
  private final ThreadFactory lookups;
  private final AtomicReference<Runnable> releaseSharedThreads;

  public GrpcEventLoops(String name, Time time) {
    // An unsupported version of Ratis must fail the start of the node, and not each connection.
    RatisInternals.resolve();
    CheckedHeadersDecoder.Fields.resolve();
    lookups = time.newThreads(name + "-dns");
    ThreadFactory threads = time.newThreads(name);
    group =
        epoll ? new EpollEventLoopGroup(THREADS, threads) : new NioEventLoopGroup(THREADS, threads);
    releaseSharedThreads = new AtomicReference<>(SharedThreads.useWithGrpc());
  }

  /** Returns the factory for threads that resolve host names, which the event loops must not do. */
  ThreadFactory lookups() {
    return lookups;
  }

  public EventLoopGroup group() {
    return group;
  }

  /** Returns the event loop of the calling thread, or any event loop for another thread. */
  EventExecutor current() {
    for (EventExecutor loop : group()) {
      if (loop.inEventLoop()) {
        return loop;
      }
    }
    return group().next();
  }

  public Class<? extends ServerChannel> listening() {
    return epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
  }

  /**
   * Creates a server channel that passes each accepted connection through the handler {@code first}
   * before gRPC serves it.
   */
  ServerChannel listener(ChannelHandler first) {
    ServerChannel channel = epoll ? new EpollServerSocketChannel() : new NioServerSocketChannel();
    channel.pipeline().addFirst(first);
    return channel;
  }

  public Class<? extends Channel> connecting() {
    return epoll ? EpollSocketChannel.class : NioSocketChannel.class;
  }

  @Override
  public void close() {
    group
        .shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS)
        .awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
    releaseSharedThreads.getAndSet(() -> {}).run();
  }
}
