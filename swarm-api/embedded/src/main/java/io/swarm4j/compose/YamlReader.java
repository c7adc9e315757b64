package io.swarm4j.compose;

import io.swarm4j.model.Fault.Code;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.events.SequenceStartEvent;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/**
 * Parses a YAML text into a tree of {@link Yaml} nodes. The tree is built directly from parser
 * events, in order to keep the position of every key and value and to limit nesting and alias
 * expansion during parsing.
 */
final class YamlReader {
  /**
   * The parser's error message for a line that is indented too far or whose unquoted value contains
   * a colon.
   */
  private static final String MISPLACED = "mapping values are not allowed here";

  private static final String CORE_TAG = "tag:yaml.org,2002:";
  private static final Set<String> CORE_TAGS =
      Set.of("str", "int", "float", "bool", "null", "map", "seq");
  private static final String MERGE = "<<";

  /**
   * The YAML tags that prevent a value from being merged with the value in an earlier compose file.
   */
  private static final Map<String, Yaml.Below> BELOW =
      Map.of("!override", Yaml.Below.REPLACED, "!reset", Yaml.Below.REMOVED);

  private final String file;
  private final Consumer<ComposeFault> faults;
  private final Iterator<Event> events;
  private final Map<Anchor, Yaml> anchors = new HashMap<>();
  private final Set<Anchor> open = new HashSet<>();
  private Mark last;

  /** The weight of the nodes so far, which includes the lists and mappings that are still open. */
  private long parsed;

  private YamlReader(String file, String text, Consumer<ComposeFault> faults) {
    this.file = file;
    this.faults = faults;
    last = new Mark(file, 1, 1);
    LoadSettings settings =
        LoadSettings.builder()
            .setLabel(file)
            .setUseMarks(true)
            .setCodePointLimit(Limits.FILE_BYTES + 1)
            .build();
    events = new ParserImpl(settings, new StreamReader(settings, text));
  }

  /**
   * Parses a text that contains exactly one YAML document. Duplicate keys are reported to {@code
   * faults}.
   *
   * @throws ComposeException if the text is not valid YAML, has no document or several, or exceeds
   *     the {@link Limits}
   */
  static Yaml read(String file, String text, Consumer<ComposeFault> faults) {
    YamlReader reader = null;
    try {
      reader = new YamlReader(file, text, faults);
      return reader.document();
    } catch (MarkedYamlEngineException malformed) {
      Optional<ComposeFault> space = UnusualSpaces.find(file, text, YamlReader::firstSyntaxError);
      if (space.isPresent()) {
        throw new ComposeException(List.of(space.get()));
      }
      Mark mark = mark(file, malformed.getProblemMark().or(malformed::getContextMark));
      String context = malformed.getContext() == null ? "" : malformed.getContext() + ": ";
      String problem = context + malformed.getProblem();
      if (problem.equals(MISPLACED)) {
        problem += "; indent the line like its neighbours, or quote its value";
      } else if (malformed.getProblem().startsWith("expected <block end>")) {
        problem =
            "this line does not fit the structure of the lines above; indent the line like its neighbours";
      }
      throw refuse(mark, Code.INVALID, "malformed YAML: " + problem);
    } catch (ReaderException malformed) {
      throw refuse(
          at(file, text, malformed.getPosition()),
          Code.INVALID,
          String.format(
              Locale.ROOT,
              "malformed YAML: the character U+%04X is not allowed",
              malformed.getCodePoint()));
    } catch (YamlEngineException malformed) {
      Mark mark = reader == null ? new Mark(file, 1, 1) : reader.last;
      throw refuse(mark, Code.INVALID, "malformed YAML: " + malformed.getMessage());
    }
  }

  private static int firstSyntaxError(String text) {
    try {
      new YamlReader("", text, _ -> {}).document();
      return Integer.MAX_VALUE;
    } catch (MarkedYamlEngineException malformed) {
      return mark("", malformed.getProblemMark().or(malformed::getContextMark)).line();
    } catch (YamlEngineException | ComposeException other) {
      return Integer.MAX_VALUE;
    }
  }

