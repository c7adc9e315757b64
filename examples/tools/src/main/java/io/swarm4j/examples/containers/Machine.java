package io.swarm4j.examples.containers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A Linux machine with a Docker Engine and a disk, which runs in private namespaces. The script
 * {@code examples/tools/machines/machine} describes its layout. The machine ends with this JVM.
 *
 * <p>Any thread may run commands, but only one thread may boot and stop the machine.
 */
final class Machine implements AutoCloseable {
  /** The path at which the machine sees its {@link #home}. */
  static final String HOST = "/run/host";

  static final String SCRIPT = "tools/machines/machine";

  private static final String PATH = "/run/bin:/run/engine:/run/clients:" + System.getenv("PATH");
  private static final int COMMAND_SECONDS = 120;

  private final Path script;
  private final Path home;
  private final Plug plug;
  private @Nullable Process power;
  private volatile long init;

  /** The exit code of a command, and its standard output and error. */
  record Result(int code, String output) {
    boolean succeeded() {
      return code == 0;
    }
  }

  /** Connects a machine to its network at each boot. */
  interface Plug {
    void connect(long init) throws IOException, InterruptedException;
  }

  /** Creates a machine that has only the loopback device. */
  Machine(Path examples, Path home) {
    this(examples, home, init -> {});
  }

  Machine(Path examples, Path home, Plug plug) {
    this.plug = plug;
    this.script = examples.resolve(SCRIPT);
    this.home = home;
  }

  Path home() {
    return home;
  }

  /** Boots the machine for the first time, and loads the images of a sample project. */
  void install(String sample) throws IOException, InterruptedException {
    Process images =
        new ProcessBuilder(script.toString(), "images", sample)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    Path archive = Path.of(required(finish(images), "the images could not be made"));
    Path copy = Files.copy(archive, home.resolve("images.tar"));
    boot();
    run("docker load -q -i " + HOST + "/images.tar && sync -f /srv");
    Files.delete(copy);
  }

  /** Starts the machine and its engine. */
  void boot() throws IOException, InterruptedException {
    Process booted =
        new ProcessBuilder(script.toString(), "boot", home.toString())
            .redirectError(ProcessBuilder.Redirect.appendTo(home.resolve("boot.log").toFile()))
            .start();
    power = booted;
    if (!"up".equals(booted.inputReader(UTF_8).readLine())) {
      throw new IOException(
          "the machine did not boot: " + Files.readString(home.resolve("boot.log")));
    }
    init = booted.children().flatMap(ProcessHandle::children).findFirst().orElseThrow().pid();
    plug.connect(init);
    startEngine();
  }

  void startEngine() throws IOException, InterruptedException {
    run("machine start-engine");
  }

  void stopEngine() throws IOException, InterruptedException {
    run("machine stop-engine");
  }

  /** Ends all processes at once, and loses the writes that were not synced. */
  void cutPower() throws IOException, InterruptedException {
    run("machine cut-disk");
    switchOff();
  }

  /** Ends all processes, and writes all data to the disk. */
  void switchOff() throws IOException {
    Process running = power;
    power = null;
    init = 0;
    if (running != null) {
      running.getOutputStream().close();
      running.onExit().join();
    }
  }

  /** Runs a line of the shell as root, and returns its output. The line must succeed. */
  String run(String line) throws IOException, InterruptedException {
    return required(attempt(line), line);
  }

  /** Runs a line of the shell as root, which fails if the machine is switched off. */
  Result attempt(String line) throws IOException, InterruptedException {
    List<String> command = List.of("timeout", "-s", "KILL", "" + COMMAND_SECONDS, "sh", "-c", line);
    Process process = enter(command).start();
    process.getOutputStream().close();
    return finish(process);
  }

  /**
   * Sends a GET request to the engine's API without starting a process.
   *
   * @return the response with its headers, or an empty string if the engine is away
   */
  String askEngine(String path) {
    var socket = UnixDomainSocketAddress.of("/proc/" + init + "/root/run/docker.sock");
    try (SocketChannel channel = SocketChannel.open(socket)) {
      channel.write(UTF_8.encode("GET " + path + " HTTP/1.0\r\n\r\n"));
      return new String(Channels.newInputStream(channel).readAllBytes(), UTF_8);
    } catch (IOException away) {
      return "";
    }
  }

  /**
   * Prepares a command that runs inside the machine. The command is the only child of the process
   * that the result starts.
   */
  ProcessBuilder enter(List<String> command) {
    List<String> words = new ArrayList<>(List.of("nsenter", "-t", "" + init));
    words.addAll(List.of("-n", "-m", "-u", "-i", "-p", "env", "-i", "--default-signal"));
    words.addAll(List.of("PATH=" + PATH, "LANG=C.UTF-8", "DOCKER_CONFIG=/run/cli"));
    words.addAll(command);
    return new ProcessBuilder(words).redirectErrorStream(true);
  }

  private static Result finish(Process process) throws IOException, InterruptedException {
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Result(process.waitFor(), output.strip());
  }

  private static String required(Result result, String subject) throws IOException {
    if (!result.succeeded()) {
      throw new IOException(subject + ": " + result.output());
    }
    return result.output();
  }

  @Override
  public void close() throws IOException {
    switchOff();
  }
}
