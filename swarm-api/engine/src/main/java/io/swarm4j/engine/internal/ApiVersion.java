package io.swarm4j.engine.internal;

import io.swarm4j.engine.internal.http.Request;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A version of the Docker Engine API, such as 1.41.
 *
 * @param implied whether the request's path contained no version. Such a request gets the features
 *     of all versions. Its responses also keep the fields that were removed from the API after
 *     {@link #BEFORE_REMOVALS}, so that existing clients keep working.
 */
public record ApiVersion(int major, int minor, boolean implied) implements Comparable<ApiVersion> {
  public static final ApiVersion OLDEST = new ApiVersion(1, 24);
  public static final ApiVersion NEWEST = new ApiVersion(1, 56);
  public static final ApiVersion BEFORE_REMOVALS = new ApiVersion(1, 51);

  private static final Pattern SEGMENT = Pattern.compile("v(\\d{1,4})\\.(\\d{1,4})");

  public ApiVersion(int major, int minor) {
    this(major, minor, false);
  }

  /** Returns this version marked as implied, for a request whose path has no version. */
  public ApiVersion asImplied() {
    return new ApiVersion(major, minor, true);
  }

  /**
   * Returns whether the request gets the features that API version 1.{@code since} added. A request
   * without a version gets all features.
   */
  public boolean hasAdditionsOf(int since) {
    return implied || isAtLeast(1, since);
  }

  /**
   * Returns whether a response for this API version must omit the fields that Docker removed in
   * version 1.{@code since}. The result is false if the request's path had no version, because such
   * a request keeps the removed fields.
   */
  public boolean hasRemovalsOf(int since) {
    return !implied && isAtLeast(1, since);
  }

  /**
   * Returns the version in the first segment of a request's path, or null if the path has no
   * version.
   */
  public static @Nullable ApiVersion of(Request request) {
    if (request.segments().isEmpty()) {
      return null;
    }
    return parse(request.segments().getFirst());
  }

  /** Parses a version such as {@code v1.41}, or returns null if the text is not a version. */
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
