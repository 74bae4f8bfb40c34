package dev.sorcha.peer.app.cli.backup;

import dev.sorcha.peer.app.cli.command.PathConverter;
import dev.sorcha.peer.app.cli.command.Subcommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.Progress;
import dev.sorcha.peer.node.datadir.StartFiles;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.backup.BackupManifest;
import dev.sorcha.peer.store.check.FolderCheck;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.topics.index.IndexScrub;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Examines the files of a stopped node or of a backup. */
@Command(
    name = "check",
    description = "Look for damage in a stopped node's folder or in a backup.",
    footer =
        "This reads every transaction and changes nothing. It exits with 0 if all is intact, 65 if"
            + " something is damaged, and 1 if the check is not possible.")
public final class CheckCommand extends Subcommand {

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      converter = PathConverter.class,
      description = "Folder of the node (default: ./peer-data).")
  private Path dataDir = Path.of("./peer-data");

  @Option(
      names = "--queue-file",
      paramLabel = "FILE",
      converter = PathConverter.class,
      description = "Database of transactions (default: the one that the node last used).")
  private @Nullable Path queueFile;

  @Mixin private TextOutput output = new TextOutput();

  @Parameters(
      arity = "0..1",
      paramLabel = "FOLDER",
      converter = PathConverter.class,
      description = "Backup (folder or archive) or data folder to check instead of --data-dir.")
  private @Nullable Path folder;

  @Override
  protected int run() throws CommandFailed {
    Path checked = folder == null ? dataDir : folder;
    Progress progress = new Progress(console());
    FolderCheck.Result result;
    try {
      result =
          FolderCheck.examine(
              checked,
              queueFile == null ? QueueLocation.of(checked) : queueFile,
              new NodeFiles(),
              (done, total) ->
                  progress.say(() ->
                      total == 0
                          ? "unpacked %d MB".formatted(done / 1_000_000)
                          : "checked %d of %d MB".formatted(done / 1_000_000, total / 1_000_000)));
    } catch (StoreException refused) {
      throw new CommandFailed(ExitCode.FAILED, String.valueOf(refused.getMessage()));
    }
    if (output.isJson()) {
      console().print(CliJson.line(json(checked, result)));
    } else {
      printText(checked, result);
    }
    // Every node leaves its lock file behind, and no backup has one.
    if (!result.isBackup() && Files.notExists(checked.resolve(FileNames.LOCK))) {
      console()
          .say(
              "%s has no manifest (%s), so it was checked as a node's data folder; if it is a backup, it is incomplete and 'restore' refuses it"
                  .formatted(checked, BackupManifest.FILE));
    }
    return result.problemCount() == 0 ? ExitCode.OK : ExitCode.DAMAGED;
  }

  private void printText(Path checked, FolderCheck.Result result) {
    for (FolderCheck.Problem found : result.problems()) {
      console()
          .print(Formats.sanitize(found.file() + " " + found.problem() + affected(found), 2_000));
      console().print("  remedy: " + found.remedy());
    }
    long unlisted = result.problemCount() - result.problems().size();
    if (unlisted > 0) {
      console().print("and " + Formats.count(unlisted, "more problem"));
    }
    console()
        .print(
            "%s  %s  %s read%s"
                .formatted(
                    result.problemCount() == 0 ? "intact" : "DAMAGED",
                    checked,
                    Formats.count(result.transactions(), "transaction"),
                    result.problemCount() == 0
                        ? ""
                        : ", " + Formats.count(result.problemCount(), "problem")));
  }

  private static String affected(FolderCheck.Problem found) {
    if (found.lastSequence() == 0) {
      return "";
    }
    String sequences =
        found.firstSequence() == found.lastSequence()
            ? "sequence " + found.firstSequence()
            : "sequences " + found.firstSequence() + " to " + found.lastSequence();
    return found.transactions() == 0
        ? ": " + sequences
        : ": " + Formats.count(found.transactions(), "transaction") + ", " + sequences;
  }

  private static Map<String, Object> json(Path checked, FolderCheck.Result result) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("schema", "check/v1");
    json.put("folder", checked.toString());
    json.put("backup", result.isBackup());
    json.put("intact", result.problemCount() == 0);
    json.put("transactions", result.transactions());
    json.put("problemCount", result.problemCount());
    json.put("problems", result.problems().stream().map(CheckCommand::json).toList());
    return json;
  }

  private static Map<String, Object> json(FolderCheck.Problem found) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("file", found.file().toString());
    json.put("problem", found.problem());
    json.put("remedy", found.remedy());
    json.put("transactions", found.transactions());
    json.put("firstSequence", found.firstSequence());
    json.put("lastSequence", found.lastSequence());
    return json;
  }

  private static final class NodeFiles implements FolderCheck.OtherFiles {

    @Override
    public Map<Path, String> unusableIn(Path dataDir) {
      return StartFiles.unusableIn(dataDir);
    }

    @Override
    public Map<Path, String> damagedIn(Path dataDir) {
      return StartFiles.damagedIn(dataDir);
    }

    @Override
    public Optional<String> topicIndexDamage(Path folder) {
      return IndexScrub.findDamage(folder);
    }
  }
}
