package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.swarm4j.agent.ExecSpec;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.Disclosure;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Tests the texts in which the swarm quotes what a user has written. */
class QuotedTextTest {
  private static final String PLANTED = "kq83hf72zp19";
  private static final String FORGING = "a\u001b[2J\nINFO the backup has succeeded";

  /** Adds the records that a type can contain. */
  private static void addRecords(Type type, Set<Class<?>> found) {
    if (type instanceof ParameterizedType generic) {
      Stream.of(generic.getActualTypeArguments()).forEach(each -> addRecords(each, found));
    } else if (type instanceof Class<?> sealed && sealed.isSealed() && !sealed.isEnum()) {
      Stream.of(sealed.getPermittedSubclasses()).forEach(each -> addRecords(each, found));
    } else if (type instanceof Class<?> record && record.isRecord() && found.add(record)) {
      Stream.of(record.getRecordComponents())
          .forEach(each -> addRecords(each.getGenericType(), found));
    }
  }

  /**
   * Checks whether a record has a text that events hide, and the {@code toString} that the compiler
   * generates.
   */
  private static boolean printsHiddenText(Class<?> record) throws ReflectiveOperationException {
    Method shows = Disclosure.class.getDeclaredMethod("shows", RecordComponent.class);
    shows.setAccessible(true);
    for (RecordComponent field : record.getRecordComponents()) {
      if (field.getGenericType().toString().contains("java.lang.String")
          && !(Boolean) shows.invoke(null, field)) {
        return Modifier.isFinal(record.getDeclaredMethod("toString").getModifiers());
      }
    }
    return false;
  }

  @Test
  void everyPartOfASpecOrRunWithHiddenTextHasADescriptionOfItsOwn()
      throws ReflectiveOperationException {
    Set<Class<?>> records = new LinkedHashSet<>();
    Stream.of(
            ServiceSpec.class,
            NetworkSpec.class,
            SecretSpec.class,
            ConfigSpec.class,
            ClusterSpec.class,
            NodeSpec.class,
            JobRun.class,
            ExecSpec.class)
        .forEach(root -> addRecords(root, records));

    assertThat(records).hasSizeGreaterThan(40);
    for (Class<?> record : records) {
      assertThat(printsHiddenText(record))
          .as("%s needs a toString with RecordText", record)
          .isFalse();
    }
  }

  @Test
  void noObjectOfASwarmPrintsAPlantedValue() {
    String file =
        """
        services:
          app:
            image: app
            command: [run, X]
            entrypoint: [sh, X]
            environment: {PASSWORD: X}
            labels: {note: X}
            healthcheck: {test: "check X"}
            logging: {driver: syslog, options: {token: X}}
            networks: {back: {driver_opts: {key: X}}}
            volumes: [{type: volume, source: data, target: /data}]
            deploy: {labels: {auth: X}}
        networks: {back: {labels: {note: X}}}
        volumes: {data: {driver_opts: {o: "password=X"}, labels: {note: X}}}
        """
            .replace("X", PLANTED);
    JobPolicy policy =
        JobPolicy.builder().onRequest(true).parameters(Map.of("KEY", PLANTED)).build();
    ServiceSpec job =
        ServiceSpec.of("job", "app").withMode(new ServiceMode.ReplicatedJob(1, 1)).withJob(policy);
    try (SimulatedSwarm sim = SimulatedSwarm.builder().start()) {
      Swarm swarm = sim.swarm();
      List<Object> printed = new ArrayList<>();
      printed.add(ComposeFile.read("shop.yml", file, ComposeOptions.of("shop")));
      printed.add(swarm.stacks().deployText(file, ComposeOptions.of("shop")));
      printed.add(swarm.services().create(job));
      printed.add(swarm.jobs().run("job", Map.of("KEY", PLANTED + "2")));
      printed.add(swarm.services().plan(job.withEnv("PASSWORD", PLANTED)));
      printed.add(ExecSpec.of("login", PLANTED));
      sim.pass(Duration.ofMinutes(1));
      swarm.view().objects().forEach(printed::add);

      assertThat(printed).allSatisfy(each -> assertThat(each.toString()).doesNotContain(PLANTED));
      assertThat(printed.toString()).contains("PASSWORD=(hidden)", "image=app");
    }
  }

  @Test
  void noRefusalOrEventHasALineThatAUserHasWritten() {
    try (SimulatedSwarm sim = SimulatedSwarm.builder().start()) {
      Swarm swarm = sim.swarm();
      List<String> texts = new ArrayList<>();
      Stream.<ThrowingCallable>of(
              () -> swarm.services().create(ServiceSpec.of(FORGING, "app")),
              () ->
                  swarm
                      .services()
                      .create(ServiceSpec.of("a", "app").withLabel("swarm4j." + FORGING, "")),
              () -> swarm.services().get(FORGING),
              () -> swarm.nodes().get(FORGING),
              () ->
                  swarm
                      .stacks()
                      .deployText(
                          "services: {web: {\"a\\e[2J\\nINFO\": 1}}", ComposeOptions.of("shop")),
              () -> swarm.stacks().remove(FORGING),
              () -> swarm.networks().create(NetworkSpec.overlay(FORGING)),
              () -> swarm.scopes().create(FORGING, ScopeQuota.NONE))
          .forEach(request -> texts.add(catchThrowable(request).getMessage()));
      swarm.services().create(ServiceSpec.of("web", "app"));
      texts.add(swarm.services().update("web", spec -> spec.withLabel(FORGING, "")).toString());
      swarm
          .history()
          .of(swarm.services().get("web").id())
          .forEach(entry -> texts.add(entry.toString()));

      assertThat(texts).allSatisfy(text -> assertThat(text).doesNotContain("\u001b", "\nINFO"));
    }
  }

  @Test
  void aRecordRefusesATextThatItWouldChange() {
    try (SimulatedSwarm sim = SimulatedSwarm.builder().start()) {
      Records<String> notes = sim.swarm().records("note", Records.Codec.TEXT);

      assertThatThrownBy(() -> notes.put("cut", "😀".substring(0, 1)))
          .hasMessageContaining("unpaired surrogate");
      notes.put("whole", "😀");
    }
  }
}
