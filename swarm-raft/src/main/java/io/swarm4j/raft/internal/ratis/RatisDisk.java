package io.swarm4j.raft.internal.ratis;

import io.swarm4j.raft.internal.ratis.DiskWatch.Written;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * An adapter that reports a Ratis member's write progress to {@link DiskWatch}. It avoids the
 * member's lock, which Ratis holds while it writes a new term to disk.
 */
public record RatisDisk(RaftServer.Division ratis) implements DiskWatch.Member {

  @Override
  public Written written() {
    try {
      return new Written(
          ratis.getRaftLog().getFlushIndex(),
          ratis.getRaftStorage().getMetadataFile().getMetadata().getTerm());
      // Rethrows the failure as unchecked, because it should never occur. Ratis reads the metadata
      // file at startup and answers later calls from memory.
    } catch (IOException unexpected) {
      throw new UncheckedIOException(unexpected);
    }
  }

  @Override
  public boolean hasMoreThan(Written written) {
    try {
      TermIndex last = ratis.getRaftLog().getLastEntryTermIndex();
      return (last != null && last.getIndex() > written.index())
          || ratis.getInfo().getCurrentTerm() > written.term();
    } catch (IllegalStateException closed) {
      return false;
    }
  }

  /**
   * Returns the follower that should take over from this leader, which is the follower that has
   * written the most log entries. The result is empty unless a majority of the members has written
   * more entries than this leader has synced to its own disk. This method relies on Ratis listing
   * the followers and their match indexes in the same order.
   */
  @Override
  public Optional<String> successor(Written written) {
    long[] positions = ratis.getInfo().getFollowerMatchIndices();
    if (positions == null) {
      return Optional.empty();
    }
    List<ServerRpcProto> followers =
        ratis.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
    Map<String, Long> ahead = new TreeMap<>();
    for (int i = 0; i < Math.min(positions.length, followers.size()); i++) {
      RaftPeerId id = RaftPeerId.valueOf(followers.get(i).getId().getId());
      if (positions[i] > written.index() && ratis.getRaftConf().getPeer(id) != null) {
        ahead.put(id.toString(), positions[i]);
      }
    }
    return ahead.size() > ratis.getRaftConf().getCurrentPeers().size() / 2
        ? ahead.keySet().stream().max(Comparator.comparing(ahead::get))
        : Optional.empty();
  }
}
