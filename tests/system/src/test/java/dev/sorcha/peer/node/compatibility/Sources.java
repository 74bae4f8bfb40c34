package dev.sorcha.peer.node.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.app.cli.CliNames;
import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** The user docs of one version and the sources that they describe, with each text by its path. */
record Sources(Map<String, String> files) {

  static final String PAGES = "(docs/(?!adr/|internals/).*|(client-\\w+/)?README)\\.md";
  static final String OPEN_API = "docs/(.*/)?openapi\\.json";
  static final String PROTO = "adapters/wire/src/main/.*/node_api\\.proto";
  static final String PYTHON = "client-python/src/.*\\.py";
  static final String TYPESCRIPT = "client-typescript/src/.*\\.ts";
  static final String SINKS = "sinks/src/main/.*\\.java";

  private static final Pattern ALL =
      Pattern.compile(String.join("|", PAGES, OPEN_API, PROTO, PYTHON, TYPESCRIPT, SINKS));

  static Sources ofCheckout() throws IOException {
    Map<String, String> files = new TreeMap<>();
    Path root = Checkout.root();
    for (Path file : Checkout.files(_ -> true)) {
      String path = root.relativize(file).toString();
      if (ALL.matcher(path).matches()) {
        files.put(path, Files.readString(file));
      }
    }
    files.put(CliNames.REFERENCE_PAGE, CliNames.referencePage());
    return new Sources(files);
  }

  /** Reads a commit from the Git history. A shallow clone that lacks it is deepened first. */
  static Sources ofCommit(String commit, Path scratch) throws IOException {
    if (git("cat-file -e " + commit + "^{commit}").run().exitCode() != 0) {
      assertThat(git("rev-parse --is-shallow-repository").run().output())
          .withFailMessage("Commit %s is read from the Git history; run this in a clone", commit)
          .startsWith("true");
      git("fetch --quiet --unshallow").with("GIT_TERMINAL_PROMPT", 0).succeed();
    }
    Path archive = scratch.resolve(commit + ".zip");
    git("archive -0 --output")
        .arguments(archive, commit, "README.md", "docs", "client-*", "adapters/wire", "sinks")
        .succeed();
    Map<String, String> files = new TreeMap<>();
    try (ZipFile zip = new ZipFile(archive.toFile())) {
      for (ZipEntry entry : zip.stream().toList()) {
        if (ALL.matcher(entry.getName()).matches()) {
          files.put(entry.getName(), new String(zip.getInputStream(entry).readAllBytes(), UTF_8));
        }
      }
    }
    return new Sources(files);
  }

  private static Command git(String arguments) {
    return Command.of("git").arguments((Object[]) arguments.split(" ")).in(Checkout.root());
  }

  /** Returns the files whose paths match as one text, so that it does not matter which has what. */
  String text(String paths) {
    return text(paths, "");
  }

  /** Does the same for those of the files that contain a word. */
  String text(String paths, String word) {
    Pattern pattern = Pattern.compile(paths);
    return files.entrySet().stream()
        .filter(file -> pattern.matcher(file.getKey()).matches() && file.getValue().contains(word))
        .map(Map.Entry::getValue)
        .collect(Collectors.joining("\n"));
  }
}
