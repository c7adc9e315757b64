package io.swarm4j.sim;

import io.swarm4j.testing.Repetitions;
import java.util.ArrayList;
import java.util.List;

/**
 * Computes the trace hashes for the first seeds of every scenario. This class can also run as a
 * program.
 */
final class TraceHashes {
  /** The prefix that distinguishes a hash from log output. */
  static final String MARK = "hash ";

  private static final int SEEDS = Repetitions.of(1, 3);

  private TraceHashes() {}

  static List<String> all() {
    List<String> hashes = new ArrayList<>();
    for (Scenario scenario : Scenarios.all()) {
      Simulation simulation = new Simulation(new ScenarioEngine(), scenario);
      for (long seed = 1; seed <= SEEDS; seed++) {
        hashes.add(MARK + scenario.name() + " " + seed + " " + simulation.run(seed).hash());
      }
    }
    return hashes;
  }

  /** Prints the hashes, one per line. */
  public static void main(String[] arguments) {
    all().forEach(System.out::println);
  }
}
