package io.swarm4j.examples.compare;

import io.swarm4j.examples.compare.Side.Answer;
import io.swarm4j.examples.compare.Snapshot.Field;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Runs command sequences against Docker's swarm mode and Swarm4J, and compares the output and the
 * state after each command.
 */
final class Comparison {
  private static final Duration POLL = Duration.ofMillis(50);

  /**
   * How long a difference between Docker's swarm and Swarm4J's swarm must persist before it is
   * reported. The time counts only while both swarms have settled and the difference stays the
   * same.
   */
  private static final Duration AT_REST = Duration.ofSeconds(6);

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Side docker;
  private final Side ours;
  private final Declared declared;

  Comparison(Side docker, Side ours, Declared declared) {
    this.docker = docker;
    this.ours = ours;
    this.declared = declared;
  }

  /**
   * The differences between Docker's swarm and Swarm4J's swarm after both have run the same
   * command.
   *
   * @param step the index of the command in its sequence
   */
  record Finding(int step, List<String> differences) {}

  private record States(Snapshot dockers, Snapshot own) {}

  /**
   * Empties the Docker swarm and the Swarm4J swarm, runs the steps on both, and returns the
   * differences. The run stops early once the states or exit codes differ. It also stops when a
   * roll-out has stalled, because the two systems are documented to react differently to further
   * commands.
   */
  List<Finding> run(List<Step> steps) throws IOException, InterruptedException {
    List<Finding> findings = new ArrayList<>();
    clear();
    States states = new States(new Snapshot(docker), new Snapshot(ours));
    for (int i = 0; i < steps.size(); i++) {
      Step step = steps.get(i);
      if (declared.undoesNothing(step, states.own())) {
        continue;
      }
      Process first = docker.begin(step);
      Process second = ours.begin(step);
      Answer theirs = docker.answer(first);
      Answer own = ours.answer(second);
      if (!step.onlyReads() && theirs.exit() == own.exit()) {
        states = settled();
      }
      List<String> found = new ArrayList<>();
      String expected = normal(theirs, states.dockers());
      String said = normal(own, states.own());
      if (!declared.agree(step, expected, said)) {
        found.add(difference("answer", expected, said));
      }
      found.addAll(differences(states));
      if (!found.isEmpty()) {
        findings.add(new Finding(i, found));
      }
      if (theirs.exit() != own.exit()
          || states.dockers().isStalled()
          || states.own().isStalled()
          || !differences(states).isEmpty()) {
        break;
      }
    }
    return findings;
  }

  void clear() throws InterruptedException {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    for (boolean theirs = false, own = false; ; Thread.sleep(POLL.toMillis())) {
      theirs = theirs || docker.clear();
      own = own || ours.clear();
      if (theirs && own) {
        return;
      }
      if (System.nanoTime() > end) {
        throw new IllegalStateException(
            (own ? "Docker" : "Swarm4J")
                + " did not remove all objects that the previous sequence created: "
                + (own ? docker : ours).leftovers());
      }
    }
  }

  /**
   * Polls both swarms until they have settled and agree, and returns their states. It gives up when
   * a difference persists between settled swarms, or after a timeout.
   */
  private States settled() throws InterruptedException {
    long begun = System.nanoTime();
    long changed = begun;
    List<String> before = List.of();
    for (Duration pause = POLL; ; pause = pause.plus(POLL.dividedBy(2))) {
      States states = new States(new Snapshot(docker), new Snapshot(ours));
      List<String> found = differences(states);
      long now = System.nanoTime();
      boolean rests = states.dockers().isSettled() && states.own().isSettled();
      changed = rests && found.equals(before) ? changed : now;
      if ((rests && found.isEmpty())
          || now - changed > AT_REST.toNanos()
          || now - begun > TIMEOUT.toNanos()) {
        return states;
      }
      before = found;
      Thread.sleep(pause.toMillis());
    }
  }

  private List<String> differences(States states) {
    Set<Field> all = new TreeSet<>(states.dockers().fields().keySet());
    all.addAll(states.own().fields().keySet());
    List<String> found = new ArrayList<>();
    if (!states.dockers().isSettled() || !states.own().isSettled()) {
      found.add(difference("activity", states.dockers().activity(), states.own().activity()));
    }
    for (Field field : all) {
      String theirs = states.dockers().fields().getOrDefault(field, "");
      String own = states.own().fields().getOrDefault(field, "");
      boolean noTasks =
          !states.own().fields().containsKey(new Field("tasks", field.object(), "Status"));
      if (!Objects.equals(theirs, own)
          && !(noTasks && declared.coversWithoutTasks(field, theirs, own))
          && !declared.covers(field, theirs, own)) {
        found.add(difference(field.toString(), theirs, own));
      }
    }
    return found;
  }

  private static String difference(String where, String theirs, String own) {
    Set<String> shared = new TreeSet<>(theirs.equals(own) ? List.of() : theirs.lines().toList());
    shared.retainAll(own.lines().toList());
    return where + "\n  Docker:  " + except(shared, theirs) + "\n  Swarm4J: " + except(shared, own);
  }

  private static String except(Set<String> shared, String text) {
    String rest =
        text.lines().filter(line -> !shared.contains(line)).collect(Collectors.joining(" | "));
    return rest.isEmpty() ? "(nothing)" : rest;
  }

  /**
   * Returns a command's output and exit code in a form that can be compared between swarms. Ids and
   * times become placeholders. Lines are sorted and whitespace is collapsed, because their order
   * and the column widths depend on ids.
   */
  private static String normal(Answer answer, Snapshot state) {
    return state
            .normal(answer.text())
            .replaceAll("(?m)^[0-9a-z]{12} ", "<id> ")
            .replaceAll("(?m)(Started|Completed):.* ago$", "$1: <time>")
            .lines()
            .map(line -> line.strip().replaceAll("\\s+", " "))
            .sorted()
            .collect(Collectors.joining("\n"))
        + "\nexit code "
        + answer.exit();
  }
}
