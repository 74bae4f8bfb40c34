package dev.sorcha.peer.app.input;

import static dev.sorcha.peer.app.input.TableInput.FirstRow.HEADER;
import static dev.sorcha.peer.app.input.TableInput.FirstRow.UNSTATED;
import static dev.sorcha.peer.app.input.TableInput.FirstRow.VALUES;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.app.input.TableInput.Layout;
import dev.sorcha.peer.app.input.TableInput.Names;
import dev.sorcha.peer.app.input.TableInput.Refused;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests price lists as people have them. Each gives the right table, or the cause of a refusal. */
final class PriceListsTest {

  private static final Names NAMES = new Names(Optional.of("item"), "price");

  private static TableInput read(byte[] file, Layout layout, Charset encoding) throws IOException {
    return TableInput.read(new ByteArrayInputStream(file), "-", layout, encoding);
  }

  private static String entries(TableInput table) {
    return table.values().entrySet().stream()
        .map(it -> it.getKey() + "=" + new String(it.getValue(), UTF_8))
        .collect(Collectors.joining(" "));
  }

  /** Returns the entries, or the message of a refusal. */
  private static String outcome(String file, Layout layout) throws IOException {
    try {
      return entries(read(file.getBytes(UTF_8), layout, UTF_8));
    } catch (Refused refused) {
      return String.valueOf(refused.getMessage());
    }
  }

  private static void assertRead(String file, Layout layout, String entries) throws IOException {
    assertThat(outcome(file, layout)).as(file).isEqualTo(entries);
  }

  private static void assertRefused(String file, Layout layout, String... parts) {
    assertThatThrownBy(() -> read(file.getBytes(UTF_8), layout, UTF_8), "%s", file)
        .isInstanceOf(Refused.class)
        .hasMessageContainingAll(parts);
  }

  @Test
  void everyFormGivesTheCleanTableWithNamesAndNoOtherWithout() throws IOException {
    for (String price : List.of("2.70", "2,70", "2,70 EUR", "270")) {
      for (String second : List.of("1,10", "-", "n/a")) {
        String clean = "tea=" + price + " milk=" + second;
        for (String file : forms(price, second)) {
          assertRead(file, NAMES, clean);
          for (Layout layout : List.of(UNSTATED, HEADER)) {
            assertThat(outcome(file, layout))
                .as("%s with %s", file, layout)
                .satisfiesAnyOf(
                    it -> assertThat(it).isEqualTo(clean),
                    it -> assertThat(it).contains("--key-column and --value-column"));
          }
        }
      }
    }
  }

  /** Combines titles, separators, quotes, further columns and line ends. */
  private static List<String> forms(String price, String second) {
    List<String> files = new ArrayList<>();
    for (String title :
        List.of("", "Price list\n", "Prices, January\n", "Price list~\n~\n", "#TYPE Article\n")) {
      for (String separator : List.of(",", ";", "\t", "|")) {
        for (String rows :
            List.of(
                "item~price\ntea~%s\nmilk~%s\n",
                "\"Item\"~\"Price\"\r\n\"tea\"~%s\r\n\"milk\"~%s\r\n",
                "item~name~price\ntea~Green tea~%s\nmilk~Milk~%s",
                "price~item~\n%s~tea~\n%s~milk~new\n~~Prices include tax\n",
                "~item~price\n~tea\u00a0~%s\n\n~milk~%s\n")) {
          String filled = rows.formatted(cell(price, separator), cell(second, separator));
          files.add((title + filled).replace("~", separator));
        }
      }
    }
    return files;
  }

  private static String cell(String text, String separator) {
    return text.contains(separator) ? '"' + text + '"' : text;
  }

  @Test
  void titleDoesNotChooseTheSeparator() throws IOException {
    for (String title : List.of("Price list", "Prices, January", "Prices,January")) {
      assertThat(outcome(title + "\ntea;2,70\nmilk;1,10", HEADER))
          .matches("tea=2,70 milk=1,10|line 2: the comma .*");
      assertRefused(title + "\ntea;2,70\nmilk;1,10", UNSTATED, "--key-column");
    }
    assertRead("Price list\ntea;2,70\nmilk;1,10", HEADER, "tea=2,70 milk=1,10");
  }

  @Test
  void priceIsNotSplitAtItsDecimalComma() throws IOException {
    for (String file :
        List.of(
            "tea|2,70\nmilk|1,10",
            "tea   2,70\nmilk  1,10",
            "tea: 2,70 €\nmilk: 1,10 €",
            "Tea, green|2.70\nMilk, fresh|1.10")) {
      assertRefused(file, UNSTATED, "line 1: the comma in", "--key-column", "sep=");
    }
    assertRead("4006381333931,270\nA1,110", UNSTATED, "4006381333931=270 A1=110");
    assertRead("sep=,\nRoom 1,20", UNSTATED, "Room 1=20");
  }

