package io.swarm4j.internal.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Fault;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.JobSchedule.Concurrency;
import io.swarm4j.model.JobSchedule.MissedRuns;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CronCalendarTest {
  private static final CronCalendar CALENDAR = CronCalendar.INSTANCE;
  private static final Instant MONDAY = Instant.parse("2027-02-08T12:00:00Z");

  /** Returns the next due times, and checks that searching backwards finds each of them too. */
  private static List<Instant> dues(JobSchedule schedule, Instant after, int count) {
    List<Instant> dues = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Instant before = i == 0 ? after : dues.get(i - 1);
      Instant due = CALENDAR.next(schedule, before);
      assertThat(CALENDAR.last(schedule, due)).isEqualTo(due);
      assertThat(CALENDAR.last(schedule, due.minusNanos(1))).isBeforeOrEqualTo(before);
      assertThat(CALENDAR.next(schedule, due.minusNanos(1))).isEqualTo(due);
      dues.add(due);
    }
    return dues;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      value = {
        "0 0 1-7 * */7 ~ 2027-03-07 2027-04-04 2027-05-02",
        "0 0 */2 * 1 ~ 2027-02-15 2027-03-01 2027-03-15",
        "0 0 *,5 * 1 ~ 2027-02-15 2027-02-22 2027-03-01",
        "0 0 13 * 5 ~ 2027-02-12 2027-02-13 2027-02-19",
        "0 0 1-31 * 1 ~ 2027-02-09 2027-02-10 2027-02-11",
        "0 0 1 * */1 ~ 2027-03-01 2027-04-01 2027-05-01",
        "0 0 31 */5 * ~ 2028-01-31 2029-01-31 2030-01-31",
        "0 0 29 feb */7 ~ 2032-02-29 2060-02-29 2088-02-29 2128-02-29"
      })
  void dayFieldsFollowCrontabSemantics(String cron, String dates) {
    List<Instant> expected =
        List.of(dates.split(" ")).stream().map(day -> Instant.parse(day + "T00:00:00Z")).toList();

    assertThat(dues(JobSchedule.of(cron), MONDAY, expected.size())).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      value = {
        "0 8 * * SUN-THU ~ 0 8 * * 0,1,2,3,4",
        "0 8 * * sun-sat/3,mon ~ 0 8 * * 0,1,3,6",
        "0 8 * * 7-1 ~ 0 8 * * 0,1",
        "0 8 * * 6-0 ~ 0 8 * * 0,6",
        "0 8 * * Sunday ~ 0 8 * * 7",
        "*/60 8 * * * ~ 0 8 * * *",
        "@weekly ~ 0 0 * * 7",
        "@Hourly ~ 0 0-23 * * *",
        "0 8 * * fri-sun ~ 0 8 * * 5,6,0",
        "0 8 * * sun-sun ~ 0 8 * * 0",
        "0 8 * * 0-7 ~ 0 8 * * *",
        "0 8 * * 7/2 ~ 0 8 * * 0,2,4,6",
        "0 8 1 mar-sep/3 * ~ 0 8 1 3,6,9 *",
        "5/20 /12 * * * ~ 5,25,45 0,12 * * *",
        "0 8|9 * * * ~ 0 8,9 * * *"
      })
  void formsMeanTheSame(String cron, String plain) {
    JobSchedule schedule = JobSchedule.of(cron);

    assertThat(dues(schedule, MONDAY, 20)).isEqualTo(dues(JobSchedule.of(plain), MONDAY, 20));
    assertThat(CronCalendar.faults(schedule)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      value = {
        "60 * * * * ~ numbers from 0 to 59 for the minute, not '60'",
        "1,,2 * * * * ~ numbers from 0 to 59 for the minute, not ''",
        "1-5/ * * * * ~ a step from 1 to 60 for the minute, not '1-5/'",
        "0 22-2 * * * ~ a range that begins with its lower end for the hour",
        "0 0 L * * ~ numbers from 1 to 31 for the day of the month",
        "0 0 * * fri-mon ~ a range that begins with its lower end for the day of the week",
        "0 0 * * sun- ~ numbers from 0 to 7 or English names for the day of the week"
      })
  void aRefusalNamesFieldAndEntry(String cron, String expected) {
    JobSchedule schedule = JobSchedule.of(cron);

    assertThat(CronCalendar.faults(schedule))
        .singleElement()
        .extracting(Fault::accepted)
        .asString()
        .startsWith(expected);
    assertThat(CALENDAR.next(schedule, MONDAY)).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"0 0 31 2 *", "* * 30 2 */2"})
  void aDateThatDoesNotExistIsNeverDue(String cron) {
    assertThat(CALENDAR.next(JobSchedule.of(cron), MONDAY)).isNull();
    assertThat(CALENDAR.last(JobSchedule.of(cron), MONDAY)).isNull();
  }

  @ParameterizedTest
  @CsvSource({
    "Europe/Berlin, 2027-03-27T00:00:00Z",
    "Europe/Berlin, 2027-10-30T00:00:00Z",
    "Australia/Lord_Howe, 2027-04-02T00:00:00Z"
  })
  void aJobAtIntervalsIsDueWheneverTheClockShowsItsTime(String zone, Instant start) {
    List<Instant> shown = new ArrayList<>();
    for (int minute = 1; minute < 4 * 24 * 60; minute++) {
      ZonedDateTime clock = start.plusSeconds(60L * minute).atZone(ZoneId.of(zone));
      if (clock.getMinute() % 20 == 0 && clock.getHour() >= 1 && clock.getHour() <= 2) {
        shown.add(clock.toInstant());
      }
    }
    JobSchedule schedule =
        new JobSchedule("*/20 1-2 * * *", zone, MissedRuns.SKIP, Concurrency.FORBID);

    assertThat(dues(schedule, start, shown.size())).isEqualTo(shown);
  }

  @Test
  void aStoredScheduleBeyondTheLimitIsStillDue() {
    JobSchedule schedule = JobSchedule.of("7,9,".repeat(50_000) + "7 * * * *");

    assertThat(CALENDAR.next(schedule, MONDAY)).isEqualTo(MONDAY.plusSeconds(7 * 60));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"0 0/15 0/1 * * ?", "0 0,15,30,45 0-23 * * *", "0,15,30,45 0-11,12-23 * * *"})
  void aJobOfAllHoursKeepsItsPaceWhenTheClockIsChanged(String cron) {
    JobSchedule schedule =
        new JobSchedule(cron, "Europe/Berlin", MissedRuns.SKIP, Concurrency.FORBID);
    for (String day : List.of("2027-03-28", "2027-10-31")) {
      Instant start = Instant.parse(day + "T00:00:00Z");
      List<Instant> quarters =
          IntStream.rangeClosed(1, 12).mapToObj(i -> start.plusSeconds(900L * i)).toList();

      assertThat(dues(schedule, start, quarters.size())).isEqualTo(quarters);
    }
  }
}
