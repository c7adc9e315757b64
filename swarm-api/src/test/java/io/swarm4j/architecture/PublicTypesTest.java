package io.swarm4j.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A public type stays for ever, so each one is added to a list that a reviewer sees. */
class PublicTypesTest {
  private static final Path LIST =
      Path.of("src/test/resources/io/swarm4j/compatibility/public-types.txt");

  @Test
  void everyPublicTypeIsListed() throws IOException {
    List<String> types =
        Modules.PRODUCTION.stream()
            .filter(type -> !type.getName().contains(".internal."))
            .filter(PublicTypesTest::isVisible)
            .map(JavaClass::getName)
            .filter(name -> !name.endsWith("Builder$With")) // generated with each builder
            .sorted()
            .toList();
    Path derived = Path.of(System.getProperty("swarm4j.build.directory"), "public-types.txt");
    Files.write(derived, types);

    assertThat(types)
        .as(
            "Make a new type package-private, or move it to a package named internal. If users need"
                + " it, commit the new list with it:%ncp %s %s%n",
            derived, LIST.toAbsolutePath())
        .hasSameElementsAs(Files.readAllLines(LIST));
  }

  private static boolean isVisible(JavaClass type) {
    return (type.getModifiers().contains(JavaModifier.PUBLIC)
            || type.getModifiers().contains(JavaModifier.PROTECTED))
        && type.getEnclosingClass().map(PublicTypesTest::isVisible).orElse(true);
  }
}
