package io.swarm4j.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.internal.admission.CronCalendar;
import io.swarm4j.model.JobSchedule;
import java.time.Instant;
import java.time.ZoneOffset;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.scheduling.support.CronExpression;

/**
 * Checks that a six-field cron expression fires at the same times as it does in Spring's
 * {@code @Scheduled}.
 */
class SixFieldsTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "* * * * * *",
        "*/7 * * * * ?",
        "5/20 1-3 */5 * * *",
        "0 30 2 * * *",
        "0 0/30 8-10 * * MON-FRI",
        "0 0 0 25 12 ?",
        "0 0 0 ? jan,JUL sun",
        "0 0 0 13 * FRI",
        "0 0 0 1-7 * 1",
        "0 0 0 */10 */2 *",
        "0 0 0 * * */2",
        "0 0 0 * * 0/2",
        "0 0 0 * * SUN/2",
        "0 0 0 * * 7/2",
        "0 0 0 * * SUN-TUE",
        "0 0 0 * * FRI-SUN",
        "0 0 0 * * 0-6/3",
        "0 0 0 29 2 *",
        "0 0 0 L * *",
        "0 0 0 L-3 * *",
        "0 0 0 1,L * *",
        "0 0 0 LW * *",
        "0 0 0 1W * *",
        "0 0 0 15W * *",
        "0 0 0 * * 5L",
        "0 0 0 * * THUL",
        "0 0 0 * * 0L",
        "0 0 0 ? * 5#2",
        "0 0 0 ? * MON#1,WED"
      })
  void dueTimesMatchSpringsCronExpression(String cron) {
    CronExpression spring = CronExpression.parse(cron);
    JobSchedule schedule = JobSchedule.of(cron);
    Instant previous = null;
    Instant at = Instant.parse("2027-01-31T23:58:41.5Z");
    for (int i = 0; i < 60; i++) {
      at = CronCalendar.INSTANCE.next(schedule, at);
      Instant after = previous == null ? Instant.parse("2027-01-31T23:58:41.5Z") : previous;

      assertThat(at).isEqualTo(spring.next(after.atZone(ZoneOffset.UTC)).toInstant());
      assertThat(CronCalendar.INSTANCE.last(schedule, at)).isEqualTo(at);
      if (previous != null) {
        assertThat(CronCalendar.INSTANCE.last(schedule, at.minusNanos(1))).isEqualTo(previous);
      }
      previous = at;
    }
  }
}
