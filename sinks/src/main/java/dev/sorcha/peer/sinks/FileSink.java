package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Files with one transaction or message per line, as JSON. The newest file grows until it has the
 * wanted size. Each write ends with an fsync. A line that a crash cut off is removed at the next
 * start.
 */
final class FileSink implements Sink {

  private static final Pattern HEAD =
      Pattern.compile(
          "\\{\"(?:sequence|position)\":(\\d{1,18}),\"(?:hash|id)\":\"([0-9a-f]{64})\",(?:\"rewoundAt\":(\\d{1,18}),)?.*");

  /** Longer than the members with sequence, hash and rewind. */
  private static final int HEAD_BYTES = 160;

  private final Path folder;
  private final String prefix;
  private final long fileSizeBytes;
  private final FileChannel lock;
  private final Written written;
  private FileChannel file;
  private long number;

  /**
   * @param prefix the word with which the names of the files begin
   * @param fileSizeBytes size from which a new file is begun
   */
  FileSink(Path folder, String prefix, long fileSizeBytes) throws IOException {
    this.folder = Files.createDirectories(folder);
    this.prefix = prefix;
    this.fileSizeBytes = fileSizeBytes;
    this.lock = open(folder.resolve("lock"));
    try {
      if (lock.tryLock() == null) {
        throw new IOException("another program writes to " + folder);
      }
      List<Long> numbers = numbers();
      Written.Builder marks = new Written.Builder();
      long complete = 0;
      // The newest file may have few lines.
      for (long each : numbers.subList(Math.max(0, numbers.size() - 2), numbers.size())) {
        complete = readMarks(path(each), marks);
      }
      this.written = marks.build();
      this.number = numbers.isEmpty() ? 1 : numbers.getLast();
      this.file = open(path(number));
      file.truncate(complete);
    } catch (IOException | RuntimeException failure) {
      lock.close();
      throw failure;
    }
  }

  private static FileChannel open(Path path) throws IOException {
    return FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  private Path path(long number) {
    return folder.resolve(String.format(Locale.ROOT, "%s-%08d.jsonl", prefix, number));
  }

  private List<Long> numbers() throws IOException {
    Pattern pattern = Pattern.compile(prefix + "-(\\d{1,18})\\.jsonl");
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .map(file -> pattern.matcher(file.getFileName().toString()))
          .filter(Matcher::matches)
          .map(name -> Long.valueOf(name.group(1)))
          .sorted()
          .toList();
    }
  }

  /** Adds the newest transactions of a file, and returns the size of its complete lines. */
  private static long readMarks(Path path, Written.Builder marks) throws IOException {
    long complete = 0;
    long at = 0;
    ByteArrayOutputStream head = new ByteArrayOutputStream();
    try (InputStream in = new BufferedInputStream(Files.newInputStream(path), 1 << 16)) {
      for (int next = in.read(); next >= 0; next = in.read()) {
        at++;
        if (next != '\n') {
          if (head.size() < HEAD_BYTES) {
            head.write(next);
          }
          continue;
        }
        complete = at;
        Matcher line = HEAD.matcher(head.toString(US_ASCII));
        head.reset();
        if (line.matches()) {
          marks.add(
              Written.Mark.of(Long.parseLong(line.group(1)), line.group(2)),
              line.group(3) == null ? 0 : Long.parseLong(line.group(3)));
        }
      }
    }
    return complete;
  }

  @Override
  public int maxBatchSize() {
    return Written.MAX;
  }

  @Override
  public Optional<Written> written() {
    return Optional.of(written);
  }

  @Override
  public void write(List<Item> transactions, Written after) throws IOException {
    if (file.size() >= fileSizeBytes) {
      file.close();
      file = open(path(++number));
      try (FileChannel names = FileChannel.open(folder)) {
        names.force(true);
      }
    }
    List<ByteBuffer> lines = new ArrayList<>();
    for (Item each : transactions) {
      String gap = each.gapJson().map(json -> "\"gap\":" + json + ",").orElse("");
      String head = openObject(each) + "," + gap + "\"data\":\"";
      lines.add(ByteBuffer.wrap(head.getBytes(US_ASCII)));
      lines.add(ByteBuffer.wrap(Base64.getEncoder().encode(each.bytes())));
      lines.add(ByteBuffer.wrap("\"}\n".getBytes(US_ASCII)));
    }
    ByteBuffer[] rest = lines.toArray(ByteBuffer[]::new);
    while (rest[rest.length - 1].hasRemaining()) {
      file.write(rest);
    }
    file.force(false);
  }

  /** Returns the first members of a line, without the closing brace. */
  private static String openObject(Item item) {
    String identity =
        item.message().isPresent()
            ? "{\"position\":" + item.sequence() + ",\"id\":\""
            : "{\"sequence\":" + item.sequence() + ",\"hash\":\"";
    long rewoundAt = item.delivery().rewoundAt();
    return identity
        + item.hash()
        + "\""
        + (rewoundAt == 0 ? "" : ",\"rewoundAt\":" + rewoundAt)
        + (item.delivery().isRetry() ? ",\"retry\":true" : "")
        + item.message()
            .map(MessageFormat::json)
            .map(json -> "," + json.substring(1, json.length() - 1))
            .orElse("");
  }

  @Override
  public void close() {
    try (lock) {
      file.close();
    } catch (IOException failure) {
      // Acknowledged transactions are on the disk.
      return;
    }
  }
}
