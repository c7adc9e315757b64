package io.swarm4j.engine.internal.http;

import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The decoded query parameters of a request. */
public record Query(Map<String, List<String>> values) {
  private static final Set<String> NO = Set.of("", "0", "no", "false", "none");

  static Query of(QueryStringDecoder decoder) {
    return new Query(decoder.parameters());
  }

  /** Returns the first value of a parameter, or null if the parameter is absent. */
  public @Nullable String get(String name) {
    List<String> all = values.get(name);
    return all == null || all.isEmpty() ? null : all.getFirst();
  }

  /** Returns the first value of a parameter, or {@code fallback} if the parameter is absent. */
  public String get(String name, String fallback) {
    String value = get(name);
    return value == null ? fallback : value;
  }

  /**
   * Returns the value of a boolean parameter by Docker's rules. The result is false if the
   * parameter is absent, empty, {@code 0}, {@code no}, {@code false} or {@code none}, and true
   * otherwise.
   */
  public boolean flag(String name) {
    String value = get(name);
    return value != null && !NO.contains(value.strip().toLowerCase(java.util.Locale.ROOT));
  }
}
