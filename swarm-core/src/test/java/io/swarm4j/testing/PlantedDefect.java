package io.swarm4j.testing;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * A deliberate defect, which consists of edits to copies of the product's sources. A {@link
 * DefectSearch} shows that a checker finds it.
 *
 * <pre>{@code
 * PlantedDefect.named("a torn entry prevents the start", 9)
 *     .edit("raft.internal.OpenSegment", "&& !segment.isInterruptedWrite()", "");
 * }</pre>
 *
 * @param likelySeed the seed that is tried first, because it has found the defect before
 */
public record PlantedDefect(String name, int likelySeed, List<Edit> edits) {
  private static final List<String> MODULES =
      List.of(
          "swarm-core", "swarm-raft", "swarm-scheduler", "swarm-api/embedded", "swarm-api/engine");

  /** The replacement of one passage in a class, whose name is relative to {@code io.swarm4j}. */
  public record Edit(String type, String original, String replacement) {}

  public static PlantedDefect named(String name, int likelySeed) {
    return new PlantedDefect(name, likelySeed, List.of());
  }

  /** Adds an edit. The original text must occur exactly once, but its whitespace may differ. */
  public PlantedDefect edit(String type, String original, String replacement) {
    return new PlantedDefect(
        name,
        likelySeed,
        Stream.concat(edits.stream(), Stream.of(new Edit(type, original, replacement))).toList());
  }

  /**
   * Returns the edited text of each source file.
   *
   * @throws AssertionError if an edit no longer applies
   */
  public Map<Path, String> editedSources() throws IOException {
    Map<Path, String> sources = new LinkedHashMap<>();
    for (Edit edit : edits) {
      Path file = sourceOf(edit.type());
      String text = sources.containsKey(file) ? sources.get(file) : Files.readString(file);
      Matcher passage =
          Pattern.compile(
                  Stream.of(edit.original().split("\\s+", -1))
                      .map(Pattern::quote)
                      .collect(Collectors.joining("\\s*")))
              .matcher(text);
      long count = passage.results().count();
      if (count != 1) {
        throw outdated(file + " has " + count + " occurrences of \"" + edit.original() + "\"");
      }
      sources.put(file, passage.replaceFirst(Matcher.quoteReplacement(edit.replacement())));
    }
    return sources;
  }

  /** Compiles the edited sources into an empty folder, which can then precede the class path. */
  void compileInto(Path folder) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("-proc:none", "-g", "-parameters"));
    arguments.addAll(List.of("-encoding", "UTF-8", "-d", folder.toString()));
    arguments.addAll(List.of("-cp", System.getProperty("java.class.path")));
    for (Map.Entry<Path, String> source : editedSources().entrySet()) {
      Path copy = folder.resolve(source.getKey().getFileName());
      arguments.add(Files.writeString(copy, source.getValue()).toString());
    }
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    if (ToolProvider.getSystemJavaCompiler()
            .run(null, errors, errors, arguments.toArray(String[]::new))
        != 0) {
      throw outdated("the compiler reports " + errors.toString(StandardCharsets.UTF_8));
    }
  }

  private Path sourceOf(String type) {
    String path = "src/main/java/io/swarm4j/" + type.replace('.', '/') + ".java";
    return Stream.iterate(Path.of("").toAbsolutePath(), folder -> folder != null, Path::getParent)
        .filter(folder -> Files.exists(folder.resolve("mvnw")))
        .limit(1)
        .flatMap(root -> MODULES.stream().map(module -> root.resolve(module).resolve(path)))
        .filter(Files::exists)
        .findFirst()
        .orElseThrow(() -> outdated("there is no class " + type));
  }

  private AssertionError outdated(String reason) {
    return new AssertionError(
        "the planted defect \""
            + name
            + "\" no longer applies, because "
            + reason
            + "; adapt its edits to the code, and run .ci/run defects");
  }

  @Override
  public String toString() {
    return name;
  }
}
