package io.swarm4j.images.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Program;
import io.swarm4j.StandIn;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.Stack;
import io.swarm4j.internal.runtime.ProgramImages;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InstallationTest {
  private static final Installation.Finder NOTHING = (name, folders) -> Optional.empty();

  @Test
  void aMissingProgramIsNamedWithTheWayToGetIt() {
    assertThatThrownBy(() -> PostgresStandIn.program("16", NOTHING))
        .hasMessageContainingAll("PostgreSQL is not installed", "apt install postgresql");
    assertThatThrownBy(() -> RedisStandIn.program("redis", "7", NOTHING))
        .hasMessageContainingAll("neither Redis nor Valkey", "apt install redis-server");
    assertThatThrownBy(() -> MysqlStandIn.program("mysql", "8", NOTHING))
        .hasMessageContaining("apt install mariadb-server");
    assertThatThrownBy(() -> RabbitStandIn.program("4", NOTHING))
        .hasMessageContaining("apt install rabbitmq-server");
    assertThatThrownBy(() -> KafkaStandIn.program("apache/kafka", "4.1.2", "/nowhere"))
        .hasMessageContainingAll(
            "org.apache.kafka:kafka_2.13", "/nowhere, which is not a Kafka release");
  }

  @ParameterizedTest
  @CsvSource({
    "PostgreSQL, 15.8, postgres, 15-alpine,",
    "PostgreSQL, 15.8, postgres, latest,",
    "PostgreSQL, 15.8, postgres, 18, names another major version",
    "MariaDB, 10.11.6, mysql, latest, is another product",
    "redis-server, 8.0.1, valkey/valkey, 8, is another product",
    "Kafka, 3.9.1, confluentinc/cp-kafka, 7.7.1,",
    "Kafka, 4.1.2, confluentinc/cp-kafka, 7.7.1, names another major version"
  })
  void anotherProductOrMajorVersionIsADifference(
      String product, String version, String repository, String tag, String difference) {
    StandIn.announce(product, version, repository, tag);

    String found = ProgramImages.differenceOf(repository + ":" + tag);
    if (difference == null) {
      assertThat(found).isNull();
    } else {
      assertThat(found).startsWith(product + " " + version).contains(difference, "as a container");
    }
  }

  @Test
  void otherImagesAreLeftToOthers() {
    assertThat(ServiceLoader.load(StandIn.class))
        .hasSize(5)
        .allSatisfy(standIn -> assertThat(standIn.programFor("shop/postgres", "1")).isEmpty());
  }

  @Test
  void anImageIsFoundBehindAMirrorButNotUnderAnotherOwner() {
    for (String image :
        List.of("public.ecr.aws/docker/library/redis:7", "mirror:5000/hub/apache/kafka:4")) {
      assertThat(Program.standIn(image)).isNotNull();
    }
    assertThatThrownBy(() -> Program.standIn("registry.example.com/shop/postgres"))
        .hasMessageContaining("no stand-in knows the image");
  }

  @Test
  void anotherRuntimeKeepsTheImagesThatItRanBeforeTheyHadAStandIn() {
    Stack stack =
        ComposeFile.read("compose.yml", "services: {db: {image: mysql}}", ComposeOptions.of("s"));
    ProgramImages programs = new ProgramImages();
    programs.addStandIns(stack);

    assertThat(programs.addedTo(List.of(), false, JvmImages.NONE, null)).hasSize(1);
    assertThat(programs.addedTo(List.of(), true, JvmImages.NONE, null)).isEmpty();
  }
}
