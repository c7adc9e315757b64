package io.swarm4j.examples.containers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the checker, from which each seed yields one sequence on a new machine.
 *
 * @param events the events, each of which happens once in an order that the seed chooses
 * @param release the release of Swarm4J to check, or null for this checkout
 */
record ContainerRun(Path examples, List<Event> events, @Nullable String release) {
  /** The release with which the sequences of odd seeds begin, so that they include an upgrade. */
  private static final String FORMER_RELEASE = "0.12.0";

  private static final List<String> RESTARTS = List.of("no", "unless-stopped", "on-failure");

  /**
   * Runs the sequence of a seed with the tutorial's program.
   *
   * @param home an empty folder, which receives the machine's disk and the logs
   * @throws Violation at the first broken promise
   */
  void check(long seed, Path home, Consumer<String> report)
      throws IOException, InterruptedException {
    try (Machine machine = install(home)) {
      play(seed, machine, new Tutorial(new Programs(examples, machine), machine), report);
    }
  }

  /**
   * Runs the sequence of a seed with a compose file, first under Docker Compose and then under
   * Swarm4J, and compares what they have kept.
   *
   * @throws Violation at the first broken promise of Swarm4J
   */
  void checkBesideCompose(long seed, Path home, Consumer<String> report)
      throws IOException, InterruptedException {
    String restart = RESTARTS.get(Math.floorMod(seed, RESTARTS.size()));
    List<ComposeShop.Start> oracle;
    try (Machine machine = install(Files.createDirectory(home.resolve("compose")))) {
      ComposeShop shop = new ComposeShop(machine, null, restart);
      oracle = shop.starts();
      try {
        play(seed, machine, shop, line -> report.accept("Compose: " + line));
      } catch (Violation givenUp) {
        report.accept("Compose has given up, because " + givenUp.getMessage());
      }
    }
    if (oracle.isEmpty()) {
      throw new IOException("Docker Compose cannot run the file; see the logs in " + home);
    }
    try (Machine machine = install(home)) {
      ComposeShop shop = new ComposeShop(machine, new Programs(examples, machine), restart);
      play(seed, machine, shop, report);
      ComposeShop.compare(shop.starts(), oracle);
    }
  }

  /**
   * Runs the sequence of a seed with the program of the tutorial on several machines.
   *
   * @throws Violation at the first broken promise
   */
  void checkThreeMachines(long seed, Path home, Consumer<String> report)
      throws IOException, InterruptedException {
    Random random = new Random(new SplittableRandom(seed).nextLong());
    List<FleetEvent> order = new ArrayList<>(List.of(FleetEvent.values()));
    Collections.shuffle(order, random);
    try (Lan lan = new Lan(examples);
        FleetMember first = new FleetMember(examples, home, lan, 1);
        FleetMember second = new FleetMember(examples, home, lan, 2);
        FleetMember third = new FleetMember(examples, home, lan, 3)) {
      List<FleetMember> members = List.of(first, second, third);
      for (FleetMember member : members) {
        member.install();
      }
      new FleetSequence(members, lan, random).run(order, report);
    }
  }

  /** The events on one set of machines. */
  interface Moves {
    void play(MoveSequence sequence) throws IOException, InterruptedException;
  }

  /**
   * Runs events on a database that can move between three machines.
   *
   * @throws Violation at the first broken promise
   */
  void checkMoves(Path home, Consumer<String> report, Moves moves)
      throws IOException, InterruptedException {
    try (Lan lan = new Lan(examples);
        FleetMember first = new FleetMember(examples, home, lan, 1);
        FleetMember second = new FleetMember(examples, home, lan, 2);
        FleetMember third = new FleetMember(examples, home, lan, 3)) {
      List<FleetMember> members = List.of(first, second, third);
      for (FleetMember member : members) {
        member.installDatabaseNode();
      }
      try (Witness witness =
          new Witness(
              members.stream().map(each -> each.machine).toList(),
              "volume=" + DatabaseNode.VOLUME)) {
        MoveSequence sequence = new MoveSequence(members, witness, report);
        sequence.begin();
        moves.play(sequence);
        report.accept(witness.summary());
      }
    }
  }

  private Machine install(Path home) throws IOException, InterruptedException {
    Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwxr-xr-x"));
    Machine machine = new Machine(examples, home);
    machine.install("containers");
    return machine;
  }

  private void play(long seed, Machine machine, Application application, Consumer<String> report)
      throws IOException, InterruptedException {
    Random random = new Random(new SplittableRandom(seed).nextLong());
    List<Event> order = new ArrayList<>(events);
    Collections.shuffle(order, random);
    try (Witness witness = new Witness(machine, application.databaseFilter())) {
      String first = release == null && seed % 2 == 1 ? FORMER_RELEASE : release;
      new Sequence(machine, application, witness, random).run(order, first, release, report);
      report.accept(witness.summary());
    }
  }
}
