package io.swarm4j.examples.bench;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A program that a benchmark runs in a separate process, so that its CPU time can be measured
 * separately. {@link #close} terminates the process.
 */
final class ComparedProcess implements AutoCloseable {
  private static final double SECONDS_PER_TICK = 0.01;

  private final Process process;

  private ComparedProcess(Process process) {
    this.process = process;
  }

  static boolean isInstalled(String program) {
    return Files.isExecutable(Path.of(program));
  }

  /** Starts a program and discards its output. */
  static ComparedProcess start(String... command) {
    try {
      return new ComparedProcess(
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start " + command[0], e);
    }
  }

  /** Starts a main class in a new JVM, and waits for its first line of output. */
  static ComparedProcess java(Class<?> program, String... args) {
    List<String> command =
        new ArrayList<>(
            List.of(
                ProcessHandle.current().info().command().orElse("java"),
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                program.getName()));
    command.addAll(1, BenchProcess.chosenFlags());
    command.addAll(List.of(args));
    try {
      Process process =
          new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
      BufferedReader out =
          new BufferedReader(
              new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
      if (out.readLine() == null) {
        throw new IOException(program.getSimpleName() + " exited before it printed anything");
      }
      return new ComparedProcess(process);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start " + program, e);
    }
  }

  /** Runs a program to completion, and returns its standard output and error output combined. */
  static String run(String... command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      process.waitFor();
      return output;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot run " + command[0], e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "";
    }
  }

  /** Returns the user and system CPU time of the process and its running descendants so far. */
  double cpuSeconds() {
    return process
        .toHandle()
        .descendants()
        .mapToLong(ProcessHandle::pid)
        .mapToDouble(ComparedProcess::cpuSeconds)
        .reduce(cpuSeconds(process.pid()), Double::sum);
  }

  /** Returns the resident memory of the process in KiB, or 0 if it has exited. */
  long residentKib() {
    try {
      return Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
          .filter(line -> line.startsWith("VmRSS:"))
          .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
          .findFirst()
          .orElse(0);
    } catch (IOException gone) {
      return 0;
    }
  }

  private static double cpuSeconds(long pid) {
    try {
      String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
      return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) * SECONDS_PER_TICK;
    } catch (IOException gone) {
      return 0;
    }
  }

  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroy);
    process.destroy();
    try {
      process.waitFor();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
