package dev.sorcha.peer.app.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TransactionLinesTest {

  @TempDir private Path folder = Path.of("");

  @Test
  void keepsEveryByteExceptLineFeeds() throws IOException {
    assertThat(transactions("a\r\nb\rc\n\u00e9")).containsExactly("a\r", "b\rc", "\u00e9");
  }

  @Test
  void blankAndUnfinishedLinesDoNotCountAsBuffered() throws IOException {
    TransactionLines lines = lines("a\n\nb\n\r\n\nunfinished");

    lines.next();
    assertThat(lines.isNextBuffered()).isTrue();
    lines.next();
    assertThat(lines.isNextBuffered()).isFalse();
  }

  @Test
  void blankLinesAreSkipped() throws IOException {
    TransactionLines lines = lines("\n\r\na\n\n");

    assertThat(text(lines.next())).isEqualTo("a");
    assertThat(lines.next()).isEmpty();
    assertThat(lines.blank()).isEqualTo(3);
  }

  @Test
  void bytesThatAnEditorHidesAreNamed() throws IOException {
    TransactionLines windows = lines("\ufeffa\r\n");
    windows.next();
    TransactionLines plain = lines("a\nb");
    plain.next();

    assertThat(windows.unseen().orElseThrow()).contains("byte order mark", "carriage return");
    assertThat(plain.unseen()).isEmpty();
  }

  @Test
  void textInUtf16IsRefused() {
    byte[] text = "\ufeffone\ntwo".getBytes(StandardCharsets.UTF_16LE);

    assertThatThrownBy(() -> new TransactionLines(new ByteArrayInputStream(text), "x.txt").next())
        .isInstanceOf(TransactionLines.Refused.class)
        .hasMessageContaining("x.txt: the text is in UTF-16");
  }

  @Test
  void zeroBytesAloneAreNotTakenForUtf16() throws IOException {
    assertThat(transactions("a\0b\n\0\0\0c\n")).containsExactly("a\0b", "\0\0\0c");
  }

  @Test
  void filesWithoutTransactionsAreRefused() throws IOException {
    Path empty = Files.createFile(folder.resolve("empty"));
    Path full = Files.writeString(folder.resolve("full"), "one\ntwo\n");

    assertThatThrownBy(() -> TransactionLines.all(folder, 9)).hasMessageContaining("a folder");
    assertThatThrownBy(() -> TransactionLines.all(empty, 9)).hasMessageContaining("no transaction");
    assertThatThrownBy(() -> TransactionLines.all(full, 5)).hasMessageContaining("more than 5");
    assertThat(TransactionLines.all(full, 6)).hasSize(2);
  }

  private static List<String> transactions(String text) throws IOException {
    TransactionLines lines = lines(text);
    List<String> all = new ArrayList<>();
    for (Optional<byte[]> next = lines.next(); next.isPresent(); next = lines.next()) {
      all.add(text(next));
    }
    return all;
  }

  private static TransactionLines lines(String text) {
    return new TransactionLines(
        new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)), "input");
  }

  private static String text(Optional<byte[]> bytes) {
    return new String(bytes.orElseThrow(), StandardCharsets.UTF_8);
  }

  @Test
  void linesOfWhiteSpaceAreBlank() throws IOException {
    assertThat(transactions("a\n   \n\t\r\n b \n ")).containsExactly("a", " b ");
  }

  @Test
  void carriageReturnsSeparateTheLinesOfATextWithoutLineFeeds() throws IOException {
    assertThat(transactions("a\rb\r\rc\r")).containsExactly("a", "b", "c");

    TransactionLines mixed = lines("a\rb\n");
    assertThat(text(mixed.next())).isEqualTo("a\rb");
    assertThat(mixed.unseen().orElseThrow()).contains("contain carriage returns");
  }

  @Test
  @Tag("system")
  void lineAboveTheLimitIsRefusedAndCanBeSkipped() throws IOException {
    String longest = "x".repeat(TransactionLines.MAX_BYTES);
    byte[] text = (longest + "\n" + longest + "x\nlast").getBytes(StandardCharsets.UTF_8);

    TransactionLines all = new TransactionLines(new ByteArrayInputStream(text), "input");
    assertThat(all.next().orElseThrow().length).isEqualTo(TransactionLines.MAX_BYTES);
    assertThatThrownBy(all::next).hasMessageStartingWith("TOO_LARGE");
    assertThat(text(new TransactionLines(new ByteArrayInputStream(text), "input", 3).next()))
        .isEqualTo("last");
  }
}
