import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Writes the commit of a checkout into a properties file, for {@code sorcha-peer version}. The file
 * is empty if Git or the history is missing.
 *
 * <p>Arguments: the checkout and the file.
 */
final class Commit {

  private Commit() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    String commit = describe(Path.of(arguments[0]));
    Path file = Path.of(arguments[1]);
    Files.createDirectories(file.getParent());
    String content = commit.isEmpty() ? "" : "commit=" + commit + "\n";
    // A newer file makes a newer jar, for which Maven recompiles every module that depends on it.
    if (!Files.exists(file) || !Files.readString(file).equals(content)) {
      Files.writeString(file, content);
    }
  }

  private static String describe(Path checkout) throws InterruptedException {
    // Otherwise, Git would describe any repository into which the sources were unpacked.
    if (!Files.exists(checkout.resolve(".git"))) {
      return "";
    }
    try {
      Process git =
          new ProcessBuilder("git", "describe", "--always", "--dirty", "--abbrev=8", "--exclude=*")
              .directory(checkout.toFile())
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      String output = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return git.waitFor() == 0 ? output.strip() : "";
    } catch (IOException noGit) {
      return "";
    }
  }
}
