package io.swarm4j.raft.internal.ratis;

import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.Epoll;

/**
 * Initializes the classes of Ratis's transport on a single thread.
 *
 * <p>The classes of Ratis's shaded Netty have cyclic initialization dependencies. Two members that
 * start concurrently could initialize them in different orders and deadlock.
 */
public final class TransportInitializer {

  private TransportInitializer() {}

  /**
   * Loads the transport's classes and native libraries. Must be called before a Ratis server is
   * built.
   */
  public static synchronized void run() {
    HostGuard.install();
    initialize(GrpcFactory.class); // GrpcFactory sets system properties that Netty reads.
    initialize(Epoll.class);
  }

  static synchronized void initialize(Class<?> type) {
    try {
      Class.forName(type.getName(), true, type.getClassLoader());
    } catch (ClassNotFoundException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
