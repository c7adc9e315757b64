package io.swarm4j.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Tests {@link SurfaceRules} by removing parts from a release, so that the complete release appears
 * to have added them.
 */
class SurfaceRulesTest {
  private static Map<String, PublicType> whole;

  private final Map<String, PublicType> before = new TreeMap<>(whole);

  @BeforeAll
  static void read() throws IOException {
    whole = Surface.ofDocumentedApi();
  }

  @Test
  void aNewConstantSubtypeOrComponentNeedsAnOpenType() {
    remove("model.JobSchedule$Concurrency", "QUEUE");
    remove("model.StoreObject", "io.swarm4j.model.Volume");
    remove("model.Meta", "owner");

    assertThat(rules().growthOfClosedTypes())
        .containsExactly(
            "io.swarm4j.model.JobSchedule$Concurrency gains QUEUE",
            "io.swarm4j.model.Meta gains owner",
            "io.swarm4j.model.StoreObject gains io.swarm4j.model.Volume");
    assertThat(rules("JobSchedule.Concurrency", "io.swarm4j.model").growthOfClosedTypes())
        .as("a package opens its records only")
        .containsExactly("io.swarm4j.model.StoreObject gains io.swarm4j.model.Volume");
  }

  @Test
  void anUndocumentedTypeMayGrowAndNameInternalTypes() {
    before.remove("io.swarm4j.model.StoreObject");
    before.remove("io.swarm4j.Program");

    assertThat(rules().growthOfClosedTypes()).isEmpty();
    assertThat(rules().newExposures()).isEmpty();
  }

  @Test
  void anInternalTypeIsFoundInANewSignature() {
    remove("Program", "spec");

    assertThat(rules().newExposures())
        .containsExactly("io.swarm4j.Program shows one in spec(): ProgramSpec");
  }

  private SurfaceRules rules(String... open) {
    return new SurfaceRules(before, whole, Set.of(open));
  }

  /**
   * Removes a constant, subtype or component, and the members with its name, from a type of the
   * earlier release.
   */
  private void remove(String name, String part) {
    PublicType type = before.get("io.swarm4j." + name);
    before.put(
        type.name(),
        new PublicType(
            type.name(),
            type.kind(),
            without(type.cases(), part),
            new TreeSet<>(without(type.members(), part)),
            Set.copyOf(without(type.exposures(), part))));
  }

  private static List<String> without(Collection<String> all, String part) {
    return all.stream().filter(each -> !each.split("[(:]")[0].equals(part)).toList();
  }
}
