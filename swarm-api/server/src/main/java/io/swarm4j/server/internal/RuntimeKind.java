package io.swarm4j.server.internal;

import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * The values of the {@code --runtime} option, which selects how a node runs its tasks.
 *
 * @since 0.2.0
 */
public enum RuntimeKind {
  IN_JVM,
  PROCESS,
  DOCKER;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * Parses the value of {@code --runtime}. It accepts {@code jvm} as an abbreviation of {@code
   * in-jvm}.
   */
  public static final class Reader implements ITypeConverter<RuntimeKind> {
    @Override
    public RuntimeKind convert(String text) {
      for (RuntimeKind kind : values()) {
        if (kind.toString().equals(text) || kind.toString().equals("in-" + text)) {
          return kind;
        }
      }
      throw new TypeConversionException("'" + text + "' is not one of in-jvm, process, docker");
    }
  }
}
