package failover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.GetOption;
import io.swarm4j.Faults;
import io.swarm4j.Swarm;
import io.swarm4j.junit.SwarmTest;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs three etcd members as containers, and checks how the Java client survives their faults. */
@SwarmTest(stack = "compose.yml", containers = SwarmTest.Containers.ALWAYS, freePorts = true)
class FailoverIT {
  private static final List<String> MEMBERS = List.of("etcd1", "etcd2", "etcd3");
  private static final ByteSequence KEY = ByteSequence.from("invoice", UTF_8);
  private static final GetOption WITHOUT_QUORUM = GetOption.builder().withSerializable(true).build();

  private Swarm swarm;
  private Client cluster;

  @BeforeEach
  void connect(Swarm started) {
    swarm = started;
    cluster = clientOf(MEMBERS);
    write("open");
  }

  @AfterEach
  void disconnect() {
    cluster.close();
  }

  @Test
  void theClientFailsOverWhenTheLeaderIsCutOff(Faults faults) throws Exception {
    String leader = eventually(this::leader);
    List<String> followers = MEMBERS.stream().filter(member -> !member.equals(leader)).toList();

    try (Client ofFormerLeader = clientOf(List.of(leader))) {
      try (var partition = faults.partition(List.of(leader), followers)) {
        write("paid");
        assertEquals("paid", eventually(() -> read(cluster, GetOption.DEFAULT)));

        // The former leader still answers, but it knows only the old value, and has no quorum.
        assertEquals("open", eventually(() -> read(ofFormerLeader, WITHOUT_QUORUM)));
        assertThrows(TimeoutException.class, () -> read(ofFormerLeader, GetOption.DEFAULT));
      }
      assertEquals("paid", eventually(() -> read(ofFormerLeader, GetOption.DEFAULT)));
    }
  }

  @Test
  void aConfirmedWriteSurvivesACrashOfAllMembers(Faults faults) {
    write("paid");

    MEMBERS.forEach(faults::kill);

    assertEquals("paid", eventually(() -> read(cluster, GetOption.DEFAULT)));
  }

  private URI uri(String member) {
    return swarm.services().uri("failover_" + member, 2379);
  }

  /** Returns a client that sends each request to the next of the members. */
  private Client clientOf(List<String> members) {
    return Client.builder()
        .endpoints(members.stream().map(this::uri).toList())
        .loadBalancerPolicy("round_robin")
        .build();
  }

  private String leader() throws Exception {
    for (String member : MEMBERS) {
      var status = cluster.getMaintenanceClient().statusMember(uri(member).toString()).get(2, SECONDS);
      if (status.getLeader() == status.getHeader().getMemberId()) {
        return member;
      }
    }
    throw new IllegalStateException("no member is the leader");
  }

  /** Gives each attempt a timeout, because a member that is cut off does not answer at all. */
  private void write(String value) {
    eventually(() -> cluster.getKVClient().put(KEY, ByteSequence.from(value, UTF_8)).get(2, SECONDS));
  }

  private static String read(Client client, GetOption option) throws Exception {
    return client.getKVClient().get(KEY, option).get(2, SECONDS).getKvs().get(0).getValue().toString(UTF_8);
  }

  private static <T> T eventually(Callable<T> attempt) {
    return await().atMost(Duration.ofMinutes(1)).ignoreExceptions().until(attempt, result -> true);
  }
}
