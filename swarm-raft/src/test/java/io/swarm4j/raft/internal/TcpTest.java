package io.swarm4j.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.raft.internal.ratis.Appenders;
import io.swarm4j.testing.LiveFolder;
import io.swarm4j.testing.PortRange;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests managers that communicate over gRPC. */
@Timeout(180)
@Tag("slow")
class TcpTest {
  @TempDir private Path directory;
  private final Map<String, AddressBook> books = new HashMap<>();
  private TestGroup group;

  @BeforeEach
  void makeGroup() {
    group = new TestGroup(directory).timing(RaftTiming.LAN);
  }

  @AfterEach
  void closeGroup() {
    group.close();
  }

  private static InetSocketAddress freeAddress() {
    return new InetSocketAddress("127.0.0.1", PortRange.freePort());
  }

  /**
   * Returns the options of a manager at the given address, and adds that address to all address
   * books.
   */
  private RaftOptions at(InetSocketAddress address, String id, String... founders) {
    AddressBook book = books.computeIfAbsent(id, first -> new AddressBook());
    books.values().forEach(each -> each.put(id, address));
    books.values().forEach(each -> each.all().forEach(book::put));
    return group.options(id, founders).withTransport(new RaftTransport.Tcp(address, book, null));
  }

  private void found(String... ids) throws IOException {
    for (String id : ids) {
      at(freeAddress(), id, ids);
    }
    for (String id : ids) {
      group.start(at(books.get(id).find(id).orElseThrow(), id, ids));
    }
  }

  /** Adds a member, and retries because the leader can change on a slow machine. */
  private void add(String id) throws Exception {
    for (boolean added = false; !added; ) {
      added =
          group
              .awaitLeader()
              .log
              .add(id)
              .handle((done, refused) -> refused == null)
              .toCompletableFuture()
              .get(60, TimeUnit.SECONDS);
    }
  }

  @Test
  void managersAgreeOverTcp() throws Exception {
    found("a", "b", "c");
    group.awaitLeader().writeAndAwait("web");
    group.awaitOnAll("web");
  }

  @Test
  void heartbeatsAreSentOnlyToAnnounceACommitOrToConfirmAReadOfTheLeader() throws Exception {
    Duration regular = Duration.ofSeconds(5);
    group.timing(new RaftTiming(regular.multipliedBy(2), Duration.ofMillis(50)));
    found("a");
    group.timing(new RaftTiming(Duration.ofHours(1), Duration.ofHours(1)));
    for (String id : List.of("b", "c")) {
      group.start(at(freeAddress(), id));
      add(id);
    }
    TestRaftMember leader = group.get("a");
    leader.writeAndAwait("first");
    group.awaitOnAll("first");
    int count = 100;

    HeartbeatCount ofSingleWrites = new HeartbeatCount(leader.log, regular);
    for (int i = 0; i < count; i++) {
      leader.writeAndAwait("single" + i);
      group.awaitOnAll("single" + i);
    }
    assertThat(ofSingleWrites.early()).isBetween(1L, 2L * count);

    HeartbeatCount ofBurst = new HeartbeatCount(leader.log, regular);
    for (int i = 0; i < count; i++) {
      leader.writeAndAwait("burst" + i); // The slower follower falls behind.
    }
    group.awaitOnAll("burst" + (count - 1));
    assertThat(ofBurst.early()).isLessThanOrEqualTo(2L * count);

    HeartbeatCount ofFollowerReads = new HeartbeatCount(leader.log, regular);
    for (int i = 0; i < count; i++) {
      group.get("b").log.barrier().toCompletableFuture().join();
    }
    assertThat(ofFollowerReads.early()).isZero();

    HeartbeatCount ofLeaderReads = new HeartbeatCount(leader.log, regular);
    for (int i = 0; i < count; i++) {
      leader.log.barrier().toCompletableFuture().join();
    }
    assertThat(ofLeaderReads.early()).isBetween(1L, 2L * count);

    group.stop("b");
    assertThat(leader.log.barrier()).succeedsWithin(Duration.ofSeconds(60));
    group.stop("c");
    assertThatThrownBy(() -> leader.log.barrier().toCompletableFuture().join())
        .hasCauseInstanceOf(UnavailableException.class);
  }

