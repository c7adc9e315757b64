package io.swarm4j.examples.faults;

import io.swarm4j.sim.registers.Operation.Status;
import io.swarm4j.sim.registers.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * Records the writes that managers have confirmed and the consistency violations found so far. This
 * class is thread-safe.
 */
final class ConfirmedWrites {
  private final List<String> confirmed = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();
  private final Set<String> stale = new TreeSet<>();
  private int unknown;
  private int reads;
  private String overwrites = "";

  synchronized void confirm(String write) {
    confirmed.add(write);
  }

  /** Counts a failed write, which may or may not have been committed. */
  synchronized void countUnknown() {
    unknown++;
  }

  synchronized void violation(String what) {
    violations.add(what);
  }

  synchronized String newest() {
    return confirmed.get(confirmed.size() - 1);
  }

  synchronized int count() {
    return confirmed.size();
  }

  /**
   * Performs one read and checks it for linearizability. The read must see the newest write that
   * was confirmed before it began. A failed read is not a violation.
   *
   * @param has asks the manager whether it has the named write, and returns its answer
   */
  void read(String manager, UnaryOperator<String> has) {
    String write = newest();
    answered(manager, write, has.apply(write));
  }

  private synchronized void answered(String manager, String write, String answer) {
    if (answer.startsWith("OK")) {
      reads++;
    }
    if (answer.equals("OK false") && stale.add(manager)) {
      violations.add(
          "stale read: " + manager + " did not show " + write + " once it was confirmed");
    }
  }

  /** Records a violation if a manager's final state lacks any confirmed write. */
  synchronized void check(String manager, Set<String> present) {
    Set<String> lost = new TreeSet<>(confirmed);
    lost.removeAll(present);
    if (!lost.isEmpty()) {
      violations.add(manager + " has lost " + lost.size() + " confirmed writes: " + lost);
    }
  }

  /**
   * Checks that the workload's reads and writes of each test object were linearizable, and records
   * a violation for each object where they were not. Also records a violation if no call was
   * answered, because nothing could then be checked.
   */
  synchronized void check(Workload workload) {
    violations.addAll(workload.violations());
    long answered =
        workload.count(Status.VALUE) + workload.count(Status.DONE) + workload.count(Status.REFUSED);
    if (answered == 0) {
      violations.add("no call on a register was answered, so linearizability could not be checked");
    }
    overwrites =
        answered
            + " calls on registers answered, "
            + workload.count(Status.UNKNOWN)
            + " with an unknown outcome: ";
  }

  synchronized boolean isSound() {
    return violations.isEmpty();
  }

  synchronized String report() {
    return confirmed.size()
        + " writes confirmed, "
        + unknown
        + " with an unknown outcome, "
        + reads
        + " reads answered; "
        + overwrites
        + (violations.isEmpty()
            ? "none lost, no stale read, linearizable"
            : String.join("\n", violations));
  }
}
