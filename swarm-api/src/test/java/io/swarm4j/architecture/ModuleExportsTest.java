package io.swarm4j.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks the declarations in {@code src/main/module}. The compiler never sees them, so a missing
 * export would first appear as an {@link IllegalAccessError} in a modular application.
 */
@Tag("slow")
class ModuleExportsTest {
  private static final Pattern NAME = Pattern.compile("<module\\.name>(.*)</module\\.name>");

  /** An artifact and its module declaration, which is empty for an automatic module. */
  private record Artifact(Path folder, String name, String declaration) {
    boolean contains(JavaClass type) {
      String source = type.getName().replaceFirst("\\$.*", "").replace('.', '/') + ".java";
      return Files.exists(folder.resolve("src/main/java").resolve(source));
    }

    boolean exports(String packageName, Artifact reader) {
      Matcher export =
          Pattern.compile("exports " + Pattern.quote(packageName) + "(?: to([^;]*))?;")
              .matcher(declaration);
      return declaration.isEmpty()
          || (export.find()
              && (export.group(1) == null
                  || List.of(export.group(1).split("[,\\s]+", -1)).contains(reader.name)));
    }
  }

  @Test
  void eachModuleExportsThePackagesThatOtherArtifactsUse() throws IOException {
    List<Artifact> artifacts = artifacts();
    assertThat(artifacts).extracting(Artifact::name).contains("io.swarm4j", "io.swarm4j.spring");

    Set<String> missing = new TreeSet<>();
    for (Artifact owner : artifacts) {
      for (JavaClass type : Modules.PRODUCTION.stream().filter(owner::contains).toList()) {
        for (Dependency use : type.getDirectDependenciesToSelf()) {
          if (!use.getOriginClass().getPackageName().equals(type.getPackageName())) {
            artifacts.stream()
                .filter(user -> !user.equals(owner) && !owner.exports(type.getPackageName(), user))
                .filter(user -> user.contains(use.getOriginClass()))
                .forEach(user -> missing.add(type.getPackageName() + " to " + user.name));
          }
        }
      }
    }

    assertThat(missing).as("missing exports").isEmpty();
  }

  private static List<Artifact> artifacts() throws IOException {
    List<Artifact> artifacts = new ArrayList<>();
    try (Stream<Path> top = Files.list(Path.of(".."));
        Stream<Path> nested = Files.list(Path.of("."))) {
      Stream<Path> folders = Stream.concat(top, nested);
      for (Path folder : folders.filter(each -> Files.exists(each.resolve("pom.xml"))).toList()) {
        Matcher name = NAME.matcher(Files.readString(folder.resolve("pom.xml")));
        Path declaration = folder.resolve("src/main/module/module-info.java");
        if (name.find()) {
          artifacts.add(
              new Artifact(
                  folder,
                  name.group(1),
                  Files.exists(declaration) ? Files.readString(declaration) : ""));
        }
      }
    }
    return artifacts;
  }
}
