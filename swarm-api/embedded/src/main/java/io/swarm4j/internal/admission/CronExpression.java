package io.swarm4j.internal.admission;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A parsed cron expression with five or six fields. Parsing takes linear time, and the cost of
 * finding a matching time does not depend on the length of the expression.
 *
 * <p>Five fields are interpreted as in {@code crontab}. In addition, the parser supports forms that
 * earlier versions accepted and may have stored. The steps {@code 5/20} and {@code /20} run to the
 * end of the field's range. Alternatives are separated by a bar, so {@code 0|30 9|12 * * *} means
 * 9:00 and 12:30.
 *
 * <p>Six fields are interpreted as in Spring. The first field is the second, a date must match both
 * day fields, the week begins on Monday, and {@code ?} and the {@link RelativeDays} forms are
 * supported.
 *
 * <p>Instances do not change after construction and may be used on any thread.
 */
public final class CronExpression {
  /**
   * The number of years to search for a match. The rarest possible date is 29 February on a given
   * weekday, whose longest gap spans the year 2100.
   */
  private static final int SEARCHED_YEARS = 41;

  private static final int SUNDAY = 7;

  private enum Field {
    SECOND("second", 0, 59),
    MINUTE("minute", 0, 59),
    HOUR("hour", 0, 23),
    DAY("day of the month", 1, 31),
    MONTH("month", 1, 12),
    WEEKDAY("day of the week", 0, SUNDAY);

    private final String label;
    private final int least;
    private final int most;

    Field(String label, int least, int most) {
      this.label = label;
      this.least = least;
      this.most = most;
    }
  }

  /**
   * The times that a cron expression matches, with the values of each field stored as a bit set. An
   * expression whose fields contain alternatives separated by {@code |} has one instance for each
   * alternative.
   *
   * @param bothDays true if a date must match both the day of the month and the day of the week,
   *     false if either is enough
   */
  private record Times(
      long seconds,
      long minutes,
      long hours,
      Values days,
      long months,
      Values weekdays,
      boolean bothDays) {

    boolean matches(LocalDate date) {
      boolean day = has(days.bits, date.getDayOfMonth()) || days.relate(date);
      int weekday = date.getDayOfWeek().getValue();
      boolean inWeek =
          has(weekdays.bits, weekday)
              || has(weekdays.bits, weekday % SUNDAY)
              || weekdays.relate(date);
      return bothDays ? day && inWeek : day || inWeek;
    }

    /**
     * Returns the nearest matching time from {@code start} in the given direction (1 or -1), or
     * null if there is none. Each step skips the largest time unit that does not match.
     */
    @Nullable LocalDateTime search(LocalDateTime start, int direction) {
      LocalDateTime time = start;
      while (Math.abs(time.getYear() - start.getYear()) <= SEARCHED_YEARS) {
        if (!has(months, time.getMonthValue())) {
          time =
              leave(
                  time.toLocalDate().withDayOfMonth(1).atStartOfDay(),
                  ChronoUnit.MONTHS,
                  direction);
        } else if (!matches(time.toLocalDate())) {
          time = leave(time, ChronoUnit.DAYS, direction);
        } else if (!has(hours, time.getHour())) {
          time = leave(time, ChronoUnit.HOURS, direction);
        } else if (!has(minutes, time.getMinute())) {
          time = leave(time, ChronoUnit.MINUTES, direction);
        } else if (!has(seconds, time.getSecond())) {
          time = time.plusSeconds(direction);
        } else {
          return time;
        }
      }
      return null;
    }

    private static LocalDateTime leave(LocalDateTime time, ChronoUnit unit, int direction) {
      LocalDateTime start = unit == ChronoUnit.MONTHS ? time : time.truncatedTo(unit);
      return direction > 0 ? start.plus(1, unit) : start.minusSeconds(1);
    }

    private static boolean has(long values, int value) {
      return (values >>> value & 1) != 0;
    }
  }

  private record Values(long bits, boolean beginsWithStar, Set<RelativeDays> relative) {
    boolean relate(LocalDate date) {
      return !relative.isEmpty() && relative.stream().anyMatch(days -> days.contain(date));
    }
  }

  private final boolean sixFields;
  private final List<Times> alternatives;

