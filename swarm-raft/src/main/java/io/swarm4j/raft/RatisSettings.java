package io.swarm4j.raft;

import io.swarm4j.raft.internal.jvm.JvmRpcType;
import io.swarm4j.raft.internal.jvm.JvmServers;
import io.swarm4j.raft.internal.ratis.CommitNotifier;
import io.swarm4j.raft.internal.ratis.TlsProvider;
import io.swarm4j.store.internal.HeapShare;
import java.net.InetSocketAddress;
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
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** How Ratis is told what {@link RaftOptions} say, and spared its worse defaults. */
final class RatisSettings {
  /** Longest entry of the log, in bytes; buffers of that size are allocated. */
  static final int MAX_ENTRY_LENGTH = 8 << 20;

  /** A start reads the open segment whole, even if a snapshot has all its entries. */
  private static final long LARGEST_SEGMENT = 4 << 20;

  private static final long PREALLOCATED = 1 << 20;
  private static final int MESSAGE_SLACK = 1 << 20;

  /** Piece of a snapshot in a message; each that arrives shows that a new manager gets on. */
  private static final long SNAPSHOT_PIECE = 1 << 20;

  /**
   * Pauses between tries to reach a follower, and their number: one that is back is found soon, so
   * that the loss of another manager in the meantime does not cost the majority.
   */
  private static final String FOLLOWER_RETRY = "1ms,10, 200ms,1000000000";

  /**
   * How long a leader may stand still without giving up the lead by itself: to lead on is safe as
   * long as the majority agrees, and to give up costs every node its session.
   */
  private static final Duration MAX_STANDSTILL = Duration.ofSeconds(10);

  /**
   * How long a member that is to be added may be silent: the first connection, or the piece of a
   * snapshot, takes longer than a heartbeat.
   */
  private static final Duration MAX_SILENCE_OF_A_NEWCOMER = Duration.ofSeconds(5);

  private RatisSettings() {}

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
    // A leader that stood still, as in a collection of garbage, continues unless it was replaced.
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, of(MAX_STANDSTILL));
    RaftServerConfigKeys.setSleepDeviationThreshold(properties, of(MAX_STANDSTILL));
    // A pause of the whole JVM, as of a suspended laptop, must not close the server for good.
    RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.valueOf(3650, TimeUnit.DAYS));
  }

  /**
   * Settings that differ between a server and its member of a group, though Ratis has one name for
   * both; to be called after the server was made, and before the member is.
   *
   * <p>To the server it is the standstill after which it gives up leadership; to the member the
   * time for which it does not stand for election after it has lost the others. It may be the only
   * one whose log is new enough to be elected, so that time is short.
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
    RaftServerConfigKeys.Log.setWriteBufferSize(
        properties, SizeInBytes.valueOf(MAX_ENTRY_LENGTH + 64));
    // Space is given back by the segment.
    long segment = Math.min(LARGEST_SEGMENT, snapshotAfter / 2);
    RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(segment));
    RaftServerConfigKeys.Log.setPreallocatedSize(
        properties, SizeInBytes.valueOf(Math.min(segment, PREALLOCATED)));
    // An entry of its own for each commit index would double what is written and synced.
    RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
    // Followers append on the thread that has the request, not on one more.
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
    // No request is ever repeated under the same number.
    RaftServerConfigKeys.RetryCache.setExpiryTime(properties, TimeDuration.ONE_SECOND);
    RaftServerConfigKeys.Write.setByteLimit(properties, SizeInBytes.valueOf("64MB"));
  }

  private static void reads(RaftProperties properties) {
    RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
    // QuorumCheck does for every read what this does for some.
    RaftServerConfigKeys.Read.setLeaderHeartbeatCheckEnabled(properties, false);
  }

  private static void tcp(RaftProperties properties, InetSocketAddress bind) {
    properties.set(RaftConfigKeys.Rpc.TYPE_KEY, CommitNotifier.Grpc.class.getName());
    GrpcConfigKeys.Server.setHost(properties, bind.getHostString());
    GrpcConfigKeys.Server.setPort(properties, bind.getPort());
    GrpcConfigKeys.setMessageSizeMax(
        properties, SizeInBytes.valueOf(MAX_ENTRY_LENGTH + MESSAGE_SLACK));
    RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, FOLLOWER_RETRY);
    GrpcConfigKeys.Server.setWorkerGroupSize(properties, 2);
    GrpcConfigKeys.Client.setWorkerGroupSize(properties, 2);
    GrpcConfigKeys.Server.setAsyncRequestThreadPoolSize(properties, 2);
  }

  static Parameters parameters(
      RaftOptions options, CommitNotifier commits, ServerInterceptor... interceptors) {
    RaftTransport transport = options.transport();
    Parameters parameters = new Parameters();
    if (transport instanceof RaftTransport.InJvm inJvm) {
      parameters.put(JvmRpcType.NETWORK, inJvm.network().registry(), JvmServers.class);
      parameters.put(
          JvmRpcType.THREADS,
          options.time().newThreads("swarm-raft-" + options.id()),
          ThreadFactory.class);
    } else if (transport instanceof RaftTransport.Tcp tcp) {
      parameters.put(CommitNotifier.PARAMETER, commits, CommitNotifier.class);
      RaftTls tls = tcp.tls();
      GrpcServices.Customizer authenticator = (builder, types) -> builder;
      if (tls != null) {
        GrpcConfigKeys.TLS.setConf(
            parameters,
            GrpcTlsConfig.newBuilder()
                .setKeyManager(tls.keys())
                .setTrustManager(tls.trust())
                .setMutualTls(true)
                .setSslProvider(TlsProvider.available())
                .build());
        authenticator = new PeerAuthenticator(tls);
      }
      GrpcServices.Customizer outer = authenticator;
      GrpcConfigKeys.Server.setServicesCustomizer(
          parameters,
          (builder, types) -> {
            NettyServerBuilder server = outer.customize(builder, types);
            List.of(interceptors).forEach(server::intercept);
            return server;
          });
    }
    return parameters;
  }

  private static TimeDuration of(Duration duration) {
    return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
  }
}
