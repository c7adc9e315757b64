package io.swarm4j.junit;

import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.Stack;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.model.internal.Disclosure;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;

/**
 * The parsed compose file that a {@link SwarmTest} names.
 *
 * @param limit how long the services of the stack may take to converge
 */
record StackFile(Path file, ComposeOptions options, Stack stack, Duration limit) {

  /**
   * File names that do not identify a stack. The stack of such a file is named after the file's
   * directory, as in Docker Compose.
   */
  private static final Set<String> GENERIC = Set.of("compose", "docker-compose");

  /** Reads the compose file that a test names, or returns empty if the test names none. */
  static Optional<StackFile> of(SwarmTest test, Class<?> testClass) {
    if (test.stack().isEmpty()) {
      return Optional.empty();
    }
    if (test.awaitSeconds() < 1) {
      throw new ExtensionConfigurationException(
          "@SwarmTest(awaitSeconds = " + test.awaitSeconds() + "): at least 1 is needed");
    }
    Path file = find(test.stack(), testClass);
    Map<String, String> variables = new HashMap<>(System.getenv());
    System.getProperties()
        .stringPropertyNames()
        .forEach(name -> variables.put(name, System.getProperty(name, "")));
    ComposeOptions options =
        ComposeOptions.builder(name(file))
            .environment(variables)
            .meaning(ComposeOptions.Meaning.DETECTED)
            .profiles(List.of(test.profiles()))
            .build();
    Stack stack = forTest(ComposeFile.read(file, options), test.kind());
    return Optional.of(
        new StackFile(file, options, stack, Duration.ofSeconds(test.awaitSeconds())));
  }

  /**
   * Adapts a stack for use in a test. If the file specifies no restart policy, tasks that a fault
   * has killed are still replaced. In a real swarm, each service also gets the test label, so that
   * its error messages hide only secrets.
   */
  private static Stack forTest(Stack stack, SwarmTest.Kind kind) {
    List<ServiceSpec> services = new ArrayList<>(stack.services());
    services.replaceAll(
        service -> {
          if (!ComposeProject.RESTART_UNSET.equals(service.labels().get(ComposeProject.LABEL))) {
            return service;
          }
          TaskSpec task = service.task();
          Map<String, String> labels = new HashMap<>(service.labels());
          labels.put(ComposeProject.LABEL, ComposeProject.RESTART_KILLED);
          return kind == SwarmTest.Kind.IN_JVM
              ? service.withLabels(labels)
              : service.withTask(
                  task.withRestart(
                      task.effectiveRestart().withCondition(RestartCondition.ON_FAILURE)));
        });
    if (kind == SwarmTest.Kind.IN_JVM) {
      services.replaceAll(
          service -> {
            Map<String, String> labels = new HashMap<>(service.labels());
            labels.put(Disclosure.TEST_LABEL, "");
            return service.withLabels(labels);
          });
    }
    return new Stack(
        stack.name(),
        services,
        stack.networks(),
        stack.secrets(),
        stack.configs(),
        stack.externals(),
        stack.warnings());
  }

  /**
   * Checks whether the file was read with the semantics of {@code docker compose} rather than those
   * of {@code docker stack deploy}.
   */
  boolean isProject() {
    return stack.services().stream().anyMatch(ComposeProject::includes);
  }

  private static Path find(String name, Class<?> testClass) {
    Path file = Path.of(name).toAbsolutePath().normalize();
    if (Files.isRegularFile(file)) {
      return file;
    }
    URL resource = testClass.getResource(name);
    resource = resource != null ? resource : testClass.getResource("/" + name);
    String place = "@SwarmTest(stack = \"" + name + "\") of " + testClass.getSimpleName();
    if (resource == null || !resource.getProtocol().equals("file")) {
      throw new ExtensionConfigurationException(
          place
              + ": there is no file "
              + file
              + ", and no such resource outside of a jar; give a path from the working directory,"
              + " or put the file among the test's resources");
    }
    try {
      return Path.of(resource.toURI());
    } catch (URISyntaxException invalid) {
      throw new ExtensionConfigurationException(place + ": " + resource + " is no path", invalid);
    }
  }

  private static String name(Path file) {
    String stem = String.valueOf(file.getFileName()).replaceFirst("\\.ya?ml$", "");
    Path folder = file.getParent();
    String name =
        GENERIC.contains(stem) && folder != null ? String.valueOf(folder.getFileName()) : stem;
    String label = name.replaceAll("[^A-Za-z0-9_-]+", "-").replaceAll("^[-_]+|[-_]+$", "");
    return label.isEmpty() ? "stack" : label;
  }

  void deploy(Swarm swarm) {
    swarm.stacks().deploy(stack);
  }

  void await(Swarm swarm) {
    swarm.stacks().awaitConverged(options.stackName(), limit);
  }
}
