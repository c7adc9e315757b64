package io.swarm4j.internal.admission;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.temporal.TemporalAdjusters;

/** An entry of a schedule with six fields whose day depends on the month. */
sealed interface RelativeDays {

  boolean contain(LocalDate date);

  /** {@code L} and {@code L-3}: the last day of the month, or some days before it. */
  record BeforeLast(int days) implements RelativeDays {
    @Override
    public boolean contain(LocalDate date) {
      return date.getDayOfMonth() == date.lengthOfMonth() - days;
    }
  }

  /**
   * {@code 15W}: the day from Monday to Friday that is nearest to a day, within its month.
   *
   * @param day {@link Integer#MAX_VALUE} for the last one, {@code LW}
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

  /** {@code FRI#2} and {@code FRIL}: the second Friday of the month, or with -1 the last. */
  record InMonth(DayOfWeek day, int ordinal) implements RelativeDays {
    @Override
    public boolean contain(LocalDate date) {
      return date.equals(date.with(TemporalAdjusters.dayOfWeekInMonth(ordinal, day)));
    }
  }
}
