package dev.sorcha.peer.app.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.app.input.TableInput.FirstRow;
import dev.sorcha.peer.app.input.TableInput.Refused;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Enumeration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the files that {@code values replace} reads. */
final class TableInputTest {

  private static final String BOM = Character.toString(0xfeff);

  private static TableInput read(byte[] bytes, String name, FirstRow firstRow) throws Exception {
    return TableInput.read(new ByteArrayInputStream(bytes), name, firstRow, UTF_8);
  }

  private static TableInput read(String text) throws Exception {
    return read(text.getBytes(UTF_8), "-", FirstRow.UNSTATED);
  }

  private static Map<String, String> texts(TableInput table) {
    Map<String, String> texts = new LinkedHashMap<>();
    table.values().forEach((key, value) -> texts.put(key, new String(value, UTF_8)));
    return texts;
  }

  private static void assertRefused(String text, String start) {
    assertThatThrownBy(() -> read(text)).isInstanceOf(Refused.class).hasMessageStartingWith(start);
  }

  @Test
  void csvOfEditorsAndSpreadsheetsGivesTheSameTable() throws Exception {
    for (String text :
        List.of(
            "thé,\"2,70\"\n007,1",
            BOM + "Key;Value\r\nthé;2,70\r\n007;1\r\n",
            "thé\t2,70\r007\t1\r",
            "sep=|\nthé|2,70\n007|1\n",
            "\"sep=;\";;\r\n\"thé\";\"2,70\";;\r\n;;;\r\n007;1;;\r\n\r\n",
            "\n;;\n;thé;2,70\n;007;1\n",
            "\t\t\n\tthé\t2,70\n\t007\t1\n",
            " thé ,  \"2,70\" \n  \n007, 1\n")) {
      assertThat(texts(read(text))).as(text).hasToString("{thé=2,70, 007=1}");
    }
    for (byte[] bytes :
        List.of("thé\t2,70\r\n".getBytes(UTF_16), (BOM + "thé\t2,70").getBytes(UTF_16LE))) {
      assertThat(texts(read(bytes, "p.txt", FirstRow.UNSTATED))).hasToString("{thé=2,70}");
    }
  }

  @Test
  void cellsKeepTheirText() throws Exception {
    assertThat(texts(read("12\" pizza;\"a \"\"b\"\"\nc\"\nempty;\n'tis;'=1\n")))
        .hasToString("{12\" pizza=a \"b\"\nc, empty=, 'tis==1}");
    assertThat(texts(read("{id},1".getBytes(UTF_8), "P.CSV", FirstRow.UNSTATED)))
        .hasToString("{{id}=1}");
  }

  @Test
  void separatorIsTheOnlyOneThatFitsEveryRow() throws Exception {
    assertThat(texts(read("Tea, green;3\nmilk;4"))).hasToString("{Tea, green=3, milk=4}");
    assertThat(texts(read("days,mo;tu\nmode,auto"))).hasToString("{days=mo;tu, mode=auto}");
    assertRefused("days,mo;tu", "a comma or a semicolon could separate");
    assertRefused("tea;2,70\nmilk 1,10", "line 2: a column is missing");
  }

  @Test
  void rowThatLooksLikeAHeaderNeedsADecision() throws Exception {
    String text = "Artikel;Preis\ntea;2,70 €\n";
    byte[] bytes = text.getBytes(UTF_8);

    assertRefused(text, "line 1: this looks like a header");
    assertThat(read(bytes, "-", FirstRow.HEADER).values()).containsOnlyKeys("tea");
    assertThat(read(bytes, "-", FirstRow.VALUES).values()).containsOnlyKeys("Artikel", "tea");
    assertThat(read("key,value\n").values()).isEmpty();
  }

  @Test
  void exportWithOnlyItsHeaderNeedsADecision() throws Exception {
    byte[] bytes = "Article,Price\r\n".getBytes(UTF_8);

    assertRefused("Article,Price\r\n,\r\n", "line 1: this may be a header");
    assertThat(read(bytes, "-", FirstRow.HEADER).values()).isEmpty();
    assertThat(read(bytes, "-", FirstRow.VALUES).values()).containsOnlyKeys("Article");
  }

  @Test
  void ambiguousFileIsOfferedBothSeparators() {
    assertThatThrownBy(() -> read("Tee, grün;2\nMilch;1,20"))
        .hasMessageEndingWith("sep=, or sep=;");
  }

  @Test
  void faultOfCsvIsNamedWithItsLine() {
    assertRefused(BOM + " \r\n", "it is empty");
    assertRefused("sep=,\na,\"1\r\n2\"\r\n\r\na,3", "line 5: the key 'a' is already in line 2");
    assertRefused("a,1\ntea,2,70", "line 2: column 3 has '70'");
    assertRefused("a,1\n,2", "line 2: the value '2' has no key");
    assertRefused("a,1\nb,\"2\nc,3", "line 2: a quote is never closed");
    assertRefused("a,1\nb,\"2\"3", "line 2: text follows a closing quote");
    assertRefused("a,1\nb,\u001b[2J", "line 2: the control character U+001B");
    assertRefused("KEY  VALUE\ntea  270", "line 1: a column is missing");
    assertRefused("a," + "x".repeat((1 << 20) + 1), "line 1: the value of 'a' has 1048577 bytes");
  }

