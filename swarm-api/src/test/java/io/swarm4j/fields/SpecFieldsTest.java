package io.swarm4j.fields;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.swarm4j.fields.Components.Place;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.EngineOptions;
import io.swarm4j.model.Mount;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Privileges;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that no component of a spec is forgotten by the Engine API, the compose reader or a
 * runtime. A component that does not belong in one of these places needs a reason in {@code
 * exceptions.tsv}.
 */
@Tag("slow")
class SpecFieldsTest {
  private static final List<Record> SAMPLES = SampleSpecs.all();
  private static final JavaClasses CODE =
      new ClassFileImporter()
          .withImportOption(
              location -> !location.contains("/test-classes/") && !location.contains("-tests.jar"))
          .importPackages(
              "io.swarm4j.model", "io.swarm4j.agent", "io.swarm4j.docker", "io.swarm4j.process");

  /** The settings that restrict a task. A runtime must apply or refuse them. */
  private static final String RESTRICTIONS =
      "Privileges\\..*|Mount\\.(readOnly|subpath|options)|ContainerSpec\\.(user|groups|readOnly|privileges)";

  @Test
  void everyComponentHasASampleValue() throws IOException {
    assertHandledOrExcepted(
        "sample",
        SampleSpecs.ALL_KEYS,
        SampleSpecs.keysSetIn(SAMPLES),
        "give these components a value in SampleSpecs");
  }

  @Test
  void everyComponentHasAComposeKey() throws IOException {
    assertHandledOrExcepted(
        "compose",
        Components.below(ServiceSpec.class, NetworkSpec.class, SecretSpec.class, ConfigSpec.class)
            .keySet(),
        SampleSpecs.keysSetIn(SampleSpecs.ofComposeFile()),
        "read these components in io.swarm4j.compose, and use their keys in full.yml");
  }

  @Test
  void everyComponentSurvivesTheEngineApi() throws IOException {
    assertHandledOrExcepted(
        "engine-api",
        SampleSpecs.keysSetIn(SAMPLES),
        surviving(false),
        "read and write these components in io.swarm4j.engine.json");
  }

  @Test
  void updateThroughTheEngineApiKeepsEveryComponent() throws IOException {
    assertHandledOrExcepted(
        "engine-api-update",
        SampleSpecs.keysSetIn(SAMPLES),
        surviving(true),
        "take these components from the present spec in io.swarm4j.engine.json");
  }

  /**
   * Returns the components of which a non-default value comes back from Docker's JSON. A component
   * that holds further records counts if it is still set.
   */
  private static Set<String> surviving(boolean asUpdate) {
    Set<String> keys = new TreeSet<>();
    for (Record sent : SAMPLES) {
      List<Place> received =
          Components.in(EngineRoundTrip.of(sent, asUpdate)).stream().filter(Place::isSet).toList();
      for (Place place : Components.in(sent)) {
        boolean holdsRecords = !Components.below(place.component().getGenericType()).isEmpty();
        if (received.stream()
            .filter(back -> back.key().equals(place.key()))
            .anyMatch(back -> holdsRecords || back.value().equals(place.value()))) {
          keys.add(place.key());
        }
      }
    }
    return keys;
  }

  /** A runtime must read a setting either to apply it or to refuse the task. */
  @ParameterizedTest
  @ValueSource(strings = {"docker", "process", "agent.jvm"})
  void runtimeReadsEverySettingOfAContainer(String runtime) throws IOException {
    Set<String> settings = new TreeSet<>();
    for (Class<?> type : List.of(ContainerSpec.class, ResourceRequirements.class)) {
      Stream.of(type.getRecordComponents()).map(Components::key).forEach(settings::add);
    }
    Set<String> read = readsOf(classesIn(runtime));
    if (runtime.equals("docker")) {
      // The other runtimes refuse or ignore privileges and DNS settings as a whole.
      for (Class<?> type :
          List.of(
              Privileges.class,
              ContainerSpec.DnsConfig.class,
              EngineOptions.class,
              NetworkSpec.OnEngine.class)) {
        settings.addAll(Components.below(type).keySet());
      }
    }

    assertHandledOrExcepted(
        runtime,
        settings,
        read,
        "apply these settings in io.swarm4j." + runtime + ", or refuse them");
  }

