package io.swarm4j.examples.faults;

import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The option {@code --members}, which both fault commands have. */
final class ClusterSizes {
  private static final List<Integer> SUPPORTED = List.of(3, 5);

  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init") // Picocli sets the field.
  private CommandSpec command;

  @Option(
      names = "--members",
      split = ",",
      paramLabel = "COUNT",
      description =
          "Sizes of the clusters to test, each for an equal part of the run (default: 3,5).")
  private List<Integer> sizes = SUPPORTED;

  List<Integer> get() {
    if (!SUPPORTED.containsAll(sizes)) {
      throw new ParameterException(
          command.commandLine(), "--members must be 3, 5 or both, but it is " + sizes);
    }
    return sizes;
  }
}
