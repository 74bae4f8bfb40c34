package dev.sorcha.peer.app.cli.http;

import dev.sorcha.peer.app.cli.json.Document;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/**
 * Reads server-sent events (HTML standard, 9.2.6). It skips comments, which only keep the
 * connection alive.
 */
public final class EventStream implements AutoCloseable {

  /** The node's events have about a hundred bytes. */
  private static final int MAX_LINE_BYTES = 65_536;

  private final InputStream in;
  private final LineReader lines;
  private volatile OptionalLong passedThrough = OptionalLong.empty();

  public EventStream(InputStream in) {
    this(in, MAX_LINE_BYTES);
  }

  /** For events that carry content. */
  public EventStream(InputStream in, int maxLineBytes) {
    this.in = in;
    this.lines = new LineReader(in, maxLineBytes);
  }

  /**
   * Reads the first line of a stream that begins with an ID without data, which is no event.
   * Returns that ID, unless the line has no number.
   */
  public OptionalLong readInitialId() throws IOException {
    String line = new String(lines.next().orElse(new byte[0]), StandardCharsets.UTF_8);
    return cursorOf(line.startsWith("id:") ? line.substring("id:".length()).strip() : "");
  }

  private static OptionalLong cursorOf(String id) {
    return id.matches("\\d{1,18}") ? OptionalLong.of(Long.parseLong(id)) : OptionalLong.empty();
  }

  /** Returns the ID without data that has come last, unless an event has followed it. */
  public OptionalLong passedThrough() {
    return passedThrough;
  }

  /** One event; missing fields are empty. */
  public record Event(String id, String type, String data) {

    /**
     * Reads the data as JSON.
     *
     * @throws IllegalArgumentException if it is not valid JSON
     */
    public <T> Document<T> parse(Class<T> recordType) {
      return Document.parse(data.getBytes(StandardCharsets.UTF_8), recordType);
    }
  }

  /**
   * Returns the next event; empty at the end of the stream. An event without its final blank line
   * is dropped.
   */
  public Optional<Event> next() throws IOException {
    String id = "";
    String type = "";
    StringBuilder data = new StringBuilder();
    for (Optional<byte[]> bytes = lines.next(); bytes.isPresent(); bytes = lines.next()) {
      String line = new String(bytes.get(), StandardCharsets.UTF_8);
      line = line.endsWith("\r") ? line.substring(0, line.length() - 1) : line;
      if (line.isEmpty()) {
        if (!data.isEmpty()) {
          passedThrough = OptionalLong.empty();
          return Optional.of(new Event(id, type, data.substring(0, data.length() - 1)));
        }
        if (!id.isEmpty()) {
          passedThrough = cursorOf(id);
        }
        id = "";
        type = "";
        continue;
      }
      int colon = line.indexOf(':');
      String field = colon < 0 ? line : line.substring(0, colon);
      String value = colon < 0 ? "" : line.substring(colon + 1);
      value = value.startsWith(" ") ? value.substring(1) : value;
      switch (field) {
        case "id" -> id = value;
        case "event" -> type = value;
        case "data" -> data.append(value).append('\n');
        default -> {}
      }
    }
    return Optional.empty();
  }

  /** Begins to read the next event on another thread, which the end of the stream stops. */
  public Future<Optional<Event>> beginNext() {
    FutureTask<Optional<Event>> read = new FutureTask<>(this::next);
    Thread.startVirtualThread(read);
    return read;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
