package io.swarm4j.raft.internal;

import io.swarm4j.os.internal.HeapShare;
import io.swarm4j.raft.internal.jvm.JvmRpcType;
import io.swarm4j.raft.internal.jvm.JvmServers;
import io.swarm4j.raft.internal.ratis.AddresseeCheck;
import io.swarm4j.raft.internal.ratis.Appenders;
import io.swarm4j.raft.internal.ratis.LeaderCallInterceptor;
import io.swarm4j.raft.internal.ratis.StaleVoters;
import io.swarm4j.raft.internal.ratis.TlsProvider;
import io.swarm4j.store.internal.file.StorageException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ServerTransportFilter;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * Translates {@link RaftOptions} into Ratis properties, and overrides the Ratis defaults that do
 * not suit a swarm.
 */
final class RatisSettings {
  /** Maximum size of a Raft log entry, in bytes. Ratis allocates buffers of this size. */
  static final int MAX_ENTRY_LENGTH = 8 << 20;

  /**
   * Maximum size of a log segment, in bytes. It is small because a restart reads the whole open
   * segment, even if a snapshot covers all its entries.
   */
  private static final long LARGEST_SEGMENT = 4 << 20;

  private static final long PREALLOCATED = 1 << 20;
  private static final int MESSAGE_SLACK = 1 << 20;

  /**
   * Size of the snapshot chunk in one message, in bytes. Each delivered chunk shows the leader that
   * a new manager is making progress.
   */
  private static final long SNAPSHOT_PIECE = 1 << 20;

  /**
   * The Ratis retry policy for an unreachable follower, as pairs of a delay and a number of
   * attempts. The delays are short so that a returning follower is found quickly, before the
   * failure of another manager can cost the quorum.
   */
  private static final String FOLLOWER_RETRY = "1ms,10, 200ms,1000000000";

  /**
   * Maximum JVM pause that a leader tolerates without stepping down. Remaining the leader is safe
   * as long as a majority agrees, whereas stepping down closes the session of every node.
   */
  private static final Duration MAX_JVM_PAUSE = Duration.ofSeconds(10);

  /**
   * How long a member that is being added may be unresponsive. The first connection or a snapshot
   * chunk can take longer than a heartbeat.
   */
  private static final Duration MAX_SILENCE_OF_A_NEWCOMER = Duration.ofSeconds(5);

  private RatisSettings() {}

  /** Refuses a path that Ratis would split into a list of directories. */
  static void requireUsable(Path directory) {
    if (directory.toAbsolutePath().toString().contains(",")) {
      throw new StorageException(
          "a manager cannot keep its log in "
              + directory.toAbsolutePath()
              + ", because that path contains a comma; choose a data directory without one");
    }
  }

  static RaftProperties properties(RaftOptions options) {
    RaftProperties properties = new RaftProperties();
    RaftServerConfigKeys.setStorageDir(properties, List.of(options.directory().toFile()));
    elections(properties, options.timing());
    log(properties, options.snapshotAfter());
    memory(properties);
    reads(properties);
    if (options.transport() instanceof RaftTransport.Tcp tcp) {
      tcp(properties, tcp.bind());
    } else {
      properties.set(RaftConfigKeys.Rpc.TYPE_KEY, JvmRpcType.class.getName());
    }
    return properties;
  }

