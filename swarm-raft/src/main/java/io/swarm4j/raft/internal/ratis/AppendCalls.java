package io.swarm4j.raft.internal.ratis;

import org.apache.ratis.thirdparty.io.grpc.ServerCall;

/** Identifies the gRPC stream on which a leader sends entries and heartbeats to a follower. */
final class AppendCalls {

  private AppendCalls() {}

  static boolean isAppendEntries(ServerCall<?, ?> call) {
    return call.getMethodDescriptor().getFullMethodName().endsWith("/appendEntries");
  }
}
