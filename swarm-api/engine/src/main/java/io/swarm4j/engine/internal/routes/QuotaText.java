package io.swarm4j.engine.internal.routes;

import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ScopeQuota.Resource;
import io.swarm4j.model.internal.NameSuggestions;
import io.swarm4j.text.internal.AmbiguousNumbers;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Parses and formats the limits of a scope quota, such as {@code cpu=0.5} and {@code memory=4g}.
 */
final class QuotaText {
  private static final String UNITS = "kmgt";
  private static final Pattern AMOUNT =
      Pattern.compile("(?i)([0-9]{1,19}(?:\\.[0-9]{1,9})?)(?:([kmgt])(?:i?b)?)?");

  private QuotaText() {}

  /**
   * Returns a copy of a quota with the given {@code RESOURCE=AMOUNT} limits applied. The amount
   * {@code unlimited} removes a limit.
   */
  static ScopeQuota change(ScopeQuota quota, List<String> limits) {
    Map<Resource, Long> changed = new EnumMap<>(Resource.class);
    changed.putAll(quota.limits());
    for (String limit : limits) {
      String[] parts = limit.split("=", 2);
      Resource resource = resource(parts[0], limit);
      String amount = parts.length == 2 ? parts[1] : "";
      if (amount.equals("unlimited")) {
        changed.remove(resource);
      } else {
        changed.put(resource, amount(resource, amount, limit));
      }
    }
    return new ScopeQuota(changed);
  }

  private static Resource resource(String name, String limit) {
    List<String> names = Arrays.stream(Resource.values()).map(QuotaText::name).toList();
    return Arrays.stream(Resource.values())
        .filter(each -> name(each).equals(name))
        .findAny()
        .orElseThrow(() ->
            invalid(
                limit,
                "RESOURCE=AMOUNT, where RESOURCE is one of "
                    + String.join(", ", names)
                    + NameSuggestions.setting(name, names)
                        .map(near -> "; did you mean " + near + "?")
                        .orElse("")));
  }

  private static long amount(Resource resource, String text, String limit) {
    Matcher parts = AMOUNT.matcher(text);
    String example = resource == Resource.CPU ? "0.5" : isBytes(resource) ? "512m or 4g" : "10";
    ApiException refusal = invalid(limit, "an amount such as " + example + ", or unlimited");
    if (!parts.matches() || (parts.group(2) != null && !isBytes(resource))) {
      throw refusal;
    }
    Optional<String> thousands = AmbiguousNumbers.otherReading(text);
    if (resource != Resource.CPU && thousands.isPresent()) {
      throw invalid(
          limit,
          thousands.get()
              + " if the dot separates thousands; a dot that is followed by three digits is"
              + " ambiguous");
    }
    BigDecimal number = new BigDecimal(parts.group(1));
    if (resource == Resource.CPU) {
      number = number.movePointRight(9);
    } else if (parts.group(2) != null) {
      int power = UNITS.indexOf(parts.group(2).toLowerCase(Locale.ROOT)) + 1;
      number =
          new BigDecimal(number.multiply(BigDecimal.valueOf(1L << (10 * power))).toBigInteger());
    }
    try {
      return number.longValueExact();
    } catch (ArithmeticException unfit) {
      throw refusal;
    }
  }

  private static ApiException invalid(String limit, String accepted) {
    return new ApiException(400, "invalid quota '" + limit + "': give " + accepted);
  }

  /**
   * Formats a quota as a comma-separated list of {@code RESOURCE=AMOUNT} limits, or as {@code
   * unlimited} if it has no limits.
   */
  static String write(ScopeQuota quota) {
    return quota.limits().isEmpty()
        ? "unlimited"
        : quota.limits().entrySet().stream()
            .map(limit -> name(limit.getKey()) + "=" + write(limit.getKey(), limit.getValue()))
            .collect(Collectors.joining(","));
  }

  static String write(Resource resource, long amount) {
    if (resource == Resource.CPU) {
      return BigDecimal.valueOf(amount, 9).stripTrailingZeros().toPlainString();
    }
    int power =
        isBytes(resource) && amount > 0
            ? Math.min(Long.numberOfTrailingZeros(amount) / 10, UNITS.length())
            : 0;
    return (amount >> (10 * power)) + (power == 0 ? "" : UNITS.substring(power - 1, power));
  }

  private static boolean isBytes(Resource resource) {
    return resource == Resource.MEMORY || resource == Resource.STORED_BYTES;
  }

  static String name(Resource resource) {
    return resource.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
