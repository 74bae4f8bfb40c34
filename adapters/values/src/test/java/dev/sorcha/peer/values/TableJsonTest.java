package dev.sorcha.peer.values;

import static dev.sorcha.peer.values.Samples.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TableJsonTest {

  @Test
  void everyKindOfEntryIsReadAsItWasWrittenAndFitsItsSize() {
    byte[] binary = new byte[Entry.MAX_VALUE_BYTES];
    binary[0] = -1;
    List<Entry> entries =
        List.of(
            entry("\"quoted\\", "\0\n\"é"),
            Entry.of("binary", Optional.of(ByteString.copyFrom(binary))),
            Entry.of("deleted", Optional.empty()),
            entry("k".repeat(Entry.MAX_KEY_BYTES), ""),
            // UTF-16 would put these two in the other order.
            entry("Ａ", "null"),
            entry("😀", "😀"));
    TableJson.Writer writer = new TableJson.Writer();
    entries.forEach(writer::add);
    ByteString json = writer.end();

    assertThat(Samples.read(json, true)).isEqualTo(entries);
    assertThat(json.size() - 1).isEqualTo(entries.stream().mapToInt(TableJson::sizeOf).sum());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "[]",
        "{",
        "{}{}",
        "{'a':'1'",
        "{'b':'1','a':'1'}",
        "{'a':'1','a':'1'}",
        "{'a':null}",
        "{'a':1}",
        "{'':'1'}",
        "{'\\n':'1'}",
        "{'a':'\\ud800'}",
        "{'a':'ÿ'}",
        "{'a':{'data':'!'}}",
        "{'a':{'data':'','more':''}}"
      })
  void aMalformedSnapshotIsRefused(String latin1) {
    ByteString json = ByteString.copyFrom(latin1.replace('\'', '"'), StandardCharsets.ISO_8859_1);

    assertThatThrownBy(() -> Samples.read(json, false))
        .isInstanceOf(TableJson.MalformedException.class);
  }

  @Test
  void aKeyOrValueAboveItsLimitIsRefused() {
    assertThatThrownBy(() -> entry("é".repeat(Entry.MAX_KEY_BYTES / 2 + 1), ""))
        .hasMessageStartingWith("key: 1026 bytes");
    assertThatThrownBy(() -> entry("a", "x".repeat(Entry.MAX_VALUE_BYTES + 1)))
        .hasMessageStartingWith("value: 1048577 bytes");
  }
}
