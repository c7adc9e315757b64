package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.swarm4j.Records;
import io.swarm4j.Swarm;
import io.swarm4j.Workers;
import io.swarm4j.os.internal.LocalFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.apache.ratis.thirdparty.io.grpc.internal.GrpcUtil;
import org.apache.ratis.thirdparty.io.grpc.internal.SharedResourceHolder;

/**
 * The program of {@link FailingThreadStartsTest}. It lists the places at which three members start
 * threads during an operation, and repeats the operation once for each start, which then fails. A
 * <em>place</em> is the name of the thread together with the method that starts it. The only remedy
 * that the program applies is another start of a member that asks for one or has refused to start.
 */
final class FailingThreadStarts {
  static final String PASSED = "every run has passed";

  /** A start that an operation repeats more often fails only this many times. */
  private static final int MAX_OCCURRENCES = Integer.getInteger("occurrences", 3);

  /** The classes that start threads on behalf of their callers. */
  private static final Pattern STARTERS =
      Pattern.compile(
          "(java|jdk|sun)\\..*|.*\\.(FailingThreadStarts|ThreadStarts|GrpcTaskQueue|SerializingExecutor)");

  private static final ThreadPoolExecutor GRPC_POOL =
      (ThreadPoolExecutor) SharedResourceHolder.get(GrpcUtil.SHARED_CHANNEL_EXECUTOR);

  enum Operation {
    FORMATION,
    ELECTION_AND_RESTART,
    RECEIVED_SNAPSHOT,
    CALLS
  }

  private final Operation operation;
  private final Path root;
  private final String place;
  private final int occurrence;
  private final List<String> places = new CopyOnWriteArrayList<>();
  private final AtomicInteger hits = new AtomicInteger();
  private final Set<Integer> holders = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean overlapped = new AtomicBoolean();
  private final List<String> failures = new ArrayList<>();

  private FailingThreadStarts(Path parent, Operation operation, String place, int occurrence)
      throws IOException {
    this.root = Files.createTempDirectory(parent, "run");
    this.operation = operation;
    this.place = place;
    this.occurrence = occurrence;
  }

  public static void main(String[] args) throws IOException {
    boolean passed =
        failInTurn(Path.of(args[0]), Operation.valueOf(System.getProperty("operation")));
    System.out.println(passed ? PASSED : "a run has failed, or no start has failed");
    Runtime.getRuntime().halt(0);
  }

  private static boolean failInTurn(Path parent, Operation operation) throws IOException {
    FailingThreadStarts recording = new FailingThreadStarts(parent, operation, "none", 1);
    recording.run();
    Map<String, Integer> counts = new TreeMap<>();
    recording.places.forEach(place -> counts.merge(place, 1, Integer::sum));
    counts.forEach((place, count) -> System.out.println("place " + place + ": " + count));
    boolean passed = true;
    boolean reached = false;
    for (String place : counts.keySet()) {
      for (int i = 1; i <= Math.min(counts.get(place), MAX_OCCURRENCES); i++) {
        if ((place + " " + i).matches(System.getProperty("starts"))) {
          FailingThreadStarts run = new FailingThreadStarts(parent, operation, place, i);
          passed &= run.runAndReport();
          reached |= run.wasReached();
        }
      }
    }
    return passed && reached;
  }

  private boolean wasReached() {
    return hits.get() >= occurrence;
  }

  private boolean runAndReport() throws IOException {
    Throwable failure = catchThrowable(this::run);
    String outcome =
        failure != null
            ? "WRONG " + failure.toString().replace('\n', ' ')
            : !wasReached()
                ? "the start was not repeated"
                : failures.isEmpty() ? "correct" : "correct after " + failures;
    System.out.println(
        "outcome of " + operation + ", " + place + ", " + occurrence + ": " + outcome);
    LocalFiles.deleteTree(root);
    return failure == null;
  }

