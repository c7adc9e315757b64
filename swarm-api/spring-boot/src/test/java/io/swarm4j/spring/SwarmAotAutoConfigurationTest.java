package io.swarm4j.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.node.TestCluster;
import io.swarm4j.testing.TestJvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplicationAotProcessor;

/** Tests an application that Spring has processed ahead of time without any cluster properties. */
@Tag("slow")
@Timeout(300)
@Tag("jvms")
class SwarmAotAutoConfigurationTest {
  @TempDir Path folder;

  @Test
  void thePropertiesAtRunTimeMakeItAMember() throws Exception {
    String shop = AotShop.class.getName();
    run(
        TestJvm.of(SpringApplicationAotProcessor.class)
            .arguments(shop, "sources", "classes", "classes", "a", "b"));
    compile();
    List<String> members = TestCluster.freeAddresses(3);

    assertThat(
            run(
                TestJvm.of(shop)
                    .options("-Dspring.aot.enabled=true")
                    .arguments(
                        "--swarm4j.data-directory=data",
                        "--swarm4j.cluster.secret=" + TestCluster.SECRET,
                        "--swarm4j.cluster.members=" + String.join(",", members),
                        "--swarm4j.cluster.listen=" + members.get(0))))
        .contains("AOT-processed", "waits for")
        .doesNotContain("is alone");
  }

  private String classPath() {
    return folder.resolve("classes") + File.pathSeparator + System.getProperty("java.class.path");
  }

  private void compile() throws IOException {
    List<String> words =
        new ArrayList<>(
            List.of(
                "-proc:none",
                "-nowarn",
                "-cp",
                classPath(),
                "-d",
                folder.resolve("classes").toString()));
    try (Stream<Path> files = Files.walk(folder.resolve("sources"))) {
      files.filter(Files::isRegularFile).forEach(file -> words.add(file.toString()));
    }
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, words.toArray(String[]::new)))
        .isZero();
  }

  private String run(TestJvm jvm) throws IOException, InterruptedException {
    Path output = folder.resolve("output");
    Process process =
        jvm.options("-Xmx256m")
            .classPath(classPath())
            .process()
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor())
          .as(() -> Assertions.contentOf(output.toFile(), java.nio.charset.StandardCharsets.UTF_8))
          .isZero();
      return Files.readString(output);
    } finally {
      process.destroyForcibly();
    }
  }
}
