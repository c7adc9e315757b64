package io.swarm4j.programs.internal;

import io.swarm4j.internal.ProgramImages;
import io.swarm4j.internal.ProgramSpec;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** How builders find this artifact. */
public final class ProgramProvider implements ProgramImages.Provider {

  /** For the service loader. */
  public ProgramProvider() {}

  @Override
  public ProgramImages.Runtimes runtimes(
      Map<String, ProgramSpec> programs, @Nullable Path directory) {
    return new ProgramRuntimes(programs, directory);
  }
}
