package io.swarm4j.examples;

import io.swarm4j.Swarm;
import io.swarm4j.examples.apps.SampleImages;
import io.swarm4j.model.Check;
import io.swarm4j.server.internal.RuntimeKind;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The command-line options shared by the examples that start a swarm, such as its size, runtime and
 * data folder.
 */
final class SwarmOptions {

  @Option(
      names = "--managers",
      paramLabel = "N",
      defaultValue = "1",
      description = "Number of managers. Managers also run tasks (default: ${DEFAULT-VALUE}).")
  private int managers;

  @Option(
      names = "--workers",
      paramLabel = "N",
      defaultValue = "2",
      description = "Number of workers (default: ${DEFAULT-VALUE}).")
  private int workers;

  @Option(
      names = "--api",
      paramLabel = "FOLDER",
      description = "Serves the Docker Engine API of each node on a unix socket in this folder.")
  private @Nullable Path api;

  @Option(
      names = "--page",
      paramLabel = "PORT",
      description =
          "Serves a read-only live page of the swarm on this port of 127.0.0.1, and prints its address.")
  private @Nullable Integer page;

  @Option(
      names = "--data",
      paramLabel = "FOLDER",
      description =
          "Stores the swarm's state in this folder, so that it survives a restart. With several"
              + " managers, each stores its own replica there.")
  private @Nullable Path data;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Shows this help.")
  @SuppressWarnings("unused") // picocli reads it
  private boolean help;

  @Option(
      names = "--runtime",
      paramLabel = "KIND",
      defaultValue = "jvm",
      description =
          "How tasks run: in-jvm (the default) or docker. With in-jvm, tasks are the sample"
              + " applications, which run as Java code in this JVM. With docker, tasks are"
              + " containers, and examples/testbed starts a Docker host for each node, which needs"
              + " Linux and root.",
      converter = RuntimeKind.Reader.class)
  private RuntimeKind runtime = RuntimeKind.IN_JVM;

  /**
   * Starts one Docker host for each node if {@code --runtime docker} was given. Returns null if
   * tasks run in this JVM.
   */
  @Nullable TestBed bed() {
    Check.of("options")
        .that(runtime != RuntimeKind.PROCESS, "--runtime", runtime, "in-jvm or docker")
        .orThrow();
    return runtime == RuntimeKind.DOCKER ? TestBed.up(managers + workers) : null;
  }

  /**
   * Returns a heartbeat period that is short enough for a lost node to be noticed quickly. The
   * period is longer with Docker, because the engines compete for this machine's CPU.
   */
  Duration heartbeat() {
    return runtime == RuntimeKind.DOCKER ? Duration.ofSeconds(1) : Duration.ofMillis(200);
  }

  Apis.Endpoints apis() {
    return new Apis.Endpoints(api, page);
  }

  int managers() {
    return managers;
  }

  @Nullable Path data() {
    return data;
  }

  int workers() {
    return workers;
  }

  /**
   * Returns a builder for a swarm with these options and the sample images.
   *
   * @param bed the Docker hosts that run the tasks, or null to run them in this JVM
   */
  Swarm.Builder builder(String name, @Nullable TestBed bed) {
    Swarm.Builder builder =
        Swarm.builder()
            .name(name)
            .managers(managers)
            .workers(workers)
            .images(SampleImages.all())
            .publishOnLocalhost(true);
    if (data != null) {
      builder.dataDirectory(data);
    }
    return bed == null ? builder : builder.addresses(bed.addresses()).runtime(bed.runtimes(name));
  }
}