  /**
   * Parses an expression with five or six fields.
   *
   * @throws IllegalArgumentException if an entry is invalid; the message describes what was
   *     expected
   */
  CronExpression(String cron) {
    sixFields = cron.trim().split("\\s+").length == Field.values().length;

    String[] texts = ((sixFields ? "" : "0 ") + cron.trim()).split("\\s+");
    int count = Stream.of(texts).mapToInt(text -> text.split("\\|", -1).length).max().orElseThrow();
    List<Values> seconds = alternatives(Field.SECOND, texts[0], count);
    List<Values> minutes = alternatives(Field.MINUTE, texts[1], count);
    List<Values> hours = alternatives(Field.HOUR, texts[2], count);
    List<Values> days = alternatives(Field.DAY, texts[3], count);
    List<Values> months = alternatives(Field.MONTH, texts[4], count);
    List<Values> weekdays = alternatives(Field.WEEKDAY, texts[5], count);
    alternatives =
        IntStream.range(0, count)
            .mapToObj(i ->
                new Times(
                    seconds.get(i).bits,
                    minutes.get(i).bits,
                    hours.get(i).bits,
                    days.get(i),
                    months.get(i).bits,
                    weekdays.get(i),
                    sixFields || days.get(i).beginsWithStar || weekdays.get(i).beginsWithStar))
            .distinct()
            .toList();
  }

  /**
   * Parses one field of a cron expression, and returns the field's values for each of {@code count}
   * schedules. An expression can combine several schedules with {@code |}. For example, {@code 0|30
   * 9|12 * * *} means 9:00 and 12:30. A field without {@code |} has the same values in all
   * schedules.
   */
  private List<Values> alternatives(Field field, String text, int count) {
    List<Values> all = Stream.of(text.split("\\|", -1)).map(each -> list(field, each)).toList();
    if (all.size() != 1 && all.size() != count) {
      throw new IllegalArgumentException("commas between the entries of the " + field.label);
    }
    return all.size() == 1 ? Collections.nCopies(count, all.getFirst()) : all;
  }

  /** Counts the list entries in all fields of a cron expression without parsing them. */
  public static int entries(String cron) {
    return cron.trim().split("\\s+").length
        + (int) cron.chars().filter(c -> c == ',' || c == '|').count();
  }

  /**
   * Returns whether the expression matches in all 24 hours of the day, regardless of how the hour
   * field is written.
   */
  boolean hasAllHours() {
    return alternatives.stream().allMatch(times -> Long.bitCount(times.hours) == 24);
  }

