package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Stacks.Leftovers;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.Stack;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.store.View;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a stack changes only the objects that it has created. */
class StackOwnershipTest {
  private final SimSwarm sim = SimSwarm.workers(1);
  private final Swarm swarm = sim.swarm;
  private final Stacks stacks = swarm.stacks();

  @AfterEach
  void close() {
    sim.close();
  }

  /**
   * Returns a stack that has an object of the given kind with the full name {@code shop_eu_web}.
   */
  private static Stack stack(String name, String kind, String content) {
    String text =
        switch (kind) {
          case "service" ->
              "services: {"
                  + (name.equals("shop") ? "eu_web" : "web")
                  + ": {image: "
                  + content
                  + "}}";
          case "network" ->
              "services: {app: {image: app, networks: [it]}}\nnetworks: {it: {name: shop_eu_web}}";
          default ->
              "services: {app: {image: app, KINDs: [it]}}\nKINDs: {it: {name: shop_eu_web, environment: IT}}"
                  .replace("KIND", kind);
        };
    return ComposeFile.read(
        name + ".yml",
        text,
        ComposeOptions.builder(name).environment(Map.of("IT", content)).build());
  }

  private void createWithoutAStack(String kind) {
    switch (kind) {
      case "service" -> swarm.services().create(ServiceSpec.of("shop_eu_web", "one"));
      case "network" -> swarm.networks().create(NetworkSpec.overlay("shop_eu_web"));
      case "secret" -> swarm.secrets().create(SecretSpec.of("shop_eu_web", "one"));
      default -> swarm.configs().create(ConfigSpec.of("shop_eu_web", "one"));
    }
  }

  private List<Object> objects() {
    View view = swarm.view();
    return List.of(
        view.services().stream().map(service -> service.spec()).toList(),
        view.networks().stream().map(network -> network.spec()).toList(),
        view.secrets(),
        view.configs());
  }

  @ParameterizedTest
  @CsvSource({
    "service, stack shop_eu", "network, stack shop_eu", "secret, stack shop_eu",
        "config, stack shop_eu",
    "service, no stack", "network, no stack", "secret, no stack", "config, no stack"
  })
  void aNameOfAnotherOwnerIsRefusedAndNothingIsStored(String kind, String owner) {
    if (owner.equals("no stack")) {
      createWithoutAStack(kind);
    } else {
      stacks.deploy(stack("shop_eu", kind, "one"));
    }
    stacks.deploy(
        ComposeFile.read("shop.yml", "services: {old: {image: old}}", ComposeOptions.of("shop")));
    List<Object> before = objects();

    for (String content : List.of("one", "two")) {
      for (Leftovers leftovers : Leftovers.values()) {
        assertThatThrownBy(() -> stacks.deploy(stack("shop", kind, content), leftovers))
            .isInstanceOf(ConflictException.class)
            .hasMessageContaining(kind + " shop_eu_web already exists and belongs to " + owner);
      }
    }

    assertThat(objects()).isEqualTo(before);
    stacks.remove("shop");
    assertThat(objects().toString()).contains("shop_eu_web").doesNotContain("shop_old");
  }

  @Test
  void aVersionThatIsAddedByHandStaysWithTheStack() {
    stacks.deploy(stack("shop", "secret", "one"));
    swarm.secrets().addVersion(SecretSpec.of("shop_eu_web", "two"));

    assertThat(stacks.deploy(stack("shop", "secret", "three")).updated())
        .containsExactly("secret shop_eu_web");
    stacks.remove("shop");
    assertThat(swarm.secrets().list()).isEmpty();
  }

  @Test
  void stackBuiltInCodeOwnsTheServicesThatItCreates() {
    Stack stack =
        new Stack(
            "shop",
            List.of(ServiceSpec.of("web", "web")),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of());

    stacks.deploy(stack);

    assertThat(stacks.deploy(stack).unchanged()).containsExactly("service web");
    assertThat(stacks.list()).containsOnlyKeys("shop");
  }

  @ParameterizedTest
  @CsvSource({"secret", "config"})
  void aNewVersionIsRemovedWithTheRecordThatOwnsTheFormerVersion(String kind) {
    Records<String> apps = swarm.records("app", Records.Codec.TEXT);
    apps.put("shop", "1");
    Stack first = payloadOnly(kind, "one", "a");
    stacks.deploy(first);
    swarm.transact(
        "adopt",
        tx -> {
          first.secrets().forEach(spec -> tx.apply(spec).ownedBy(apps, "shop"));
          first.configs().forEach(spec -> tx.apply(spec).ownedBy(apps, "shop"));
        });
    stacks.deploy(payloadOnly(kind, "two", "a"));

    apps.remove("shop");

    assertThat(swarm.view().secrets()).isEmpty();
    assertThat(swarm.view().configs()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"secret", "config"})
  void changedLabelsAreStoredWithoutANewVersion(String kind) {
    stacks.deploy(payloadOnly(kind, "one", "a"));

    assertThat(stacks.deploy(payloadOnly(kind, "one", "b")).updated())
        .containsExactly(kind + " it");

    List<Map<String, String>> labels =
        kind.equals("secret")
            ? swarm.view().secrets().stream().map(each -> each.spec().labels()).toList()
            : swarm.view().configs().stream().map(each -> each.spec().labels()).toList();
    assertThat(labels).hasSize(1);
    assertThat(labels.get(0)).containsEntry("team", "b");
    assertThat(stacks.deploy(payloadOnly(kind, "one", "b")).updated()).isEmpty();
  }

  /** Returns a stack that consists of one secret or config with the label {@code team}. */
  private static Stack payloadOnly(String kind, String content, String team) {
    Map<String, String> labels = Map.of("team", team);
    return new Stack(
        "shop",
        List.of(),
        List.of(),
        kind.equals("secret")
            ? List.of(SecretSpec.of("it", content).withLabels(labels))
            : List.of(),
        kind.equals("config")
            ? List.of(ConfigSpec.of("it", content).withLabels(labels))
            : List.of(),
        List.of(),
        List.of());
  }
}
