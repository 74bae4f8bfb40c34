package dev.sorcha.peer.values;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.topics.envelope.Payload;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Short forms of entries. */
final class Samples {

  private Samples() {}

  /** Reads ordered JSON with single quotes. */
  static List<Entry> entries(String json) {
    return read(ByteString.copyFromUtf8(json.replace('\'', '"')), true);
  }

  static List<Entry> read(ByteString json, boolean allowsDeletions) {
    List<Entry> entries = new ArrayList<>();
    TableJson.read(Payload.of(json), allowsDeletions).forEachRemaining(entries::add);
    return entries;
  }

  static Entry entry(String key, String value) {
    return Entry.of(key, Optional.of(ByteString.copyFromUtf8(value)));
  }
}
