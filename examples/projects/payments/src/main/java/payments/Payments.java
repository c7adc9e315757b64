package payments;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Publishes each payment to Kafka, and books it in PostgreSQL once Kafka has acknowledged it. */
final class Payments {
  private static final TopicPartition TOPIC = new TopicPartition("payments", 0);

  private final String database;
  private final String brokers;
  private final Map<String, Producer<String, String>> producers;

  Payments(String database, String brokers) {
    this.database = database;
    this.brokers = brokers;
    this.producers = Map.of("1", producer("1"), "all", producer("all"));
  }

  private Producer<String, String> producer(String acks) {
    Map<String, Object> settings = new HashMap<>();
    settings.put("bootstrap.servers", brokers);
    settings.put("acks", acks);
    settings.put("request.timeout.ms", 4_000);
    settings.put("delivery.timeout.ms", 5_000);
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  String pay(String id, String acks) throws ExecutionException, InterruptedException, SQLException {
    producers.get(acks).send(new ProducerRecord<>(TOPIC.topic(), id)).get();
    try (Connection connection = DriverManager.getConnection(database);
        PreparedStatement insert =
            connection.prepareStatement("INSERT INTO payments VALUES (?) ON CONFLICT DO NOTHING")) {
      insert.setString(1, id);
      insert.executeUpdate();
    }
    return "booked";
  }

  /**
   * Returns the ids of the payments that are booked in PostgreSQL but missing from the Kafka topic,
   * so that no consumer will ever see them.
   */
  Set<String> unpublished() throws SQLException {
    Set<String> ids = new TreeSet<>();
    try (Connection connection = DriverManager.getConnection(database);
        ResultSet rows = connection.createStatement().executeQuery("SELECT id FROM payments")) {
      while (rows.next()) {
        ids.add(rows.getString(1));
      }
    }
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", brokers, "auto.offset.reset", "earliest"),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.assign(List.of(TOPIC));
      long end = consumer.endOffsets(List.of(TOPIC)).get(TOPIC);
      while (consumer.position(TOPIC) < end) {
        consumer.poll(Duration.ofSeconds(1)).forEach(record -> ids.remove(record.value()));
      }
    }
    return ids;
  }

  /**
   * Returns the leader and the replicas of the topic's only partition, as reported by one of the
   * brokers.
   */
  TopicPartitionInfo partition() throws ExecutionException, InterruptedException {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", brokers))) {
      return admin
          .describeTopics(List.of(TOPIC.topic()))
          .allTopicNames()
          .get()
          .get(TOPIC.topic())
          .partitions()
          .get(0);
    }
  }
}
