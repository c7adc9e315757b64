package io.swarm4j.network.internal.lb.measure;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts the child processes of a measurement, and stops them when it is closed. */
final class Children implements AutoCloseable {
  private static final int MICROS_PER_TICK = 10_000;
  private final List<Process> processes = new ArrayList<>();

  /** A child process and the port on which it listens. */
  record Child(int port, long pid) {}

  Child java(Class<?> program, String... args) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                ProcessHandle.current().info().command().orElseThrow(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                program.getName()));
    command.addAll(List.of(args));
    Process process = start(command);
    BufferedReader out = process.inputReader();
    return new Child(Integer.parseInt(out.readLine()), process.pid());
  }

  Process start(List<String> command) throws IOException {
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    processes.add(process);
    return process;
  }

  /** Returns the user and system CPU time that a process has used, in microseconds. */
  static long cpuMicros(long pid) throws IOException {
    String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
    return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) * MICROS_PER_TICK;
  }

  /** Makes this process exit when its parent closes the standard input or dies. */
  static void endWithStandardInput() {
    Thread watcher =
        new Thread(() -> {
          try {
            while (System.in.read() >= 0) {
              // The parent never sends any data.
            }
          } catch (IOException e) {
            // The parent has died.
          }
          Runtime.getRuntime().halt(0);
        });
    watcher.setDaemon(true);
    watcher.start();
  }

  @Override
  public void close() {
    processes.forEach(Process::destroy);
  }
}
