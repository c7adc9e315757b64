package io.swarm4j.examples.containers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One run of a program on a machine. Its output is kept in a file. */
final class Launch {
  private static final Duration END_LIMIT = Duration.ofSeconds(90);

  private final Process process;
  private final Path log;

  /** Starts a program as root. */
  Launch(Machine machine, List<String> command, Path log) throws IOException {
    this.log = log;
    this.process = machine.enter(command).redirectOutput(log.toFile()).start();
  }

  /** Starts a program as the user nobody. */
  Launch(Machine machine, Setup setup, List<String> command, Path log)
      throws IOException, InterruptedException {
    this(machine, asNobody(machine, setup, command), log);
  }

  private static List<String> asNobody(Machine machine, Setup setup, List<String> command)
      throws IOException, InterruptedException {
    machine.run("install -d -o nobody /srv/user " + setup.directory());
    List<String> words = new ArrayList<>();
    if (setup.privateTmp) {
      words.addAll(
          List.of(
              "unshare", "--mount", "sh", "-c", "mount -t tmpfs tmpfs /tmp && exec \"$@\"", "-"));
    }
    words.addAll(List.of("setpriv", "--reuid", "nobody", "--regid", "nogroup", "--clear-groups"));
    words.addAll(List.of("env", "--chdir", setup.directory(), "HOME=/srv/user"));
    words.addAll(command);
    return words;
  }

  boolean runs() {
    return process.isAlive();
  }

  String output() throws IOException {
    return new String(Files.readAllBytes(log), UTF_8);
  }

  /** Returns the last lines of the output without stack traces, for a message. */
  String lastWords() throws IOException {
    List<String> lines = output().lines().filter(line -> !line.startsWith("\t")).toList();
    return String.join("\n", lines.subList(Math.max(0, lines.size() - 8), lines.size()));
  }

  /** Sends a signal such as {@code INT} to the program, unless the program has ended. */
  void signal(String name) throws IOException, InterruptedException {
    for (ProcessHandle program : process.children().toList()) {
      new ProcessBuilder("sh", "-c", "kill -" + name + " " + program.pid()).start().waitFor();
    }
  }

  void pressEnter() throws IOException {
    process.getOutputStream().write('\n');
    process.getOutputStream().flush();
  }

  void awaitEnd() throws IOException, InterruptedException {
    if (!process.waitFor(END_LIMIT.toSeconds(), TimeUnit.SECONDS)) {
      throw new Violation("the program does not end:\n" + lastWords());
    }
  }
}
