package io.swarm4j.model.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Dependency;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Quota;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskStatus;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Replaces hidden values, and parts of them, by their names in text that others wrote, such as the
 * error of a runtime. A secret is also found in {@linkplain Quotations parts}; any other value only
 * whole, and in those parts that are {@link LikelySecrets}. Not thread-safe.
 */
public final class Redactor {

  /** Characters of a task's error that are reported and stored. */
  public static final int MAX_ERROR_LENGTH = 4096;

  private static final Pattern REPLACED = Pattern.compile("\\(hidden(: [^()]*)?\\)");
  private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{[^{}]*}}");
  private static final Pattern PROGRAM = Pattern.compile("[^\\s=:@]+");

  private static final String CUT = " ... (cut)";

  private final List<Map.Entry<String, String>> values = new ArrayList<>();
  private final List<Map.Entry<String, String>> wholeValues = new ArrayList<>();
  private final List<String> shown = new ArrayList<>();
  private boolean onlySecrets;

  /** For explanations: knows all hidden values of a spec. */
  public static Redactor of(ServiceSpec spec) {
    return of(spec, Disclosure::shows);
  }

  private static Redactor of(ServiceSpec spec, Predicate<RecordComponent> shows) {
    Redactor redactor = ofImage(spec);
    redactor.collect("", spec, false, shows);
    return redactor;
  }

  /** For the values that the image of a service has; knows none yet. */
  public static Redactor ofImage(ServiceSpec spec) {
    Redactor redactor = new Redactor();
    redactor.onlySecrets = spec.labels().containsKey(Disclosure.TEST_LABEL);
    String stack = spec.labels().get(Quota.NAMESPACE) + "_";
    Stream.concat(Stream.of(spec.name()), spec.task().dependsOn().stream().map(Dependency::service))
        .map(name -> name.startsWith(stack) ? name.substring(stack.length()) : name)
        .forEach(redactor.shown::add);
    return redactor;
  }

  /** For the error of a task, which may also name its program and its paths. */
  public static Redactor ofTaskErrors(ServiceSpec spec) {
    Redactor redactor = of(spec, Disclosure::quotes);
    ContainerSpec container = spec.task().container();
    List<String> words = container.command().isEmpty() ? container.args() : container.command();
    if (!words.isEmpty() && PROGRAM.matcher(words.get(0)).matches()) {
      redactor.shown.add(words.get(0));
    }
    return redactor;
  }

  private void collect(
      String path, @Nullable Object value, boolean isShown, Predicate<RecordComponent> shows) {
    if (value == null || RecordText.isPlain(value)) {
      return;
    }
    if (value instanceof Payload login) {
      hide(path, login);
      hideDecoded(path, login);
    } else if (value instanceof Record nested) {
      for (RecordComponent field : RecordText.fields(nested)) {
        String below = RecordText.below(path, field.getName());
        collect(below, RecordText.get(nested, field), shows.test(field), shows);
      }
    } else if (value instanceof Map<?, ?> map) {
      map.forEach(
          (key, each) -> {
            shown.add(key.toString());
            collect(RecordText.below(path, key), each, isShown, shows);
          });
    } else if (value instanceof Collection<?> collection) {
      collection.forEach(each -> collect(path, each, isShown, shows));
      if (!isShown) {
        hideOptions(path, collection);
      }
    } else if (isShown) {
      shown.add(value.toString());
    } else {
      // A placeholder names a value; what it stands for is hidden under its own name.
      for (String literal : PLACEHOLDER.split(value.toString(), -1)) {
        hideValue(path, literal);
      }
    }
  }

  /** The docker CLI sends a login in base 64, and a registry would quote what is in it. */
  private void hideDecoded(String name, Payload login) {
    String text = new String(login.bytes(), UTF_8).replace('-', '+').replace('_', '/');
    try {
      hide(name, new String(Base64.getDecoder().decode(text), UTF_8));
    } catch (IllegalArgumentException notEncoded) {
      // It is hidden as it stands.
    }
  }

  /** Adds the content of a secret. */
  public Redactor hide(String name, Payload content) {
    return hide(name, new String(content.bytes(), UTF_8));
  }

  /** Adds a value that is not known to be a secret, such as that of a variable. */
  public Redactor hideValue(String name, String value) {
    List<String> credentials =
        LikelySecrets.isName(name) ? List.of(value) : LikelySecrets.credentials(value);
    credentials.forEach(credential -> hideCredential(name, credential));
    if (!onlySecrets) {
      wholeValues.add(Map.entry(name, value));
      LikelySecrets.randomParts(value).forEach(part -> hide(name, part));
    }
    return this;
  }

  /**
   * Adds what may be secret in the arguments of an image, which are mostly its own words. One of
   * several lines is a script, whose variables and messages are about passwords without being any.
   */
  public Redactor hideArguments(String name, List<String> words) {
    for (String word : words) {
      for (String credential : LikelySecrets.credentials(word)) {
        if (!word.contains("\n")) {
          hideCredential(name, credential);
        } else if (!credential.contains("$")) {
          LikelySecrets.randomParts(credential).forEach(part -> hide(name, part));
        }
      }
      if (!onlySecrets && !word.matches("(?s).*[\\s/].*")) {
        LikelySecrets.randomParts(word).forEach(part -> hide(name, part));
      }
    }
    hideOptions(name, words);
    return this;
  }

  /** Adds the words that follow options such as {@code --password}. */
  private void hideOptions(String name, Collection<?> words) {
    String before = "";
    for (Object each : words) {
      if (each instanceof String word) {
        if (before.matches("-[\\w.-]+") && LikelySecrets.isName(before) && !word.startsWith("-")) {
          hideCredential(name, word);
        }
        before = word;
      }
    }
  }

  /** In a test, a password such as {@code postgres} is no secret, but a word that causes need. */
  private void hideCredential(String name, String value) {
    (onlySecrets ? LikelySecrets.randomParts(value) : List.of(value))
        .forEach(part -> hide(name, part));
  }

  /** Adds a secret. */
  public Redactor hide(String name, String value) {
    values.add(Map.entry(name, value));
    return this;
  }

  /** Adds the values of a task's variables. */
  public Redactor hideVariables(Map<String, String> variables) {
    variables.forEach(
        (name, value) -> {
          shown.add(name);
          hideValue("task.container.env." + name, value);
        });
    return this;
  }

  /**
   * The same status without hidden values in its error and its reason. Of an error that is far
   * longer than what is {@linkplain #MAX_ERROR_LENGTH stored}, only the beginning is read and kept.
   */
  public TaskStatus redact(TaskStatus status) {
    return withTexts(status, text -> redact(cut(text, 16 * MAX_ERROR_LENGTH)));
  }

  /** The same text with {@code (hidden: NAME)} for each value or part of one. */
  public String redact(String original) {
    String text = Disclosure.withoutCredentials(original);
    Quotations quotations = new Quotations(text);
    Set<String> known = new HashSet<>(shown);
    for (Map.Entry<String, String> value : values) {
      if (!known.contains(value.getValue())) { // such as a label that repeats the image
        quotations.find(value.getKey(), value.getValue());
      }
    }
    for (Map.Entry<String, String> value : wholeValues) {
      if (!known.contains(value.getValue())) {
        quotations.findWhole(value.getKey(), value.getValue());
      }
    }
    if (quotations.isEmpty()) {
      return text;
    }
    BitSet harmless = new BitSet();
    Disclosure.knownCauses(text).forEach(cause -> harmless.set(cause.start(), cause.end()));
    REPLACED.matcher(text).results().forEach(name -> harmless.set(name.start(), name.end()));
    for (String value : shown) {
      for (int at = value.isEmpty() ? -1 : text.indexOf(value);
          at >= 0;
          at = text.indexOf(value, at + value.length())) {
        harmless.set(at, at + value.length());
      }
    }
    return quotations.replace(harmless);
  }

  /** A status whose free texts have at most {@link #MAX_ERROR_LENGTH} characters. */
  public static TaskStatus cut(TaskStatus status) {
    TaskStatus cut = withTexts(status, text -> cut(text, MAX_ERROR_LENGTH));
    return cut.equals(status) ? status : cut;
  }

  private static String cut(String text, int length) {
    if (text.length() <= length) {
      return text;
    }
    int end = length - CUT.length();
    return text.substring(0, Character.isLowSurrogate(text.charAt(end)) ? end - 1 : end) + CUT;
  }

  /** A status in which each free text is changed. */
  static TaskStatus withTexts(TaskStatus status, UnaryOperator<String> change) {
    Reason reason = status.reason();
    if (reason instanceof Reason.StartFailed failed) {
      reason = new Reason.StartFailed(change.apply(failed.detail()));
    } else if (reason instanceof Reason.Image image) {
      reason = new Reason.Image(image.image(), change.apply(image.detail()));
    } else if (reason instanceof Reason.Unhealthy unhealthy) {
      reason = new Reason.Unhealthy(unhealthy.failures(), change.apply(unhealthy.detail()));
    } else if (reason instanceof Reason.Stopped stopped) {
      reason = new Reason.Stopped(change.apply(stopped.cause()));
    }
    return status.because(reason, change.apply(status.err()));
  }
}