  private static void elections(RaftProperties properties, RaftTiming timing) {
    Duration least = timing.electionAfter();
    Duration first = timing.firstElectionAfter();
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, of(least));
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, of(timing.longestSilence()));
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, of(first));
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, of(first.multipliedBy(2)));
    RaftServerConfigKeys.setStagingTimeout(properties, of(MAX_SILENCE_OF_A_NEWCOMER));
    RaftServerConfigKeys.LeaderElection.setPreVote(properties, true);
    // Keeps Ratis from making the leader step down after a JVM pause of up to MAX_JVM_PAUSE, for
    // example for garbage collection. The leader continues unless another one has been elected.
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, of(MAX_JVM_PAUSE));
    RaftServerConfigKeys.setSleepDeviationThreshold(properties, of(MAX_JVM_PAUSE));
    // A long pause of the whole JVM, as on a suspended laptop, must not close the server
    // permanently.
    RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.valueOf(3650, TimeUnit.DAYS));
  }

  /**
   * Sets the Ratis property for the leader's step-down wait time to its second value. Ratis reads
   * this property twice, with different meanings. Call this method between the two reads, after the
   * server has been created and before its group member is created.
   *
   * <p>The server reads the property as the length of a JVM pause after which a leader steps down.
   * The group member reads it as the time that a leader waits before it starts an election, after
   * it has lost contact with the majority. That wait must be short, because the former leader may
   * have the only log that is recent enough to win.
   */
  static void ofMember(RaftProperties properties, RaftTiming timing) {
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
        properties, of(timing.electionAfter()));
  }

  private static void log(RaftProperties properties, long snapshotAfter) {
    SizeInBytes longest = SizeInBytes.valueOf(MAX_ENTRY_LENGTH);
    RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, longest);
    RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(
        properties, SizeInBytes.valueOf(SNAPSHOT_PIECE));
    // Ratis requires this buffer to hold the longest entry, however few members the group has.
    RaftServerConfigKeys.Log.setWriteBufferSize(
        properties, SizeInBytes.valueOf(MAX_ENTRY_LENGTH + 64));
    // Limits a log segment to half of the snapshot threshold, because disk space is reclaimed only
    // in whole segments.
    long segment = Math.min(LARGEST_SEGMENT, snapshotAfter / 2);
    RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(segment));
    RaftServerConfigKeys.Log.setPreallocatedSize(
        properties, SizeInBytes.valueOf(Math.min(segment, PREALLOCATED)));
    // Writing a log entry for each new commit index would double the writes and syncs.
    RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
    // Followers append on the thread that received the request, which avoids a thread switch.
    RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
    RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
    RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
    RaftServerConfigKeys.Snapshot.setCreationGap(properties, 1);
    RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, 1);
    RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(properties, false);
  }

  private static void memory(RaftProperties properties) {
    RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 8);
    RaftServerConfigKeys.Log.setSegmentCacheSizeMax(
        properties, SizeInBytes.valueOf(HeapShare.of(32, LARGEST_SEGMENT, 16 << 20)));
    RaftServerConfigKeys.Log.setQueueByteLimit(
        properties,
        SizeInBytes.valueOf(HeapShare.of(16, MAX_ENTRY_LENGTH + MESSAGE_SLACK, 64 << 20)));
    // The retry cache is not needed, because no request is repeated with the same call id.
    RaftServerConfigKeys.RetryCache.setExpiryTime(properties, TimeDuration.ONE_SECOND);
    RaftServerConfigKeys.Write.setByteLimit(properties, SizeInBytes.valueOf("64MB"));
  }

  private static void reads(RaftProperties properties) {
    RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
    // Disables Ratis's own check that this member is still the leader, because it covers only some
    // reads. QuorumCheck makes that check for every read instead.
    RaftServerConfigKeys.Read.setLeaderHeartbeatCheckEnabled(properties, false);
  }

  private static void tcp(RaftProperties properties, InetSocketAddress bind) {
    properties.set(RaftConfigKeys.Rpc.TYPE_KEY, Appenders.Grpc.class.getName());
    GrpcConfigKeys.Server.setHost(properties, bind.getHostString());
    GrpcConfigKeys.Server.setPort(properties, bind.getPort());
    GrpcConfigKeys.setMessageSizeMax(
        properties, SizeInBytes.valueOf(MAX_ENTRY_LENGTH + MESSAGE_SLACK));
    RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, FOLLOWER_RETRY);
    // Ratis would sleep between two requests, although proposals are already sent in batches.
    RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
    // A second thread lets the server receive heartbeats during the TLS handshake of another peer.
    GrpcConfigKeys.Server.setWorkerGroupSize(properties, 2);
    GrpcConfigKeys.Client.setWorkerGroupSize(properties, 1);
    GrpcConfigKeys.Server.setAsyncRequestThreadPoolSize(properties, 2);
  }

  static Parameters parameters(
      RaftOptions options,
      Appenders appenders,
      LeaderCallInterceptor leaders,
      StaleVoters votes,
      ServerTransportFilter connections,
      ServerInterceptor... interceptors) {
    RaftTransport transport = options.transport();
    Parameters parameters = new Parameters();
    switch (transport) {
      case RaftTransport.InJvm inJvm -> {
        parameters.put(JvmRpcType.NETWORK, inJvm.network().registry(), JvmServers.class);
        parameters.put(
            JvmRpcType.THREADS,
            options.time().newThreads("swarm-raft-" + options.id()),
            ThreadFactory.class);
      }
      case RaftTransport.Tcp tcp -> {
        parameters.put(Appenders.PARAMETER, appenders, Appenders.class);
        RaftTls tls = tcp.tls();
        GrpcServices.Customizer authenticator = (builder, _) -> builder;
        if (tls != null) {
          GrpcConfigKeys.TLS.setConf(
              parameters,
              TlsProvider.configure(GrpcTlsConfig.newBuilder())
                  .setKeyManager(tls.keys())
                  .setTrustManager(tls.trust())
                  .setMutualTls(true)
                  .build());
          authenticator = new PeerAuthenticator(tls);
        }
        GrpcServices.Customizer outer = authenticator;
        GrpcConfigKeys.Server.setServicesCustomizer(
            parameters,
            (builder, types) -> {
              // The first interceptors run last, so they see only authenticated managers.
              NettyServerBuilder server =
                  outer.customize(builder.intercept(leaders).intercept(votes), types);
              server.addTransportFilter(connections);
              List.of(interceptors).forEach(server::intercept);
              // The last interceptor runs first. An authority with a port is an address, not an id.
              return server.intercept(
                  new AddresseeCheck(options.id(), name -> !name.contains(":")));
            });
      }
    }
    return parameters;
  }

  private static TimeDuration of(Duration duration) {
    return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
  }
}
