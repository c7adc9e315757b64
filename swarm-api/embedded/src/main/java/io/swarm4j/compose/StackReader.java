package io.swarm4j.compose;

import static io.swarm4j.compose.Vocabulary.Treatment.IGNORED;
import static io.swarm4j.compose.Vocabulary.Treatment.READ;
import static io.swarm4j.compose.Vocabulary.Treatment.REFUSED;

import io.swarm4j.model.Fault.Code;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.ServiceSpec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Reads the top level of a compose file and assembles the {@link Stack}. */
final class StackReader {
  private static final String NEWEST = "3.13";
  private static final String BUNDLE =
      "the key is for distributed application bundles (DAB), which are not supported; write a compose file, whose keys are in lower case";
  static final Vocabulary KEYS =
      Vocabulary.of("version services networks volumes secrets configs")
          .treat(REFUSED, READ, "name", "a stack gets its name when you deploy it; remove the key")
          .treat(REFUSED, READ, "include", "include is not supported; use one file for each stack")
          .treat(REFUSED, IGNORED, "models", "models is not supported in a swarm; remove the key")
          .treat(REFUSED, REFUSED, "Version Services", BUNDLE);

  private StackReader() {}

  /**
   * Reads a whole compose file into a stack.
   *
   * @throws ComposeException if the file has errors
   */
  static Stack read(Yaml root, ReadContext reading) {
    ComposeFields file = ComposeFields.of(new Value(reading, root, ""), KEYS);
    version(file);
    Definitions definitions = Definitions.read(file);
    Map<String, Value> sections = file.mapping("services");
    boolean mapping = file.section().isMapping();
    if (mapping && file.others("version").isEmpty()) {
      file.section()
          .fault(Code.MISSING, "", "'services' is missing; write at least one service under it");
    }
    ServiceReader reader = new ServiceReader(definitions, sections.keySet());
    Map<String, ServiceSpec> services = new LinkedHashMap<>();
    sections.forEach((name, section) -> {
      ServiceSpec service = reader.read(section, name);
      if (service != null) {
        services.put(name, service);
      }
    });
    reader.startOrder().checkAndAdjust(services);
    unused(definitions, reading);
    Stack stack =
        new Stack(
            reading.options().stackName(),
            List.copyOf(services.values()),
            networks(definitions),
            definitions.secrets().values().stream()
                .map(Definition::spec)
                .filter(Objects::nonNull)
                .toList(),
            Stream.concat(
                    definitions.configs().values().stream()
                        .map(Definition::spec)
                        .filter(Objects::nonNull),
                    reading.copies().configs().stream())
                .toList(),
            externals(definitions),
            reading.warnings(),
            reader.project(reading));
    if (reading.faultCount() > 0) {
      throw reading.exception(stack, reader.refused());
    }
    return stack;
  }

  private static void version(ComposeFields file) {
    String version = file.text("version");
    if (version != null && !version.isEmpty() && !version.matches("3(\\.([0-9]|1[0-3]))?")) {
      file.at("version")
          .fault(
              Code.UNSUPPORTED,
              version,
              "version "
                  + Value.shorten(version)
                  + " is not supported; write \"3\" to \""
                  + NEWEST
                  + "\" or remove the key, and move settings of version 2 such as mem_limit to deploy"
                  + ServiceKeys.OR_COMPOSE);
    }
  }

  private static void unused(Definitions definitions, ReadContext reading) {
    definitions
        .networks()
        .forEach((key, network) -> {
          boolean spoken = !key.equals(Definitions.DEFAULT_NETWORK);
          if (spoken && !definitions.used().contains(network)) {
            reading.warn(
                network.mark(),
                "networks." + key,
                "no service uses this network, so it is not created");
          }
        });
  }

  private static List<NetworkSpec> networks(Definitions definitions) {
    return definitions.networks().values().stream()
        .filter(definitions.used()::contains)
        .map(Definition::spec)
        .filter(Objects::nonNull)
        .toList();
  }

  private static List<ExternalReference> externals(Definitions definitions) {
    List<ExternalReference> externals = new ArrayList<>();
    collect(externals, ExternalReference.Kind.NETWORK, definitions.networks(), definitions);
    collect(externals, ExternalReference.Kind.SECRET, definitions.secrets(), definitions);
    collect(externals, ExternalReference.Kind.CONFIG, definitions.configs(), definitions);
    return externals;
  }

  private static <T> void collect(
      List<ExternalReference> externals,
      ExternalReference.Kind kind,
      Map<String, Definition<T>> defined,
      Definitions definitions) {
    Set<String> names = new HashSet<>();
    defined.forEach((key, definition) -> {
      if (definition.external()
          && definitions.used().contains(definition)
          && names.add(definition.name())) {
        String path = kind.name().toLowerCase(Locale.ROOT) + "s." + key;
        externals.add(new ExternalReference(kind, definition.name(), definition.mark(), path));
      }
    });
  }
}
