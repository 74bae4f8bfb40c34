package dev.sorcha.peer.sinks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A folder. */
record FileDestination(Path folder) implements Destination {

  private static final Pattern LINE =
      Pattern.compile(
          "\\{\"sequence\":(\\d+),\"hash\":\"([0-9a-f]{64})\","
              + "(?:\"gap\":(\\{[^}]*}),)?\"data\":\"([^\"]+)\"}");

  @Override
  public String section() {
    return "file";
  }

  /** Small files, so that there are several. */
  @Override
  public Map<String, String> changes() {
    return Map.of("/srv/transactions", folder.toString(), "67108864", "20000");
  }

  @Override
  public List<Entry> entries() throws IOException {
    return complete()
        .map(line ->
            new Entry(
                Long.parseLong(line.group(1)), line.group(2), Objects.toString(line.group(3), "")))
        .toList();
  }

  /** Returns the bytes in Base64. */
  List<String> data() throws IOException {
    return complete().map(line -> line.group(4)).toList();
  }

  /** The sink may be writing the last line. */
  private Stream<Matcher> complete() throws IOException {
    List<String> lines = new ArrayList<>();
    if (Files.isDirectory(folder)) {
      try (Stream<Path> files = Files.list(folder)) {
        for (Path file : files.filter(each -> each.toString().endsWith("l")).sorted().toList()) {
          lines.addAll(Files.readAllLines(file));
        }
      }
    }
    return lines.stream().map(LINE::matcher).filter(Matcher::matches);
  }

  @Override
  public void close() {}
}
