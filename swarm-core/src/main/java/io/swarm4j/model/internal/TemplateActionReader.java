package io.swarm4j.model.internal;

import io.swarm4j.model.Fault;
import io.swarm4j.model.internal.TemplateTree.Action;
import io.swarm4j.model.internal.TemplateTree.Application;
import io.swarm4j.model.internal.TemplateTree.Group;
import io.swarm4j.model.internal.TemplateTree.Literal;
import io.swarm4j.model.internal.TemplateTree.Mistake;
import io.swarm4j.model.internal.TemplateTree.Reference;
import io.swarm4j.model.internal.TemplateTree.Term;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses one action of a {@link Template}, which is the text inside a pair of double braces. */
final class TemplateActionReader {
  /**
   * The maximum number of function calls and parentheses in one template action. The same limit
   * applies to the number of arguments of each function. The limit keeps the syntax tree small.
   */
  private static final int MAX_NESTED = 100;

  private static final Pattern VARIABLES =
      Pattern.compile("(\\$\\w+)\\s*(?:,\\s*(\\$\\w+)\\s*)?(:?=)");
  private static final Pattern WORD = Pattern.compile("[^\\s()|]+");
  private static final Pattern REFERENCE = Pattern.compile("(\\$\\w*)?(?:\\.([\\w.-]*))?");
  private static final Pattern ESCAPE =
      Pattern.compile("\\\\(?:([ntr\"\\\\])|x(\\p{XDigit}{2})|u(\\p{XDigit}{4}))");

  private final String text;
  private final Predicate<String> declared;
  private final boolean dotIsRoot;
  private int position;
  private int nested;

  /**
   * Creates a parser for one action.
   *
   * @param text the text of the action, without a leading keyword such as {@code if}
   * @param declared tests whether a variable is in scope
   * @param dotIsRoot whether {@code .} still refers to the root value, because no enclosing block
   *     has rebound it
   */
  TemplateActionReader(String text, Predicate<String> declared, boolean dotIsRoot) {
    this.text = text;
    this.declared = declared;
    this.dotIsRoot = dotIsRoot;
  }

  /**
   * Parses the action.
   *
   * @param source the original text of the action, for error messages
   * @throws Mistake if the action is malformed
   */
  Action read(String source) {
    List<String> variables = new ArrayList<>();
    Matcher names = VARIABLES.matcher(text);
    boolean declares = false;
    if (names.lookingAt()) {
      variables.add(names.group(1));
      if (names.group(2) != null) {
        variables.add(names.group(2));
      }
      declares = names.group(3).equals(":=");
      if (!declares) {
        variables.forEach(this::requireDeclared);
      }
      position = names.end();
    }
    Term value = pipeline();
    if (position < text.length()) {
      throw new Mistake("an opening '(' for each ')'");
    }
    return new Action(source, variables, declares, value);
  }

  private Term pipeline() {
    Term value = command(null);
    while (skip('|')) {
      value = command(value);
    }
    return value;
  }

  private Term command(@Nullable Term piped) {
    if (++nested > MAX_NESTED) {
      throw new Mistake("at most " + MAX_NESTED + " functions and parentheses");
    }
    Term first = operand();
    List<Term> arguments = new ArrayList<>();
    while (hasOperand()) {
      arguments.add(operand());
      if (arguments.size() > MAX_NESTED) {
        throw new Mistake("at most " + MAX_NESTED + " arguments");
      }
    }
    if (piped != null) {
      arguments.add(piped);
    }
    if (arguments.isEmpty()) {
      return first;
    } else if (first instanceof Application named && named.arguments().isEmpty()) {
      return new Application(named.function(), arguments);
    }
    throw new Mistake("a function before the arguments");
  }

  private boolean hasOperand() {
    while (position < text.length() && Character.isWhitespace(text.charAt(position))) {
      position++;
    }
    return position < text.length() && ")|".indexOf(text.charAt(position)) < 0;
  }

  private boolean skip(char sign) {
    boolean found = !hasOperand() && position < text.length() && text.charAt(position) == sign;
    position += found ? 1 : 0;
    return found;
  }

  private Term operand() {
    if (!hasOperand()) {
      throw new Mistake(Fault.Code.MISSING, "a placeholder, a value or a function");
    }
    char first = text.charAt(position);
    if (first == '(') {
      position++;
      Term inner = pipeline();
      if (!skip(')')) {
        throw new Mistake("a ')' for each '('");
      }
      return inner;
    } else if (first == '"' || first == '`') {
      int end = endOfString(text, position);
      if (end < 0) {
        throw new Mistake("a closing quote at the end of the string");
      }
      String written = text.substring(position + 1, end - 1);
      position = end;
      return new Literal(first == '`' ? written : unescaped(written));
    }
    Matcher word = WORD.matcher(text).region(position, text.length());
    position = word.lookingAt() ? word.end() : text.length();
    return word(word.group());
  }

  /**
   * Returns the index after the closing quote of the string literal that begins at {@code start},
   * or -1 if the literal is not closed.
   */
  static int endOfString(String text, int start) {
    char quote = text.charAt(start);
    for (int i = start + 1; i < text.length(); i++) {
      if (text.charAt(i) == quote) {
        return i + 1;
      } else if (quote == '"' && text.charAt(i) == '\\') {
        i++;
      }
    }
    return -1;
  }

  private static String unescaped(String written) {
    return ESCAPE
        .matcher(written)
        .replaceAll(escape -> {
          char meant =
              escape.group(1) == null
                  ? (char) Integer.parseInt(escape.group().substring(2), 16)
                  : "\n\t\r\"\\".charAt("ntr\"\\".indexOf(escape.group(1)));
          return Matcher.quoteReplacement(String.valueOf(meant));
        });
  }

  private Term word(String word) {
    Matcher reference = REFERENCE.matcher(word);
    if (word.matches("[-+]?\\d{1,18}")) {
      return new Literal(Long.parseLong(word));
    } else if (word.equals("true") || word.equals("false")) {
      return new Literal(Boolean.parseBoolean(word));
    } else if (TemplateFunctions.NAMES.contains(word)) {
      return new Application(word, List.of());
    } else if (!reference.matches()) {
      throw Mistake.unknown();
    }
    String variable = reference.group(1) == null ? Reference.DOT : reference.group(1);
    String path = reference.group(2) == null ? "" : reference.group(2);
    if (variable.equals(Reference.ROOT) || (dotIsRoot && variable.equals(Reference.DOT))) {
      if (!Template.FIELDS.contains(path)
          && !Group.exists(path)
          && !(path + ".").startsWith(Group.LABELS + ".")) {
        throw Mistake.unknown();
      }
      return new Reference(Reference.ROOT, path);
    } else if (!variable.equals(Reference.DOT)) {
      requireDeclared(variable);
    }
    return new Reference(variable, path);
  }

  private void requireDeclared(String variable) {
    if (!declared.test(variable)) {
      throw new Mistake(Fault.Code.UNKNOWN_REFERENCE, "a variable that was declared with :=");
    }
  }
}
