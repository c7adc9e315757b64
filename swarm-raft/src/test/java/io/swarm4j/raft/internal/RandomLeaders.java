package io.swarm4j.raft.internal;

import io.swarm4j.model.SwarmException;
import io.swarm4j.raft.internal.ModelLeader.Entry;
import io.swarm4j.raft.internal.ratis.AppendRequests;
import io.swarm4j.raft.internal.ratis.Division;
import io.swarm4j.raft.internal.ratis.DurableReplies;
import io.swarm4j.raft.internal.ratis.LeaderRequests;
import io.swarm4j.raft.internal.ratis.ScriptedLeader;
import io.swarm4j.raft.internal.ratis.VoterFiles;
import io.swarm4j.store.internal.seal.KeyRing;
import io.swarm4j.store.internal.seal.KeyVault;
import io.swarm4j.store.internal.seal.Seal;
import io.swarm4j.time.Chance;
import io.swarm4j.time.RealTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;

/**
 * Sends one real follower the random requests of {@linkplain ModelLeader imaginary leaders}, and
 * cuts its power in between. After each move, the follower's log, voters and votes must agree with
 * what it has acknowledged.
 *
 * <p>The leaders obey Raft, but their requests are late, repeated or lost. No move waits for an
 * election, so this checker reaches conflicting logs far more often than {@link RandomFaults} does.
 * It does not check the code of a leader or of gRPC. The seed chooses the moves, and only the exact
 * moment of a crash depends on the threads.
 */
