package io.swarm4j.junit;

import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeException;
import io.swarm4j.compose.ComposeFault;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.Stack;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.model.internal.Disclosure;
import io.swarm4j.model.internal.Printable;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;

/**
 * The parsed compose file that a {@link SwarmTest} names.
 *
 * @param limit how long the services of the stack may take to converge
 * @param toComplete the full names of the services that must have exited before a test begins
 */
record StackFile(
    List<Path> files,
    ComposeOptions options,
    Stack stack,
    Duration limit,
    List<String> toComplete) {

  /**
   * File names that do not identify a stack. The stack of such a file is named after the file's
   * directory, as in Docker Compose.
   */
  private static final Set<String> GENERIC = Set.of("compose", "docker-compose");

  private static final int MAX_NAME = 63;

  /**
   * Reads the compose file that a test names, or returns empty if the test names none.
   *
   * @param containers whether the services will run as containers
   */
  static Optional<StackFile> of(
      SwarmTest test, Class<?> testClass, boolean real, boolean containers) {
    if (test.stack().isEmpty()) {
      if (test.freePorts()
          || Stream.of(
                  test.overrides(),
                  test.services(),
                  test.excludedServices(),
                  test.variables(),
                  test.awaitCompleted())
              .anyMatch(values -> values.length > 0)) {
        throw new ExtensionConfigurationException(
            "@SwarmTest of "
                + testClass.getSimpleName()
                + " has settings for a compose file, but no file; name it with stack");
      }
      return Optional.empty();
    }
    if (test.awaitSeconds() < 1) {
      throw new ExtensionConfigurationException(
          "@SwarmTest(awaitSeconds = "
              + test.awaitSeconds()
              + ") is invalid; set awaitSeconds to 1 or more");
    }
    List<Path> files = files(test, testClass);
    Map<String, String> variables = new HashMap<>(System.getenv());
    System.getProperties()
        .stringPropertyNames()
        .forEach(name -> variables.put(name, System.getProperty(name, "")));
    variables.putAll(pairs("variables", test.variables()));
    // Marks the file as that of a test. The file cannot refer to a name with dots.
    variables.put(Disclosure.TEST_LABEL, "");
    String name = name(files.getFirst());
    try {
      return Optional.of(read(test, files, name, variables, real, containers));
    } catch (ComposeException refused) {
      // A build server chooses the name of the folder, so that name gives way to the file's names.
      int excess =
          refused.composeFaults().stream()
              .map(ComposeFault::value)
              .filter(value -> value.startsWith(name + "_"))
              .mapToInt(value -> value.length() - MAX_NAME)
              .max()
              .orElse(0);
      if (excess <= 0 || excess >= name.length()) {
        throw refused;
      }
      String shorter = cut(name, name.length() - excess);
      return Optional.of(read(test, files, shorter, variables, real, containers));
    }
  }

  private static String cut(String name, int length) {
    return name.substring(0, Math.min(name.length(), length)).replaceFirst("[-_]+$", "");
  }

  private static StackFile read(
      SwarmTest test,
      List<Path> files,
      String name,
      Map<String, String> variables,
      boolean real,
      boolean containers) {
    ComposeOptions.Builder builder =
        ComposeOptions.builder(name)
            .environment(variables)
            .meaning(
                test.containers() == SwarmTest.Containers.NEVER
                    ? ComposeOptions.Meaning.DETECTED
                    : ComposeOptions.Meaning.COMPOSE)
            .containers(containers)
            .profiles(List.of(test.profiles()))
            .services(List.of(test.services()))
            .excludedServices(List.of(test.excludedServices()));
    ComposeOptions options = (test.strict() ? builder.strict(true) : builder).build();
    Stack stack = forTest(ComposeFile.read(files, options), real);
    return new StackFile(
        files, options, stack, Duration.ofSeconds(test.awaitSeconds()), toComplete(test, stack));
  }

  private static List<String> toComplete(SwarmTest test, Stack stack) {
    String prefix = stack.name() + "_";
    List<String> known =
        stack.services().stream().map(each -> each.name().substring(prefix.length())).toList();
    List<String> names = new ArrayList<>();
    for (String name : test.awaitCompleted()) {
      if (!known.contains(ComposeProject.serviceName(name))) {
        throw new ExtensionConfigurationException(
            "@SwarmTest(awaitCompleted) names the service "
                + name
                + ", which the test does not start; name one of "
                + known);
      }
      names.add(prefix + ComposeProject.serviceName(name));
    }
    return names;
  }

  /** Finds the compose files that a test names, in their order. */
  static List<Path> files(SwarmTest test, Class<?> testClass) {
    return Stream.concat(Stream.of(test.stack()), Stream.of(test.overrides()))
        .filter(name -> !name.isEmpty())
        .map(name -> find(name, testClass))
        .toList();
  }

  /**
   * Parses {@code NAME=value} entries from a {@code @SwarmTest} annotation into a map.
   *
   * @param element the name of the annotation attribute that holds the entries, for error messages
   */
  static Map<String, String> pairs(String element, String[] entries) {
    Map<String, String> pairs = new LinkedHashMap<>();
    for (String entry : entries) {
      int equals = entry.indexOf('=');
      if (equals < 1) {
        throw new ExtensionConfigurationException(
            "@SwarmTest(" + element + ") has the entry \"" + entry + "\"; write NAME=value");
      }
      pairs.put(entry.substring(0, equals).strip(), entry.substring(equals + 1));
    }
    return pairs;
  }

  /**
   * Returns a copy of this parsed compose file in which {@code change} has been applied to each
   * service.
   */
  StackFile withServices(UnaryOperator<ServiceSpec> change) {
    List<ServiceSpec> services = stack.services().stream().map(change).toList();
    return new StackFile(files, options, stack.withServices(services), limit, toComplete);
  }

  /**
   * Adapts a stack for use in a test. Tasks that an injected fault has killed are replaced, even if
   * the compose file specifies no restart policy.
   *
   * <p>Unless the swarm is simulated, each service also gets the label {@code io.swarm4j.test}.
   * Error messages about such a service show the values of its spec that are normally hidden,
   * except for secrets.
   */
  private static Stack forTest(Stack stack, boolean real) {
    List<ServiceSpec> services = new ArrayList<>(stack.services());
    services.replaceAll(service -> {
      if (!ComposeProject.RESTART_UNSET.equals(service.labels().get(ComposeProject.LABEL))) {
        return service;
      }
      TaskSpec task = service.task();
      Map<String, String> labels = new HashMap<>(service.labels());
      labels.put(ComposeProject.LABEL, ComposeProject.RESTART_KILLED);
      return real
          ? service.withLabels(labels)
          : service.withTask(
              task.withRestart(task.effectiveRestart().withCondition(RestartCondition.ON_FAILURE)));
    });
    if (real) {
      services.replaceAll(service -> {
        Map<String, String> labels = new HashMap<>(service.labels());
        labels.put(Disclosure.TEST_LABEL, "");
        return service.withLabels(labels);
      });
    }
    return stack.withServices(services);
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
      throw new ExtensionConfigurationException(
          place + ": " + resource + " cannot be converted to a file path", invalid);
    }
  }

  private static String name(Path file) {
    String stem = String.valueOf(file.getFileName()).replaceFirst("\\.ya?ml$", "");
    Path folder = file.getParent();
    String name =
        GENERIC.contains(stem) && folder != null ? String.valueOf(folder.getFileName()) : stem;
    String label = name.replaceAll("[^A-Za-z0-9_-]+", "-").replaceAll("^[-_]+|[-_]+$", "");
    return label.isEmpty() ? "stack" : cut(label, MAX_NAME);
  }

  /** Deploys the stack, and returns the warnings of the deployment. */
  List<String> deploy(Swarm swarm) {
    return swarm.stacks().deploy(stack).warnings();
  }

  /** Prints warnings to the output of the test, because many test suites have no logger. */
  static void print(List<String> warnings) {
    warnings.forEach(warning -> System.err.println("swarm4j: warning: " + Printable.line(warning)));
  }

  /** Waits until the stack has converged, and the services in {@code toComplete} have exited. */
  void await(Swarm swarm) {
    swarm.stacks().awaitConverged(options.stackName(), limit);
    toComplete.forEach(service -> swarm.services().awaitCompleted(service, limit));
  }
}
