package io.swarm4j.server.internal;

import io.swarm4j.Admission;
import java.util.List;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/**
 * The command-line options that select the services to which the restricted admission profile
 * applies.
 */
final class AdmissionOptions {

  private enum Reach {
    NONE,
    SCOPES,
    ALL
  }

  @Option(
      names = "--restricted",
      paramLabel = "WHERE",
      defaultValue = "scopes",
      converter = ReachReader.class,
      description =
          "Selects the services to which the restricted profile applies. The profile rejects"
              + " settings that reach outside a container, such as host mounts and privileged mode."
              + " WHERE is scopes (the services of tenants), all (also the services of the default"
              + " scope) or none. Use the same value on all managers (default: ${DEFAULT-VALUE}).")
  private Reach reach = Reach.SCOPES;

  @Option(
      names = "--restricted-allow",
      paramLabel = "FIELD",
      split = "\\s*,\\s*",
      splitSynopsisLabel = ",",
      description =
          "Allows spec fields that the restricted profile would otherwise reject, such as"
              + " ServiceSpec.task.logDriver.")
  private List<String> opened = List.of();

  /** Returns the admission hook for the selected profile, or empty if the profile is turned off. */
  Admission hook() {
    Admission.Restricted profile = Admission.restricted().allowing(opened.toArray(String[]::new));
    return switch (reach) {
      case NONE -> Admission.unrestricted();
      case SCOPES -> profile.exceptDefaultScope();
      case ALL -> profile;
    };
  }

  private static final class ReachReader implements ITypeConverter<Reach> {
    @Override
    public Reach convert(String text) {
      for (Reach reach : Reach.values()) {
        if (reach.name().equalsIgnoreCase(text)) {
          return reach;
        }
      }
      throw new TypeConversionException("'" + text + "' is not one of scopes, all, none");
    }
  }
}
