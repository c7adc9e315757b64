package accounts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarm4j.Faults;
import io.swarm4j.Swarm;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.beans.factory.annotation.Value;

/** The compose file has no volume, and yet a crash loses nothing, as with Docker Compose. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CrashTest extends AccountsTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @Value("${accounts.kafka}")
  String broker;

  @Test
  void aDepositSurvivesACrashOfTheDatabase(Faults faults) {
    accounts.deposit("checking", 7);

    faults.kill("postgres");

    await().atMost(LIMIT).ignoreExceptions().until(() -> accounts.balance("checking") == 7);
  }

  @Test
  void aCommittedEventSurvivesACrashOfTheBroker(Swarm swarm, Faults faults) {
    Map<String, Object> producing = Map.of("bootstrap.servers", broker, "transactional.id", "test");
    try (var producer =
        new KafkaProducer<>(producing, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("deposits", "7"));
      producer.commitTransaction();
    }

    faults.kill("kafka");
    swarm.stacks().awaitConverged("accounts", LIMIT);

    Map<String, Object> consuming =
        Map.of("bootstrap.servers", broker, "isolation.level", "read_committed");
    try (var consumer =
        new KafkaConsumer<>(consuming, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(new TopicPartition("deposits", 0)));
      consumer.seekToBeginning(consumer.assignment());
      assertThat(consumer.poll(LIMIT)).extracting(ConsumerRecord::value).containsExactly("7");
    }
  }
}