  @Test
  @SuppressWarnings("ThreadPriorityCheck") // The loop waits for another thread.
  void aLeaderWaitsBetweenItsHeartbeatsToADeadFollower() throws Exception {
    group.timing(new RaftTiming(Duration.ofSeconds(4), Duration.ofMillis(50)));
    found("a");
    group.timing(new RaftTiming(Duration.ofHours(1), Duration.ofHours(1)));
    for (String id : List.of("b", "c")) {
      group.start(at(freeAddress(), id));
      add(id);
    }
    Appenders appenders = group.get("a").log.appenders().orElseThrow();

    group.stop("c");
    long turnsBefore = appenders.turns();
    long heartbeatsBefore = appenders.heartbeats();
    while (appenders.heartbeats() < heartbeatsBefore + 6) {
      Thread.yield();
    }

    long turns = appenders.turns() - turnsBefore;
    assertThat(turns).isLessThan(20 * (appenders.heartbeats() - heartbeatsBefore));
  }

  @Test
  @SuppressWarnings("try") // The listener of file operations only has to be registered.
  void followerThatEndedDuringALargeSnapshotCatchesUp() throws Exception {
    group.snapshotAfter(1 << 20);
    group.timing(new RaftTiming(Duration.ofSeconds(4), Duration.ofMillis(50)));
    found("a");
    group.timing(new RaftTiming(Duration.ofHours(1), Duration.ofHours(1)));
    for (String id : List.of("b", "c")) {
      group.start(at(freeAddress(), id));
      add(id);
    }
    group.stop("c");
    TestRaftMember leader = group.get("a");
    // Ratis sends eight parts of 1 MiB before it waits for the first reply.
    Random random = new Random(1);
    for (int i = 0; i < 40; i++) {
      byte[] noise = new byte[300_000];
      random.nextBytes(noise);
      leader.writeAndAwait(
          ServiceSpec.of("large" + i, "image")
              .withEnv("NOISE", Base64.getEncoder().encodeToString(noise)));
    }
    leader.log.rotateKeys().toCompletableFuture().join(); // This requests a snapshot.
    while (group.hasEntriesOfTheBeginning("a") || group.snapshotBytes("a") < 12_000_000) {
      leader.writeAndAwait(1);
    }

    CompletableFuture<Void> receiving = new CompletableFuture<>();
    try (FileSteps _ =
        new FileSteps(step -> {
          if (step.startsWith("Installing snapshot") && receiving.complete(null)) {
            throw new AssertionError("an error ends the call, so the transfer cannot complete");
          }
        })) {
      group.start(at(freeAddress(), "c"));
      receiving.join();
      group.stop("c");
    }

    group.start(at(freeAddress(), "c")).await("the snapshot", copy -> copy.has("large39"));
  }

  /** Counts a leader's heartbeats to two followers, without those that may be regular ones. */
  private static final class HeartbeatCount {
    private final long began = System.nanoTime();
    private final Appenders appenders;
    private final Duration regular;
    private final long before;

    HeartbeatCount(RaftLog leader, Duration regular) {
      this.appenders = leader.appenders().orElseThrow();
      this.regular = regular;
      this.before = appenders.heartbeats();
    }

    long early() {
      long sent = appenders.heartbeats() - before;
      // Ratis repeats an unanswered heartbeat after half of the regular interval.
      long intervals = 1 + 2 * (System.nanoTime() - began) / regular.toNanos();
      return Math.max(0, sent - 2 * intervals);
    }
  }

  @Test
  void managersThatShareAJvmEachCallByTheirOwnBook() throws Exception {
    RaftOptions first = at(freeAddress(), "a", "a", "b");
    RaftOptions second = at(freeAddress(), "b", "a", "b");
    books.get("a").put("a", freeAddress());
    books.get("b").put("b", freeAddress());
    group.start(first);
    group.start(second);

    group.awaitLeader().writeAndAwait("web");

    for (TestRaftMember manager : group.all()) {
      assertThat(manager.log.barrier()).succeedsWithin(Duration.ofSeconds(60));
    }
  }

