package io.swarm4j.docker.internal.image;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.archive.internal.FolderArchives;
import io.swarm4j.archive.internal.TarEntry;
import io.swarm4j.archive.internal.TarWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/**
 * Packs the folder of an image build into a tar archive, without what {@code .dockerignore} names.
 */
final class BuildContext {
  /** The name in the archive of a Dockerfile that is not a file of the folder. */
  private static final String DOCKERFILE = ".swarm4j.dockerfile";

  private static final String IGNORE_FILE = ".dockerignore";
  private static final Pattern WILDCARD =
      Pattern.compile("\\*\\*/?|[*?]|\\[(?:\\\\.|[^]\\\\])+]|\\\\?.", Pattern.DOTALL);

  private final Path folder;
  private final Path dockerfile;
  private final List<Rule> rules = new ArrayList<>();

  /** A line of {@code .dockerignore}, which also applies to the content of a matching folder. */
  private record Rule(Pattern paths, boolean excludes) {}

  /**
   * Reads the rules for a build.
   *
   * @param dockerfile the path of the Dockerfile, whose own ignore file takes precedence
   */
  BuildContext(Path folder, Path dockerfile) throws IOException {
    this.folder = folder.toRealPath();
    this.dockerfile = Files.exists(dockerfile) ? dockerfile.toRealPath() : dockerfile;
    Path own = Path.of(dockerfile + IGNORE_FILE);
    Path file = Files.exists(own) ? own : folder.resolve(IGNORE_FILE);
    String text = Files.exists(file) ? new String(Files.readAllBytes(file), UTF_8) : "";
    for (String line : text.replaceFirst("^\uFEFF", "").lines().toList()) {
      if (!line.isBlank() && !line.startsWith("#")) {
        rules.add(rule(line.strip()));
      }
    }
  }

  private static Rule rule(String line) {
    String path = cleaned(line.replaceFirst("^!\\s*", ""));
    String regex =
        WILDCARD.matcher(path).replaceAll(part -> Matcher.quoteReplacement(regex(part.group())));
    try {
      return new Rule(Pattern.compile(regex + "(/.*)?"), !line.startsWith("!"));
    } catch (PatternSyntaxException invalid) {
      throw new IllegalArgumentException(
          "the rule '"
              + line
              + "' of "
              + IGNORE_FILE
              + " is invalid ("
              + invalid.getDescription()
              + "), so correct or remove it");
    }
  }

  /** Removes empty segments and resolves {@code .} and {@code ..}, as Docker does for each rule. */
  private static String cleaned(String path) {
    Deque<String> segments = new ArrayDeque<>();
    for (String segment : path.split("/", -1)) {
      boolean goesUp =
          segment.equals("..")
              && (segments.isEmpty() ? path.startsWith("/") : !segments.getLast().equals(".."));
      if (goesUp) {
        segments.pollLast();
      } else if (!segment.isEmpty() && !segment.equals(".")) {
        segments.add(segment);
      }
    }
    return String.join("/", segments);
  }

  private static String regex(String part) {
    return switch (part) {
      case "**/" -> "(.*/)?";
      case "**" -> ".*";
      case "*" -> "[^/]*";
      case "?" -> "[^/]";
      default ->
          part.startsWith("[") && part.length() > 1
              ? characterClass(part.substring(1, part.length() - 1))
              : Pattern.quote(part.replaceFirst("^\\\\(?=.)", ""));
    };
  }

  /**
   * Translates the text between brackets, in which only a leading {@code ^} and {@code -} are
   * special.
   */
  private static String characterClass(String members) {
    StringBuilder regex = new StringBuilder("[");
    boolean escaped = false;
    for (int each : members.codePoints().toArray()) {
      if (!escaped && (each == '-' || each == '^')) {
        regex.appendCodePoint(each);
      } else if (escaped || each != '\\') {
        regex.append("\\x{").append(Integer.toHexString(each)).append('}');
      }
      escaped = !escaped && each == '\\';
    }
    return regex.append(']').toString();
  }

  private boolean isExcluded(String path) {
    boolean excluded = false;
    for (Rule rule : rules) {
      excluded = rule.paths().matcher(path).matches() ? rule.excludes() : excluded;
    }
    return excluded;
  }

  /** Writes the archive, and returns the path in it of the Dockerfile with the given text. */
  String write(String text, OutputStream out) throws IOException {
    byte[] content = text.getBytes(UTF_8);
    String path = dockerfile.startsWith(folder) ? TarEntry.text(rawPath(dockerfile)) : "";
    boolean isPacked =
        !path.isEmpty()
            && !isExcluded(path)
            && Files.isRegularFile(dockerfile)
            && Arrays.equals(content, Files.readAllBytes(dockerfile));
    try (out) {
      TarWriter tar = new TarWriter(out);
      visitChildren(
          folder, isPacked ? "" : IGNORE_FILE, (child, name) -> addEntry(child, name, tar));
      if (!isPacked) {
        // The engine deletes an ignored Dockerfile from the context, so COPY does not see the copy.
        tar.add(generated(DOCKERFILE), content);
        tar.add(generated(IGNORE_FILE), (DOCKERFILE + "\n" + IGNORE_FILE).getBytes(UTF_8));
      }
      tar.finish();
    }
    return isPacked ? path : DOCKERFILE;
  }

  private static TarEntry generated(String name) {
    return TarEntry.of(name, TarEntry.Kind.FILE, 0644, Instant.EPOCH);
  }

  /**
   * Returns the bytes of a path within the folder. Unlike its text, its URI has them in any locale.
   */
  private String rawPath(Path file) {
    String encoded = file.toUri().getRawPath().substring(folder.toUri().getRawPath().length());
    return URLDecoder.decode(
            URI.create("file:/" + encoded)
                .toASCIIString()
                .substring("file:/".length())
                .replace("+", "%2B"),
            ISO_8859_1)
        .replaceFirst("/$", "");
  }

  /** Returns the total size of the files that a build would send. */
  long size() throws IOException {
    AtomicLong bytes = new AtomicLong();
    visitChildren(
        folder,
        "",
        (file, _) ->
            bytes.addAndGet(
                Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                    .size()));
    return bytes.get();
  }

  private interface Visitor {
    void visit(Path file, String path) throws IOException;
  }

  private void visitChildren(Path parent, String skipped, Visitor visitor) throws IOException {
    List<Path> children;
    try (Stream<Path> listed = Files.list(parent)) {
      children = listed.sorted().toList();
    }
    for (Path child : children) {
      String path = rawPath(child);
      boolean included = !isExcluded(TarEntry.text(path)) && !path.equals(skipped);
      if (included) {
        visitor.visit(child, path);
      }
      // An exception such as !target/app.jar can include a file of an excluded folder.
      if (Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS)
          && (included || (Files.isReadable(child) && !rules.stream().allMatch(Rule::excludes)))) {
        visitChildren(child, skipped, visitor);
      }
    }
  }

  private static void addEntry(Path file, String path, TarWriter tar) throws IOException {
    if (Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
        .isOther()) {
      return;
    }
    TarEntry found = FolderArchives.entry(file, "");
    TarEntry entry =
        found
            .withPath(path)
            .withUid(0)
            .withGid(0)
            .withModified(found.modified().truncatedTo(ChronoUnit.SECONDS));
    try (InputStream content =
        entry.size() > 0 ? Files.newInputStream(file) : InputStream.nullInputStream()) {
      tar.add(entry, content);
    }
  }
}
