package dev.sorcha.peer.node.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.seeds.Seeds;
import dev.sorcha.peer.support.Command;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs Jazzer over all targets, in a process of its own. It begins with the corpus, and a finding
 * becomes a file there, which {@link CorpusTest} then repeats.
 *
 * <p>{@code -Dfuzz.seconds=3600} fuzzes longer, {@code -Dfuzz.targets=gzip-contents} only these.
 */
@Tag("system")
final class FuzzIT {

  private static final List<String> CHOSEN =
      Arrays.asList(
          System.getProperty(Targets.CHOICE, String.join(",", Targets.names())).split(",", -1));

  @TempDir Path folder;

  @Test
  @Tag("random")
  void fuzzingFindsNothing() throws Exception {
    fuzz(Integer.getInteger("fuzz.seconds", 15));
  }

  /** One long run builds on its own inputs, and so gets deeper than many short ones. */
  @Test
  @Tag("long")
  void fiveMinutesOfFuzzingFindNothing() throws Exception {
    fuzz(300);
  }

  private void fuzz(int seconds) throws Exception {
    Path corpus = Files.createDirectory(folder.resolve("corpus"));
    Path found = Files.createDirectory(folder.resolve("found"));
    for (int target = 0; target < CHOSEN.size(); target++) {
      writeSeeds(corpus, target);
    }
    Path log = folder.resolve("log");

    int exit = Command.of(command(corpus, found, seconds)).start(log).waitFor();

    List<Path> kept = keep(found);
    assertThat(exit).withFailMessage(() -> "inputs are in " + kept + ":\n" + tail(log)).isZero();
    assertThat(Files.readString(log)).contains("Done ").contains(" runs in ");
  }

  private static void writeSeeds(Path corpus, int target) throws Exception {
    String name = CHOSEN.get(target);
    List<byte[]> inputs = new ArrayList<>(Targets.of(name).examples());
    for (Path file : CorpusTest.corpus(name)) {
      inputs.add(Files.readAllBytes(file));
    }
    for (int i = 0; i < inputs.size(); i++) {
      ByteArrayOutputStream seed = new ByteArrayOutputStream();
      seed.write(target);
      seed.writeBytes(inputs.get(i));
      Files.write(corpus.resolve(name + "-" + i), seed.toByteArray());
    }
  }

  private static List<String> command(Path corpus, Path found, int seconds) {
    return List.of(
        Command.JAVA,
        "-XX:+UseSerialGC",
        "-Xmx512m",
        "-XX:+EnableDynamicAgentLoading",
        "-XX:-OmitStackTraceInFastThrow",
        "--enable-native-access=ALL-UNNAMED",
        "--sun-misc-unsafe-memory-access=allow",
        "-D" + Targets.CHOICE + "=" + String.join(",", CHOSEN),
        "-cp",
        System.getProperty("java.class.path"),
        "com.code_intelligence.jazzer.Jazzer",
        "--target_class=" + Targets.class.getName(),
        "--instrumentation_includes=dev.sorcha.**",
        "--custom_hook_includes=dev.sorcha.**",
        "--reproducer_path=" + found,
        "-artifact_prefix=" + found + "/",
        "-max_total_time=" + seconds,
        "-seed=" + Seeds.next(1),
        "-timeout=20",
        "-rss_limit_mb=0",
        corpus.toString());
  }

  /** Moves findings into the corpus of their target. */
  private static List<Path> keep(Path found) throws IOException {
    List<Path> kept = new ArrayList<>();
    try (Stream<Path> files = Files.list(found)) {
      for (Path file : files.filter(one -> !one.toString().endsWith(".java")).toList()) {
        byte[] input = Files.readAllBytes(file);
        if (input.length > 0) {
          Path folder =
              Path.of("src/test/resources/corpus", CHOSEN.get((input[0] & 0xff) % CHOSEN.size()));
          String name = "found-" + HexFormat.of().toHexDigits(Arrays.hashCode(input));
          Files.createDirectories(folder);
          kept.add(Files.write(folder.resolve(name), Arrays.copyOfRange(input, 1, input.length)));
        }
      }
    }
    return kept;
  }

  private static String tail(Path log) {
    try {
      String text = Files.readString(log);
      return text.substring(Math.max(0, text.length() - 4_000));
    } catch (IOException unreadable) {
      return unreadable.toString();
    }
  }
}
