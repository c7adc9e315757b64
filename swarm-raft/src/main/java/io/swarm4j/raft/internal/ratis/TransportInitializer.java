package io.swarm4j.raft.internal.ratis;

import io.swarm4j.model.SwarmException;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.Epoll;

/**
 * Initializes the classes of Ratis's transport on a single thread.
 *
 * <p>The classes of Ratis's shaded Netty have cyclic initialization dependencies. Two members that
 * start concurrently could initialize them in different orders and deadlock.
 */
public final class TransportInitializer {

  private static final String NETTY = "org.apache.ratis.thirdparty.io.netty.";

  private TransportInitializer() {}

  /**
   * Checks that the copy of protobuf in Ratis works, which every Raft log needs.
   *
   * @throws SwarmException if the JVM denies it the use of {@code sun.misc.Unsafe}
   */
  public static void requireUnsafe() {
    try {
      initialize(CodedOutputStream.class);
    } catch (ExceptionInInitializerError | NoClassDefFoundError denied) {
      throw new SwarmException(
          "a manager cannot run in this JVM, because Apache Ratis needs sun.misc.Unsafe; start the JVM with --sun-misc-unsafe-memory-access=allow",
          denied);
    }
  }

  /**
   * Loads the transport's classes and native libraries. Must be called before a Ratis server is
   * built.
   */
  public static synchronized void run() {
    HostGuard.install();
    if (!Epoll.class.getModule().isNativeAccessEnabled()) {
      // The JVM would warn of the native libraries. These properties concern only Ratis's copy of
      // Netty.
      System.getProperties().putIfAbsent(NETTY + "transport.noNative", "true");
    }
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
