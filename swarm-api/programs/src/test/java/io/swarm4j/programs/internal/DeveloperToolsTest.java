package io.swarm4j.programs.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeveloperToolsTest {
  @Test
  void aProgramAppendsToTheCoverageFileOfThisJvm() {
    String own = "-javaagent:lib/jacocoagent.jar=destfile=test.exec,append=false,jmx=false";
    Path here = Path.of("").toAbsolutePath();

    assertThat(DeveloperTools.jacoco(List.of("-Xmx1g", own)))
        .containsExactly(
            "-javaagent:"
                + here
                + "/lib/jacocoagent.jar=jmx=false,destfile="
                + here
                + "/test.exec");
  }

  @Test
  void aDebuggersPortOfAllAddressesBecomesThatOfTheTask() {
    assertThat(DeveloperTools.onOwnAddress("-agentlib:jdwp=server=y,address=*:5005 -Xmx1g"))
        .isEqualTo("-agentlib:jdwp=server=y,address=${address}:5005 -Xmx1g");
  }
}
