package io.swarm4j.network.internal.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FilterTableTest {
  private static final String JUMP = " -m comment --comment swarm4j -j SWARM4J-FORWARD";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          -i eth0 -j DROP                                            | 4
          -s 192.0.2.0/24 -j REJECT                                  | 4
          -p udp -m udp --dport 53 -j DROP                           | 4
          -m conntrack --ctstate INVALID -j DROP                     | 4
          -m set --match-set banned src -j DROP                      | 4
          -j some                                                    | 4
          -j LOG --log-prefix "then -j DROP "                        | 4
          -j REJECT --reject-with icmp-host-prohibited               | 3
          -m comment --comment "all else" -j DROP                    | 3
          -p tcp -m conntrack --ctstate NEW -j DROP                  | 3
          ! -i lo -j all                                             | 3
          """)
  void theJumpFollowsTheOperatorsRulesAndPrecedesADefaultPolicy(String rule, int position) {
    String listing =
        """
        -P FORWARD DROP
        -N DOCKER-USER
        -A FORWARD -j DOCKER-USER
        -A FORWARD -o docker0 -j DOCKER
        -A some -s 192.0.2.1/32 -j DROP
        -A all -j LOG
        -A all -j DROP
        """;

    assertThat(FilterTable.parse(listing + "-A FORWARD " + rule).forwarding())
        .contains("-I FORWARD " + position + JUMP);
  }

  @Test
  void theJumpNeverPrecedesTheOperatorsChain() {
    String listing = "-N DOCKER-USER\n-A FORWARD -j DROP\n-A FORWARD -j DOCKER-USER";

    assertThat(FilterTable.parse(listing).forwarding()).contains("-I FORWARD 3" + JUMP);
  }

  @Test
  void aFirewallThatAcceptsEverythingIsLeftAlone() {
    FilterTable open =
        FilterTable.parse("# Warning: other tables\n-P INPUT ACCEPT\n-P FORWARD ACCEPT");

    assertThat(List.of(open.forwarding(), open.queries(), open.removal())).allMatch(List::isEmpty);
  }
}
