package io.swarm4j.internal.nodes;

import io.swarm4j.Diagnosis;
import io.swarm4j.Doctor;
import io.swarm4j.agent.Runtime;
import io.swarm4j.internal.calls.UpdateCall;
import io.swarm4j.internal.host.Host;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Notice;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Confinement;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.time.internal.SharedCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Implements {@link Doctor} on the data plane and the runtimes of this process. Concurrent calls
 * share their checks.
 */
public final class DoctorApi implements Doctor {
  private final Host host;
  private final SharedCall<List<Diagnosis>> checks = new SharedCall<>(() -> diagnose(false));
  private final SharedCall<List<Diagnosis>> repairs = new SharedCall<>(() -> diagnose(true));

  public DoctorApi(Host host) {
    this.host = host;
  }

  @Override
  public List<Diagnosis> check() {
    return host.join(checkAsync());
  }

  @Override
  public CompletionStage<List<Diagnosis>> checkAsync() {
    return UpdateCall.send(() -> host.forUsers(checks.call()));
  }

  @Override
  public List<Diagnosis> repair() {
    return host.join(repairAsync());
  }

  @Override
  public CompletionStage<List<Diagnosis>> repairAsync() {
    return UpdateCall.send(() -> host.forUsers(repairs.call()));
  }

  private CompletionStage<List<Diagnosis>> diagnose(boolean repair) {
    CompletionStage<List<Diagnosis>> peers = host.nodes().tryPeers();
    CompletionStage<List<Diagnosis>> all =
        host.network()
            .diagnose(repair)
            .thenCombine(
                peers,
                (planes, others) ->
                    concat(planes, others.stream().filter(each -> !each.isHealthy()).toList()));
    for (Map.Entry<NodeId, Runtime> local : new TreeMap<>(host.nodes().runtimes()).entrySet()) {
      all =
          all.thenCombine(
              local.getValue().diagnose(host::known),
              (others, findings) ->
                  findings.isEmpty()
                      ? others
                      : concat(others, List.of(diagnosis(local.getKey(), findings))));
    }
    return all.thenCombine(peers, this::withFindingsOfSwarm);
  }

  /**
   * Adds the problems that follow from the swarm's state, and the notices about healthy peers, to
   * the first diagnosis, because programs may rely on the number of diagnoses.
   */
  private List<Diagnosis> withFindingsOfSwarm(List<Diagnosis> diagnoses, List<Diagnosis> peers) {
    View view = host.known();
    List<Difference> problems =
        concat(
            host.state().logFailures().stream()
                .map(why -> new Difference("the manager's log", "", Failures.message(why), ""))
                .toList(),
            SwarmFindings.of(Confinement.whole(view), host.options().capacity()));
    List<Notice> notices =
        peers.stream()
            .filter(Diagnosis::isHealthy)
            .flatMap(each -> each.notices().stream())
            .toList();
    if (notices.isEmpty() && problems.isEmpty()) {
      return diagnoses;
    }
    List<Diagnosis> all = new ArrayList<>(diagnoses);
    Diagnosis first =
        all.isEmpty()
            ? new Diagnosis(host.options().name(), view.revision(), view.revision(), List.of(), "")
            : all.removeFirst();
    all.add(
        0,
        new Diagnosis(
            first.place(),
            first.intended(),
            first.applied(),
            concat(first.differences(), problems),
            first.failure(),
            concat(first.notices(), notices)));
    return List.copyOf(all);
  }

  private Diagnosis diagnosis(NodeId id, List<Runtime.Finding> findings) {
    View view = host.known();
    Node node = view.node(id);
    List<Difference> differences =
        findings.stream()
            .map(each -> new Difference(each.subject(), "", each.problem(), each.remedy()))
            .toList();
    return new Diagnosis(
        node == null ? id.toString() : node.hostname(),
        view.revision(),
        view.revision(),
        differences,
        "");
  }

  private static <T> List<T> concat(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