  /**
   * Each of these classes translates or accepts a mount field by field, so it would silently drop a
   * new field.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "docker.internal.container.ContainerMounts",
        "docker.internal.container.LegacyBinds",
        "docker.internal.container.PodmanMounts",
        "process.UnsupportedSettings"
      })
  void eachWayToMountReadsEverySettingOfAMount(String name) throws IOException {
    JavaClass way = CODE.get("io.swarm4j." + name);
    assertHandledOrExcepted(
        way.getSimpleName(),
        Components.below(Mount.class).keySet(),
        readsOf(Set.of(way)),
        "apply these settings in " + way.getName() + ", or refuse them");
  }

  @Test
  void noOtherClassBuildsMountsForTheEngine() {
    assertThat(
            classesIn("docker").stream()
                .flatMap(type -> type.getConstructorCallsFromSelf().stream())
                .filter(call ->
                    call.getTargetOwner()
                        .getName()
                        .matches("com.github.dockerjava.api.model.(Mount|Bind)"))
                .map(call -> call.getOriginOwner().getSimpleName()))
        .as("use ContainerMounts.applyTo, or add the class to the ways to mount in this test")
        .containsOnly("ContainerMounts", "LegacyBinds");
  }

  void aSettingThatRestrictsATaskHasNoException(String place) throws IOException {
    assertThat(exceptions(place))
        .as("apply or refuse these settings")
        .noneMatch(key -> key.matches(RESTRICTIONS));
  }

  private static Set<JavaClass> classesIn(String runtime) {
    return CODE.getPackage("io.swarm4j." + runtime).getClassesInPackageTree();
  }

  private static Set<String> readsOf(Set<JavaClass> types) {
    Set<String> read = new HashSet<>();
    types.forEach(
        type -> type.getCodeUnits().forEach(code -> collectReads(code, read, new HashSet<>())));
    return read;
  }

  /** Collects the components that the code reads, also through the model's convenience methods. */
  private static void collectReads(JavaCodeUnit code, Set<String> read, Set<JavaCodeUnit> seen) {
    if (!seen.add(code)) {
      return;
    }
    for (JavaAccess<?> access : code.getAccessesFromSelf()) {
      JavaClass owner = access.getTargetOwner();
      String name = access.getName();
      boolean copies = name.startsWith("with") || owner.getName().contains("Builder");
      if (owner.getPackageName().equals("io.swarm4j.model") && !copies) {
        read.add(owner.getSimpleName() + "." + name);
        access
            .getTarget()
            .resolveMember()
            .filter(JavaMethod.class::isInstance)
            .ifPresent(method -> collectReads((JavaMethod) method, read, seen));
      }
    }
  }

  private static void assertHandledOrExcepted(
      String place, Set<String> required, Set<String> handled, String remedy) throws IOException {
    Set<String> unhandled = new TreeSet<>(required);
    unhandled.removeAll(handled);
    List<String> excepted = exceptions(place);
    assertThat(unhandled.stream().filter(key -> !excepted.contains(key)))
        .as("%s; or give a reason for the place '%s' in exceptions.tsv", remedy, place)
        .isEmpty();
    assertThat(excepted.stream().filter(key -> !unhandled.contains(key)))
        .as("remove these needless exceptions for the place '%s' from exceptions.tsv", place)
        .isEmpty();
  }

  private static List<String> exceptions(String place) throws IOException {
    return Files.readAllLines(Path.of("src/test/resources/io/swarm4j/fields/exceptions.tsv"))
        .stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .map(line -> line.split("\t"))
        .filter(columns -> List.of(columns[0].split(" ")).contains(place) && !columns[2].isBlank())
        .flatMap(columns -> Stream.of(columns[1].split(" ")))
        .toList();
  }
}
