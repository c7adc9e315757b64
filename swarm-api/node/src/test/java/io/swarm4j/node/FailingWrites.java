package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.swarm4j.Swarm;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.os.internal.LocalFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * The program of {@link FailingWritesTest}. It records the writes, syncs and renames of an
 * operation, and then repeats the operation once for each of those calls, which then fails. The
 * only remedy that it applies is another start of a manager that asks for one.
 */
final class FailingWrites {
  static final String PASSED = "every run has passed";

  /** A call that an operation repeats more often, such as an append, fails only this many times. */
  private static final int MAX_OCCURRENCES = Integer.getInteger("occurrences", 12);

  enum Operation {
    FOUNDING,
    JOINING,
    ELECTION_AND_RESTART,
    SNAPSHOT,
    RECEIVED_SNAPSHOT,
    CHANGE_OF_VOTERS,
    ROTATION_OF_ROOT,
    SINGLE_MANAGER
  }

  private final Operation operation;
  private final Path root;
  private final String call;
  private final int occurrence;
  private final int victim;

  private FailingWrites(Path parent, Operation operation, String call, int occurrence)
      throws IOException {
    this.root = Files.createTempDirectory(parent, "run");
    this.operation = operation;
    this.call = call;
    this.occurrence = occurrence;
    this.victim = operation == Operation.JOINING ? 1 : 0;
  }

  public static void main(String[] args) throws Exception {
    Path parent = Path.of(args[0]);
    Operation operation = Operation.valueOf(System.getProperty("operation"));
    FailingWrites recording = new FailingWrites(parent, operation, "none", 1);
    recording.run();
    Map<String, Integer> counts = new HashMap<>();
    List<Callable<Boolean>> runs = new ArrayList<>();
    for (String call : Files.readAllLines(recording.root.resolve("calls"))) {
      int occurrence = counts.merge(call, 1, Integer::sum);
      if (call.contains(" m" + recording.victim)
          && (call + " " + occurrence).matches(System.getProperty("calls"))
          && occurrence <= MAX_OCCURRENCES) {
        runs.add(new FailingWrites(parent, operation, call, occurrence)::runAndReport);
      }
    }
    boolean passed = !runs.isEmpty();
    for (Future<Boolean> run : Executors.newFixedThreadPool(2).invokeAll(runs)) {
      passed &= run.get();
    }
    System.out.println(passed ? PASSED : "a run has failed, or no call was recorded");
    Runtime.getRuntime().halt(0);
  }

  private boolean runAndReport() throws IOException {
    Throwable failure = catchThrowable(this::run);
    boolean reached = root.resolve("hits").toFile().length() >= occurrence;
    System.out.println(
        "outcome of "
            + operation
            + ", "
            + call
            + ", "
            + occurrence
            + ": "
            + (failure != null
                ? failure.toString().replace('\n', ' ')
                : reached ? "correct" : "the call was not repeated"));
    LocalFiles.deleteTree(root);
    return failure == null;
  }

  private void withFault(Runnable steps) throws IOException {
    Files.writeString(root.resolve("fault"), call + "\n" + occurrence);
    steps.run();
    Files.delete(root.resolve("fault"));
  }

  private void run() throws IOException {
    if (operation == Operation.SINGLE_MANAGER) {
      runSingleManager();
      return;
    }
    try (ThreeMembers members = new ThreeMembers(root.resolve("disk"))) {
      prepare(members);
      withFault(() -> {
        operate(members);
        // The failing call may come only after the victim has become ready.
        ThreeMembers.eventually(() -> {
          members.heal();
          members.assertLedgerNowOn(victim);
        });
      });
      members.heal();
      members.write();
      if (operation == Operation.CHANGE_OF_VOTERS) {
        members.fillSegment();
        members.compact(victim);
      }
      List<String> voters = members.voters(2);
      members.stop(victim);
      assertThat(members.cluster.builder(victim).planRecovery().givenUp())
          .as("the other voters on disk")
          .hasSize(2)
          .isSubsetOf(voters);
      members.start(victim);
      members.assertLedgerOn(victim);
      assertThat(members.voters(victim)).isEqualTo(voters);
    }
  }

  private void prepare(ThreeMembers members) {
    if (operation == Operation.FOUNDING || operation == Operation.JOINING) {
      return;
    }
    members.heal();
    members.write();
    if (operation == Operation.CHANGE_OF_VOTERS) {
      members.depose(victim); // The election after a leader's stop would store the voters again.
      members.write();
      members.assertLedgerOn(victim);
    } else if (operation == Operation.RECEIVED_SNAPSHOT) {
      members.stop(victim);
      members.fillSegment();
      members.compact(members.leader());
    }
  }

  private void operate(ThreeMembers members) {
    switch (operation) {
      case ELECTION_AND_RESTART -> {
        members.depose(victim);
        members.write();
        members.stop(victim);
      }

      case SNAPSHOT -> {
        members.fillSegment();
        members.heal();
        members.snapshot();
      }
      case CHANGE_OF_VOTERS -> {
        int replaced = 3 - members.leader();
        members.stop(replaced);
        members.cluster.loseDisk(replaced);
      }
      case ROTATION_OF_ROOT -> {
        String former = members.nodes[2].rootCertificate();
        ThreeMembers.eventually(members.nodes[2]::rotateRoot);
        ThreeMembers.eventually(() -> {
          members.heal();
          assertThat(members.nodes[2].rootCertificate()).isNotEqualTo(former);
        });
      }
      default -> {} // The start of the stopped members is the operation.
    }
  }

  /** Writes enough for a snapshot, and starts the manager again after each refusal. */
  private void runSingleManager() throws IOException {
    Swarm.Builder builder = Swarm.builder().network(false).dataDirectory(root.resolve("disk/m0"));
    List<String> confirmed = new ArrayList<>();
    withFault(() ->
        ThreeMembers.eventually(() -> {
          try (Swarm swarm = builder.start()) {
            while (confirmed.size() < 80) {
              String name = UUID.randomUUID().toString();
              swarm.configs().create(ConfigSpec.of(name, "x".repeat(480_000)));
              confirmed.add(name);
            }
          }
        }));
    try (Swarm swarm = builder.start()) {
      assertThat(swarm.configs().list())
          .extracting(config -> config.spec().name())
          .containsAll(confirmed);
    }
  }
}
