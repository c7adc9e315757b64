package io.swarm4j.model.internal;

import io.swarm4j.model.Fault;
import io.swarm4j.model.internal.TemplateTree.Action;
import io.swarm4j.model.internal.TemplateTree.Block;
import io.swarm4j.model.internal.TemplateTree.Group;
import io.swarm4j.model.internal.TemplateTree.Literal;
import io.swarm4j.model.internal.TemplateTree.Mistake;
import io.swarm4j.model.internal.TemplateTree.Part;
import io.swarm4j.model.internal.TemplateTree.Reference;
import io.swarm4j.model.internal.TemplateTree.Text;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Parses the text of a {@link Template} into a syntax tree. The parser continues after an error, so
 * that all errors can be reported together.
 */
public final class TemplateReader {
  private static final int MAX_SHOWN = 40;
  private static final int MAX_DEPTH = 100;
  private static final Set<String> BLOCKS = Set.of("if", "with", "range");

  private final String text;
  private final BiConsumer<String, Mistake> mistakes;
  private int position;
  private int depth;

  /**
   * The content of one pair of double braces without its trim markers, split into the leading
   * keyword and the rest.
   */
  private record Tag(String source, String keyword, String rest) {
    public static Tag of(String source, String inner) {
      int end = 0;
      while (end < inner.length() && Character.isLetter(inner.charAt(end))) {
        end++;
      }
      return new Tag(source, inner.substring(0, end), inner.substring(end).strip());
    }
  }

  /**
   * The variables that are visible in a template block, and whether {@code .} still refers to the
   * root value there.
   */
  private record Scope(@Nullable Scope outer, Set<String> variables, boolean dotIsRoot) {
    Scope inner(boolean newDot) {
      return new Scope(this, new HashSet<>(), dotIsRoot && !newDot);
    }

    boolean declares(String variable) {
      return variables.contains(variable) || (outer != null && outer.declares(variable));
    }
  }

  private TemplateReader(String text, BiConsumer<String, Mistake> mistakes) {
    this.text = text;
    this.mistakes = mistakes;
  }

  /**
   * Parses a template and returns its top-level parts.
   *
   * @param mistakes receives the source text and the error of each malformed action
   */
  public static List<Part> read(String text, BiConsumer<String, Mistake> mistakes) {
    TemplateReader reader = new TemplateReader(text, mistakes);
    List<Part> parts = new ArrayList<>();
    Scope scope = new Scope(null, new HashSet<>(), true);
    for (Tag stray = reader.parts(parts, scope);
        stray != null;
        stray = reader.parts(parts, scope)) {
      mistakes.accept(stray.source(), new Mistake("an if, with or range before it"));
    }
    return parts;
  }

  /**
   * Parses parts into the list until the next {@code else} or {@code end} tag. Returns that tag, or
   * null at the end of the text.
   */
  private @Nullable Tag parts(List<Part> parts, Scope scope) {
    for (Tag tag = next(parts); tag != null; tag = next(parts)) {
      if (tag.keyword().equals("else") || (tag.keyword().equals("end") && tag.rest().isEmpty())) {
        return tag;
      } else if (BLOCKS.contains(tag.keyword())) {
        parts.add(block(tag, scope.inner(false)));
      } else if (!(tag.keyword().isEmpty()
          && tag.rest().startsWith("/*")
          && tag.rest().endsWith("*/"))) {
        String inner = tag.source().substring(2, tag.source().length() - 2);
        parts.add(output(action(tag.source(), inner, scope)));
      }
    }
    return null;
  }

  private Action output(Action action) {
    if (action.variables().isEmpty()
        && action.value() instanceof Reference whole
        && whole.variable().equals(Reference.ROOT)
        && Group.exists(whole.path())) {
      mistakes.accept(action.source(), Mistake.unknown());
    }
    return action;
  }

  private Block block(Tag tag, Scope scope) {
    Block block =
        new Block(
            tag.keyword(),
            action(tag.source(), tag.rest(), scope),
            new ArrayList<>(),
            new ArrayList<>());
    if (++depth > MAX_DEPTH) {
      mistakes.accept(tag.source(), new Mistake("at most " + MAX_DEPTH + " nested blocks"));
      position = text.length();
      return block;
    }
    Tag last = parts(block.body(), scope.inner(!tag.keyword().equals("if")));
    if (last != null && last.keyword().equals("else")) {
      Tag chained = Tag.of(last.source(), last.rest());
      // In an "else if" chain, the inner block's {{end}} also closes this block.
      if (BLOCKS.contains(chained.keyword())) {
        block.otherwise().add(block(chained, scope));
        depth--;
        return block;
      }
      last = last.rest().isEmpty() ? parts(block.otherwise(), scope) : last;
    }
    if (last == null || !last.keyword().equals("end")) {
      mistakes.accept(
          (last == null ? tag : last).source(),
          new Mistake("an {{end}} that closes the " + tag.keyword()));
    }
    depth--;
    return block;
  }

  private Action action(String source, String inner, Scope scope) {
    try {
      Action action =
          new TemplateActionReader(inner, scope::declares, scope.dotIsRoot()).read(source);
      scope.variables().addAll(action.variables());
      return action;
    } catch (Mistake mistake) {
      mistakes.accept(source, mistake);
      return new Action(source, List.of(), false, new Literal(""));
    }
  }

  /**
   * Adds the literal text before the next tag to the list. Returns that tag, or null if there are
   * no more tags.
   */
  private @Nullable Tag next(List<Part> parts) {
    int open = text.indexOf("{{", position);
    int close = open < 0 ? -1 : close(open + 2);
    if (close < 0) {
      if (open >= 0) {
        String begin = text.substring(open, Math.min(text.length(), open + MAX_SHOWN));
        mistakes.accept(
            begin,
            new Mistake(
                Fault.Code.UNKNOWN_REFERENCE,
                "}} to close the placeholder, and a closing quote for each string in it"));
      }
      parts.add(new Text(text.substring(position)));
      position = text.length();
      return null;
    }
    boolean trimsBefore = trims(open + 2, open + 3);
    boolean trimsAfter = trims(close - 1, close - 2) && close - 1 > open + 2;
    String before = text.substring(position, open);
    parts.add(new Text(trimsBefore ? before.stripTrailing() : before));
    String inner =
        text.substring(open + (trimsBefore ? 3 : 2), close - (trimsAfter ? 1 : 0)).strip();
    position = close + 2;
    while (trimsAfter
        && position < text.length()
        && Character.isWhitespace(text.charAt(position))) {
      position++;
    }
    return Tag.of("{{" + inner + "}}", inner);
  }

  private boolean trims(int dash, int blank) {
    return text.charAt(dash) == '-' && Character.isWhitespace(text.charAt(blank));
  }

  /**
   * Returns the index of the next closing double brace outside string literals and comments, or -1
   * if there is none.
   */
  private int close(int from) {
    int i = from;
    while (i >= 0 && i < text.length()) {
      if (text.startsWith("}}", i)) {
        return i;
      } else if (text.startsWith("/*", i)) {
        i = text.indexOf("*/", i + 2);
      } else if (text.charAt(i) == '"' || text.charAt(i) == '`') {
        i = TemplateActionReader.endOfString(text, i);
      } else {
        i++;
      }
    }
    return -1;
  }
}
