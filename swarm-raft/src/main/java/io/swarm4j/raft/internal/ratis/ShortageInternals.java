package io.swarm4j.raft.internal.ratis;

import java.lang.reflect.Field;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.GlobalEventExecutor;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives access to the private members of Ratis, gRPC and Netty with which a node recovers from a
 * shortage of threads. No data depends on them, so a missing member disables only its own recovery.
 */
final class ShortageInternals {
  private static final Logger LOG = LoggerFactory.getLogger(RatisInternals.class);
  private static final String SERVER = "org.apache.ratis.server.";
  private static final String GRPC = "org.apache.ratis.thirdparty.io.grpc.internal.";

  final @Nullable Roles roles;
  final @Nullable Channels channels;
  final @Nullable List<Field> channelsOfPeer;
  final @Nullable Field threadOfNetty;

  /** The members through which {@link RoleThreads} finds the threads of a role. */
  record Roles(
      Field role,
      Field electionTimer,
      Field election,
      Field electionThread,
      Field leadership,
      Field eventProcessor,
      Field appenders,
      Field appenderRunner,
      Field appenderThread,
      Field appenderState) {}

  /** The members that show whether gRPC has given up a channel. */
  record Channels(Field wrapped, Field panicMode) {}

  ShortageInternals(ClassLoader loader) {
    roles = optional("an election or the replication", () -> roles(loader));
    channels =
        optional(
            "a connection",
            () ->
                new Channels(
                    field(
                        loader.loadClass(GRPC + "ForwardingManagedChannel"),
                        "delegate",
                        ManagedChannel.class),
                    field(
                        loader.loadClass(GRPC + "ManagedChannelImpl"),
                        "panicMode",
                        boolean.class)));
    channelsOfPeer =
        optional(
            "a connection between managers",
            () -> {
              Class<?> peer =
                  loader.loadClass("org.apache.ratis.grpc.server.GrpcServerProtocolClient");
              return List.of(
                  field(peer, "channel", ManagedChannel.class),
                  field(peer, "hbChannel", ManagedChannel.class));
            });
    threadOfNetty =
        optional(
            "Netty's global executor",
            () ->
                field(
                    loader.loadClass(GlobalEventExecutor.class.getName()), "thread", Thread.class));
  }

  private static Roles roles(ClassLoader loader) throws ReflectiveOperationException {
    Field role = field(loader.loadClass(SERVER + "impl.RaftServerImpl"), "role", Object.class);
    Class<?> leader = loader.loadClass(SERVER + "impl.LeaderStateImpl");
    Field runner =
        field(loader.loadClass(SERVER + "leader.LogAppenderBase"), "daemon", Object.class);
    return new Roles(
        role,
        field(role.getType(), "followerState", AtomicReference.class),
        field(role.getType(), "leaderElection", AtomicReference.class),
        field(loader.loadClass(SERVER + "impl.LeaderElection"), "daemon", Thread.class),
        field(role.getType(), "leaderState", AtomicReference.class),
        field(leader, "processor", Thread.class),
        field(leader, "senders", Iterable.class),
        runner,
        field(runner.getType(), "daemon", Thread.class),
        field(runner.getType(), "lifeCycle", LifeCycle.class));
  }

  private static Field field(Class<?> owner, String name, Class<?> type)
      throws NoSuchFieldException {
    Field field = owner.getDeclaredField(name);
    if (!type.isAssignableFrom(field.getType())) {
      throw new NoSuchFieldException(name + " of type " + type.getName());
    }
    return RatisInternals.open(field);
  }

  private static <T> @Nullable T optional(String user, Callable<T> members) {
    try {
      return members.call();
    } catch (Exception | LinkageError missing) {
      LOG.warn(
          "this node needs a restart if the JVM ever lacks a thread for {}, because its version of Ratis differs ({}). {}",
          user,
          missing.toString(),
          RatisInternals.REMEDY);
      return null;
    }
  }
}