final class RandomLeaders {
  private static final int MOVES = 80;
  private static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("raft.patience", 60));
  private static final Duration BRIEF = Duration.ofMillis(60);
  private static final Duration KEY_RETRY = Duration.ofMillis(600);
  private static final RaftTiming NO_ELECTIONS =
      new RaftTiming(Duration.ofHours(1), Duration.ofHours(1));

  final GroupHistory history = new GroupHistory();

  private final Path directory;
  private final Random random;
  private final String id;
  private final UUID group = UUID.randomUUID();
  private final Seal seal = new Seal(KeyRing.create(Chance.secure()), Chance.secure());
  private final AtomicInteger keyRequests = new AtomicInteger();
  private final List<CompletableFuture<Void>> closings = new ArrayList<>();
  private final List<ModelLeader> leaders = new ArrayList<>();
  private final Map<Long, String> votes = new HashMap<>();
  private final List<String> moves = new ArrayList<>();
  private volatile CheckedManager follower;
  private volatile boolean oldKeysDeleted;
  private RaftServer.Division member;
  private long highestTerm;

  /** The entries that the follower has acknowledged, and that no later leader may have replaced. */
  private List<Entry> promised = List.of();

  /** The latest term in which the follower has acknowledged a request or has voted. */
  private long promisedTerm;

  /** The voters of the snapshot that was installed since the follower's start, or null. */
  private List<String> installedVoters;

  private long lastInstalledIndex;

  /**
   * A follower stores a snapshot's voters first, so a crash can leave them without the snapshot.
   */
  private final Set<Set<String>> votersOfInterruptedSnapshots = new HashSet<>();

  RandomLeaders(Path directory, long seed) {
    this.directory = directory;
    this.random = new Random(seed * 0x9E3779B97F4A7C15L); // Small seeds would all begin alike.
    this.id = "f" + seed;
  }

  /** Makes all moves, and throws an {@link AssertionError} at the first violation. */
  @SuppressWarnings("try") // The listener of file operations only has to be registered.
  void run() throws Exception {
    try (FileSteps _ = new FileSteps(step -> follower.fileStep(step))) {
      start(directory.resolve(id));
      elect();
      replaceFirstLeader();
      for (int move = 0; move < MOVES; move++) {
        move();
        follower.crashAfter(0);
        if (!follower.isRunning()) {
          restart();
        }
        verify();
      }
      catchUp();
      follower.stop(false);
      awaitClosings();
      require(follower.closed.isDone(), "close() of " + follower + " does not return");
      restart();
      catchUp();
    } catch (AssertionError violation) {
      throw new AssertionError(
          violation.getMessage()
              + "\nafter these moves:\n"
              + String.join("\n", moves.subList(Math.max(0, moves.size() - 30), moves.size())),
          violation);
    } finally {
      follower.stop(false);
      awaitClosings();
    }
  }

  /** Often begins with logs that differ from their first entry on, which later moves cannot. */
  private void replaceFirstLeader() {
    if (random.nextBoolean()) {
      send(newest(), 0, newest().log.size()).await(PATIENCE);
      elect();
      commit(newest().log.size() - 1);
      send(newest(), 0, 0).await(PATIENCE);
      verify();
    }
  }

  private void move() throws IOException {
    ModelLeader leader = random.nextInt(8) == 0 ? any(leaders) : newest();
    Random details = new Random(random.nextLong()); // The next moves do not depend on the replies.
    switch (random.nextInt(25)) {
      case 0, 1, 2 -> elect();
      case 3, 4, 5 -> {
        for (int i = details.nextInt(6); i >= 0; i--) {
          leader.write();
        }
      }
      case 6 -> leader.changeVoters(newVoters(details));
      case 7, 8 -> commit(newest().log.size() - 1 - details.nextInt(3));
      case 9, 10, 11, 12, 13, 14 -> replicate(leader, details);
      case 15, 16 -> sendSnapshots(leader, details);
      case 17 -> requestVotes(details);
      case 18 -> repeatDuringSync(leader, details);
      case 19, 20, 21 -> abandonEntries(details);
      case 22 -> rotateKey(details);
      case 23 -> missKeys(details);
      default -> {
        int from = details.nextBoolean() ? 0 : details.nextInt(leader.log.size() + 1);
        send(leader, from, from).await(PATIENCE);
      }
    }
  }

  /** Begins a term whose leader has all committed entries, and some others of any former leader. */
  private void elect() {
    List<Entry> inherited = List.of();
    int committed = -1;
    if (!leaders.isEmpty()) {
      committed = newest().committed;
      List<Entry> log = any(leaders.subList(Math.max(0, leaders.size() - 3), leaders.size())).log;
      log = commonLength(log, newest().log) > committed ? log : newest().log;
      inherited = log.subList(0, committed + 1 + random.nextInt(log.size() - committed));
    }
    beginTerm(inherited, committed);
  }

  private void beginTerm(List<Entry> inherited, int committed) {

    leaders.add(new ModelLeader(++highestTerm, inherited, committed, newVoters(random), seal));
    moves.add("term " + highestTerm + " begins at " + inherited.size());
    for (int i = random.nextInt(4); i > 0; i--) {
      newest().write();
    }
  }

  private List<String> newVoters(Random chance) {
    return List.of("a", "c", id, "x" + chance.nextInt(1000));
  }

  /** Commits entries with the acknowledgements of the imaginary followers. */
  private void commit(int index) {
    ModelLeader leader = newest();
    if (index > leader.committed && leader.log.get(index).at().getTerm() == leader.term) {
      moves.add("commit " + index);
      leader.log.subList(leader.committed + 1, index + 1).stream()
          .filter(entry -> entry.revision() > 0)
          .forEach(entry -> history.confirmed("the leader", entry.revision(), entry.write()));
      leader.committed = index;
    }
  }

  private void replicate(ModelLeader leader, Random details) {
    int next = commonLength(promised, leader.log);
    boolean replaces = next < promised.size();
    int from = details.nextInt(3) == 0 ? Math.max(0, next - details.nextInt(5)) : next;
    int to =
        Math.min(leader.log.size(), from + 1 + details.nextInt(details.nextBoolean() ? 3 : 20));
    if (details.nextInt(replaces ? 5 : 20) == 0) {
      crashAfter(1 + details.nextInt(6));
    } else if (details.nextBoolean()) {
      moves.add("crash during any truncation");
      follower.crashAt("truncate");
    }
    send(leader, from, to).await(PATIENCE);
  }

  /** Gives the follower entries of one or two terms, which the next leader partly replaces. */
  private void abandonEntries(Random details) throws IOException {
    int kept = newest().log.size() + details.nextInt(2);
    for (int i = 3 + details.nextInt(6); i > 0; i--) {
      newest().write();
    }
    if (details.nextBoolean()) {
      beginTerm(newest().log, newest().committed);
    }
    send(newest(), commonLength(promised, newest().log), newest().log.size()).await(PATIENCE);
    beginTerm(newest().log.subList(0, kept), newest().committed);
    commit(newest().log.size() - 1);
    switch (details.nextInt(5)) {
      case 0, 1 -> sendSnapshots(newest(), details);
      case 2, 3 -> replicate(newest(), details);
      default -> installAsVersion9();
    }
  }

  /** Puts a snapshot beside the follower's conflicting log, as version 0.9.0 did, and restarts. */
  private void installAsVersion9() throws IOException {
    ModelLeader leader = newest();
    Entry last = leader.log.get(leader.committed);
    TermIndex stored = member.getRaftLog().getTermIndex(leader.committed);
    if (last.revision() == 0 || stored == null || stored.equals(last.at())) {
      return;
    }
    send(leader, 0, 0).await(PATIENCE);
    moves.add("version 0.9.0 installs snapshot " + last.at());
    InstallSnapshotRequestProto request = leader.snapshot(member, leader.committed);
    follower.stop(false);
    awaitClosings();
    Path folder = follower.directory().resolve(group.toString());
    FileChunkProto file = request.getSnapshotChunk().getFileChunks(0);
    Files.write(folder.resolve(file.getFilename()), file.getData().toByteArray());
    VoterFiles.store(folder, request.getLastRaftConfigurationLogEntryProto());
    CleanStop.delete(folder);
    promise(leader, leader.committed + 1);
    restart();
  }

  /** Rotates the data key. A follower that receives the rotation must need no key of the leader. */
  private void rotateKey(Random details) {
    catchUp();
    moves.add("rotate the key");
    int requests = keyRequests.get();
    KeyRing next = seal.ring().withNewKey(Chance.secure());
    newest().rotateKey(next);
    if (details.nextBoolean()) {
      beginTerm(newest().log, newest().committed); // A new term lets the follower compact more.
    }
    commit(newest().log.size() - 1);
    send(newest(), commonLength(promised, newest().log), newest().log.size()).await(PATIENCE);
    LockSupport.parkNanos(BRIEF.toNanos());
    catchUp(); // A leader uses the old key until it has applied the rotation itself.
    seal.use(next);
    require(keyRequests.get() == requests, "the follower has deleted a key that entries still use");
  }

  /** Sends a snapshot whose key the follower cannot fetch before a restart or a rotation. */
  private void missKeys(Random details) throws IOException {
    catchUp();
    moves.add("the follower cannot fetch keys");
    follower.keysAvailable = false;
    sendSnapshotWithNewKey();
    if (details.nextBoolean()) {
      moves.add("restart");
      follower.stop(details.nextBoolean());
      awaitClosings();
      restart();
    }
    if (details.nextBoolean()) {
      moves.add("the leader deletes its old keys");
      seal.use(seal.ring().withNewKey(Chance.secure()));
      oldKeysDeleted = true;
      follower.keysAvailable = true;
      LockSupport.parkNanos(KEY_RETRY.toNanos());
      verify();
      sendSnapshotWithNewKey();
      oldKeysDeleted = false;
    }
    follower.keysAvailable = true;
    catchUp();
  }

  private void sendSnapshotWithNewKey() {
    seal.use(seal.ring().withNewKey(Chance.secure()));
    newest().write();
    commit(newest().log.size() - 1);
    sendSnapshot(newest(), newest().committed);
  }

  private KeyRing keysOfLeader() {
    keyRequests.incrementAndGet();
    return oldKeysDeleted ? seal.ring().newestOnly() : seal.ring();
  }

  /** Repeats a request while the disk is slow, and cuts the power. */
  private void repeatDuringSync(ModelLeader leader, Random details) {
    // Several unsynced entries span a sector, so that the power failure can tear one of them.
    for (int i = 0; i < 4; i++) {
      leader.write();
    }
    int from = commonLength(promised, leader.log);
    int to = Math.min(leader.log.size(), from + 4 + details.nextInt(5));
    moves.add("slow disk");
    follower.cache.slowDown(Duration.ofMinutes(1));
    Sent first = send(leader, from, to);
    send(leader, from, to).await(BRIEF);
    first.await(BRIEF);
    moves.add("crash");
    follower.stop(true);
  }

  private void crashAfter(int steps) {
    moves.add("crash after " + steps + " steps");
    follower.crashAfter(steps);
  }

  /** A request with entries, whose stage tells whether the follower has acknowledged them. */
  private final class Sent {
    private final ModelLeader leader;
    private final int length;
    private final CompletableFuture<Boolean> acknowledged;

    Sent(ModelLeader leader, int length, CompletableFuture<Boolean> acknowledged) {
      this.leader = leader;
      this.length = length;
      this.acknowledged = acknowledged;
    }

    void await(Duration limit) {
      long start = System.nanoTime();
      while (!acknowledged.isDone() && follower.isRunning() && !hasPassed(limit, start)) {
        LockSupport.parkNanos(1_000_000);
      }
      if (acknowledged.getNow(false)) {
        promise(leader, length);
      }
    }
  }

  /** Passes a request to the follower in the way of both transports. */
  private Sent send(ModelLeader leader, int from, int to) {
    moves.add("term " + leader.term + " sends [" + from + ", " + to + ")");
    allowReplacement(leader);
    AppendEntriesRequestProto request = leader.entries(member, from, to);
    RaftServer.Division addressee = member;
    CompletableFuture<Boolean> acknowledged;
    try {
      acknowledged =
          LeaderRequests.of(addressee)
              .append(request, addressee, addressee.getRaftServer()::appendEntriesAsync)
              .thenApply(reply -> AppendRequests.acknowledging(request, reply))
              .thenApply(reply ->
                  reply.getResult() == AppendResult.SUCCESS
                      && !DurableReplies.isPremature(reply, addressee)
                      && follower.isRunning())
              .exceptionally(failure -> false);
    } catch (IOException | IllegalStateException refused) {
      acknowledged = CompletableFuture.completedFuture(false);
    }
    return new Sent(leader, from == to ? 0 : to, acknowledged);
  }

  private void sendSnapshots(ModelLeader leader, Random details) {
    if (details.nextBoolean()) {
      newest().write();
      commit(newest().log.size() - 1);
      newest().changeVoters(newVoters(details));
    }
    int index = leader.committed - details.nextInt(3);
    switch (details.nextInt(6)) {
      case 0, 1 -> {
        crashAfter(1 + details.nextInt(16));
        sendSnapshot(leader, index);
      }
      case 2 -> {
        moves.add("slow loading");
        follower.holdLoading();
        sendSnapshot(leader, index);
        LockSupport.parkNanos(BRIEF.toNanos());
        newest().write();
        commit(newest().log.size() - 1);
        sendSnapshot(newest(), newest().committed);
        follower.endFaults();
      }
      default -> {
        sendSnapshot(leader, index);
        verify();
        send(leader, Math.max(0, index + 1), Math.min(leader.log.size(), Math.max(0, index + 2)))
            .await(PATIENCE);
      }
    }
  }

  private void sendSnapshot(ModelLeader leader, int index) {
    if (index < 0 || leader.log.get(index).revision() == 0) {
      return;
    }
    moves.add("term " + leader.term + " sends snapshot " + leader.log.get(index).at());
    allowReplacement(leader);
    long installed = history.counts().getOrDefault(GroupHistory.Count.INSTALLED_SNAPSHOTS, 0L);
    try {
      var reply =
          LeaderRequests.of(member)
              .snapshot(leader.snapshot(member, index), member.getRaftServer(), member);
      if (reply.getServerReply().getSuccess() && follower.isRunning()) {
        promise(leader, index + 1);
      }
    } catch (IOException | IllegalStateException refused) {
      moves.add("refused: " + refused.getMessage());
    }
    if (history.counts().getOrDefault(GroupHistory.Count.INSTALLED_SNAPSHOTS, 0L) > installed) {
      installedVoters = leader.last().voters();
      lastInstalledIndex = index;
    }
    if (!follower.isRunning()) {
      votersOfInterruptedSnapshots.add(Set.copyOf(leader.last().voters()));
    }
  }

  /** Lets two candidates of one term ask for the follower's vote, with a crash in between. */
  private void requestVotes(Random details) throws IOException {
    long term = ++highestTerm;
    List<Entry> log = details.nextInt(3) == 0 && !promised.isEmpty() ? promised : newest().log;
    int missing = details.nextBoolean() ? 0 : details.nextInt(4);
    TermIndex last = log.get(Math.max(0, log.size() - 1 - missing)).at();
    for (String candidate : List.of("a", "c")) {
      moves.add(candidate + " stands in term " + term + " with " + last);
      var request = new ScriptedLeader(member, term).candidacy(candidate, last);
      if (member.getRaftServer().requestVote(request).getServerReply().getSuccess()) {
        promisedTerm = term;
        require(votes.put(term, candidate) == null, "the follower votes twice in term " + term);
        require(
            promised.isEmpty() || last.compareTo(promised.get(promised.size() - 1).at()) >= 0,
            "the follower votes for a candidate that lacks acknowledged entries");
        if (details.nextBoolean()) {
          moves.add("crash");
          follower.stop(true);
          restart();
        }
      }
    }
    elect();
  }

  private void allowReplacement(ModelLeader leader) {
    if (leader.term >= promisedTerm) {
      promised = promised.subList(0, commonLength(promised, leader.log));
    }
  }

  private void promise(ModelLeader leader, int length) {
    require(leader.term >= promisedTerm, "the follower obeys the former term " + leader.term);
    promisedTerm = leader.term;
    if (length > promised.size()) {
      promised = List.copyOf(leader.log.subList(0, length));
    }
  }

  private void verify() {
    history.verify();
    require(follower.failure() == null, "the follower has failed: " + follower.failure());
    try {
      verifyLog();
    } catch (IllegalStateException closed) {
      require(!follower.isRunning(), "the follower has closed its log: " + closed.getMessage());
    }
  }

  private void verifyLog() {
    var log = member.getRaftLog();
    long committed = log.getLastCommittedIndex();
    require(committed <= newest().committed, "the follower commits the open index " + committed);
    for (int index = (int) committed; index >= 0; index--) {
      TermIndex stored = log.getTermIndex(index);
      if (stored == null) {
        break;
      }
      TermIndex right = newest().log.get(index).at();
      require(stored.equals(right), "the follower commits " + stored + " instead of " + right);
    }
    for (Entry entry : promised) {
      require(
          entry.at().equals(log.getTermIndex(entry.at().getIndex()))
              || entry.at().getIndex() <= snapshotIndex(),
          "the follower has lost the acknowledged entry " + entry.at());
    }
    List<String> voters = expectedVoters();
    List<String> actual = Division.of(member).members();
    require(
        voters == null
            || Set.copyOf(voters).equals(Set.copyOf(actual))
            || votersOfInterruptedSnapshots.contains(Set.copyOf(actual)),
        "the follower has the voters " + actual + " instead of " + voters);
  }

  /** Returns the voters that the follower's log and snapshot define, or null if they are open. */
  private List<String> expectedVoters() {
    for (long index = member.getRaftLog().getNextIndex() - 1; index >= 0; index--) {
      TermIndex stored = member.getRaftLog().getTermIndex(index);
      if (stored == null) {
        // A snapshot of the follower's own may have replaced a later configuration entry.
        return member.getRaftConf().getLogEntryIndex() > lastInstalledIndex
            ? null
            : installedVoters;
      }
      for (ModelLeader leader : leaders) {
        if (leader.term == stored.getTerm()
            && leader.log.get((int) index).proto().hasConfigurationEntry()) {
          return leader.log.get((int) index).voters();
        }
      }
    }
    return null;
  }

  private long snapshotIndex() {
    SnapshotInfo snapshot = member.getStateMachine().getLatestSnapshot();
    return snapshot == null ? -1 : snapshot.getIndex();
  }

  /**
   * Replicates the newest leader's log without faults, until the follower has applied all of it.
   */
  private void catchUp() {
    moves.add("catch up");
    ModelLeader leader = newest();
    leader.write();
    commit(leader.log.size() - 1);
    long start = System.nanoTime();
    while (follower.state().revision() < leader.last().revision()) {
      require(!hasPassed(PATIENCE, start), follower + " does not catch up");
      int recorded = moves.size();
      long committed = member.getRaftLog().getLastCommittedIndex();
      send(leader, (int) committed + 1, leader.log.size()).await(PATIENCE);
      verify();
      moves.subList(recorded, moves.size()).clear();
      LockSupport.parkNanos(5_000_000);
    }
  }

  private void awaitClosings() {
    CompletableFuture.allOf(closings.toArray(CompletableFuture[]::new))
        .completeOnTimeout(null, PATIENCE.toSeconds(), TimeUnit.SECONDS)
        .join();
  }

  /** Starts the follower again. After a crash, its former run may still be closing elsewhere. */
  private void restart() throws IOException {
    follower.directoryReady.join();
    start(follower.directory());
  }

  private void start(Path folder) throws IOException {
    installedVoters = null;
    FaultyLinks links = new FaultyLinks(false);
    links.plug("a");
    follower =
        new CheckedManager(
            new RaftOptions(
                id,
                group,
                folder,
                List.of("a", "c", id),
                links.plug(id),
                NO_ELECTIONS,
                KeyVault.isIn(folder)
                    ? KeyVault.open(folder, null)
                    : KeyVault.create(folder, seal.ring()),
                this::keysOfLeader,
                id.hashCode() % 3 == 0 ? 2000 : 100_000,
                new RealTime()),
            history,
            links);
    closings.add(follower.closed);
    try {
      follower.keysAvailable = false; // A node can call the leader only after its log has opened.
      follower.log.open(follower);
      follower.keysAvailable = true;
    } catch (SwarmException failed) {
      throw new AssertionError("the follower does not start: " + failed.getMessage(), failed);
    }
    member = links.reach("a", id).getDivision(RaftGroupId.valueOf(group));
  }

  private ModelLeader newest() {
    return leaders.get(leaders.size() - 1);
  }

  private static int commonLength(List<Entry> one, List<Entry> other) {
    int length = 0;
    while (length < Math.min(one.size(), other.size())
        && one.get(length).at().equals(other.get(length).at())) {
      length++;
    }
    return length;
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static boolean hasPassed(Duration limit, long start) {
    return System.nanoTime() - start > limit.toNanos();
  }

  private static void require(boolean condition, String violation) {
    if (!condition) {
      throw new AssertionError(violation);
    }
  }
}
