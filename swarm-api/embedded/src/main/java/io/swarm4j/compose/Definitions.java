package io.swarm4j.compose;

import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.Fault.Code;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.internal.NameSuggestions;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The networks, volumes, secrets and configs that a compose file defines at the top level, each
 * keyed by its name in the file.
 *
 * @param used the definitions that services have referred to so far, compared by identity
 */
record Definitions(
    Map<String, Definition<NetworkSpec>> networks,
    Map<String, Definition<VolumeReader.Settings>> volumes,
    Map<String, Definition<SecretSpec>> secrets,
    Map<String, Definition<ConfigSpec>> configs,
    Set<Definition<?>> used) {

  /** The key of the network to which a service is attached if it lists no networks. */
  static final String DEFAULT_NETWORK = "default";

  static Definitions read(ComposeFields file) {
    Map<String, Definition<NetworkSpec>> networks = new LinkedHashMap<>();
    Map<String, Definition<NetworkSpec>> named = section(file, "networks", NetworkReader::read);
    networks.put(DEFAULT_NETWORK, named.getOrDefault(DEFAULT_NETWORK, defaultNetwork(file)));
    networks.putAll(named);
    return new Definitions(
        networks,
        section(file, "volumes", VolumeReader::read),
        section(file, "secrets", PayloadReader::secret),
        section(file, "configs", PayloadReader::config),
        Collections.newSetFromMap(new IdentityHashMap<>()));
  }

  private static <T> Map<String, Definition<T>> section(
      ComposeFields file, String key, BiFunction<Value, String, Definition<T>> reader) {
    Map<String, Definition<T>> definitions = new LinkedHashMap<>();
    file.mapping(key).forEach((name, value) -> definitions.put(name, reader.apply(value, name)));
    return definitions;
  }

  private static Definition<NetworkSpec> defaultNetwork(ComposeFields file) {
    Value section = file.section();
    Yaml nothing = new Yaml.Scalar(section.mark(), "", true);
    return NetworkReader.read(
        new Value(section.reading(), nothing, "networks." + DEFAULT_NETWORK), DEFAULT_NETWORK);
  }

  /**
   * Looks up a definition that a service refers to, and marks it as used. If there is no such
   * definition, records an error and returns null.
   *
   * @param hint supplies the advice in the error message on how to add the missing definition
   */
  <T> @Nullable Definition<T> use(
      Map<String, Definition<T>> defined,
      String kind,
      String key,
      Value at,
      Supplier<String> hint) {
    Definition<T> found = defined.get(key);
    if (found == null) {
      String meant =
          NameSuggestions.of(key, defined.keySet())
              .map(near -> "did you mean '" + near + "'? Otherwise ")
              .orElse("");
      at.fault(
          Code.UNKNOWN_REFERENCE,
          key,
          kind
              + " '"
              + Value.shorten(key)
              + "' is not defined at top level; "
              + meant
              + hint.get());
      return null;
    }
    used.add(found);
    return found;
  }
}
