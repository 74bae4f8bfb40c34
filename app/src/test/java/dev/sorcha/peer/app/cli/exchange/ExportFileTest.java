package dev.sorcha.peer.app.cli.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.base.exchange.FileHead;
import dev.sorcha.peer.base.exchange.TransactionWriter;
import dev.sorcha.peer.core.model.PeerId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exports from a node that has pruned everything through sequence 263. */
final class ExportFileTest {

  private static final long PRUNED = 263;

  @TempDir Path folder;

  private String export(String name, long after, long through) throws Exception {
    PeerId node = new PeerId("ab".repeat(32));
    ByteArrayOutputStream response = new ByteArrayOutputStream();
    TransactionWriter.begin(
            response, new FileHead(FileHead.Kind.TRANSACTIONS, 1, node, "lab", 0, 0, PRUNED, 0))
        .end(Math.min(through, PRUNED), 0);
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(said, true, StandardCharsets.UTF_8);
    Console console = new Console(InputStream.nullInputStream(), out, out, Map.of(), false);

    ExportFile.open(console, folder.resolve(name).toString())
        .write(
            _ -> new ByteArrayInputStream(response.toByteArray()),
            after,
            through,
            "exported",
            new TextOutput());
    return said.toString(StandardCharsets.UTF_8);
  }

  @Test
  void prunedSequencesOfTheRequestedRangeAreNamed() throws Exception {
    assertThat(export("open", 5, Long.MAX_VALUE)).contains("lacks", "sequences 6 to 263");
    assertThat(export("closed", 5, 10)).contains("sequences 6 to 10");
    assertThat(export("one", 262, Long.MAX_VALUE)).contains("has pruned sequence 263");
  }

  @Test
  void rangeAfterThePrunedSequencesGetsNoWarning() throws Exception {
    assertThat(export("new", PRUNED, Long.MAX_VALUE)).doesNotContain("lacks");
  }
}