  @Test
  void errorWithOneSeparatorDoesNotSelectAnother() throws IOException {
    assertRefused("tea,250,green;loose\nmilk,110,fresh;cold", UNSTATED, "a comma or a semicolon");
    assertRefused("tea,a;1\ntea,b;2", UNSTATED, "a comma or a semicolon");
    assertRead("Tea, green;2,70\nMilk, raw;1,10", UNSTATED, "Tea, green=2,70 Milk, raw=1,10");
  }

  @Test
  void headerDoesNotBecomeAKey() {
    for (String file :
        List.of(
            "Preisliste;\n;\nArtikel;Preis\ntea;2,70",
            "Artikel,Preis\ntea,2.70\nmilk,-",
            "Artikel,Preis\ntea,2.70\nmilk,n/a",
            "Artikel;Preis\ntea;2,70 EUR",
            "Artikel,2027\ntea,2.70",
            "Artikel;01.02.2027\ntea;2,70",
            "item,2027\ntea,270",
            "Nummer,Farbe\nA1,rot\nA2,blau",
            ",price\ntea,2.70")) {
      assertRefused(file, UNSTATED, "line 1: this looks like a", "--header", "--key-column");
    }
    assertRefused("Preisliste;\n;\nArtikel;Preis\ntea;2,70", HEADER, "line 3:", "--key-column");
    assertRefused("Price list\nitem;price\ntea;2,70", HEADER, "line 2: this looks like a header");
  }

  @Test
  void entryIsNotSkippedAsAHeader() {
    assertRefused("tea,2.70\nmilk,1.10", HEADER, "line 1: --header would skip this row");
  }

  @Test
  void headerOptionSkipsARealHeader() throws IOException {
    assertRead("Artikel;2027\ntea;270", HEADER, "tea=270");
    assertRead(",price\ntea,2.70", HEADER, "tea=2.70");
    assertRead("Artikel,Preis\ntea,n/a\nmilk,1", HEADER, "tea=n/a milk=1");
    assertRead("Artikel,Preis\nCola 330,99\nCola 500,120", HEADER, "Cola 330=99 Cola 500=120");
    assertRead("Artikel,Tage\ntea,mo;tu\nmilk,we;th", HEADER, "tea=mo;tu milk=we;th");
    assertRead("item,price\ntea,1", VALUES, "item=price tea=1");
    assertRead("door,open\nlight,off", UNSTATED, "door=open light=off");
  }

  @Test
  void keysAreThoseThatALookupUses() throws IOException {
    assertRead("tea\u00a0,2.70\n=\"00123\",1", UNSTATED, "tea=2.70 00123=1");
    assertRefused("1;1\n4,00638E+12;2,70", UNSTATED, "line 2: the key '4,00638E+12'", "rounded");
    assertRead("'4.00638E+12,1", UNSTATED, "4.00638E+12=1");
  }

  @Test
  void oddEntriesAreNamed() throws IOException {
    byte[] file = "a,1\n\"b \",2\nc,#N/A\nd,\ne,\nf,#FF0000".getBytes(UTF_8);

    assertThat(read(file, UNSTATED, UTF_8).warnings())
        .containsExactly(
            "line 2: the key 'b ' begins or ends with a space",
            "line 3: the key 'c' has a spreadsheet's error as its value",
            "line 4: the key 'd' has an empty value (and 1 more)");
  }

  @Test
  void markOrOptionDecidesTheEncoding() throws IOException {
    Charset cyrillic = Charset.forName("windows-1251");
    for (Charset encoding : List.of(cyrillic, UTF_16LE)) {
      byte[] file = "чай\t120".getBytes(encoding);

      assertThat(entries(read(file, UNSTATED, encoding))).isEqualTo("чай=120");
      assertThatThrownBy(() -> read(file, UNSTATED, UTF_8)).hasMessageContaining("--encoding");
    }
    assertThatThrownBy(() -> read("水\t120".getBytes(UTF_16LE), UNSTATED, UTF_8))
        .hasMessageStartingWith("line 1: the text is not UTF-8");
    assertThat(entries(read("水\t120".getBytes(UTF_16), UNSTATED, cyrillic))).isEqualTo("水=120");
  }

