package io.swarm4j.programs.internal;

import io.swarm4j.internal.runtime.ProgramImages;
import io.swarm4j.internal.runtime.ProgramSpec;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The service provider through which swarm builders discover the {@code swarm-programs} artifact.
 */
public final class ProgramProvider implements ProgramImages.Provider {

  /** Creates the provider. This constructor is called by {@link java.util.ServiceLoader}. */
  public ProgramProvider() {}

  @Override
  public ProgramImages.Runtimes runtimes(
      Map<String, ProgramSpec> programs, @Nullable Path directory) {
    return new ProgramRuntimes(programs, directory);
  }
}
