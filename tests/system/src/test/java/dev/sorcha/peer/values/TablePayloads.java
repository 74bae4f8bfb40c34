package dev.sorcha.peer.values;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.support.FuzzTarget;
import dev.sorcha.peer.topics.envelope.Payload;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The payloads of snapshots and changes. A node can repeat whatever it accepts, in the size that it
 * has counted.
 */
public final class TablePayloads implements FuzzTarget {

  @Override
  public List<byte[]> examples() {
    return Stream.of(
            "{}",
            "{\"milk\":null,\"tea\":\"270\"}",
            "{\"a\\\"é\":\"\\n\\ud83d\\ude00\",\"logo\":{\"data\":\"/w==\"}}")
        .map(text -> text.getBytes(StandardCharsets.UTF_8))
        .toList();
  }

  @Override
  public void check(byte[] input) {
    List<Entry> entries;
    try {
      entries = read(ByteString.copyFrom(input));
    } catch (TableJson.MalformedException refused) {
      return;
    }
    TableJson.Writer writer = new TableJson.Writer();
    entries.forEach(writer::add);
    ByteString written = writer.end();
    assertThat(read(written)).isEqualTo(entries).isSortedAccordingTo(Entry.ORDER);
    assertThat(written.size())
        .isLessThanOrEqualTo(
            TableJson.BRACES_BYTES + entries.stream().mapToInt(TableJson::sizeOf).sum());
  }

  private static List<Entry> read(ByteString payload) {
    List<Entry> entries = new ArrayList<>();
    TableJson.read(Payload.of(payload), true).forEachRemaining(entries::add);
    return entries;
  }
}
