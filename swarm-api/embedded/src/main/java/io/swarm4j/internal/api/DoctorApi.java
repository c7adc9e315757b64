package io.swarm4j.internal.api;

import io.swarm4j.Diagnosis;
import io.swarm4j.Doctor;
import io.swarm4j.internal.Host;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Implements {@link Doctor} on the data plane of this process. */
public record DoctorApi(Host host) implements Doctor {

  @Override
  public List<Diagnosis> check() {
    return host.join(checkAsync());
  }

  @Override
  public CompletionStage<List<Diagnosis>> checkAsync() {
    return UpdateCall.send(() -> host.forUsers(diagnose(false)));
  }

  @Override
  public List<Diagnosis> repair() {
    return host.join(repairAsync());
  }

  @Override
  public CompletionStage<List<Diagnosis>> repairAsync() {
    return UpdateCall.send(() -> host.forUsers(diagnose(true)));
  }

  private CompletionStage<List<Diagnosis>> diagnose(boolean repair) {
    return host.network()
        .diagnose(repair)
        .thenCombine(
            host.nodes().tryPeers(),
            (planes, peers) -> Stream.concat(planes.stream(), peers.stream()).toList());
  }
}
