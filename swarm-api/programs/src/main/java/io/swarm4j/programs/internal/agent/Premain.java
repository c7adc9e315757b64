package io.swarm4j.programs.internal.agent;

import java.io.InputStream;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.Instrumentation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.jar.JarFile;

/**
 * The entry point of the Java agent. It installs the instrumented JDK classes that the node's JVM
 * has packed into the agent's jar.
 */
public final class Premain {
  /**
   * The prefix of the error line that the agent prints before it halts the JVM because it cannot
   * attach.
   */
  public static final String FAILURE = "the Java agent of Swarm4J cannot attach: ";

  /**
   * The folder in the agent's jar that contains the instrumented JDK classes that every task needs.
   */
  public static final String ALWAYS = "jdk/";

  /**
   * The folder in the agent's jar that contains the instrumented JDK classes for port mapping.
   * These classes are installed only if all tasks share 127.0.0.1, because each port of a task must
   * then be mapped to a port of that address.
   */
  public static final String MAPPED = "jdk-mapped/";

  private static final int CANNOT_RUN = 125;

  private Premain() {}

  /**
   * Installs the agent. If that fails, halts the JVM, because the program would otherwise use the
   * machine's network instead of the task's.
   *
   * @param jar the path of the agent's own jar
   */
  public static void premain(String jar, Instrumentation jvm) {
    try {
      Set<Module> agent = Set.of(Premain.class.getModule());
      jvm.redefineModule(
          Object.class.getModule(),
          agent,
          Map.of(),
          Map.of("sun.nio.ch", agent),
          Set.of(),
          Map.of());
      Natives.find();
      jvm.redefineClasses(definitions(jar));
      NoNativeTransports.install();
    } catch (Throwable failure) {
      Throwable cause = failure.getCause();
      System.err.println(FAILURE + failure + (cause == null ? "" : ": " + cause));
      Runtime.getRuntime().halt(CANNOT_RUN);
    }
  }

  private static ClassDefinition[] definitions(String path) throws Exception {
    List<ClassDefinition> found = new ArrayList<>();
    try (JarFile jar = new JarFile(path, false)) {
      for (var entries = jar.entries(); entries.hasMoreElements(); ) {
        var entry = entries.nextElement();
        String name = entry.getName();
        if (name.startsWith(ALWAYS) || (Settings.MAPPED && name.startsWith(MAPPED))) {
          Class<?> type = Class.forName(name.substring(name.indexOf('/') + 1), false, null);
          try (InputStream bytes = jar.getInputStream(entry)) {
            found.add(new ClassDefinition(type, bytes.readAllBytes()));
          }
        }
      }
    }
    return found.toArray(new ClassDefinition[0]);
  }
}