  /**
   * Returns the first matching second after {@code time}, or null if the expression never matches,
   * as for 31 February.
   */
  @Nullable LocalDateTime after(LocalDateTime time) {
    return search(time.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1), 1);
  }

  /** Returns the last matching second before {@code time}, or null if there is none. */
  @Nullable LocalDateTime before(LocalDateTime time) {
    return search(time.minusNanos(1).truncatedTo(ChronoUnit.SECONDS), -1);
  }

  private @Nullable LocalDateTime search(LocalDateTime start, int direction) {
    LocalDateTime nearest = null;
    for (Times times : alternatives) {
      LocalDateTime found = times.search(start, direction);
      if (found != null && (nearest == null || found.isBefore(nearest) == direction > 0)) {
        nearest = found;
      }
    }
    return nearest;
  }

  private Values list(Field field, String list) {
    boolean ofDays = sixFields && (field == Field.DAY || field == Field.WEEKDAY);
    long values = 0;
    Set<RelativeDays> relative = new LinkedHashSet<>();
    for (String entry : list.split(",", -1)) {
      RelativeDays days = ofDays ? relative(field, entry) : null;
      if (days != null) {
        relative.add(days);
      } else {
        values |= entry(field, ofDays && entry.equals("?") ? "*" : entry);
      }
    }
    return new Values(values, list.startsWith("*"), relative);
  }

  /**
   * Parses a day entry that uses {@code L}, {@code W} or {@code #}. Returns null for any other
   * entry.
   */
  private @Nullable RelativeDays relative(Field field, String entry) {
    String text = entry.toUpperCase(Locale.ROOT);
    String stem = text.substring(0, Math.max(0, text.length() - 1));
    if (field == Field.DAY) {
      if (text.equals("L") || text.startsWith("L-")) {
        return new RelativeDays.BeforeLast(
            text.equals("L") ? 0 : count(text.substring(2), field.most - 1, field, entry));
      }
      if (text.equals("LW")) {
        return new RelativeDays.WorkdayNear(Integer.MAX_VALUE);
      }
      return text.endsWith("W") ? new RelativeDays.WorkdayNear(value(field, stem, entry)) : null;
    }
    int hash = text.indexOf('#');
    if (hash < 0 && !text.endsWith("L")) {
      return null;
    }
    int day = value(field, hash < 0 ? stem : text.substring(0, hash), entry);
    return new RelativeDays.InMonth(
        DayOfWeek.of(day == 0 ? SUNDAY : day),
        hash < 0 ? -1 : count(text.substring(hash + 1), 5, field, entry));
  }

  private static int count(String text, int most, Field field, String entry) {
    int count = number(text);
    if (count < 1 || count > most) {
      throw wrong("a count from 1 to " + most, field, entry);
    }
    return count;
  }

  private long entry(Field field, String entry) {
    int slash = entry.indexOf('/');
    String range = slash < 0 ? entry : entry.substring(0, slash);
    int step = slash < 0 ? 1 : number(entry.substring(slash + 1));
    if (step < 1 || step > field.most + 1) {
      throw wrong("a step from 1 to " + (field.most + 1), field, entry);
    }

    int dash = range.indexOf('-');
    int from = sixFields && field == Field.WEEKDAY ? 1 : field.least;
    int to = field.most;
    if (dash >= 0) {
      from = value(field, range.substring(0, dash), entry);
      to = value(field, range.substring(dash + 1), entry);
      // Sunday can be both the first day (0) and the last day (7) of a range.
      if (field == Field.WEEKDAY) {

        from = from == SUNDAY && to < SUNDAY ? 0 : from;
        to = to == 0 && from > 0 ? SUNDAY : to;
      }
      if (from > to) {
        throw wrong("a range that begins with its lower end", field, entry);
      }
    } else if (slash < 0 && !range.equals("*")) {
      from = value(field, range, entry);
      to = from;
    } else if (!range.isEmpty() && !range.equals("*")) {
      int start = value(field, range, entry);
      if (field != Field.WEEKDAY) {
        from = start;
        // With six fields, the week begins on Monday. A step that starts at "sun" therefore starts
        // on the last day of the week, whereas a step that starts at 0 starts on the Sunday before
        // Monday.
      } else if (sixFields) {
        from = start == 0 && Character.isLetter(range.charAt(0)) ? SUNDAY : start;
      } else {
        from = start % SUNDAY;
      }
    }
    long values = 0;
    for (int value = from; value <= to; value += step) {
      values |= 1L << value;
    }
    return values;
  }

  /**
   * Parses a field value, which is a number or an English month or weekday name of at least three
   * letters. The name of Sunday is returned as 0.
   */
  private int value(Field field, String text, String entry) {
    List<Enum<?>> names =
        field == Field.MONTH
            ? List.of(Month.values())
            : field == Field.WEEKDAY ? List.of(DayOfWeek.values()) : List.of();
    String upper = text.toUpperCase(Locale.ROOT);
    for (int i = 0; i < names.size(); i++) {
      if (upper.length() >= 3 && names.get(i).name().startsWith(upper)) {

        return field == Field.WEEKDAY ? (i + 1) % SUNDAY : i + 1;
      }
    }
    int value = number(text);
    if (value < field.least || value > field.most) {
      String name = names.isEmpty() ? "" : " or English names";
      throw wrong("numbers from " + field.least + " to " + field.most + name, field, entry);
    }
    return value;
  }

  /** Parses an integer, or returns -1 if the text is not a number. */
  private static int number(String text) {
    try {
      return Integer.parseInt(text);
    } catch (NumberFormatException malformed) {
      return -1;
    }
  }

  private static IllegalArgumentException wrong(String expected, Field field, String entry) {
    String shown = entry.length() > 40 ? entry.substring(0, 40) + "..." : entry;
    return new IllegalArgumentException(
        expected + " for the " + field.label + ", not '" + shown + "'");
  }
}
