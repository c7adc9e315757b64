package io.swarm4j.programs.internal;

import io.swarm4j.internal.runtime.ProgramSpec;
import io.swarm4j.internal.runtime.ProgramSpec.Kind;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.ComposeProject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The program and the arguments that a service's tasks run. By default, this is the program that
 * the image defines. If the service's spec names another command, that command runs instead. The
 * entrypoint scripts of official Docker images behave in the same way.
 */
record Invocation(ProgramSpec program, List<String> args) {
  private static final Pattern SHELL = Pattern.compile("(/usr)?(/bin/)?(ba|da|a)?sh");

  static Invocation of(ProgramSpec image, ServiceSpec service) {
    ContainerSpec container = service.task().container();
    List<String> words = new ArrayList<>(container.command());
    words.addAll(container.args());
    if (words.isEmpty()) {
      return new Invocation(image, image.args());
    }
    String first = words.getFirst();
    List<String> rest = words.subList(1, words.size());
    ProgramSpec command = command(image, first);
    boolean project = ComposeProject.includes(service);
    Invocation java = project && fileName(first).equals("java") ? java(image, rest) : null;
    if (command != null) {
      return new Invocation(command, rest.isEmpty() ? command.args() : rest);
    } else if (java != null) {
      return java;
    } else if (!container.command().isEmpty()) {
      ProgramSpec other = ProgramSpec.of(Kind.COMMAND, List.of(first), null);
      return new Invocation(project ? other : other.withPorts(image.ports()), rest);
    } else if (project && SHELL.matcher(first).matches()) {
      return new Invocation(ProgramSpec.of(Kind.COMMAND, List.of(first), null), rest);
    }
    return new Invocation(image, words);
  }

  private static @Nullable ProgramSpec command(ProgramSpec image, String word) {
    for (Map.Entry<String, ProgramSpec> command : image.commands().entrySet()) {
      if (command.getKey().equals(word) || fileName(command.getKey()).equals(word)) {
        return command.getValue();
      }
    }
    return null;
  }

  /**
   * Interprets the command {@code java OPTIONS -jar FILE ARGS} for an image that is a Java program.
   * Returns an invocation of the image's own program with these options and arguments, or null if
   * the image or the command does not fit.
   */
  private static @Nullable Invocation java(ProgramSpec image, List<String> words) {
    int jar = words.indexOf("-jar");
    if (image.kind() == Kind.COMMAND || jar < 0 || jar + 1 == words.size()) {
      return null;
    }
    List<String> options = new ArrayList<>(image.jvmOptions());
    options.addAll(words.subList(0, jar));
    return new Invocation(image.withJvmOptions(options), words.subList(jar + 2, words.size()));
  }

  static String fileName(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  /**
   * Returns the complete command line. For a Java program, it does not yet contain the options for
   * the Java agent.
   */
  List<String> words() {
    List<String> words = new ArrayList<>(JavaCommand.words(program));
    words.addAll(args);
    return words;
  }

  boolean isJava() {
    return program.kind() != Kind.COMMAND;
  }
}
