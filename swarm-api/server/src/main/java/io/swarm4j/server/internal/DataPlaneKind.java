package io.swarm4j.server.internal;

import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * The values of the {@code --data-plane} option, which selects the data plane that carries the
 * network traffic of tasks.
 */
enum DataPlaneKind {
  USER_SPACE,
  KERNEL;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Parses the value of {@code --data-plane}. */
  static final class Reader implements ITypeConverter<DataPlaneKind> {
    @Override
    public DataPlaneKind convert(String text) {
      for (DataPlaneKind kind : values()) {
        if (kind.toString().equals(text)) {
          return kind;
        }
      }
      throw new TypeConversionException("'" + text + "' is neither user-space nor kernel");
    }
  }
}
