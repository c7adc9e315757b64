package io.swarm4j.internal.runtime;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.Program;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The internal description of a {@link Program}, from which the runtime starts its processes.
 *
 * @param words the jar, the main class, or the command with its first arguments
 * @param loader the class loader whose class path is used for a main class, unless {@code
 *     classPath} has entries
 * @param javaHome the home directory of the JDK, or null for the JDK of this JVM
 * @param commands the additional commands of the image, by name or absolute path
 * @param missing the reason why the program cannot run at all, or null if it can run
 * @param dataFolders the paths in the image at which the program keeps its data
 * @param serverOnly whether the program accepts connections but opens none
 * @param adaptation adapts the program to the environment variables of a service, or null
 * @param difference how a stand-in differs from its image in product or version, or null if it does
 *     not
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
    @Nullable Adaptation adaptation,
    @Nullable String difference)
    implements ProgramSpecBuilder.With {

  private static volatile @Nullable Function<Program, ProgramSpec> accessor;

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
        Map.of(), null, null, List.of(), false, null, null);
  }

  /** Returns this program adapted to a service that has the given environment variables. */
  public ProgramSpec adaptedTo(Map<String, String> variables) {
    return adaptation == null ? this : adaptation.apply(this, variables);
  }

  /**
   * A function that adapts a program to the environment variables of a service. See {@link
   * io.swarm4j.Program#withAdaptation}.
   */
  public interface Adaptation {
    /** Returns {@code program} adapted to a service that has the given environment variables. */
    ProgramSpec apply(ProgramSpec program, Map<String, String> variables);
  }

  /** Registers the function that reads the spec of a program. {@link Program} calls this once. */
  public static void install(Function<Program, ProgramSpec> ofProgram) {
    accessor = ofProgram;
  }

  /** Returns the spec of a program, which the API does not show. */
  public static ProgramSpec of(Program program) {
    return Objects.requireNonNull(accessor).apply(program);
  }
}