  private Yaml document() {
    next(); // Skip the stream start event.
    if (next().getEventId() == Event.ID.StreamEnd) {
      throw refuse(last, Code.MISSING, "the file is empty; write at least one service");
    }
    Yaml root = node(next(), 0);
    next(); // Skip the document end event.
    while (next().getEventId() != Event.ID.StreamEnd) {
      Mark begin = last;
      if (!isEmpty(next())) {
        throw refuse(
            begin,
            Code.INVALID,
            "a second document begins here, but a compose file can have only one; remove the document, or move it to another file");
      }
      next(); // Skip the end of an empty document, such as one that follows a trailing "---".
    }
    return root;
  }

  private static boolean isEmpty(Event event) {
    return event instanceof ScalarEvent scalar && scalar.isPlain() && scalar.getValue().isEmpty();
  }

  private Yaml node(Event event, int depth) {
    checkTag(tag(event), last);
    return content(event, depth);
  }

  private static Optional<String> tag(Event event) {
    if (event instanceof ScalarEvent scalar) {
      return scalar.getTag();
    }
    return event instanceof CollectionStartEvent some ? some.getTag() : Optional.empty();
  }

  private Yaml content(Event event, int depth) {
    Mark mark = last;
    parsed = limited(parsed + Limits.PER_OBJECT, mark);
    if (depth > Limits.DEPTH) {
      throw refuse(
          mark,
          Code.INVALID,
          "lists and mappings are nested deeper than " + Limits.DEPTH + " levels");
    }
    if (event instanceof AliasEvent alias) {
      return resolve(alias.getAlias(), mark);
    }
    Optional<Anchor> anchor = ((NodeEvent) event).getAnchor();
    anchor.ifPresent(open::add);
    Yaml node;
    if (event instanceof ScalarEvent scalar) {
      node = new Yaml.Scalar(mark, scalar.getValue(), scalar.isPlain() && !isString(scalar));
    } else if (event instanceof SequenceStartEvent) {
      node = sequence(mark, depth);
    } else {
      node = mapping(mark, depth);
    }
    anchor.ifPresent(name -> {
      open.remove(name);
      anchors.put(name, node);
    });
    return node;
  }

  private Yaml resolve(Anchor alias, Mark mark) {
    Yaml named = anchors.get(alias);
    if (named != null && !open.contains(alias)) {
      return named;
    }
    throw refuse(
        mark,
        Code.UNKNOWN_REFERENCE,
        open.contains(alias)
            ? "alias *" + alias + " is used inside the value that it refers to; remove the alias"
            : "alias *"
                + alias
                + " refers to an undefined anchor; define &"
                + alias
                + " earlier in the file");
  }

  private Yaml sequence(Mark mark, int depth) {
    List<Yaml> items = new ArrayList<>();
    long weight = Limits.PER_OBJECT;
    for (Event event = next(); event.getEventId() != Event.ID.SequenceEnd; event = next()) {
      Yaml item = node(event, depth + 1);
      weight = add(weight, item, mark);
      items.add(item);
    }
    return new Yaml.Sequence(mark, List.copyOf(items), weight);
  }