  @Test
  @SuppressWarnings("ThreadPriorityCheck") // The loop waits for another thread.
  void onlyALeaderIsConfirmedAndOnlyByTheAnswersOfAMajority() throws Exception {
    group.timing(new RaftTiming(Duration.ofSeconds(10), Duration.ofMillis(50)));
    found("a");
    group.timing(new RaftTiming(Duration.ofHours(1), Duration.ofHours(1)));
    group.start(at(freeAddress(), "b"));
    add("b");
    RaftLog leader = group.get("a").log;

    long beforeWrite = System.nanoTime();
    group.get("a").writeAndAwait("web");
    while (leader.unconfirmedFor().toNanos() > System.nanoTime() - beforeWrite) {
      Thread.yield(); // The commit can complete before the follower's response is recorded.
    }
    assertThat(group.get("b").log.unconfirmedFor()).isGreaterThan(Duration.ofHours(1));

    group.stop("b");
    long afterStop = System.nanoTime();
    // This only lets some time pass. The new manager has no vote.
    group.start(at(freeAddress(), "c"));
    long alone = Duration.ofNanos(System.nanoTime() - afterStop).toMillis();
    assertThat(leader.unconfirmedFor().toMillis()).isGreaterThanOrEqualTo(alone);
  }

  @Test
  void anElectionBeginsWithoutATimeoutWhenTheLeaderEnds() throws Exception {
    group.timing(new RaftTiming(Duration.ofSeconds(10), Duration.ofMillis(50)));
    found("a");
    group.timing(new RaftTiming(Duration.ofHours(1), Duration.ofHours(1)));
    for (String id : List.of("b", "c")) {
      group.start(at(freeAddress(), id));
      add(id);
    }
    group.get("a").writeAndAwait("before");
    group.awaitOnAll("before");
    for (TestRaftMember manager : group.all()) {
      manager.log.barrier().toCompletableFuture().get();
    }

    group.stop("a");

    // On a busy machine both followers can become candidates at once, and only a timeout would
    // break the tie.
    TestRaftMember follower = group.get("b");
    follower.await("an election", copy -> !copy.log.leader().orElse("").equals("a"));
    assertThat(follower.log.leader().orElse("")).isIn("b", "c", "");
  }

  @Test
  void managerThatMissedTheGrowthElectsOneOfTheNewManagers() throws Exception {
    found("a", "b", "c");
    group.awaitLeader().writeAndAwait("before");
    group.awaitOnAll("before");
    group.stop("c");
    for (String id : List.of("d", "e")) {
      group.start(at(freeAddress(), id));
      add(id);
    }
    group.awaitLeader().writeAndAwait("meanwhile");
    group.awaitOnAll("meanwhile");
    group.stopAll();

    for (String id : List.of("c", "d", "e")) {
      group.start(at(freeAddress(), id));
    }

    group.awaitLeader().writeAndAwait("after");
    group.awaitOnAll("after");
    assertThat(group.get("c").has("meanwhile")).isTrue();
  }

  @Test
  void deadNewcomerDoesNotBlockLaterChangesWhileClientsWrite() throws Exception {
    found("a");
    TestRaftMember leader = group.awaitLeader();
    at(freeAddress(), "ghost");

    assertThatThrownBy(() -> leader.writeUntil(leader.log.add("ghost")))
        .cause()
        .isInstanceOf(UnavailableException.class);

    group.start(at(freeAddress(), "b"));
    add("b");
    assertThat(leader.log.members()).extracting(RaftMember::id).containsExactly("a", "b");
  }

