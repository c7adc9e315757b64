package io.swarm4j.internal.admission;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.temporal.TemporalAdjusters;

/**
 * A day entry of a six-field cron expression whose date depends on the month, such as {@code L},
 * {@code 15W} or {@code FRI#2}.
 */
sealed interface RelativeDays {

  boolean contain(LocalDate date);

  /** Matches the last day of the month ({@code L}), or a number of days before it ({@code L-3}). */
  record BeforeLast(int days) implements RelativeDays {
    @Override
    public boolean contain(LocalDate date) {
      return date.getDayOfMonth() == date.lengthOfMonth() - days;
    }
  }

  /**
   * Matches the weekday (Monday to Friday) that is nearest to a given day within the same month, as
   * in {@code 15W}.
   *
   * @param day the day of the month, or {@link Integer#MAX_VALUE} for the last day ({@code LW})
   */
  record WorkdayNear(int day) implements RelativeDays {
    @Override
    public boolean contain(LocalDate date) {
      int last = date.lengthOfMonth();
      int near = day == Integer.MAX_VALUE ? last : day;
      if (near > last) {
        return false;
      }
      int shift =
          switch (date.withDayOfMonth(near).getDayOfWeek()) {
            case SATURDAY -> near == 1 ? 2 : -1;
            case SUNDAY -> near == last ? -2 : 1;
            default -> 0;
          };
      return date.getDayOfMonth() == near + shift;
    }
  }

  /**
   * Matches the n-th occurrence of a weekday in the month. For example, {@code FRI#2} is the second
   * Friday, and {@code FRIL} (ordinal -1) is the last Friday.
   */
  record InMonth(DayOfWeek day, int ordinal) implements RelativeDays {
    @Override
    public boolean contain(LocalDate date) {
      return date.equals(date.with(TemporalAdjusters.dayOfWeekInMonth(ordinal, day)));
    }
  }
}
