package io.swarm4j.raft.internal.ratis;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.TimeDuration;

/**
 * Rewrites the requests with entries that Ratis would handle wrongly. Entries that merely extend
 * the log in the current term pass unchanged.
 *
 * <p>Ratis keeps the voters of all configuration entries in memory. If a request overlaps the log,
 * Ratis can forget entries that stay in the log, so that the member later leads with former voters.
 */
public final class AppendRequests {
  private AppendRequests() {}

  /**
   * Limits the commit index of a request that names no previous entry. Ratis would commit one entry
   * more than the request has, although that entry may be from another leader.
   */
  static AppendEntriesRequestProto withoutUncheckedCommit(AppendEntriesRequestProto request) {
    return request.hasPreviousLog()
        ? request
        : request.toBuilder()
            .setLeaderCommit(Math.min(request.getLeaderCommit(), request.getEntriesCount() - 1L))
            .build();
  }

  /**
   * Prepares the member for a request with entries, and returns the request to pass to Ratis. If
   * that is a heartbeat, its reply must pass {@link #acknowledging}.
   */
  static AppendEntriesRequestProto prepare(
      AppendEntriesRequestProto request, RaftServer.Division member) throws IOException {
    RaftServer server = member.getRaftServer();
    if (request.getLeaderTerm() > member.getInfo().getCurrentTerm()) {
      // A reply has the term from before its request, but DurableReplies needs the leader's term.
      server.appendEntries(prefix(request, 0));
    }
    RaftLog log = member.getRaftLog();
    List<LogEntryProto> entries = request.getEntriesList();
    for (int i = 0; i < entries.size(); i++) {
      TermIndex stored = log.getTermIndex(entries.get(i).getIndex());
      if (stored == null) {
        return request;
      }
      if (stored.getTerm() != entries.get(i).getTerm()) {
        // Ratis adopts a request's voters first, and drops them again when it truncates the log.
        awaitBriefly(server.appendEntriesAsync(prefix(request, i + 1)));
        return request;
      }
    }
    // The log has all entries. Ratis would forget the voters that follow them in the log.
    TermIndex last = TermIndex.valueOf(entries.getLast());
    return member.getRaftConf().getLogEntryIndex() > last.getIndex()
        ? request.toBuilder().clearEntries().setPreviousLog(last.toProto()).build()
        : request;
  }

  private static AppendEntriesRequestProto prefix(AppendEntriesRequestProto request, int count) {
    return request.toBuilder()
        .clearEntries()
        .addAllEntries(request.getEntriesList().subList(0, count))
        .setLeaderCommit(-1)
        .build();
  }

  private static void awaitBriefly(CompletableFuture<?> append) throws IOException {
    try {
      IOUtils.getFromFuture(append, () -> "an append", TimeDuration.ONE_SECOND);
    } catch (TimeoutIOException slowDisk) {
      // DurableReplies rejects the whole request if the entries are still not written by then.
    }
  }

  /** Returns the reply to a request whose entries may have been replaced by a heartbeat. */
  public static AppendEntriesReplyProto acknowledging(
      AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
    if (request.getEntriesCount() == 0 || !reply.getIsHearbeat()) {
      return reply;
    }
    long last = request.getEntries(request.getEntriesCount() - 1).getIndex();
    AppendEntriesReplyProto.Builder answer = reply.toBuilder().setIsHearbeat(false);
    return reply.getResult() == AppendResult.SUCCESS
        ? answer.setMatchIndex(last).setNextIndex(last + 1).build()
        : answer.build();
  }
}
