package io.swarm4j.internal;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link io.swarm4j.Program} says.
 *
 * @param words the jar, the main class, or the command with its first arguments
 * @param loader whose class path a main class has, unless {@code classPath} has entries
 * @param javaHome null for that of this JVM
 * @param commands the further commands of the image, by name or absolute path
 * @param missing why it cannot run at all; null if it can
 * @param dataFolders the paths in the image at which the program keeps its data
 * @param serverOnly whether the program accepts connections but opens none
 * @param adaptation adapts the program to the variables of a service, or null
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
    @Nullable String missing,
    List<String> dataFolders,
    boolean serverOnly,
    @Nullable Adaptation adaptation)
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
        Map.of(), null, null, List.of(), false, null);
  }

  /** Returns the program that runs for a service with these variables. */
  public ProgramSpec adaptedTo(Map<String, String> variables) {
    return adaptation == null ? this : adaptation.apply(this, variables);
  }

  /** See {@link io.swarm4j.Program#withAdaptation}. */
  public interface Adaptation {
    /** Returns {@code program} adapted to a service that has the given environment variables. */
    ProgramSpec apply(ProgramSpec program, Map<String, String> variables);
  }
}
