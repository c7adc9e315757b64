package io.swarm4j.examples;

import io.swarm4j.RuntimeFactory;
import io.swarm4j.docker.DockerRuntime;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.UnavailableException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A set of Docker hosts on this machine, created by the script {@code examples/testbed}. Closing
 * this object removes the hosts. If the process is killed, they are removed when the next test bed
 * is created.
 */
public final class TestBed implements AutoCloseable {
  private final String id;
  private final Subnet addresses;
  private final List<Host> hosts;
  private final Map<String, EngineAddress> engines = new ConcurrentHashMap<>();

  private record Host(String address, String engine, String namespace) {}

  private TestBed(String id, Subnet addresses, List<Host> hosts) {
    this.id = id;
    this.addresses = addresses;
    this.hosts = List.copyOf(hosts);
  }

  /**
   * Starts the given number of Docker hosts and loads the sample images into them.
   *
   * @throws UnavailableException if the script fails, in which case it has printed the reason
   */
  public static TestBed up(int hosts) {
    String owner = Long.toString(ProcessHandle.current().pid());
    String id = "";
    Subnet addresses = Subnet.parse("10.164.0.0/16");
    List<Host> made = new ArrayList<>();
    for (String line :
        run("up", "--routed", "--hosts", Integer.toString(hosts), "--owner", owner)) {
      String[] words = line.split("\t");
      if (words[0].equals("bed")) {
        id = words[1];
        addresses = Subnet.parse(words[2]);
      } else {
        made.add(new Host(words[2], "unix://" + words[3], words[4]));
      }
    }
    return new TestBed(id, addresses, made);
  }

  /**
   * Returns the subnet on whose addresses this process can listen and be reached by the containers.
   */
  public Subnet addresses() {
    return addresses;
  }

  /**
   * Returns the address of a host's Docker Engine, as a {@code unix://} URI. Hosts are numbered
   * from 0.
   */
  public String engine(int host) {
    return hosts.get(host).engine();
  }

  /** Returns the IP address at which the other hosts reach a host. Hosts are numbered from 0. */
  public String address(int host) {
    return hosts.get(host).address();
  }

  /** Returns the command that runs a program in the network namespace of a host. */
  public List<String> on(int host, String program) {
    return List.of("nsenter", "--net=" + hosts.get(host).namespace(), program);
  }

  /**
   * Runs the docker CLI against a host's engine, and returns its standard output without
   * surrounding whitespace.
   */
  public String docker(int host, String... words) {
    List<String> command = new ArrayList<>(List.of("docker", "-H", engine(host)));
    command.addAll(List.of(words));
    return execute(command).strip();
  }

  /**
   * Returns a runtime factory that assigns each new node to the next Docker host in turn.
   *
   * @param swarm the name of the swarm
   */
  public RuntimeFactory runtimes(String swarm) {
    AtomicInteger next = new AtomicInteger();
    return (node, time, loop) ->
        DockerRuntime.builder(time, swarm + "/" + node.name())
            .engine(
                engines.computeIfAbsent(
                    node.name(),
                    name -> EngineAddress.of(engine(next.getAndIncrement() % hosts.size()))))
            .build();
  }

  /** Returns the address of the Docker Engine that runs a node's tasks. */
  EngineAddress engine(String node) {
    return Objects.requireNonNull(engines.get(node), node);
  }

  private static List<String> run(String... words) {
    List<String> command = new ArrayList<>(List.of(ExamplesHome.file("testbed").toString()));
    command.addAll(List.of(words));
    return execute(command).lines().toList();
  }

  /**
   * Runs a command on this machine and returns its standard output. Its error output is passed
   * through.
   *
   * @throws UnavailableException if the command exits with a code other than 0
   */
  public static String execute(List<String> command) {
    try {
      Process process =
          new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
      process.getOutputStream().close();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0) {
        throw new UnavailableException(
            String.join(" ", command) + " failed; see its error output above");
      }
      return output;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new UnavailableException(
          "interrupted while running " + String.join(" ", command), stop);
    }
  }

  @Override
  public void close() {
    run("down", id);
  }
}
