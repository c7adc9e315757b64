package io.swarm4j.sim;

import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Creates random faults for simulated swarms. */
final class RandomFaults {
  private RandomFaults() {}

  /**
   * Returns a random fault of a machine, the network, a disk, a clock or a runtime.
   *
   * @param chance the source of randomness
   * @param machines the names of the machines to choose from, which must not be empty
   * @since 0.2.0
   */
  public static InjectedFault draw(Chance chance, List<String> machines) {
    String machine = machines.get(chance.nextInt(machines.size()));
    return switch (chance.nextInt(16)) {
      case 0 -> InjectedFault.powerOff(machine);
      case 1 -> InjectedFault.shutdown(machine);
      case 2 -> InjectedFault.kill(machine);
      case 3 -> InjectedFault.leaderLoss();
      case 4 -> InjectedFault.leadershipLoss();
      case 5 -> InjectedFault.isolation(machine);
      case 6 -> InjectedFault.muteness(machine);
      case 7 -> InjectedFault.deafness(machine);
      case 8 -> partition(chance, machines);
      case 9, 10 -> InjectedFault.network(conditions(chance));
      case 11 -> sluggishDisk(machine, Duration.ofMillis(chance.nextInt(6_000)));
      case 12 -> InjectedFault.fullDisk(machine);
      case 13 -> InjectedFault.clockSkew(machine, clockStep(chance.nextInt(20) - 10L));
      case 14 -> InjectedFault.slowRuntime(machine, Duration.ofSeconds(chance.nextInt(90)));
      default -> InjectedFault.failingRuntime(machine, 0.5);
    };
  }

  /**
   * Converts a number from -10 to 9 into a clock skew of up to about an hour in either direction.
   * The skew grows with the cube of the number.
   */
  private static Duration clockStep(long size) {
    return Duration.ofSeconds(4 * size * size * size);
  }

  /**
   * Returns a fault that delays each disk write by {@code perWrite}. If the delay is four seconds
   * or more, returns a fault that makes the disk hang instead. A leader could not keep its
   * leadership with such a slow disk.
   */
  private static InjectedFault sluggishDisk(String machine, Duration perWrite) {
    return perWrite.toSeconds() < 4
        ? InjectedFault.slowDisk(machine, perWrite)
        : InjectedFault.hangingDisk(machine);
  }

  private static InjectedFault partition(Chance chance, List<String> machines) {
    List<String> some = new ArrayList<>();
    List<String> others = new ArrayList<>();
    machines.forEach(machine -> (chance.withProbability(0.4) ? some : others).add(machine));
    return InjectedFault.partition(some, others);
  }

  private static NetworkConditions conditions(Chance chance) {
    Duration most = Duration.ofMillis(1 + chance.nextInt(500));
    return new NetworkConditions(
        Duration.ofNanos(200_000),
        most,
        chance.nextInt(4) * 0.05,
        chance.nextInt(4) * 0.05,
        chance.nextInt(4) * 0.05);
  }
}
