package io.swarm4j.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.swarm4j.Swarm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/** Checks that {@code docs/spring-properties.md} lists exactly the properties of the starter. */
class PropertiesPageTest {
  private static final Path PAGE = Path.of("../../docs/spring-properties.md");
  private static final Path METADATA =
      Path.of("src/main/resources/META-INF/spring-configuration-metadata.json");
  private static final Pattern ROW = Pattern.compile("(?m)^\\| `([^`]+)` \\| (.*) \\| (.*) \\|");
  private static final Pattern LITERAL =
      Pattern.compile("\"((?:swarm4j|management)\\.[a-z0-9.-]*[a-z0-9])\"");

  @Test
  void thePageListsEachPropertyOfTheCodeOnce() throws IOException {
    Set<String> properties = new TreeSet<>();
    PropertyCheck.KNOWN.forEach(name -> properties.add("swarm4j." + name));
    metadata().forEach(property -> properties.add(property.path("name").asText()));
    properties.addAll(readByTheEndpoint());
    properties.addAll(spelledInTheSources());

    assertThat(rows().stream().map(row -> row.group(1)))
        .containsExactlyInAnyOrderElementsOf(properties);
  }

  @Test
  void thePageHasTheDefaultsOfTheMetadata() throws IOException {
    List<String> listed = rows().stream().map(row -> row.group(1) + "=" + row.group(3)).toList();

    assertThat(metadata())
        .filteredOn(property -> property.has("defaultValue"))
        .map(each -> each.path("name").asText() + "=`" + each.path("defaultValue").asText() + "`")
        .isNotEmpty()
        .isSubsetOf(listed);
  }

  @Test
  void eachRowLinksToAnExplanation() throws IOException {
    assertThat(rows().stream().map(row -> row.group(2)))
        .isNotEmpty()
        .allMatch(meaning -> meaning.contains("]("), "has a link");
  }

  private static List<MatchResult> rows() throws IOException {
    return ROW.matcher(Files.readString(PAGE)).results().toList();
  }

  private static JsonNode metadata() throws IOException {
    return new ObjectMapper().readTree(METADATA.toFile()).path("properties");
  }

  /** Returns the properties that the endpoint for workers binds, whose names are computed. */
  private static Set<String> readByTheEndpoint() {
    Set<String> read = new TreeSet<>();
    StandardEnvironment environment = new StandardEnvironment();
    environment
        .getPropertySources()
        .addFirst(
            new PropertySource<Object>("recorder") {
              @Override
              public @Nullable Object getProperty(String property) {
                read.add(property.replaceFirst("\\[.*", ""));
                return null;
              }
            });
    new SwarmEndpointAutoConfiguration()
        .swarmWorkersEndpoint(
            new StaticListableBeanFactory().getBeanProvider(Swarm.class), environment);
    assertThat(read).isNotEmpty();
    return read;
  }

  /** Returns the properties that the sources name in full, for example in a condition. */
  private static Set<String> spelledInTheSources() throws IOException {
    Set<String> names = new TreeSet<>();
    try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        LITERAL.matcher(Files.readString(file)).results().forEach(name -> names.add(name.group(1)));
      }
    }
    names.removeAll(Set.of(ClusterProperties.PREFIX, RequestPath.ARGUMENT));
    return names;
  }
}
