package io.swarm4j.examples;

import io.swarm4j.Swarm;
import io.swarm4j.compose.Stack;
import io.swarm4j.examples.check.CompanyCheck;
import io.swarm4j.server.internal.StackFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The {@code quickstart} command. It runs a two-tier sample application on a swarm in this JVM, by
 * default with three nodes.
 */
@Command(
    name = "quickstart",
    description = "Runs a sample application on a swarm in this JVM until you press Ctrl-C.")
final class Quickstart implements Callable<Integer> {

  private static final List<String> PAGES = List.of("/balance/1", "/inspect");

  @Option(
      names = "--check",
      description =
          "Tests traffic, scaling, task failures, a drain, an update and the loss of a node, and"
              + " then exits. Prints one line for each check. The exit code is 0 if all checks"
              + " pass, and 1 otherwise.")
  private boolean check;

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description = "Compose file to deploy (default: the included company.yml).")
  private @Nullable Path file;

  @Option(
      names = "--stack",
      paramLabel = "NAME",
      defaultValue = "company",
      description = "Name of the stack (default: ${DEFAULT-VALUE}).")
  private String stack = "";

  @Mixin private final SwarmOptions options = new SwarmOptions();

  @Spec private @Nullable CommandSpec spec;

  @Override
  public Integer call() throws Exception {
    Stack read =
        StackFiles.read(List.of(file != null ? file : ExamplesHome.stack("company.yml")), stack);
    if (check && options.workers() < 2) {
      throw new ParameterException(
          java.util.Objects.requireNonNull(spec).commandLine(),
          "--check drains one worker and halts another, so it needs at least two; use --workers 2"
              + " or more");
    }
    TestBed bed = options.bed();
    try (DataFolder folder = DataFolder.of(options)) {
      Swarm.Builder swarm = folder.applyTo(options.builder("quickstart", bed));
      if (!check) {
        return new Showcase(System.out, options.apis(), bed).run(swarm, read, PAGES);
      }
      return CompanyCheck.run(swarm, options.heartbeat(), read, System.out) ? 0 : 1;
    } finally {
      if (check && bed != null) {
        bed.close();
      }
    }
  }
}
