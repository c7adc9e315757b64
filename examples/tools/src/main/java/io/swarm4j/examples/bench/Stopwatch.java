package io.swarm4j.examples.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/** Times the repeated steps of one side of a comparison. It needs Linux. */
final class Stopwatch {
  private static final double MILLIS_PER_TICK = 10;

  private final String side;
  private final Map<String, List<Sample>> samples = new LinkedHashMap<>();

  /** The CPU time is that of the whole machine, because an engine works in many processes. */
  private record Sample(double millis, double cpuMillis) {}

  Stopwatch(String side) {
    this.side = side;
  }

  /** Runs a step, and records and prints its time. */
  void time(String step, Runnable work) {
    double machine = machineCpuMillis();
    long own = ownCpuMillis();
    long begun = System.nanoTime();
    work.run();
    Sample sample = new Sample((System.nanoTime() - begun) / 1e6, machineCpuMillis() - machine);
    samples.computeIfAbsent(step, any -> new ArrayList<>()).add(sample);
    System.err.printf(
        Locale.ROOT,
        "%s, %s: %.0f ms, %.0f CPU ms, of which %d in this JVM%n",
        step,
        side,
        sample.millis,
        sample.cpuMillis,
        ownCpuMillis() - own);
  }

  /**
   * Returns the ratios of this side's times to the peer's, for each step that the peer has taken.
   */
  List<Measurement> comparedWith(Stopwatch peer, double target) {
    List<Measurement> all = new ArrayList<>();
    peer.samples.forEach((step, theirs) -> {
      List<Sample> ours = Objects.requireNonNull(samples.get(step), step);
      double[] ratios =
          IntStream.range(0, ours.size())
              .mapToDouble(i -> ours.get(i).millis / theirs.get(i).millis)
              .toArray();
      all.add(
          new Measurement(
              step,
              "of " + peer.side + "'s",
              ratios,
              false,
              target,
              peer.medians(theirs) + ", " + medians(ours)));
    });
    return all;
  }

  private String medians(List<Sample> all) {
    return String.format(
        Locale.ROOT,
        "%s %s s (%s CPU s)",
        side,
        Measurement.rounded(Median.of(all.stream().mapToDouble(Sample::millis)) / 1e3),
        Measurement.rounded(Median.of(all.stream().mapToDouble(Sample::cpuMillis)) / 1e3));
  }

  private static long ownCpuMillis() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis();
  }

  private static double machineCpuMillis() {
    try {
      String[] ticks = Files.readAllLines(Path.of("/proc/stat")).get(0).split(" +", -1);
      // These columns are user, nice, system, irq and softirq.
      return MILLIS_PER_TICK
          * IntStream.of(1, 2, 3, 6, 7).mapToLong(i -> Long.parseLong(ticks[i])).sum();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
