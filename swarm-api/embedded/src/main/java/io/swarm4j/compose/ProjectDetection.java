package io.swarm4j.compose;

import io.swarm4j.compose.ComposeOptions.Meaning;
import java.util.Collection;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Detects whether a file was written for {@code docker compose} or for {@code docker stack deploy}.
 */
final class ProjectDetection {
  private static final Pattern COMPOSE_NAME =
      Pattern.compile("(.*[/\\\\])?(docker-)?compose([.-][^/\\\\]*)?\\.ya?ml");
  private static final Pattern SWARM_ONLY_KEYS =
      Pattern.compile("placement|update_config|rollback_config|endpoint_mode|x-.*");

  private ProjectDetection() {}

  /**
   * Returns whether the merged files should be interpreted as {@code docker compose} does.
   *
   * @param name the name of the first file
   * @param text the text of the first file
   */
  static boolean isProject(Meaning meaning, String name, String text, Yaml root) {
    if (meaning != Meaning.DETECTED) {
      return meaning == Meaning.COMPOSE;
    }
    Collection<Yaml> services = Tree.entries(Tree.get(root, "services")).values();
    if (has(root, "include")
        || Tree.text(root, "version").startsWith("2")
        || services.stream().anyMatch(ProjectDetection::needsCompose)) {
      return true;
    } else if (services.stream().anyMatch(ProjectDetection::needsSwarm)) {
      return false;
    }
    return has(root, "name")
        || services.stream().anyMatch(service -> suggestsCompose(service, root))
        || (COMPOSE_NAME.matcher(name).matches() && !text.contains("x-program"));
  }

  private static boolean needsCompose(Yaml service) {
    return (has(service, "build") && !has(service, "image"))
        || has(service, "profiles", "extends")
        || Tree.items(Tree.get(service, "env_file")).stream()
            .anyMatch(Yaml.Mapping.class::isInstance);
  }

  private static boolean needsSwarm(Yaml service) {
    return Tree.text(service, "deploy", "mode").matches("global.*|.*-job")
        || Tree.entries(Tree.get(service, "deploy")).keySet().stream()
            .anyMatch(SWARM_ONLY_KEYS.asMatchPredicate());
  }

  private static boolean suggestsCompose(Yaml service, Yaml root) {
    return has(service, "build", "restart", "container_name", "links")
        || Tree.entries(Tree.get(service, "depends_on")).entrySet().stream()
            .filter(on ->
                Tree.text(on.getValue(), "condition").equals("service_completed_successfully"))
            .anyMatch(on -> Tree.get(root, "services", on.getKey(), "deploy") == null);
  }

  private static boolean has(Yaml node, String... keys) {
    return Stream.of(keys).anyMatch(key -> Tree.get(node, key) != null);
  }
}
