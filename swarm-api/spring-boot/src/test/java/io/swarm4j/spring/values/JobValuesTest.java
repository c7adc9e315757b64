package io.swarm4j.spring.values;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Swarm;
import io.swarm4j.spring.SwarmAutoConfiguration;
import io.swarm4j.spring.values.Types.OrderId;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.Currency;
import java.util.Date;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TimeZone;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.SimpleTypeConverter;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.MethodParameter;
import org.springframework.format.support.DefaultFormattingConversionService;
import org.springframework.util.unit.DataSize;

/**
 * Sends each supported type to a job and back. The fixture {@code spring-boot-4} also compiles this
 * folder, so it uses only the public API.
 */
@Tag("slow")
@Timeout(120)
class JobValuesTest {
  private static final Locale LOCALE = Locale.getDefault();
  private static final TimeZone ZONE = TimeZone.getDefault();
  private static final List<String> ZONES = ZoneId.getAvailableZoneIds().stream().sorted().toList();
  private static final List<Locale> LOCALES =
      Stream.of(Locale.getAvailableLocales())
          .sorted(Comparator.comparing(Locale::toString))
          .toList();

  private static AnnotationConfigApplicationContext context;
  private static Types types;

  @BeforeAll
  static void start() {
    context =
        new AnnotationConfigApplicationContext(
            Types.class, Types.Derived.class, SwarmAutoConfiguration.class);
    types = context.getBean(Types.class);
  }

  @AfterAll
  static void close() {
    context.close();
  }

  @BeforeEach
  void reset() {
    Locale.setDefault(Locale.US);
    types.received = null;
    types.answer = null;
  }

  @AfterEach
  void restoreDefaults() {
    Locale.setDefault(LOCALE);
    TimeZone.setDefault(ZONE);
  }

  private static String call(String job, Map<String, String> arguments) {
    return context.getBean(Swarm.class).jobs().call(job, arguments, Duration.ofMinutes(1));
  }

  private static Object send(String job, String text) {
    call(job, Map.of("value", text));
    return types.received;
  }

