package io.swarm4j.examples.containers;

import static io.swarm4j.examples.containers.DatabaseNode.SOCKET;
import static io.swarm4j.examples.containers.DatabaseNode.VOLUME;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Moves PostgreSQL between three machines while a {@link Witness} writes, and restores it from a
 * backup. After each event, the database must have one server with all confirmed rows, on the only
 * copy that the swarm calls current. No helper and no unlisted volume may remain.
 */
final class MoveSequence {
  private static final long STEP_POLL_MILLIS = 15;
  private static final int ATTEMPTS = 3;
  private static final String HELPERS =
      "/containers/json?all=1&filters=%7B%22label%22:[%22io.swarm4j.files%22]%7D";
  private static final String CREATED =
      "/containers/json?filters=%7B%22label%22:[%22io.swarm4j.task%22],%22status%22:[%22created%22,%22running%22]%7D";
  private static final String CURL =
      "curl -sS --unix-socket " + SOCKET + " -XPOST http://node/swarm4j/volumes/" + VOLUME;

  private final List<FleetMember> members;
  private final Witness witness;
  private final Random random = new Random(0);
  private final Consumer<String> report;

  MoveSequence(List<FleetMember> members, Witness witness, Consumer<String> report) {
    this.members = members;
    this.witness = witness;
    this.report = report;
  }

  /** Starts the nodes and the database. */
  void begin() throws IOException, InterruptedException {
    for (FleetMember member : members) {
      member.start();
    }
    awaitIdle();
    scale(1);
    report.accept("the database runs on " + settle());
  }

  /** Plays a move with a fault and one without. Every fourth seed adds a backup and a restore. */
  void play(long seed) throws IOException, InterruptedException {
    random.setSeed(new SplittableRandom(seed).nextLong());
    move(MoveFault.numbered(seed));
    if (seed % 4 == 0) {
      backUpAndRestore(seed % 20 == 0 ? null : MoveFault.pick(MoveFault.Kind.values(), seed / 4));
    }
    move(null);
  }

  /**
   * Moves the database to another machine.
   *
   * @param fault the fault, or null for a move that must succeed
   */
  void move(@Nullable MoveFault fault) throws IOException, InterruptedException {
    // A busy machine can lose its leader by itself, which rightly undoes a move.
    for (int attempt = 1; !tryToMove(fault); attempt++) {
      if (attempt == ATTEMPTS) {
        throw new Violation(ATTEMPTS + " moves in a row have failed without a fault");
      }
    }
  }

  /** Makes and checks one move, and returns false if the move has failed before its fault. */
  private boolean tryToMove(@Nullable MoveFault fault) throws IOException, InterruptedException {
    FleetMember source = member("current");
    FleetMember target = members.get((source.number + random.nextInt(2)) % members.size());
    FleetSequence.await(
        "the swarm has no leader", () -> members.getFirst().ask("leader").matches("h[0-9]"));
    FleetMember leader = member("leader");
    FleetMember caller = anyMember();
    long begun = System.nanoTime();
    Future<String> call = inBackground(caller, CURL + "/move?node=" + target);
    String event = "move from " + source + " to " + target;
    boolean hit = fault != null && awaitStep(call, fault.step(), source, target);
    if (fault != null && hit) {
      FleetMember victim =
          switch (fault.victim()) {
            case SOURCE -> source;
            case TARGET -> target;
            case LEADER -> leader;
            case CALLER -> caller;
          };
      event += " with " + fault + " (" + victim + ")";
      cause(fault.kind(), victim);
    } else {
      event +=
          fault == null
              ? " without a fault"
              : " without a fault, because " + fault.step() + " was not seen";
    }
    String answer = result(call);
    FleetMember home = settle();
    report.accept(
        event
            + ": on "
            + home
            + " after "
            + Duration.ofNanos(System.nanoTime() - begun).toSeconds()
            + " s; "
            + answer);
    if (answer.contains(" is on node ")
        ? !home.equals(target)
        : answer.contains(" was not moved") && !home.equals(source)) {
      throw new Violation("the database is on " + home + ", but the caller was told: " + answer);
    }
    return hit || answer.contains(" is on node ");
  }

  /** Waits until a move reaches a step, and returns false if the engines have not shown that. */
  private boolean awaitStep(
      Future<?> call, MoveFault.Step step, FleetMember source, FleetMember target)
      throws InterruptedException {
    if (step == MoveFault.Step.CHECK) {
      Thread.sleep(50 + random.nextInt(150));
      return true;
    } else if (step == MoveFault.Step.START) {
      // The call returns at about the same time.
      for (int i = 0;
          i < 500 && !target.machine.askEngine(CREATED).contains(VOLUME);
          i += call.isDone() ? 1 : 0) {
        Thread.sleep(STEP_POLL_MILLIS);
      }
      return target.machine.askEngine(CREATED).contains(VOLUME);
    }
    return await(call, () -> !source.machine.askEngine(CREATED).contains("\"running\""))
        && (step == MoveFault.Step.STOP || await(call, () -> hasHelper(target, true)))
        && (step != MoveFault.Step.VERIFY || await(call, () -> hasHelper(target, false)));
  }

  private static boolean await(Future<?> call, BooleanSupplier step) throws InterruptedException {
    while (!step.getAsBoolean()) {
      if (call.isDone()) {
        return false;
      }
      Thread.sleep(STEP_POLL_MILLIS);
    }
    return true;
  }

  private static boolean hasHelper(FleetMember member, boolean writes) {
    return Pattern.compile("\"Name\":\"" + VOLUME + "\"[^}]*\"RW\":" + writes)
        .matcher(member.machine.askEngine(HELPERS))
        .find();
  }

