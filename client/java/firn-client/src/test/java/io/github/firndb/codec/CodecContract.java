package io.github.firndb.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import io.github.firndb.internal.EventClasses;
import io.github.firndb.json.Json;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What both Jackson codecs must do alike. JSON is written with single quotes here. */
abstract class CodecContract {
  enum Currency {
    EUR,
    USD
  }

  record Line(int count, BigDecimal price) {
    Line {
      if (count < 0) {
        throw new IllegalArgumentException("the count is negative");
      }
    }

    public boolean isFree() {
      return price.signum() == 0;
    }

    public String getLabel() {
      return "derived";
    }
  }

  record Order(
      String name,
      int count,
      long total,
      byte small,
      double ratio,
      boolean isPaid,
      Currency currency,
      UUID id,
      Instant at,
      LocalDate day,
      List<Line> lines,
      List<List<String>> notes,
      Map<Integer, Long> seats) {}

  private static final String ORDER =
      "{'name':'é😀\\u001b','count':1,'total':9007199254740993,'small':1,'ratio':1e-07,"
          + "'isPaid':true,'currency':'EUR','id':'00000000-0000-0000-0000-00000000000a',"
          + "'at':'2026-03-01T09:00:00.000000Z','day':'2026-03-01',"
          + "'lines':[{'count':2,'price':0.000000010}],'notes':[['a']],'seats':{'7':1,'3':2}}";

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "kind")
  @JsonSubTypes(@JsonSubTypes.Type(Card.class))
  sealed interface Payment {}

  record Card(BigDecimal fee, Set<String> flags) implements Payment {}

  record Iban(@JsonValue String text) {}

  static final class Mutable {
    public int count;
  }

  static final class Created {
    public final int count;

    @JsonCreator
    Created(@JsonProperty("count") int count) {
      this.count = count;
    }
  }

  private final Codec codec;
  private final Codec lenientSnakeCase;

  CodecContract(Codec codec, Codec lenientSnakeCase) {
    this.codec = codec;
    this.lenientSnakeCase = lenientSnakeCase;
  }

  record Limited(int cents, @Nullable Integer limit) {}

  @Test
  void stateSkipsNewFieldsButNoMisspeltOnes() throws IOException {
    byte[] added = Json.of(Map.of("cents", 5, "why", List.of(Map.of("a", 1)))).toBytes();
    assertThat(codec.decodeState(added, Limited.class)).isEqualTo(new Limited(5, null));
    byte[] misspelt = Json.of(Map.of("cents", 5, "limt", 1)).toBytes();
    assertThatThrownBy(() -> codec.decodeState(misspelt, Limited.class))
        .hasMessage("/limt: the class has no such field, but has limit");
    Json vectors = Json.parse(Files.readAllBytes(Path.of("../../scenarios/vectors/fields.json")));
    for (Map.Entry<String, Json> kind : vectors.asMap().entrySet()) {
      for (Json pair : kind.getValue().asList()) {
        assertThat(SkippedFields.areAlike(pair.get(0).asString(), pair.get(1).asString()))
            .as(pair.toString())
            .isEqualTo(kind.getKey().equals("alike"));
      }
    }
  }

  @Test
  void valuesComeBackExactly() {
    assertStored(decode(ORDER, Order.class), ORDER);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          extra    | 'secret'                 | /extra         | no such field
          count    |                          | /count         | missing
          name     |                          | /name          | missing
          count    | null                     | /count         | null
          name     | null                     | /name          | null
          count    | 1.5                      | /count         | fraction
          count    | '3'                      | /count         | found a string
          count    | true                     | /count         | found a boolean
          count    | 2147483648               | /count         | does not fit
          total    | 1e999999999              | /total         | does not fit
          small    | 200                      | /small         | not a byte
          ratio    | 9007199254740993         | /ratio         | would round
          ratio    | 1e999                    | /ratio         | would round
          ratio    | 'NaN'                    | /ratio         | found a string
          name     | 5                        | /name          | found a number
          isPaid   | 1                        | /isPaid        | found a number
          currency | 1                        | /currency      | [EUR, USD]
          currency | '1'                      | /currency      | [EUR, USD]
          currency | 'secret'                 | /currency      | [EUR, USD]
          id       | 'secret'                 | /id            | UUID
          at       | 1700000000               | /at            | found a number
          at       | '2026-03-01T09:00:00'    | /at            | zone
          day      | '2026-03-01T09:00:00'    | /day           | not a date
          lines    | 'secret'                 | /lines         | does not fit
          lines    | [null]                   | /lines/0       | null
          lines    | [{'count':1}]            | /lines/0/price | missing
          lines    | [{'count':-1,'price':1}] | /lines/0       | the count is negative
          notes    | [[null]]                 | /notes/0/0     | null
          notes    | [[1]]                    | /notes/0/0     | found a number
          seats    | {'1':null}               | /seats/1       | null
          seats    | {'1':1,'01':2}           | /seats         | plain form
          """)
  void refusesDataThatDoesNotFit(
      String name, @Nullable String value, String field, String problem) {
    Json data =
        Json.parse(bytes(ORDER)).toBuilder()
            .put(name, value == null ? null : Json.parse(bytes(value)))
            .build();
    CodecException e =
        catchThrowableOfType(CodecException.class, () -> codec.decode(data.toBytes(), Order.class));
    assertThat(e).hasMessageContaining(problem).hasMessageNotContaining("secret");
    assertThat(e.field()).isEqualTo(field);
  }

  @Test
  void refusesWhatIsNotOneObject() {
    for (String text :
        List.of(
            "",
            "null",
            "[]",
            "{",
            "secret",
            "{'count':secret}",
            "{'count':1,'price':1} 1",
            "{'count':1,'count':2,'price':1}")) {
      assertThatThrownBy(() -> decode(text, Line.class), text)
          .isInstanceOf(CodecException.class)
          .hasMessageNotContaining("secret");
    }
  }

  @Test
  void acceptsOtherSpellingsOfTheSameNumber() {
    assertThat(decode("{'count':2.0,'price':'1.10'}", Line.class))
        .isEqualTo(new Line(2, new BigDecimal("1.10")));
  }

  @Test
  void optionalFieldsMayBeMissing() {
    record Sparse(
        @Nullable Integer count,
        Optional<String> note,
        @Nullable Json json,
        List<@Nullable String> names) {}

    assertStored(
        decode("{'names':[null]}", Sparse.class),
        "{'count':null,'note':null,'json':null,'names':[null]}");
  }

  @Test
  void ignoresUnknownFieldsOnlyOnRequest() {
    @EventType(ignoreUnknownFields = true)
    record Tolerant(Line line) {}

    assertThat(decode("{'x':1,'line':{'y':2,'count':1,'price':1}}", Tolerant.class).line().count())
        .isEqualTo(1);
    assertThatThrownBy(() -> decode("{'x':1}", Tolerant.class)).hasMessageContaining("missing");
  }

  @Test
  void untypedPartsKeepTheirDigits() {
    record Loose(Map<String, Object> map, Object any, Json json, Json nothing) {}

    String text =
        "{'map':{'b':1.10,'a':null},'any':[0.12345678901234567890],"
            + "'json':{'z':1e2,'a':[1.0]},'nothing':null}";
    assertStored(decode(text, Loose.class), text);
  }

  @Test
  void sortsWhatHasNoOrder() {
    record Unordered(Set<String> names, Set<Iban> ibans, Map<Currency, Set<Integer>> map) {}

    assertStored(
        new Unordered(
            Set.of("q", "c", "b", "a"),
            Set.of(new Iban("y"), new Iban("x")),
            Map.of(Currency.USD, Set.of(2, 10, 1), Currency.EUR, Set.of())),
        "{'names':['a','b','c','q'],'ibans':['x','y'],'map':{'EUR':[],'USD':[1,10,2]}}");
  }

  @Test
  void refusesSetsThatPromiseAnOrder() {
    @SuppressWarnings("NonApiType")
    record Ranked(LinkedHashSet<String> names) {}

    record Rounds(List<LinkedHashSet<String>> all) {}

    var names = new LinkedHashSet<>(List.of("b", "a"));
    for (Object event : List.of(new Ranked(names), new Rounds(List.of(names)))) {
      assertThatThrownBy(() -> EventClasses.encode(event, codec))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContainingAll("LinkedHashSet", "use a List");
    }
  }

  @Test
  void refusesComparators() {
    record Sorted(SortedSet<String> names, SortedMap<String, Integer> ranks) {}

    Comparator<String> reversed = Comparator.reverseOrder();
    for (Object event :
        List.of(
            new Sorted(new TreeSet<>(reversed), new TreeMap<>()),
            new Sorted(new TreeSet<>(), new TreeMap<>(reversed)))) {
      assertThatThrownBy(() -> EventClasses.encode(event, codec))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("lose its comparator");
    }
    assertStored(new Sorted(new TreeSet<>(), new TreeMap<>()), "{'names':[],'ranks':{}}");
  }

  @Test
  void storesOtherCollectionsInTheirOrder() {
    record Names(Collection<String> all) {}

    assertStored(new Names(Map.of(1, "a").values()), "{'all':['a']}");
    assertStored(new Names(new ArrayDeque<>(List.of("b", "a"))), "{'all':['b','a']}");
    assertThatThrownBy(() -> EventClasses.encode(new Names(Set.of("a")), codec))
        .hasMessageContaining("a Set would be read back as a List; use a List");
  }

  @Test
  void timesKeepZoneAndNanoseconds() {
    record Times(Instant at, OffsetDateTime offset, ZonedDateTime zoned, Duration span) {}

    String text =
        "{'at':'2026-03-01T09:00:00.000000001Z','offset':'2026-03-01T09:00:00+02:00',"
            + "'zoned':'2026-03-01T09:00:00+01:00[Europe/Berlin]','span':'PT5M'}";
    assertStored(decode(text, Times.class), text);
  }

  @Test
  void storesArraysAndEmptyRecords() {
    @SuppressWarnings("ArrayRecordComponent")
    record Scan(byte[] image, int[] size) {}

    record Closed() {}

    assertStored(new Scan(new byte[] {1, 2}, new int[] {3}), "{'image':'AQI=','size':[3]}");
    assertThatThrownBy(() -> decode("{'image':'','size':['3']}", Scan.class))
        .isInstanceOf(CodecException.class);
    assertStored(new Closed(), "{}");
    assertThatThrownBy(() -> decode("{'a':1}", Closed.class)).hasMessageContaining("no such field");
  }

  @Test
  void followsJacksonsAnnotations() {
    record Paid(
        @JsonProperty("to") @JsonAlias("payee") Iban iban,
        @JsonFormat(shape = JsonFormat.Shape.STRING) long id,
        @JsonFormat(pattern = "dd.MM.yyyy") LocalDate day,
        Payment by) {}

    String rest = "'id':'7','day':'01.03.2026','by':{'fee':1.10,'flags':['b','a'],'kind':'Card'}}";
    assertStored(
        decode("{'payee':'DE1'," + rest, Paid.class),
        "{'to':'DE1','id':'7','day':'01.03.2026',"
            + "'by':{'kind':'Card','fee':1.10,'flags':['a','b']}}");
    assertThatThrownBy(() -> decode("{" + rest, Paid.class))
        .hasMessageStartingWith("/to: the field is missing");
  }

  @Test
  void wrappersOfOneValueAreAsExact() {
    record Amount(@JsonValue BigDecimal value) {}

    record Count(@JsonValue int value) {}

    record Wrapped(Amount amount, Count count) {}

    for (String amount : List.of("1.10", "5", "0.12345678901234567890")) {
      String text = "{'amount':" + amount + ",'count':1}";
      assertStored(decode(text, Wrapped.class), text);
    }
    for (String count : List.of("1.5", "'3'", "4294967297", "true")) {
      assertThatThrownBy(() -> decode(count, Count.class), count)
          .isInstanceOf(CodecException.class);
    }
  }

  @Test
  void keepsTheNamingOfTheMapperButNotItsLeniency() {
    record Named(int itemCount) {}

    assertThat(EventClasses.encode(new Named(1), lenientSnakeCase))
        .isEqualTo(bytes("{'item_count':1}"));
    for (String text : List.of("{}", "{'item_count':null}", "{'item_count':1,'x':1}")) {
      assertThatThrownBy(() -> lenientSnakeCase.decode(bytes(text), Named.class), text)
          .isInstanceOf(CodecException.class);
    }
  }

  @Test
  void otherClassesNeedCreators() {
    assertStored(new Created(1), "{'count':1}");
    assertThatThrownBy(() -> decode("{}", Created.class)).hasMessageContaining("missing");
    assertThatThrownBy(() -> decode("{}", Mutable.class))
        .isNotInstanceOf(CodecException.class)
        .hasMessageContaining("make it a record");
    assertThatThrownBy(() -> codec.encode(new Object())).isInstanceOf(CodecException.class);
  }

  @Test
  void doesNotStoreWhatWouldNotComeBack() {
    record Any(Object value) {}

    record Hiding(int count, @JsonIgnore @Nullable String note) {}

    assertStored(new Any(Map.of("a", 1L)), "{'value':{'a':1}}");
    assertThatThrownBy(() -> EventClasses.encode(new Any(List.of(0.5)), codec))
        .hasMessage(
            "this Any cannot be stored: /value/0: a Double would be read back as a BigDecimal;"
                + " use a BigDecimal, or declare the exact type");
    for (Object event :
        List.of(
            new Any(Double.NaN),
            new Any(Instant.EPOCH),
            new Any(Map.of(1, 2)),
            new Hiding(1, "lost"))) {
      assertThatThrownBy(() -> EventClasses.encode(event, codec))
          .hasMessageContaining("cannot be stored");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          id    | ''
          id    | 'null'
          id    | '1.5'
          id    | '9223372036854775808'
          id    | 9223372036854775808
          id    | 1.5
          small | '200'
          ratio | '9007199254740993'
          price | ' '
          paid  | 2
          sizes | [null]
          sizes | [4294967297]
          sizes | ['']
          day   | ''
          day   | 20260301
          day   | '31.02.2026'
          at    | ''
          """)
  void formatsAreAsStrict(String name, String value) {
    @SuppressWarnings("ArrayRecordComponent")
    record Formatted(
        @JsonFormat(shape = JsonFormat.Shape.STRING) long id,
        @JsonFormat(shape = JsonFormat.Shape.STRING) byte small,
        @JsonFormat(shape = JsonFormat.Shape.STRING) double ratio,
        @JsonFormat(shape = JsonFormat.Shape.STRING) BigDecimal price,
        @JsonFormat(shape = JsonFormat.Shape.NUMBER) boolean paid,
        @JsonFormat(shape = JsonFormat.Shape.ARRAY) int[] sizes,
        @JsonFormat(pattern = "dd.MM.yyyy") LocalDate day,
        @JsonFormat(shape = JsonFormat.Shape.NUMBER) Instant at) {}

    String text =
        "{'id':'9007199254740993','small':'1','ratio':'0.5','price':'0.12345678901234567890',"
            + "'paid':1,'sizes':[1],'day':'31.03.2026','at':1700000000.123456789}";
    assertStored(decode(text, Formatted.class), text);
    assertRefused(text, name, value, Formatted.class);
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      value = {"inner,[null]", "outer,[[null]]", "maps,[null]", "json,{'a':null}", "maybe,[null]"})
  void nullableCountsForOneLevel(String name, String value) {
    record Nested(
        List<List<@Nullable String>> inner,
        List<@Nullable List<String>> outer,
        @Nullable List<Map<String, Object>> maps,
        Map<String, List<Json>> json,
        Optional<List<List<@Nullable String>>> maybe) {}

    String start = "{'inner':[[null]],'outer':[null],";
    String text = start + "'maps':[{'a':null}],'json':{'a':[null]},'maybe':[[null]]}";
    assertStored(decode(text, Nested.class), text);
    assertThat(decode(start + "'json':{'a':[null]}}", Nested.class))
        .returns(Map.of("a", List.of(Json.NULL)), Nested::json)
        .returns(Optional.empty(), Nested::maybe);
    assertRefused(text, name, value, Nested.class);
  }

  @Test
  void saysWhereDataIsMalformed() {
    assertThatThrownBy(() -> decode("{'notes':[['a' secret]]}", Order.class))
        .hasMessageStartingWith("/notes/0")
        .hasMessageEndingWith("the data is not JSON, or repeats a field")
        .hasNoCause();
  }

  private void assertRefused(String valid, String name, String value, Class<?> type) {
    Json data = Json.parse(bytes(valid)).toBuilder().put(name, Json.parse(bytes(value))).build();
    assertThatThrownBy(() -> codec.decode(data.toBytes(), type), "%s: %s", name, value)
        .isInstanceOf(CodecException.class)
        .hasMessageStartingWith("/" + name);
  }

  private void assertStored(Object event, String expected) {
    assertThat(EventClasses.encode(event, codec))
        .asString(UTF_8)
        .isEqualTo(expected.replace('\'', '"'));
  }

  private <T> T decode(String json, Class<T> type) {
    return codec.decode(bytes(json), type);
  }

  private static byte[] bytes(String json) {
    return json.replace('\'', '"').getBytes(UTF_8);
  }
}
