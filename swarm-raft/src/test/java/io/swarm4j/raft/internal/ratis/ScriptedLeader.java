package io.swarm4j.raft.internal.ratis;

import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.ProtoUtils;

/** Builds the requests that member a would send to a follower as the leader of a term. */
public record ScriptedLeader(RaftServer.Division follower, long term) {
  public static LogEntryProto voters(long term, long index, String... ids) {
    List<RaftPeer> peers =
        Stream.of(ids).map(id -> RaftPeer.newBuilder().setId(id).build()).toList();
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setConfigurationEntry(
            RaftConfigurationProto.newBuilder().addAllPeers(ProtoUtils.toRaftPeerProtos(peers)))
        .build();
  }

  public static LogEntryProto data(long term, long index, byte[] content) {
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setStateMachineLogEntry(
            StateMachineLogEntryProto.newBuilder()
                .setClientId(ClientId.randomId().toByteString())
                .setLogData(ByteString.copyFrom(content)))
        .build();
  }

  /** Returns a request with entries. The previous term is ignored at the beginning of the log. */
  public AppendEntriesRequestProto append(
      long previousTerm, long committed, List<LogEntryProto> entries) {
    var request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(header())
            .setLeaderTerm(term)
            .setLeaderCommit(committed)
            .addAllEntries(entries);
    if (!entries.isEmpty() && entries.get(0).getIndex() > 0) {
      request.setPreviousLog(
          TermIndex.valueOf(previousTerm, entries.get(0).getIndex() - 1).toProto());
    }
    return request.build();
  }

  /** Returns a request with a whole snapshot, which ends with an entry of this leader's term. */
  public InstallSnapshotRequestProto snapshot(long index, byte[] content, LogEntryProto voters) {
    return InstallSnapshotRequestProto.newBuilder()
        .setServerRequest(header())
        .setLeaderTerm(term)
        .setLastRaftConfigurationLogEntryProto(voters.toBuilder().clearTerm())
        .setSnapshotChunk(
            InstallSnapshotRequestProto.SnapshotChunkProto.newBuilder()
                .setRequestId(UUID.randomUUID().toString())
                .setTermIndex(TermIndex.valueOf(term, index).toProto())
                .setDone(true)
                .addFileChunks(
                    FileChunkProto.newBuilder()
                        .setFilename("sm/snapshot." + term + "_" + index)
                        .setData(ByteString.copyFrom(content))
                        .setFileDigest(ByteString.copyFrom(MD5FileUtil.newMD5().digest(content)))
                        .setDone(true)))
        .build();
  }

  /** Returns the request of a candidate for this term, whose log ends with the given entry. */
  public RequestVoteRequestProto candidacy(String candidate, TermIndex last) {
    return RequestVoteRequestProto.newBuilder()
        .setServerRequest(header().toBuilder().setRequestorId(ByteString.copyFromUtf8(candidate)))
        .setCandidateTerm(term)
        .setCandidateLastEntry(last.toProto())
        .build();
  }

  private RaftRpcRequestProto header() {
    return Division.of(follower).header(RaftPeerId.valueOf("a"), follower.getId());
  }
}
