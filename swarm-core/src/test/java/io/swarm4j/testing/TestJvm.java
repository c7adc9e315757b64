package io.swarm4j.testing;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the command of a child JVM for a test. The child has the JDK and the class path of the
 * test. It runs without the optimizing compiler and with the serial collector, because both would
 * take more CPU time from the other tests than a short program can gain.
 */
public final class TestJvm {
  private final List<String> wrapper = new ArrayList<>();
  private final List<String> options = new ArrayList<>();
  private final List<String> program = new ArrayList<>();
  private String classPath = System.getProperty("java.class.path");

  private TestJvm(String main) {
    program.add(main);
  }

  public static TestJvm of(Class<?> main) {
    return of(main.getName());
  }

  public static TestJvm of(String main) {
    return new TestJvm(main);
  }

  /** Puts words before the {@code java} command, such as those of {@code unshare}. */
  public TestJvm under(List<String> words) {
    wrapper.addAll(words);
    return this;
  }

  /** Adds options for the JVM, which may select another collector. */
  public TestJvm options(String... more) {
    options.addAll(List.of(more));
    return this;
  }

  public TestJvm classPath(String other) {
    classPath = other;
    return this;
  }

  public TestJvm arguments(String... more) {
    return arguments(List.of(more));
  }

  public TestJvm arguments(List<String> more) {
    program.addAll(more);
    return this;
  }

  public List<String> command() {
    List<String> words = new ArrayList<>(wrapper);
    words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    words.add("-XX:TieredStopAtLevel=1");
    if (options.stream().noneMatch(option -> option.matches("-XX:\\+Use\\w+GC"))) {
      words.add("-XX:+UseSerialGC");
    }
    words.addAll(options);
    words.addAll(List.of("-cp", classPath));
    words.addAll(program);
    return words;
  }

  public ProcessBuilder process() {
    return new ProcessBuilder(command());
  }
}
