package io.swarm4j.server.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.SimulatedSwarm;
import io.swarm4j.Swarm;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceSpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class AdmissionOptionsTest {
  private static AdmissionOptions of(String flags) {
    String[] words = flags.isEmpty() ? new String[0] : flags.split(" ");
    return CommandLine.populateCommand(new AdmissionOptions(), words);
  }

  private static boolean refusesPriorities(Swarm swarm) {
    try {
      swarm.services().create(ServiceSpec.of("web", "a").withPriority(1));
      return false;
    } catch (InvalidSpecException refused) {
      return refused.getMessage().contains("no priority");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'', false, true",
    "--restricted=all, true, true",
    "--restricted=none, false, false",
    "'--restricted-allow=ServiceSpec.labels,ServiceSpec.task.placement.priority', false, false"
  })
  void profileAppliesToTheScopesThatTheOptionSelects(
      String flags, boolean inDefault, boolean inScope) {
    SimulatedSwarm.Builder builder = SimulatedSwarm.builder().managers(1).workers(0);
    builder.admission(of(flags).hook());
    try (SimulatedSwarm sim = builder.start()) {
      assertThat(refusesPriorities(sim.swarm())).isEqualTo(inDefault);
      assertThat(refusesPriorities(sim.swarm().scopes().create("acme", ScopeQuota.NONE)))
          .isEqualTo(inScope);
    }
  }

  @Test
  void aWrongValueIsRefused() {
    assertThatThrownBy(() -> of("--restricted=yes")).hasMessageContaining("scopes, all, none");
    assertThatThrownBy(() -> of("--restricted-allow=mounts").hook())
        .hasMessageContaining("'mounts' does not exist");
  }
}
