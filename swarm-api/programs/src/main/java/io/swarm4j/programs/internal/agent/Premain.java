package io.swarm4j.programs.internal.agent;

import java.io.InputStream;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.Instrumentation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.jar.JarFile;

/** Installs the classes of the JDK that the parent has instrumented and packed into the agent. */
public final class Premain {
  /** How the line begins that says why the agent has ended its JVM. */
  public static final String FAILURE = "the Java agent of Swarm4J cannot attach: ";

  /** The folder of the jar with classes that every task needs. */
  public static final String ALWAYS = "jdk/";

  /** The folder with those for machines where 127.0.0.1 is the only address. */
  public static final String MAPPED = "jdk-mapped/";

  private static final int CANNOT_RUN = 125;

  private Premain() {}

  /**
   * Attaches, or ends the JVM: without the agent, the program would use the machine's network.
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
