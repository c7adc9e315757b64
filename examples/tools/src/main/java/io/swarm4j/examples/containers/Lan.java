package io.swarm4j.examples.containers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * A switch in a private network namespace, which connects {@link Machine machines} to each other
 * and to one {@link MeshClient}. The switch ends with this JVM.
 */
final class Lan implements AutoCloseable {
  /**
   * One call of the client.
   *
   * @param begun the start time in milliseconds since the epoch
   */
  record Call(String address, long begun, String outcome) {
    boolean failed() {
      return !outcome.equals(MeshClient.ANSWERED);
    }
  }

  private final Path script;
  private final Process power;
  private final Queue<Call> calls = new ConcurrentLinkedQueue<>();
  private @Nullable Process client;

  Lan(Path examples) throws IOException {
    script = examples.resolve(Machine.SCRIPT);
    power =
        new ProcessBuilder(script.toString(), "switch")
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    if (!"up".equals(power.inputReader(UTF_8).readLine())) {
      throw new IOException("the switch did not start");
    }
  }

  static String address(int machine) {
    return "10.99.0." + machine;
  }

  /** Gives a machine that has just booted its address and its host name. */
  void connect(int machine, long init) throws IOException, InterruptedException {
    Process plug =
        new ProcessBuilder(script.toString(), "connect", "" + power.pid(), "" + init, "" + machine)
            .inheritIO()
            .start();
    if (plug.waitFor() != 0) {
      throw new IOException("machine " + machine + " could not be connected to the switch");
    }
  }

  /** Starts the client, which calls the given addresses until this object is closed. */
  void startClient(List<String> addresses) throws IOException {
    List<String> command = new ArrayList<>(List.of("nsenter", "-t", "" + power.pid(), "-n"));
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.add(MeshClient.class.getName());
    command.addAll(addresses);
    Process started =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    client = started;
    Thread reader =
        new Thread(
            () ->
                started
                    .inputReader(UTF_8)
                    .lines()
                    .map(line -> line.split(" ", 3))
                    .forEach(
                        words -> calls.add(new Call(words[0], Long.parseLong(words[1]), words[2]))),
            "client");
    reader.setDaemon(true);
    reader.start();
  }

  /** Returns the finished calls that have begun within a period. */
  List<Call> calls(long from, long to) {
    return calls.stream().filter(call -> call.begun() >= from && call.begun() < to).toList();
  }

  @Override
  public void close() throws IOException {
    if (client != null) {
      client.toHandle().destroy();
    }
    power.getOutputStream().close();
  }
}
