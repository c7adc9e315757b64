package io.swarm4j.raft.internal;

import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import io.swarm4j.raft.internal.ratis.ScriptedLeader;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.store.internal.seal.KeyRing;
import io.swarm4j.store.internal.seal.Seal;
import io.swarm4j.store.internal.seal.SealedState;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/** The log of an imaginary leader of one term, and the requests that this leader could send. */
final class ModelLeader {
  final long term;
  final List<Entry> log;

  /** The index of the last entry that this leader knows to be committed. */
  int committed;

  private final Seal seal;

  /** An entry, with the state that a manager has after it. */
  record Entry(LogEntryProto proto, long revision, String write, List<String> voters) {
    TermIndex at() {
      return TermIndex.valueOf(proto);
    }
  }

  /** Creates a leader that begins its term with a configuration entry, as Ratis does. */
  ModelLeader(long term, List<Entry> inherited, int committed, List<String> voters, Seal seal) {
    this.term = term;
    this.log = new ArrayList<>(inherited);
    this.committed = committed;
    this.seal = seal;
    changeVoters(voters);
  }

  Entry last() {
    return log.get(log.size() - 1);
  }

  void changeVoters(List<String> voters) {
    log.add(
        new Entry(
            ScriptedLeader.voters(term, log.size(), voters.toArray(String[]::new)),
            log.isEmpty() ? 0 : last().revision(),
            log.isEmpty() ? "" : last().write(),
            voters));
  }

  void write() {
    long revision = last().revision() + 1;
    String name = "write-" + term + "-" + log.size();
    LogEntry change = new LogEntry(term, revision, Instant.EPOCH, state(name), List.of());
    byte[] data = seal.seal(Batch.join(List.of(Batch.encode(change))), ReplicaStateMachine.ENTRY);
    log.add(
        new Entry(ScriptedLeader.data(term, log.size(), data), revision, name, last().voters()));
  }

  /** Appends the entry that announces the newest key of a ring. */
  void rotateKey(KeyRing next) {
    byte[] data = KeyRotation.proposal(seal, next).sealed();
    log.add(
        new Entry(
            ScriptedLeader.data(term, log.size(), data),
            last().revision(),
            last().write(),
            last().voters()));
  }

  private static List<StoreObject> state(String write) {
    return List.of(
        new StoreTransaction(View.EMPTY, Instant.EPOCH, 1)
            .put(Service.create(new ServiceId(1, 1), ServiceSpec.of(write, "image"))));
  }

  /** Returns a request with the entries from {@code from} to just before {@code to}. */
  AppendEntriesRequestProto entries(RaftServer.Division follower, int from, int to) {
    List<LogEntryProto> entries = log.subList(from, to).stream().map(Entry::proto).toList();
    var request = new ScriptedLeader(follower, term).append(0, committed, entries).toBuilder();
    return (from == 0 ? request : request.setPreviousLog(log.get(from - 1).at().toProto())).build();
  }

  /** Returns a request with the snapshot at an index, and with this leader's newest voters. */
  InstallSnapshotRequestProto snapshot(RaftServer.Division follower, int index) throws IOException {
    Entry entry = log.get(index);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    new SealedState(seal).write(View.of(entry.revision(), state(entry.write())), bytes);
    LogEntryProto voters =
        log.stream()
            .map(Entry::proto)
            .filter(LogEntryProto::hasConfigurationEntry)
            .reduce((older, newer) -> newer)
            .orElseThrow();
    return new ScriptedLeader(follower, entry.at().getTerm())
        .snapshot(index, bytes.toByteArray(), voters).toBuilder().setLeaderTerm(term).build();
  }
}
