package io.swarm4j.raft.internal.ratis;

import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.Epoll;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSsl;

/**
 * Initializes the classes of Ratis's transport on one thread.
 *
 * <p>The classes of its shaded Netty depend on each other in cycles. Two members that start at the
 * same time would initialize them from different ends, and deadlock.
 */
public final class TransportInitializer {

  private TransportInitializer() {}

  /** Loads the transport's classes and native libraries; before a server is built. */
  public static synchronized void run() {
    HostGuard.raise();
    initialize(GrpcFactory.class); // sets properties that Netty reads
    initialize(OpenSsl.class);
    initialize(Epoll.class);
  }

  private static void initialize(Class<?> type) {
    try {
      Class.forName(type.getName(), true, type.getClassLoader());
    } catch (ClassNotFoundException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
