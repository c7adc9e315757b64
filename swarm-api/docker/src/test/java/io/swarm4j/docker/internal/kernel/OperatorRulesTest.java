package io.swarm4j.docker.internal.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OperatorRulesTest {
  private static final String ONLY_IPV4 =
      """
      table inet swarm4j_scopes {
        iifname "s4jb*" ip6 daddr fd00:ec2::254 drop
      }
      table inet site {
        iifname "s4jb*" oifname != "s4jb*" ip daddr 192.168.0.0/16 ct state new drop
        iifname "s4jb*" ip6 daddr fd00::/8 accept
        iifname "eth0" ip6 daddr fd00::/8 drop
      }
      """;

  @Test
  void onlyRulesOutsideTheSwarmsTablesThatDropByDestinationCount() {
    assertThat(OperatorRules.families(ONLY_IPV4.lines().toList())).containsExactly("ip");
  }

  @Test
  void theRulesOfADormantTableDoNotCount() {
    String dormant = ONLY_IPV4.replace("site {", "site {\n\tflags dormant");

    assertThat(OperatorRules.families(dormant.lines().toList())).isEmpty();
    assertThat(OperatorRules.families((dormant + ONLY_IPV4).lines().toList()))
        .containsExactly("ip");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "iifname \"s4jb*\" ip6 daddr @private reject",
        "-A FORWARD -d fc00::/7 -i s4jb+ ! -o s4jb+ -m conntrack --ctstate NEW -j DROP"
      })
  void aRuleOfEitherProgramCoversIpv6(String rule) {
    assertThat(OperatorRules.families((ONLY_IPV4 + rule).lines().toList()))
        .containsExactlyInAnyOrder("ip", "ip6");
  }
}
