package io.swarm4j.examples;

import io.swarm4j.compose.Stack;
import io.swarm4j.server.internal.StackFiles;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The {@code up} command. It deploys compose files on a swarm in this JVM. The services can use the
 * sample images or, with Docker, any container image.
 */
@Command(
    name = "up",
    description =
        "Starts a swarm in this JVM, deploys compose files as one stack, and shows its state until"
            + " you press Ctrl-C. By default, services can use only the images of the sample"
            + " applications; with --runtime docker they can use any container image.")
final class Up implements Callable<Integer> {

  @Mixin private final StackFiles files = new StackFiles();

  @Mixin private final SwarmOptions options = new SwarmOptions();

  @Override
  public Integer call() throws Exception {
    Stack read = files.read();
    TestBed bed = options.bed();
    return new Showcase(System.out, options.apis(), bed)
        .run(options.builder(files.name(), bed), read, List.of("/"));
  }
}
