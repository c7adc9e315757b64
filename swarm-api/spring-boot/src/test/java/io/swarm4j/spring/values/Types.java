package io.swarm4j.spring.values;

import io.swarm4j.spring.Job;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Currency;
import java.util.Date;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.convert.DataSizeUnit;
import org.springframework.boot.convert.Delimiter;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.context.annotation.Bean;
import org.springframework.format.annotation.DateTimeFormat;
import org.springframework.format.annotation.NumberFormat;
import org.springframework.util.unit.DataSize;
import org.springframework.util.unit.DataUnit;

/**
 * Has a job for each type. A job records its argument, and returns the value that a test has set.
 */
class Types {
  volatile Object received;
  volatile Object answer;

  @SuppressWarnings("unchecked")
  private <T> T exchange(T value) {
    received = value;
    return answer == null ? value : (T) answer;
  }

  @Job(parameters = "value")
  int primitive(int value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  Long wrapper(Long value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  double fraction(double value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  boolean flag(boolean value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  char letter(char value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  String text(String value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  BigDecimal decimal(BigDecimal value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  BigInteger big(BigInteger value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  UUID uuid(UUID value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  TimeUnit constant(TimeUnit value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  URI uri(URI value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  Currency currency(Currency value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  ZoneId zone(ZoneId value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  Instant instant(Instant value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  LocalDate date(LocalDate value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  LocalTime time(LocalTime value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  LocalDateTime dateTime(LocalDateTime value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  OffsetTime offsetTime(OffsetTime value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  OffsetDateTime offsetDateTime(OffsetDateTime value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  ZonedDateTime zonedDateTime(ZonedDateTime value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  Date legacyDate(Date value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  YearMonth yearMonth(YearMonth value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  Year year(Year value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  Duration duration(Duration value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  Period period(Period value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  List<Long> longs(List<Long> value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  Set<UUID> uuids(Set<UUID> value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  int[] ints(int[] value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  List<LocalDate> dates(List<LocalDate> value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  ZonedDateTime[] times(ZonedDateTime[] value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  EnumSet<TimeUnit> constants(EnumSet<TimeUnit> value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  OrderId factory(OrderId value) {
    return exchange(value);
  }

  @Job(parameters = "value")
  void optional(Optional<Integer> value) {
    exchange(value);
  }

  @Job(parameters = "value")
  void optionalList(Optional<List<Long>> value) {
    exchange(value);
  }

  @Job(parameters = "value")
  void wildcard(Collection<? extends Long> value) {
    exchange(value);
  }

  @Job(parameters = "value")
  void raw(List<?> value) {
    exchange(value);
  }

  @Job(parameters = "value")
  void strings(List<String> value) {
    exchange(value);
  }

  @Job(parameters = "value")
  void pattern(@DateTimeFormat(pattern = "dd.MM.yyyy") LocalDate value) {
    exchange(value);
  }

  @Job(parameters = "value")
  void patterns(@DateTimeFormat(pattern = "dd.MM.yyyy") List<LocalDate> value) {
    exchange(value);
  }

  @Job(parameters = "value")
  void optionalPattern(@DateTimeFormat(pattern = "dd.MM.yyyy") Optional<LocalDate> value) {
    exchange(value);
  }

  @Job(parameters = "value")
  void legacyPattern(@DateTimeFormat(pattern = "dd.MM.yyyy") Date value) {
    exchange(value);
  }

  @Job(parameters = "value")
  void amount(@NumberFormat(pattern = "#,##0.00") BigDecimal value) {
    exchange(value);
  }

  @Job(parameters = "value")
  void percent(@NumberFormat(style = NumberFormat.Style.PERCENT) BigDecimal value) {
    exchange(value);
  }

  @Job(parameters = "value")
  void seconds(@DurationUnit(ChronoUnit.SECONDS) Duration value) {
    exchange(value);
  }

  @Job(parameters = "value")
  void megabytes(@DataSizeUnit(DataUnit.MEGABYTES) DataSize value) {
    exchange(value);
  }

  @Job(parameters = "value")
  void semicolons(@Delimiter(";") List<Long> value) {
    exchange(value);
  }

  /** A type of the application with a factory method. */
  public record OrderId(String number) {
    public static OrderId of(String number) {
      return new OrderId(number);
    }

    @Override
    public String toString() {
      return number;
    }
  }

  abstract static class Base<T> {
    @Job(parameters = {"one", "list", "array"})
    String inherited(T one, List<T> list, T[] array) {
      return sum(one, list.get(0), array[0]);
    }

    @Job(parameters = "value")
    T inheritedResult(T value) {
      return value;
    }

    abstract String sum(T a, T b, T c);
  }

  static class Derived extends Base<Long> {
    @Override
    String sum(Long a, Long b, Long c) {
      return Long.toString(a + b + c);
    }
  }

  static class Generic<T> {
    @Job(parameters = "value")
    String ofBeanMethod(T value) {
      return value.getClass().getName();
    }
  }

  @Bean
  Generic<UUID> generic() {
    return new Generic<>();
  }
}