  private void beforeStart(Thread thread) {
    // Ends the idle threads of gRPC's pool, so that gRPC must start a thread for most tasks. The
    // setting is applied repeatedly, because each start of a member resets it.
    if (place.equals("none") || place.startsWith("grpc-")) {
      GRPC_POOL.setKeepAliveTime(1, TimeUnit.NANOSECONDS);
    }
    String method =
        StackWalker.getInstance()
            .walk(frames ->
                frames
                    .filter(frame -> !STARTERS.matcher(frame.getClassName()).matches())
                    .map(frame -> frame.getClassName() + "." + frame.getMethodName())
                    .findFirst())
            .orElse("the JDK")
            .replaceAll("[a-z0-9.]*\\.(?=[A-Z])|\\$\\d+", "");
    // Ids, addresses and counters differ between runs.
    String name =
        thread.getName().replaceAll("[0-9a-z]{25}|[0-9A-F]{12}|\\d+", "#").replaceAll("#+", "#");
    String here = name + " in " + method;
    places.add(here);
    if (here.equals(place) && hits.incrementAndGet() == occurrence) {
      throw new OutOfMemoryError(
          "unable to create native thread: possibly out of memory or process/resource limits reached");
    }
  }

  private Workers workers(int member) {
    return Workers.builder()
        .singleton(
            "billing",
            lease -> {
              holders.add(member);
              overlapped.compareAndSet(false, holders.size() > 1);
              try {
                lease.awaitEnd();
              } finally {
                holders.remove(member);
              }
            })
        .build();
  }

  private void run() {
    try (ThreeMembers members = new ThreeMembers(root, this::workers)) {
      prepare(members);
      ThreadStartHook.set(this::beforeStart);
      try {
        operate(members);
      } finally {
        ThreadStartHook.set(thread -> {});
      }
      // A member may notice the missing thread only after some seconds.
      ThreeMembers.eventually(() -> assertAllWork(members));
      members.write();
      for (int member = 0; member < 3; member++) {
        members.assertLedgerOn(member);
      }
      assertThat(overlapped).as("two holders of the singleton").isFalse();
    }
  }

  private void prepare(ThreeMembers members) {
    if (operation != Operation.FORMATION) {
      members.heal();
      members.write();
    }
    if (operation == Operation.RECEIVED_SNAPSHOT) {
      members.stop(0);
      members.fillSegment();
      members.compact(members.leader());
    }
  }

  private void operate(ThreeMembers members) {
    switch (operation) {
      case FORMATION -> heal(members);
      case ELECTION_AND_RESTART -> {
        members.depose(members.leader());
        heal(members);
        ThreeMembers.eventually(() -> members.stop(members.leader()));
        heal(members);
      }
      case RECEIVED_SNAPSHOT -> {
        heal(members);
        members.snapshot();
      }
      case CALLS -> ThreeMembers.eventually(() -> assertAllWork(members));
    }
  }

  private void heal(ThreeMembers members) {
    members.heal(failures::add);
  }

  /** Checks calls, watches, timers and leases on each member. */
  private void assertAllWork(ThreeMembers members) {
    heal(members);
    Duration moment = Duration.ofMillis(20);
    for (SwarmNode node : members.nodes) {
      Swarm swarm = node.swarm();
      Records<String> probes = swarm.records("probe", Records.Codec.TEXT);
      String name = UUID.randomUUID().toString();
      Set<String> seen = ConcurrentHashMap.newKeySet();
      var _ = probes.watch((changed, value) -> seen.add(changed));
      probes.put(name, "written");
      TestCluster.await(() -> seen.contains(name) || node.failure().isPresent(), () -> "no event");
      assertThat(swarm.awaitAsync(view -> false, moment)).succeedsWithin(TestNodes.LIMIT);
    }
    assertThat(holders).as("the holders of the singleton").hasSize(1);
    for (int member = 0; member < 3; member++) {
      assertThat(members.nodes[member].failure()).isEmpty();
      if (member != members.leader()) {
        // Without this thread, a follower works until its leader fails.
        String id = members.nodes[member].id().toString();
        assertThat(Thread.getAllStackTraces().keySet().stream().map(Thread::getName))
            .withFailMessage("the election timer of m%d does not run", member)
            .anyMatch(thread -> thread.startsWith(id) && thread.contains("FollowerState"));
      }
    }
  }
}
