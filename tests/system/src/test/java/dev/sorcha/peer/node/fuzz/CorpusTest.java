package dev.sorcha.peer.node.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.support.FuzzTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** Every parser holds its promises for valid messages, and for all inputs that fuzzing found. */
@Tag("system")
final class CorpusTest {

  @TestFactory
  Stream<DynamicTest> parserHandlesItsCorpus() {
    return Targets.names().stream()
        .map(name ->
            DynamicTest.dynamicTest(
                name,
                () -> {
                  FuzzTarget target = Targets.of(name);
                  List<byte[]> inputs = new ArrayList<>(target.examples());
                  assertThat(inputs).isNotEmpty();
                  inputs.add(new byte[0]);
                  for (Path file : corpus(name)) {
                    inputs.add(Files.readAllBytes(file));
                  }
                  for (byte[] input : inputs) {
                    target.check(input);
                  }
                }));
  }

  /** The files of a target, in {@code src/test/resources/corpus}. */
  static List<Path> corpus(String name) throws IOException {
    Path folder = Path.of("src/test/resources/corpus", name);
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files.sorted().toList();
    }
  }
}