  @Test
  void faultBeyondTheFirstRowsIsNamedWithItsLine() {
    String rows =
        IntStream.range(0, 20_000).mapToObj(it -> it + ";1,5\r\n").collect(Collectors.joining());

    assertRefused(rows + "a;\0", UNSTATED, "line 20001: the text is not UTF-8");
    assertRefused(rows + "a,1", UNSTATED, "line 20001: a column is missing");
    assertRefused("{" + "\n".repeat(70_000) + "\0", UNSTATED, "line 70001: the text is not UTF-8");
  }

  @Test
  void furtherCellsAreIgnoredUnlessTheyMayHaveMovedTheValue() throws IOException {
    assertRead("item,price\ntea,2.70,new\nitem,price\nmilk,1,", NAMES, "tea=2.70 milk=1");
    assertRead("item;price;note\ntea;2,70;a;\nmilk;1;;", NAMES, "tea=2,70 milk=1");
    for (String file :
        List.of(
            "item,price\ntea,2,70",
            "item,price,note\ntea,2,70,",
            "price,item\n2,70,tea",
            "item,name,price\ntea,Tea, green,2.70")) {
      assertRefused(file, NAMES, "line 2: the row has", "put quotes");
    }
  }

  @Test
  void laterHeaderIsSkippedOnlyIfItHasTheSameColumns() throws IOException {
    assertRead("item;price\ntea;2,70\nITEM;Price\nmilk;1,10", NAMES, "tea=2,70 milk=1,10");
    assertRefused(
        "item;price;stock\ntea;2,70;5\n\nitem;stock;price\nmilk;7;1,10",
        NAMES,
        "line 4: this header has other columns than that in line 1");
  }

  @Test
  void rowWhoseCellsMayHaveMovedIsRefused() throws IOException {
    assertRefused(
        "item;name;price;stock\ntea;Tea;2,70;5\nmilk;1,10;7", NAMES, "line 3: the row has 3");
    assertRefused("item;name;price\ntea;\";1,10\nmilk;\";3,00", NAMES, "line 2:", "ditto mark");
    assertRefused("item,price\ntea;2,70", NAMES, "line 2: the comma", "separator");
    assertRead("item,price,note\ntea,2.70\nmilk,1,\"a\nb\"", NAMES, "tea=2.70 milk=1");
  }

  @Test
  void totalIsNamed() throws IOException {
    byte[] file = "item;name;price\ntea;Tee;2,70\nTotal:;;2,70".getBytes(UTF_8);

    assertThat(read(file, NAMES, UTF_8).warnings())
        .containsExactly("line 3: the key 'Total:' looks like the label of a total");
  }

  @Test
  void faultWithNamesIsNamed() {
    assertRefused("List\nsku;cost\ntea;1", NAMES, "both 'item' and 'price'", "2 has 'sku', 'cost'");
    assertRefused("item,price,Price\ntea,1,2", NAMES, "columns 2 and 3 are both called 'price'");
    assertRefused("item,price\ntea,1\n,1", NAMES, "line 3: the value '1' has no key", "total");
    assertRefused("item,price\ntea,1\ntea,2", NAMES, "line 3: the key 'tea' is already in line 2");
  }

  @Test
  void namesSelectTheMembersOfRecords() throws IOException {
    String list = "[{\"price\":2.70,\"tags\":[{\"item\":1}],\"item\":\"tea\"}]";
    String object = "{\"tea\":{\"price\":2.70,\"item\":7}}";

    assertRead(list, NAMES, "tea=2.70");
    assertRead(object, new Names(Optional.empty(), "price"), "tea=2.70");
    assertRead(object, NAMES, "7=2.70");
    assertRefused(list, UNSTATED, "--key-column and --value-column");
    assertRefused(object, UNSTATED, "--key-column and --value-column");
    assertRefused("[\n{\"item\":\"tea\"}]", NAMES, "line 2: the record has no member 'price'");
    assertRefused("[{\"item\":1,\"price\":1,\"price\":2}]", NAMES, "'price' twice");
    assertRefused("[{\"item\":1,\"price\":1}", NAMES, "invalid JSON");
  }

  @Test
  void bodyOfTheApiIsATable() throws IOException {
    assertRead("{\"values\":{\"tea\":\"2.70\"}}", UNSTATED, "tea=2.70");
    assertRefused("{\"values\":{\"tea\":1},\"milk\":2}", UNSTATED, "has other keys beside it");
  }

  @Test
  void invalidJsonIsNotBlamedOnTheParsersSettings() throws IOException {
    for (String value : List.of("NaN", "-Infinity", "+1", "01", "'a'", "/*", "\"\t\"", ".5")) {
      assertThat(outcome("{\"tea\":" + value + "}", UNSTATED))
          .startsWith("line 1: invalid JSON")
          .doesNotContain("Feature", "nable");
    }
  }
}
