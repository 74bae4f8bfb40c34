package dev.sorcha.peer.store.sequence;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.files.PrivateFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The numbers that a node has skipped because its folder was a copy. Only the original can have
 * given out a cursor among them. The file has a line for each jump. It decides who is told of a
 * gap, but not where numbers continue, so its loss skips nothing. Thread-safe.
 */
public final class SkippedNumbers {

  /** The file's name in the data folder. */
  public static final String FILE = "skipped-numbers";

  /** The latest jumps that are remembered. A guess. */
  static final int MAX_JUMPS = 64;

  private static final Pattern LINE =
      Pattern.compile("([0-9]{1,16}) ([0-9]{1,16}) ([0-9]{1,16})\n");
  private static final int MAX_LINE_BYTES = 51;
  private static final Logger log = LoggerFactory.getLogger(SkippedNumbers.class);

  /** From the last sequence and the last position of a message, to the number that both follow. */
  private record Jump(long sequence, long position, long to) {}

  private final Path file;
  private volatile List<Jump> jumps;

  public SkippedNumbers(Path dataDir) {
    this.file = dataDir.resolve(FILE);
    this.jumps = read(file);
  }

  private static List<Jump> read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_JUMPS * MAX_LINE_BYTES);
      return LINE.matcher(new String(bytes, StandardCharsets.US_ASCII))
          .results()
          .map(it ->
              new Jump(
                  Long.parseLong(it.group(1)),
                  Long.parseLong(it.group(2)),
                  Long.parseLong(it.group(3))))
          .filter(it -> it.sequence() < it.to() && it.position() < it.to())
          .toList();
    } catch (NoSuchFileException neverCopied) {
      return List.of();
    } catch (IOException unreadable) {
      log.warn("cannot read {}: {}; check the disk", file, unreadable.toString());
      return List.of();
    }
  }

  /** Records a jump before it is made. */
  public synchronized void add(long lastSequence, long lastPosition, long to) throws IOException {
    // A jump that has not moved the sequences was interrupted.
    List<Jump> made = jumps.stream().filter(it -> it.to() <= lastSequence).toList();
    List<Jump> all =
        Stream.concat(made.stream(), Stream.of(new Jump(lastSequence, lastPosition, to)))
            .skip(Math.max(0, made.size() + 1 - MAX_JUMPS))
            .toList();
    PrivateFile.write(
        file,
        all.stream()
            .map(it -> it.sequence() + " " + it.position() + " " + it.to() + "\n")
            .collect(Collectors.joining()));
    jumps = all;
  }

  /** The skipped sequences of transactions. */
  public List<Gap> sequences() {
    return ranges(Jump::sequence);
  }

  /** The skipped positions of messages. */
  public List<Gap> positions() {
    return ranges(Jump::position);
  }

  private List<Gap> ranges(ToLongFunction<Jump> from) {
    return jumps.stream()
        .map(it -> new Gap(from.applyAsLong(it), it.to(), Gap.Cause.RESTORED))
        .toList();
  }
}
