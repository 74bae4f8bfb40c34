package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Files with one transaction or message per line, as JSON. The newest file grows until it has the
 * wanted size or its period ends. Each write ends with an fsync, and counts only if the file still
 * has its name afterwards. A line that a crash cut off is removed at the next start.
 */
final class FileSink implements Sink {

  private static final Logger LOG = LoggerFactory.getLogger(FileSink.class);

  private static final Pattern HEAD =
      Pattern.compile(
          "\\{\"(?:sequence|position)\":(\\d{1,18}),\"(?:hash|id)\":\"([0-9a-f]{64})\",(?:\"rewoundAt\":(\\d{1,18}),)?.*");

  /** Longer than the members with sequence, hash and rewind. */
  private static final int HEAD_BYTES = 160;

  /** The number of files that may disappear during one write. */
  private static final int MAX_ATTEMPTS = 3;

  private final Path folder;
  private final String prefix;
  private final long fileSizeBytes;
  private final Optional<Duration> period;
  private final InstantSource clock;
  private final Written written;
  private OutputFile lock;
  private OutputFile file;
  private long number;
  private Instant lastWrite;

  /**
   * @param prefix the word with which the names of the files begin
   * @param fileSizeBytes size from which a new file is begun
   * @param period a file with lines is finished at each multiple of this time since the epoch
   */
  FileSink(
      Path folder,
      String prefix,
      long fileSizeBytes,
      Optional<Duration> period,
      InstantSource clock)
      throws IOException {
    this.folder = folder;
    this.prefix = prefix;
    this.fileSizeBytes = fileSizeBytes;
    this.period = period;
    this.clock = clock;
    this.lock = lock(folder);
    try {
      List<Long> numbers = numbers("");
      Written.Builder marks = new Written.Builder();
      long complete = 0;
      // The newest file may have few lines.
      for (long each : numbers.subList(Math.max(0, numbers.size() - 2), numbers.size())) {
        complete = readMarks(path(each), marks);
      }
      this.written = marks.build();
      long highest = highestNumber();
      boolean continues = !numbers.isEmpty() && numbers.getLast() == highest;
      this.number = continues ? highest : highest + 1;
      this.lastWrite =
          continues ? Files.getLastModifiedTime(path(number)).toInstant() : clock.instant();
      this.file = OutputFile.open(path(number));
      if (continues) {
        file.channel().truncate(complete);
      }
    } catch (IOException | RuntimeException failure) {
      lock.close();
      throw failure;
    }
  }

  private static OutputFile lock(Path folder) throws IOException {
    OutputFile lock = OutputFile.open(Files.createDirectories(folder).resolve("lock"));
    try {
      if (lock.channel().tryLock() == null) {
        throw new IOException("another program writes to " + folder);
      }
      return lock;
    } catch (IOException | RuntimeException failure) {
      lock.close();
      throw failure;
    }
  }

  private Path path(long number) {
    return folder.resolve(String.format(Locale.ROOT, "%s-%08d.jsonl", prefix, number));
  }

  /** Compressed files count, so that their names are not used again. */
  private long highestNumber() throws IOException {
    List<Long> all = numbers("(?:\\..+)?");
    return all.isEmpty() ? 0 : all.getLast();
  }

  /** Returns the sorted numbers of the files whose names end with a regular expression. */
  private List<Long> numbers(String suffix) throws IOException {
    Pattern pattern = Pattern.compile(prefix + "-(\\d{1,18})\\.jsonl" + suffix);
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
  public void maintain() throws IOException {
    if (!lock.isInPlace()) {
      lock.close();
      lock = lock(folder);
    }
    if (!file.isInPlace()) {
      LOG.warn("{} was deleted, moved or replaced, so a new file begins", file.path());
      beginFile();
    } else if (hasPeriodEnded() && file.channel().size() > 0) {
      beginFile();
    }
  }

  private boolean hasPeriodEnded() {
    return period
        .map(Duration::toMillis)
        .filter(millis -> clock.millis() / millis != lastWrite.toEpochMilli() / millis)
        .isPresent();
  }

  private void beginFile() throws IOException {
    file.close();
    number = Math.max(number, highestNumber()) + 1;
    file = OutputFile.open(path(number));
  }

  @Override
  public void write(List<Item> transactions, Written after) throws IOException {
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      maintain();
      if (file.channel().size() >= fileSizeBytes) {
        beginFile();
      }
      lastWrite = clock.instant();
      append(transactions);
      if (file.isInPlace()) {
        return;
      }
    }
    throw new IOException("another program keeps removing the newest file in " + folder);
  }

  private void append(List<Item> transactions) throws IOException {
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
      file.channel().write(rest);
    }
    file.channel().force(false);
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
    try (OutputFile _ = lock) {
      file.close();
    } catch (IOException failure) {
      // Acknowledged transactions are on the disk.
      return;
    }
  }
}
