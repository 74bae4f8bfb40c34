package dev.sorcha.peer.sim;

import java.util.Map;

/**
 * The Markdown page of a file of scenarios. Its text is the file's lines that begin with {@code >}.
 */
final class ResultsPage {

  static final String TEXT_MARK = ">";

  private final StringBuilder page = new StringBuilder();
  private boolean isInTable;

  /** Adds a line of the file that is no scenario. Comments are left out. */
  void addText(String line) {
    if (line.isBlank() || line.startsWith(TEXT_MARK)) {
      isInTable = false;
      page.append(line.substring(Math.min(1, line.length())).strip()).append('\n');
    }
  }

  void addResult(Aim aim, Map<String, Double> report) {
    if (!isInTable) {
      page.append("| scenario | result (target) | options |\n|---|---|---|\n");
      isInTable = true;
    }
    page.append(aim.pageRow(report)).append('\n');
  }

  String text() {
    return page.toString().strip() + "\n";
  }
}