  /** Converts a text in the way of the data binder of a controller. */
  private static Object asRequestParameter(String job, String text) {
    Method method =
        Stream.of(Types.class.getDeclaredMethods())
            .filter(each -> each.getName().equals(job))
            .findFirst()
            .orElseThrow();
    SimpleTypeConverter binder = new SimpleTypeConverter();
    binder.setConversionService(new DefaultFormattingConversionService());
    return binder.convertIfNecessary(
        text, method.getParameterTypes()[0], new MethodParameter(method, 0));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "primitive | '0x1F'",
        "wrapper | ' 42 '",
        "fraction | '1e-3'",
        "flag | 'yes'",
        "letter | 'ß'",
        "text | ' a,b '",
        "decimal | '1.50'",
        "big | '12345678901234567890'",
        "uuid | '123e4567-e89b-12d3-a456-426614174000'",
        "constant | 'DAYS'",
        "uri | 'urn:a:b'",
        "currency | 'EUR'",
        "zone | 'Europe/Berlin'",
        "instant | '1958-02-01T10:15:30Z'",
        "date | '1958-02-01'",
        "time | '10:15:30'",
        "dateTime | '1958-02-01T10:15:30'",
        "offsetTime | '10:15:30+01:00'",
        "offsetDateTime | '1958-02-01T10:15:30+01:00'",
        "zonedDateTime | '1958-02-01T10:15:30+01:00[Europe/Berlin]'",
        "legacyDate | 'Sat, 12 Aug 1995 13:30:00 GMT'",
        "yearMonth | '1958-02'",
        "year | '1958'",
        "duration | 'PT1M30S'",
        "period | 'P1Y2D'",
        "longs | '1,2'",
        "uuids | '123e4567-e89b-12d3-a456-426614174000'",
        "ints | '1, 2'",
        "dates | '1958-02-01,2058-02-01'",
        "times | '1958-02-01T10:15:30Z'",
        "constants | 'DAYS,HOURS'",
        "factory | '7'",
        "optional | '7'",
        "optionalList | '1,2'",
        "wildcard | '1,2'",
        "raw | '1,2'",
        "strings | 'a, b'",
        "pattern | '01.02.1958'",
        "patterns | '01.02.1958,02.01.1958'",
        "optionalPattern | '01.02.1958'",
        "legacyPattern | '01.02.1958'",
        "percent | '25%'",
        "wrapper | ''",
        "longs | ''",
        "optional | ''"
      })
  void anArgumentHasTheValueOfARequestParameter(String job, String text) {
    assertThat(send(job, text)).isEqualTo(asRequestParameter(job, text));
  }

  @Test
  void unitsAndDelimitersApply() {
    assertThat(send("seconds", "30")).isEqualTo(Duration.ofSeconds(30));
    assertThat(send("seconds", "30ms")).isEqualTo(Duration.ofMillis(30));
    assertThat(send("megabytes", "2")).isEqualTo(DataSize.ofMegabytes(2));
    assertThat(send("semicolons", "1;2")).isEqualTo(List.of(1L, 2L));
  }

  @Test
  void aTextWithoutTheDeclaredFormatIsStillUnderstood() {
    assertThat(send("pattern", "1958-02-01")).isEqualTo(LocalDate.of(1958, 2, 1));
    assertThat(send("pattern", "2/1/24")).isEqualTo(LocalDate.of(2024, 2, 1));
    assertThat(send("semicolons", "1,2")).isEqualTo(List.of(1L, 2L));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"de | 1234.50", "de | 1.234,50", "fr | 1234.50", "en | 1,234.50"})
  void aNumberFormatDoesNotChangeAPlainDecimal(String language, String text) {
    Locale.setDefault(Locale.forLanguageTag(language));

    assertThat(send("amount", text)).isEqualTo(new BigDecimal("1234.50"));
  }

  @ParameterizedTest
  @CsvSource({
    "UTC, 2023-11-14T22:13:20Z, Tue Nov 14 22:13:20 UTC 2023",
    "America/New_York, 2023-11-14T22:13:20Z, Tue Nov 14 17:13:20 EST 2023",
    "UTC, 2023-11-14T22:13:20.123Z, 2023-11-14T22:13:20.123Z",
    "Europe/Berlin, 2023-11-14T22:13:20Z, 2023-11-14T22:13:20Z",
    // China's CST would be read as the Central Standard Time of America.
    "Asia/Shanghai, 2023-11-14T22:13:20Z, 2023-11-14T22:13:20Z"
  })
  void aDateKeepsTheTextThatOlderMembersReadUnlessThatTextIsLossy(
      String zone, Instant instant, String text) {
    TimeZone.setDefault(TimeZone.getTimeZone(zone));
    types.answer = Date.from(instant);

    assertThat(call("legacyDate", Map.of("value", text))).isEqualTo(text);
    assertThat(types.received).isEqualTo(types.answer);
  }

  @Test
  void anOmittedOptionalIsEmpty() {
    call("optional", Map.of());

    assertThat(types.received).isEqualTo(Optional.empty());
  }

  @Test
  void typeVariablesAreResolved() {
    assertThat(call("inherited", Map.of("one", "1", "list", "2", "array", "3"))).isEqualTo("6");
    assertThat(call("inheritedResult", Map.of("value", "0x10"))).isEqualTo("16");
    assertThat(call("ofBeanMethod", Map.of("value", new UUID(1, 2).toString())))
        .isEqualTo("java.util.UUID");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "primitive | '' | int",
        "primitive | 3000000000 | int",
        "longs | 1,seventeen | java.util.List<java.lang.Long>",
        "optional | x | java.util.Optional<java.lang.Integer>",
        "pattern | 30.13.1958 | java.time.LocalDate",
        "ints | 1,x | int[]"
      })
  void aBadValueFailsTheCallBeforeTheMethodRuns(String job, String text, String type) {
    assertThatThrownBy(() -> send(job, text))
        .hasMessageContaining(
            "the argument 'value' has the value '"
                + text
                + "', which cannot be converted to "
                + type);
    assertThat(types.received).isNull();
  }

  private static Arguments type(String job, String anyText, Function<Random, Object> values) {
    return Arguments.of(job, anyText, values);
  }

  private static UUID uuid(Random random) {
    return new UUID(random.nextLong(), random.nextLong());
  }

  private static ZoneId zone(Random random) {
    return ZoneId.of(ZONES.get(random.nextInt(ZONES.size())));
  }

  private static Instant instant(Random random) {
    return Instant.ofEpochSecond(
            random.nextLong(-9_000_000_000L, 9_000_000_000L), random.nextInt(1_000_000_000))
        .truncatedTo(
            List.of(ChronoUnit.NANOS, ChronoUnit.SECONDS, ChronoUnit.MINUTES)
                .get(random.nextInt(3)));
  }

  private static ZonedDateTime zoned(Random random) {
    return instant(random).atZone(zone(random));
  }

  static Stream<Arguments> results() {
    return Stream.of(
        type("primitive", "0x1F", r -> r.nextInt()),
        type("wrapper", " 42 ", r -> r.nextLong()),
        type("fraction", "1e-3", r -> r.nextGaussian() * 1e12),
        type("flag", "yes", r -> r.nextBoolean()),
        type("letter", "ß", r -> (char) r.nextInt(1, 0xD000)),
        type("text", " a,b ", r -> " a,{{b}} " + (char) r.nextInt(1, 0xD000) + " "),
        type("decimal", "1.50", r -> BigDecimal.valueOf(r.nextLong(), r.nextInt(-9, 9))),
        type("big", "12345678901234567890", r -> new BigInteger(99, r)),
        type("uuid", "123e4567-e89b-12d3-a456-426614174000", r -> uuid(r)),
        type("constant", "DAYS", r -> TimeUnit.values()[r.nextInt(7)]),
        type("uri", "urn:a:b", r -> URI.create("urn:order:" + r.nextInt())),
        type("currency", "EUR", r -> Currency.getInstance(r.nextBoolean() ? "JPY" : "CHF")),
        type("zone", "Europe/Berlin", r -> zone(r)),
        type("instant", "1958-02-01T10:15:30Z", r -> instant(r)),
        type("date", "1958-02-01", r -> zoned(r).toLocalDate()),
        type("time", "10:15:30", r -> zoned(r).toLocalTime()),
        type("dateTime", "1958-02-01T10:15:30", r -> zoned(r).toLocalDateTime()),
        type("offsetTime", "10:15:30+01:00", r -> zoned(r).toOffsetDateTime().toOffsetTime()),
        type("offsetDateTime", "1958-02-01T10:15:30+01:00", r -> zoned(r).toOffsetDateTime()),
        type("zonedDateTime", "1958-02-01T10:15:30+01:00[Europe/Berlin]", r -> zoned(r)),
        type("legacyDate", "Sat, 12 Aug 1995 13:30:00 GMT", r -> Date.from(instant(r))),
        type("yearMonth", "1958-02", r -> YearMonth.from(zoned(r))),
        type("year", "1958", r -> Year.from(zoned(r))),
        type("duration", "PT1M30S", r -> Duration.ofNanos(r.nextLong())),
        type("period", "P1Y2D", r -> Period.of(r.nextInt(99), -r.nextInt(99), r.nextInt(99))),
        type("longs", "1,2", r -> r.longs(r.nextInt(4)).boxed().toList()),
        type(
            "uuids",
            "123e4567-e89b-12d3-a456-426614174000",
            r -> Set.copyOf(List.of(uuid(r), uuid(r)))),
        type("ints", "1, 2", r -> r.ints(r.nextInt(4)).toArray()),
        type(
            "dates",
            "1958-02-01,2058-02-01",
            r -> List.of(zoned(r).toLocalDate(), zoned(r).toLocalDate())),
        type("times", "1958-02-01T10:15:30Z", r -> new ZonedDateTime[] {zoned(r), zoned(r)}),
        type("constants", "DAYS,HOURS", r -> EnumSet.of(TimeUnit.values()[r.nextInt(7)])),
        type("factory", "7", r -> OrderId.of("" + r.nextInt())));
  }

  private static void moveToAnotherCountry(Random random) {
    Locale.setDefault(LOCALES.get(random.nextInt(LOCALES.size())));
    TimeZone.setDefault(TimeZone.getTimeZone(zone(random)));
  }

  @ParameterizedTest
  @MethodSource("results")
  void aResultReadsBackInAnyLocaleAndZone(
      String job, String anyText, Function<Random, Object> values) {
    Random random = new Random(job.hashCode());
    String text = anyText;
    Object sent = null;
    for (int i = 0; i < Integer.getInteger("swarm4j.values", 8); i++) {
      moveToAnotherCountry(random);
      types.answer = values.apply(random);
      String next = call(job, Map.of("value", text));
      if (sent != null) {
        assertThat(types.received).as("'%s' in %s", text, Locale.getDefault()).isEqualTo(sent);
      }
      sent = types.answer;
      text = next;
    }
  }

  @ParameterizedTest
  @MethodSource("results")
  void onlyLocalizedDatesAndTimesDifferFromTheTextsOfSpringBoot(
      String job, String anyText, Function<Random, Object> values) {
    TimeZone.setDefault(TimeZone.getTimeZone("Europe/Berlin"));
    types.answer = values.apply(new Random(1));
    boolean localized =
        Set.of(
                "date",
                "time",
                "dateTime",
                "offsetTime",
                "zonedDateTime",
                "legacyDate",
                "dates",
                "times")
            .contains(job);
    String ofBoot =
        ApplicationConversionService.getSharedInstance().convert(types.answer, String.class);

    assertThat(call(job, Map.of("value", anyText)).equals(ofBoot)).isEqualTo(!localized);
  }
}
