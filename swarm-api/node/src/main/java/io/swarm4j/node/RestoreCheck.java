package io.swarm4j.node;

import io.swarm4j.formation.internal.MemberList;
import io.swarm4j.formation.internal.Standing;
import io.swarm4j.formation.internal.Standing.Activity;
import io.swarm4j.formation.internal.Standing.Phase;
import io.swarm4j.model.ClusterId;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.Bootstrap;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.config.NodeSettings;
import io.swarm4j.node.internal.formation.MemberLists;
import io.swarm4j.node.internal.pki.ClusterSecret;
import io.swarm4j.node.internal.rpc.GrpcEventLoops;
import io.swarm4j.node.internal.rpc.MeetClient;
import io.swarm4j.node.internal.rpc.NodeProtocol.Greeting;
import io.swarm4j.raft.internal.ratis.SharedThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Refuses to restore a backup on one member while the other members still work. The restored member
 * would run every singleton a second time, with higher fencing tokens.
 */
final class RestoreCheck {
  private RestoreCheck() {}

  /**
   * Asks the configured members for their status, which blocks for up to five seconds.
   *
   * @throws ConflictException if one member leads the given swarm, and another member follows it
   */
  static void requireNoWorkingCluster(
      ClusterId swarm, MemberList members, List<String> secrets, NodeSettings settings) {
    Map<String, Standing> answers = poll(members, secrets, settings);
    answers.values().removeIf(each -> !each.swarm().equals(swarm.toString()));
    List<Activity> activities = answers.values().stream().map(Standing::activity).toList();
    if (activities.contains(Activity.LEADING) && activities.contains(Activity.FOLLOWING)) {
      throw new ConflictException(
          "the backup was not restored, because the members at "
              + answers.keySet()
              + " still run swarm "
              + swarm
              + " and have a leader. Start this member without a restore, and it receives the"
              + " current state. To return to the backup, first stop all members and move their"
              + " data directories aside");
    }
  }

  private static Map<String, Standing> poll(
      MemberList members, List<String> secrets, NodeSettings settings) {
    Map<String, Standing> answers = new ConcurrentSkipListMap<>();
    Greeting greeting =
        new Greeting(
            new Standing(0, members, Phase.EMPTY, "", Activity.STOPPED, false, "", 0), null, null);
    try (GrpcEventLoops connections =
            new GrpcEventLoops("swarm-" + settings.hostname() + "-restore", settings.time());
        MeetClient client =
            new MeetClient(
                new ClusterSecret(secrets), Bootstrap.trial(settings).credentials(), connections)) {
      List<CompletableFuture<?>> calls = new ArrayList<>();
      for (String address : addresses(members)) {
        calls.add(
            CompletableFuture.completedFuture(HostPort.parse(address))
                .thenCompose(member -> client.meet(member, greeting))
                .thenAccept(reply -> answers.put(address, reply.standing()))
                .exceptionally(_ -> null));
      }
      calls.forEach(CompletableFuture::join);
    } finally {
      SharedThreads.leaveCallingThread();
    }
    return answers;
  }

  private static List<String> addresses(MemberList members) {
    try {
      return MemberLists.resolve(members);
    } catch (UnavailableException unresolved) {
      return List.of();
    }
  }
}
