package io.swarm4j.internal;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The immutable settings of a {@link io.swarm4j.Program}.
 *
 * @param words the path of the jar, the name of the main class, or the command with its first
 *     arguments, depending on {@code kind}
 * @param loader the class loader that supplies the class path of a main class if {@code classPath}
 *     is empty
 * @param javaHome the Java installation to use, or null for that of this JVM
 * @param commands additional commands that the image provides, keyed by name or absolute path
 * @param missing the reason why the program cannot run, or null if it can run
 */
@RecordBuilder
public record ProgramSpec(
    Kind kind,
    List<String> words,
    @Nullable ClassLoader loader,
    List<Path> classPath,
    @Nullable Path javaHome,
    List<String> jvmOptions,
    List<String> args,
    Map<String, String> env,
    List<Integer> ports,
    boolean externalNames,
    Map<String, ProgramSpec> commands,
    @Nullable String stopSignal,
    @Nullable String missing)
    implements ProgramSpecBuilder.With {

  /** Specifies whether the program is an executable jar, a main class or a command. */
  public enum Kind {
    JAR,
    MAIN,
    COMMAND
  }

  public ProgramSpec {
    env = Map.copyOf(env);
    commands = Map.copyOf(commands);
  }

  /** Returns a spec in which all other settings have their defaults. */
  public static ProgramSpec of(Kind kind, List<String> words, @Nullable ClassLoader loader) {
    return new ProgramSpec(
        kind, words, loader, List.of(), null, List.of(), List.of(), Map.of(), List.of(), false,
        Map.of(), null, null);
  }
}