  /** Causes a fault and its repair. One in four faults outlasts the failover time. */
  private void cause(MoveFault.Kind kind, FleetMember victim)
      throws IOException, InterruptedException {
    long absence =
        random.nextInt(4) == 0
            ? DatabaseNode.FAILOVER.toMillis() + 3000
            : 500 + random.nextInt(3000);
    Machine machine = victim.machine;
    switch (kind) {
      case KILL -> {
        victim.end("KILL");
        Thread.sleep(absence);
        victim.start();
      }
      case CUT_OFF -> {
        machine.run(
            "nft 'add table ip cut; add chain ip cut in { type filter hook input priority -10; };"
                + " add chain ip cut out { type filter hook output priority -10; };"
                + " add rule ip cut in iifname eth0 drop; add rule ip cut out oifname eth0 drop'");
        Thread.sleep(absence);
        machine.run("nft delete table ip cut");
      }
      case POWER_CUT -> {
        machine.cutPower();
        Thread.sleep(absence);
        machine.boot();
        victim.start();
      }
      case ENGINE_KILL -> {
        machine.run("kill -9 $(cat /run/docker.pid)");
        Thread.sleep(absence);
        machine.startEngine();
      }
    }
  }

  /**
   * Archives the running database, and restores that archive once later rows have been confirmed.
   *
   * @param fault what hits the database's machine while it installs the files, or null
   */
  void backUpAndRestore(MoveFault.@Nullable Kind fault) throws IOException, InterruptedException {
    FleetMember home = member("current");
    FleetMember caller = anyMember();
    String options = " " + VOLUME + " /tmp/backup.tar --engine " + SOCKET;
    List<String> servers = witness.servers();
    int archived = witness.lastRow();
    requireSuccess(
        inBackground(caller, caller.swarm4j("volume archive --pause" + options)), " archived");
    witness.awaitRow();
    witness.awaitRow();
    int later = witness.lastRow();
    if (!witness.servers().equals(servers)) {
      throw new Violation("the backup has replaced the server " + servers);
    }
    scale(0);
    FleetSequence.await(
        "the database does not stop",
        () -> witness.servers().isEmpty() && members.getFirst().ask("stopped").equals("true"));
    Future<String> call = inBackground(caller, caller.swarm4j("volume restore" + options));
    boolean hit = fault != null && await(call, () -> hasHelper(home, true));
    if (fault != null && hit) {
      cause(fault, home);
    } else {
      requireSuccess(call, " is restored");
    }
    String answer = result(call).lines().reduce("", (_, last) -> last);
    witness.forgetRowsAfter(archived);
    awaitIdle();
    scale(1);
    settle();
    if (witness.storedRows().contains(later)) {
      throw new Violation(
          "the restored database has the row " + later + ", which is younger than its backup");
    }
    report.accept(
        "backup and restore on "
            + home
            + (hit ? " with " + fault + " at INSTALL" : "")
            + ": "
            + answer);
  }

  private void scale(int replicas) throws IOException, InterruptedException {
    FleetSequence.await(
        "the service cannot be changed",
        () -> members.getFirst().ask("replicas?" + replicas).equals("true"));
  }

  private void awaitIdle() throws IOException, InterruptedException {
    for (FleetMember member : members) {
      FleetSequence.await(member + " is not ready", member::isReady);
    }
    FleetSequence.await(
        "a node stays down, or a transfer does not end",
        () -> members.getFirst().ask("idle").equals("true"));
  }

  /** Waits until the database confirms rows again, checks it, and returns its machine. */
  private FleetMember settle() throws IOException, InterruptedException {
    awaitIdle();
    // A node that was down may still have to replace the server that has confirmed the row.
    FleetSequence.await(
        "the database does not converge", () -> members.getFirst().ask("converged").equals("true"));
    witness.awaitRow();
    witness.checkDatabase();
    FleetMember home = member("current");
    if (!witness.hasServerOn(home.machine)) {
      throw new Violation("the current copy is on " + home + ", but the server is not");
    }
    String listed = members.getFirst().ask("listed");
    for (FleetMember member : members) {
      FleetSequence.await(
          "a helper remains on " + member,
          () -> !member.machine.askEngine(HELPERS).contains("swarm4j-files-"));
      String volumes = member.machine.askEngine("/volumes");
      if (volumes.contains(".staged-")
          || (volumes.contains(VOLUME) && !listed.contains(member.toString()))) {
        throw new Violation("an unlisted volume remains on " + member + ": " + volumes);
      }
    }
    return home;
  }

  /** Returns the one member that the swarm names in its answer to a question. */
  private FleetMember member(String question) throws IOException, InterruptedException {
    String answer = members.getFirst().ask(question);
    return members.stream()
        .filter(each -> each.toString().equals(answer))
        .findFirst()
        .orElseThrow(() ->
            new Violation(
                "exactly one machine must be " + question + ", but the swarm says: " + answer));
  }

  private FleetMember anyMember() {
    return members.get(random.nextInt(members.size()));
  }

  private static Future<String> inBackground(FleetMember member, String line) {
    FutureTask<String> call = new FutureTask<>(() -> member.machine.attempt(line).output());
    Thread.ofPlatform().daemon().start(call);
    return call;
  }

  private static String result(Future<String> call) throws IOException, InterruptedException {
    try {
      return call.get();
    } catch (ExecutionException failed) {
      throw new IOException("the call could not be made", failed);
    }
  }

  private static void requireSuccess(Future<String> call, String confirmation)
      throws IOException, InterruptedException {
    if (!result(call).contains(confirmation)) {
      throw new Violation("a call has failed without a fault: " + result(call));
    }
  }
}
