import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;

/**
 * A build step that restores the static factory methods that generated builders had in earlier
 * releases. RecordBuilder generates a single factory that takes all record components, so adding a
 * component would remove the released signature. This step appends the released signature to the
 * generated source and recompiles that source.
 *
 * <p>The arguments are the directory of generated sources, the directory of classes, the class
 * path, and a whitespace-separated list of {@code record:count} pairs. The count is the number of
 * components that the record had in a release.
 */
final class FormerFactories {
  private FormerFactories() {}

  public static void main(String[] args) throws IOException {
    Set<String> outdated = new LinkedHashSet<>();
    for (String entry : args[3].strip().split("\\s+")) {
      String[] parts = entry.split(":", 2);
      String builder = parts[0].replace('.', '/') + "Builder";
      Path source = Path.of(args[0], builder + ".java");
      String record = parts[0].substring(parts[0].lastIndexOf('.') + 1);
      String text = Files.readString(source);
      String factory = factory(record, parameters(record, text), Integer.parseInt(parts[1]));
      boolean missing = !text.contains(factory);
      if (missing) {
        Files.writeString(source, text.substring(0, text.lastIndexOf('}')) + factory + "}\n");
      }
      // The source is also newer if an earlier build was interrupted before it had compiled it.
      if (missing || isNewer(source, Path.of(args[1], builder + ".class"))) {
        outdated.add(source.toString());
      }
    }
    if (outdated.isEmpty()) {
      return; // Rewriting a class would make Maven compile every module that depends on this one.
    }
    List<String> javac = new ArrayList<>(List.of("-d", args[1], "-cp", args[2], "--release", "25"));
    javac.addAll(List.of("-g", "-proc:none", "-encoding", "UTF-8", "-XDstringConcat=inline"));
    javac.addAll(outdated);
    System.exit(
        ToolProvider.getSystemJavaCompiler().run(null, null, null, javac.toArray(String[]::new)));
  }

  private static boolean isNewer(Path source, Path compiled) throws IOException {
    return !Files.exists(compiled)
        || Files.getLastModifiedTime(source).compareTo(Files.getLastModifiedTime(compiled)) > 0;
  }

  /** Returns the parameter declarations (type and name) of the generated factory method. */
  private static List<String> parameters(String record, String source) {
    Matcher factory =
        Pattern.compile("public static " + record + " " + record + "\\(([^{]*)\\) \\{")
            .matcher(source);
    if (!factory.find()) {
      throw new IllegalStateException(record + "Builder has no static factory " + record + "(...)");
    }
    List<String> parameters = new ArrayList<>();
    String open = "";
    for (String part : factory.group(1).split(",", -1)) {
      open = open.isEmpty() ? part.strip() : open + ", " + part.strip();
      if (count(open, '<') == count(open, '>')) {
        parameters.add(open);
        open = "";
      }
    }
    return parameters;
  }

  private static long count(String text, char wanted) {
    return text.chars().filter(each -> each == wanted).count();
  }

  private static String factory(String record, List<String> all, int count) {
    List<String> parameters = all.subList(0, count);
    List<String> names = parameters.stream().map(each -> each.replaceAll("(?s).*\\s", "")).toList();
    return "\n    /** The factory of an earlier release; later components get their defaults. */\n"
        + ("    public static " + record + " " + record + "(" + String.join(", ", parameters))
        + (") {\n        return new " + record + "(" + String.join(", ", names) + ");\n    }\n");
  }
}
