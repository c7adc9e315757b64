package io.swarm4j.engine.internal;

import io.swarm4j.engine.http.Request;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A version of the Engine API, such as 1.41.
 *
 * @param implied whether the request named none. It then gets the additions of all versions, and
 *     still what those after {@link #BEFORE_REMOVALS} have removed, so that its program keeps
 *     working.
 */
public record ApiVersion(int major, int minor, boolean implied) implements Comparable<ApiVersion> {
  public static final ApiVersion OLDEST = new ApiVersion(1, 24);
  public static final ApiVersion NEWEST = new ApiVersion(1, 56);
  public static final ApiVersion BEFORE_REMOVALS = new ApiVersion(1, 51);

  private static final Pattern SEGMENT = Pattern.compile("v(\\d{1,4})\\.(\\d{1,4})");

  public ApiVersion(int major, int minor) {
    this(major, minor, false);
  }

  /** The same version for a request that names none. */
  public ApiVersion asImplied() {
    return new ApiVersion(major, minor, true);
  }

  /** Whether a request gets what version 1.{@code since} has added to the swarm's own routes. */
  public boolean hasAdditionsOf(int since) {
    return implied || isAtLeast(1, since);
  }

  /** Whether a request goes without what version 1.{@code since} has removed. */
  public boolean hasRemovalsOf(int since) {
    return !implied && isAtLeast(1, since);
  }

  /** The version that a request's path begins with, null if it has none. */
  public static @Nullable ApiVersion of(Request request) {
    if (request.segments().isEmpty()) {
      return null;
    }
    return parse(request.segments().get(0));
  }

  /** Reads a text such as {@code v1.41}; null if it is none. */
  public static @Nullable ApiVersion parse(String text) {
    Matcher segment = SEGMENT.matcher(text);
    return segment.matches()
        ? new ApiVersion(Integer.parseInt(segment.group(1)), Integer.parseInt(segment.group(2)))
        : null;
  }

  @Override
  public int compareTo(ApiVersion other) {
    return major == other.major
        ? Integer.compare(minor, other.minor)
        : Integer.compare(major, other.major);
  }

  public boolean isAtLeast(int otherMajor, int otherMinor) {
    return compareTo(new ApiVersion(otherMajor, otherMinor)) >= 0;
  }

  @Override
  public String toString() {
    return major + "." + minor;
  }
}