  private Yaml mapping(Mark mark, int depth) {
    Map<String, Yaml.Entry> entries = new LinkedHashMap<>();
    Yaml.@Nullable Entry merge = null;
    long weight = Limits.PER_OBJECT;
    for (Event event = next(); event.getEventId() != Event.ID.MappingEnd; event = next()) {
      Mark keyMark = last;
      if (!(node(event, depth + 1) instanceof Yaml.Scalar key)) {
        throw refuse(keyMark, Code.INVALID, "a key must be a single value, not a list or mapping");
      }
      Event valueEvent = next();
      Yaml.Below below = tag(valueEvent).map(BELOW::get).orElse(Yaml.Below.MERGED);
      Yaml value =
          below == Yaml.Below.MERGED ? node(valueEvent, depth + 1) : content(valueEvent, depth + 1);
      if (below == Yaml.Below.REMOVED) {
        value = new Yaml.Scalar(value.mark(), "", true);
      }
      weight = add(add(weight, key, mark), value, mark);
      boolean anchored =
          !(valueEvent instanceof AliasEvent) && ((NodeEvent) valueEvent).getAnchor().isPresent();
      Yaml.Entry entry = new Yaml.Entry(keyMark, value, below, anchored);
      boolean isMerge = key.plain() && key.text().equals(MERGE);
      Yaml.Entry first = isMerge ? merge : entries.putIfAbsent(key.text(), entry);
      if (first != null) {
        faults.accept(
            new ComposeFault(
                keyMark,
                Code.DUPLICATE,
                "",
                key.text(),
                "key '"
                    + key.text()
                    + "' occurs twice; the first is in line "
                    + first.mark().line()));
      } else if (isMerge) {
        merge = entry;
      }
    }
    if (merge != null) {
      merge(entries, merge);
    }
    return new Yaml.Mapping(mark, entries, weight);
  }

  /**
   * Applies a merge key ({@code <<}) to the entries of a mapping. Existing keys take precedence
   * over merged keys, and earlier merged mappings take precedence over later ones.
   */
  private static void merge(Map<String, Yaml.Entry> entries, Yaml.Entry merge) {
    List<Yaml> sources =
        merge.value() instanceof Yaml.Sequence several ? several.items() : List.of(merge.value());
    for (Yaml source : sources) {
      if (!(source instanceof Yaml.Mapping mapping)) {
        throw refuse(
            merge.mark(),
            Code.INVALID,
            "<< takes an alias of a mapping or a list of them, not " + source.kind());
      }
      mapping.entries().forEach(entries::putIfAbsent);
    }
  }

  static long add(long weight, Yaml child, Mark mark) {
    return limited(weight + child.weight(), mark);
  }

  private static long limited(long weight, Mark mark) {
    if (weight > Limits.PRODUCED) {
      throw refuse(
          mark,
          Code.INVALID,
          "the file has more than "
              + Limits.PRODUCED
              + " characters when its aliases are expanded and each key or value counts as "
              + Limits.PER_OBJECT
              + "; use fewer values, or smaller aliases");
    }
    return weight;
  }

  private static boolean isString(ScalarEvent scalar) {
    return scalar.getTag().filter((CORE_TAG + "str")::equals).isPresent();
  }

  private static void checkTag(Optional<String> tag, Mark mark) {
    boolean known =
        tag.isEmpty()
            || tag.get().equals("!")
            || (tag.get().startsWith(CORE_TAG)
                && CORE_TAGS.contains(tag.get().substring(CORE_TAG.length())));
    if (!known) {
      throw refuse(mark, Code.UNSUPPORTED, "tag " + tag.get() + " is not supported; remove it");
    }
  }

  private Event next() {
    Event event = events.next();
    last = mark(file, event.getStartMark());
    return event;
  }

  private static Mark mark(String file, Optional<org.snakeyaml.engine.v2.exceptions.Mark> mark) {
    return mark.map(at -> new Mark(file, at.getLine() + 1, at.getColumn() + 1))
        .orElse(new Mark(file, 1, 1));
  }

  /** Converts a character index in the text to a line and column. */
  private static Mark at(String file, String text, int position) {
    String before = text.substring(0, Math.min(Math.max(position, 0), text.length()));
    int line = (int) before.chars().filter(c -> c == '\n').count() + 1;
    return new Mark(file, line, before.length() - before.lastIndexOf('\n'));
  }

  private static ComposeException refuse(Mark mark, Code code, String message) {
    return new ComposeException(List.of(new ComposeFault(mark, code, "", "", message)));
  }
}
