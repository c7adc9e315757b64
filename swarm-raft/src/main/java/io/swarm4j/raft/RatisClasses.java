package io.swarm4j.raft;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.Log.Replica;
import io.swarm4j.store.LogEntry;
import io.swarm4j.store.View;
import io.swarm4j.time.Time;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.metrics.GrpcServerMetrics;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.retry.RetryPolicy;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.Epoll;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSsl;

/**
 * The classes of Ratis, several hundred of which are loaded for the first server, and as many for
 * the first one that leads.
 */
final class RatisClasses {
  private static final int PATIENCE_SECONDS = 20;

  private RatisClasses() {}

  /**
   * Loads the native libraries of Ratis's Netty. Its classes depend on each other in cycles, so two
   * threads must not initialize them at the same time.
   */
  static synchronized void loadTransport() {
    HostGuard.raise();
    initialize(GrpcFactory.class); // sets properties that Netty reads
    initialize(OpenSsl.class);
    initialize(Epoll.class);
  }

  /** Sets up what a member's start waits for after its transport. */
  static void loadStorage() {
    loadJmx();
    initialize(SegmentedRaftLogOutputStream.class);
  }

  /** Each member registers there, but for that of an installed node: its build empties this. */
  private static void loadJmx() {
    ManagementFactory.getPlatformMBeanServer();
  }

  private static void initialize(Class<?> type) {
    try {
      Class.forName(type.getName(), true, type.getClassLoader());
    } catch (ClassNotFoundException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /** Makes a server that is never started, and has neither a group nor a directory. */
  static void load() {
    loadTransport();
    RaftProperties properties = new RaftProperties();
    RatisSettings.tcp(properties, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    try {
      RaftServer.newBuilder()
          .setServerId(RaftPeerId.valueOf("none"))
          .setProperties(properties)
          .setStateMachineRegistry(group -> new BaseStateMachine())
          .build()
          .close();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /**
   * Has two members of this JVM elect one of them and commit an entry, in a folder of their own.
   */
  static void loadToLead(Time time) {
    loadAppender();
    try {
      Path folder = Files.createTempDirectory("swarm4j-");
      try {
        lead(new JvmRaftLogs().of(folder, List.of("one", "other"), time), time);
      } finally {
        TreeDeletion.delete(folder);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** What sends entries to other machines, which members of one JVM do without. */
  private static void loadAppender() {
    for (Class<?> part : GrpcLogAppender.class.getDeclaredClasses()) {
      initialize(part);
    }
    new GrpcServerMetrics("none").unregister();
    RetryPolicy.parse(RatisSettings.FOLLOWER_RETRY, "of the appender");
  }

  private static void lead(List<RaftLog> members, Time time) {
    CompletableFuture<RaftLog> committed = new CompletableFuture<>();
    try {
      members.forEach(member -> member.open(new Trial(member, time, committed)));
      // The leader ends first, lest it tells the node's log of a manager that is unreachable.
      committed.get(PATIENCE_SECONDS, TimeUnit.SECONDS).close();
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException failed) {
      throw new UnavailableException("two members did not elect one of them", failed);
    } finally {
      members.forEach(RaftLog::close);
    }
  }

  /** Proposes an entry when it leads. */
  private record Trial(RaftLog member, Time time, CompletableFuture<RaftLog> committed)
      implements Replica {

    @Override
    public void leadershipGained(long term) {
      LogEntry entry = new LogEntry(term, 1, time.now(), List.of(), List.of());
      member.propose(entry).thenRun(() -> committed.complete(member));
    }

    @Override
    public void restore(View state) {}

    @Override
    public void committed(LogEntry entry) {}

    @Override
    public void termBegan(long term) {}

    @Override
    public void leadershipLost() {}

    @Override
    public View state() {
      return View.EMPTY;
    }
  }
}