  @Test
  void managerRejoinsAtAnotherAddress() throws Exception {
    found("a", "b", "c");
    group.awaitLeader().writeAndAwait("before");
    group.awaitOnAll("before");
    String moved = group.follower().id();
    group.stop(moved);
    group.awaitLeader().writeAndAwait("meanwhile");

    TestRaftMember back = group.start(at(freeAddress(), moved));

    back.await("what it missed", copy -> copy.has("meanwhile"));
    group.awaitLeader().writeAndAwait("after");
    group.awaitOnAll("after");
  }

  @Test
  void aNewManagerGetsASnapshotThatIsLongerThanAnyMessage() throws Exception {
    group.snapshotAfter(8 << 20);
    found("a");
    TestRaftMember founder = group.awaitLeader();
    for (int i = 1; i <= 3; i++) {
      String notes = "n".repeat(5 << 20);
      founder.writeAndAwait(ServiceSpec.of("s" + i, "image").withLabels(Map.of("notes", notes)));
    }
    founder.await("a snapshot in place of the log's begin", copy -> !group.hasFirstEntry("a"));

    TestRaftMember joining = group.start(at(freeAddress(), "b"));
    add("b");

    joining.await("the state", copy -> copy.state().services().size() == 3);
    assertThat(joining.restored()).isPositive();
  }

  @Test
  void cleanlyStoppedManagerStartsFromASnapshotAndCatchesUp() throws Exception {
    found("a", "b", "c");
    for (int i = 1; i <= 100; i++) {
      group.awaitLeader().writeAndAwait("s" + i);
    }
    group.awaitOnAll("s100");
    String stopped = group.awaitLeader().id();
    group.stop(stopped);
    group.awaitLeader().writeAndAwait("meanwhile");

    TestRaftMember back = group.start(at(freeAddress(), stopped));

    assertThat(back.restored()).isEqualTo(1);
    assertThat(back.has("s100")).isTrue();
    back.await("what it missed", copy -> copy.has("meanwhile"));
  }

  @Test
  void aManagerThatMissedAnElectionTakesASnapshotOfSeveralPiecesAtTheFirstTry() throws Exception {
    group.snapshotAfter(2 << 20);
    found("a", "b", "c");
    group.awaitLeader().writeAndAwait("before");
    group.awaitOnAll("before");
    String away = group.awaitLeader().id();
    group.stop(away);
    for (int i = 1; i <= 8; i++) {
      Map<String, String> labels = Map.of("notes", "n".repeat(1 << 20));
      group.awaitLeader().writeAndAwait(ServiceSpec.of("s" + i, "image").withLabels(labels));
    }
    TestRaftMember leader = group.awaitLeader();
    for (int i = 1; group.hasEntriesOfTheBeginning(leader.id()); i++) {
      group.awaitLeader().writeAndAwait("more" + i);
    }

    TestRaftMember back = group.start(at(freeAddress(), away));

    back.await("the state", copy -> copy.has("s8"));
    assertThat(back.restored()).isPositive();
    assertThat(halfReceived(away)).isEmpty();
  }

  @Test
  void aSnapshotThatWasHalfReceivedIsDeletedAtTheNextStart() throws Exception {
    found("a");
    Path folder = directory.resolve("a/" + group.awaitLeader().log.group() + "/tmp/snapshot-1");
    group.stop("a");
    Files.writeString(Files.createDirectories(folder).resolve("snapshot.1_9"), "a piece");

    group.start(at(freeAddress(), "a"));

    assertThat(halfReceived("a")).isEmpty();
  }

  private List<Path> halfReceived(String id) {
    return LiveFolder.files(directory.resolve(id)).stream()
        .filter(file -> file.getParent().toString().contains("snapshot-"))
        .toList();
  }

  @Test
  void aTakenPortIsReportedAndTheJvmLives() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      InetSocketAddress address = new InetSocketAddress("127.0.0.1", taken.getLocalPort());
      assertThatThrownBy(() -> group.start(at(address, "a", "a")))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining(String.valueOf(taken.getLocalPort()))
          .hasMessageContaining("another one");
    }
    assertThat(List.of(Thread.currentThread().isAlive())).containsExactly(true);
  }
}