  @Test
  void otherEncodingsAndWorkbooksAreNamed() {
    assertThatThrownBy(() -> read("a,1\r\né,2".getBytes(ISO_8859_1), "-", FirstRow.UNSTATED))
        .hasMessageStartingWith("line 2: ")
        .hasMessageContaining("--encoding");
    assertRefused("PK\3\4rest", "it is a workbook (.xlsx");
  }

  @Test
  void jsonKeepsTheTextOfNumbersAndBooleans() throws Exception {
    TableInput table =
        read("{\"a\":2.50,\"b\":1e3,\"c\":true,\"schema\":\"x\",\"values\":{\"data\":\"aGk=\"}}");

    assertThat(texts(table)).hasToString("{a=2.50, b=1e3, c=true, schema=x, values=hi}");
    assertThat(table.version()).isEmpty();
  }

  @Test
  void listingGivesItsVersionAndSaysIfItIsNotWhole() throws Exception {
    String listing =
        """
        {"complete":true,"keys":1,"origin":{"id":"ab"},"values":{"tea":"270"},"version":7,
         "schema":"values/v1"}
        """;

    assertThat(texts(read(listing))).hasToString("{tea=270}");
    assertThat(read(listing).version()).hasValue(7);
    assertThat(read(listing).defect()).isEmpty();
    assertThat(read(listing.replace("true", "false")).defect()).isPresent();
    assertThat(read(listing.replace(":1,", ":2,")).defect())
        .contains("it has only 1 of its table's 2 keys");
    assertRefused(listing + listing, "line 3: more follows");
  }

  @Test
  void endlessTableIsRefusedAtTheLimits() {
    assertEndlessIsRefused(row -> row + ",1\n", "line 250001: too many keys");
    assertEndlessIsRefused(row -> row + "," + "1".repeat(1_000) + "\n", "the table is too large");
    assertEndlessIsRefused(
        row -> row == 0 ? "a,1\nb,\"" : "x".repeat(999), "line 2: the row is too");
    assertEndlessIsRefused(row -> row == 0 ? "a,1\nb" : ",".repeat(999), "line 2: the row is too");
    assertEndlessIsRefused(row -> row == 0 ? "{\"a\":\"" : "x".repeat(999), "line 1: too long");
  }

  @SuppressWarnings("JdkObsolete") // SequenceInputStream takes only an Enumeration.
  private static void assertEndlessIsRefused(IntFunction<String> parts, String message) {
    var in =
        new SequenceInputStream(
            new Enumeration<InputStream>() {
              private int row;

              @Override
              public boolean hasMoreElements() {
                return true;
              }

              @Override
              public InputStream nextElement() {
                return new ByteArrayInputStream(parts.apply(row++).getBytes(UTF_8));
              }
            });
    assertThatThrownBy(() -> TableInput.read(in, "-", FirstRow.UNSTATED, UTF_8))
        .isInstanceOf(Refused.class)
        .hasMessageContaining(message);
  }

  @Test
  void faultOfJsonIsNamedWithItsLine() {
    assertRefused("{\"a\":1,\n\"a\":2}", "line 2: the key 'a' is already in line 1");
    assertRefused("{\n\"a\":null}", "line 2: the value of 'a' is null");
    assertRefused("{\n\"a\":{\"b\":1}}", "line 2: the value of 'a' is an object or a list");
    assertRefused("{\"a\":\"\\ud800\"}", "line 1: the value of 'a' has half a surrogate pair");
    assertRefused("{\"a\":1,\n\"b\":2", "line 2: invalid JSON");
    assertRefused("[1]", "line 1: not a JSON object");
  }

  @Test
  void writtenCellIsNoFormulaAndIsReadBackUnchanged() throws Exception {
    assertThat(Stream.of("=1+1", "@a", "-1+1", "\t=1", "-2.5").map(it -> CsvCells.row("k", it)))
        .containsExactly("k,'=1+1", "k,'@a", "k,'-1+1", "k,\"'\t=1\"", "k,-2.5");
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 5_000; i++) {
      String key = draw(random, "a|1|'|=|-|,|;|\"| |\u00a0|E+12", 4);
      String value = draw(random, "a|1|'|=|-|,|;|\"| |\t|\r|\n|", 4);
      String text = CsvCells.HEADER + "\n" + CsvCells.row(key, value) + "\n";

      assertThat(texts(read(text))).as(text).isEqualTo(Map.of(key, value));
    }
  }

  @Test
  void anyTextIsReadOrRefusedInPrintableWords() throws Exception {
    SplittableRandom random = new SplittableRandom(1);
    String parts =
        "{|}|[|:|,|;|\t|\n|\r|\"|\"a\"|1|null|sep=|\u001b|\0|\"data\":|\"values\":{|\"version\":"
            + "|{\"schema\":\"values/v1\",|99999999999999999999";
    for (int i = 0; i < 20_000; i++) {
      try {
        read(draw(random, parts, 10));
      } catch (Refused refused) {
        assertThat(refused.getMessage()).doesNotContainPattern("\\p{Cc}");
      }
    }
  }

  private static String draw(SplittableRandom random, String parts, int max) {
    List<String> all = List.of(parts.split("\\|", -1));
    return random
        .ints(random.nextInt(max) + 1, 0, all.size())
        .mapToObj(all::get)
        .collect(Collectors.joining());
  }
}
