package dev.sorcha.peer.app.input;

import dev.sorcha.peer.app.input.CsvRows.Row;
import dev.sorcha.peer.app.input.TableInput.FirstRow;
import dev.sorcha.peer.app.input.TableInput.Refused;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Refuses a file with two columns if a title could become a key, or a key be skipped as one. */
final class CsvFirstRow {

  /** It may have a currency or a unit. */
  static final Pattern NUMBER =
      Pattern.compile(
          "(?:[A-Z]{0,2}\\p{Sc}|[A-Z]{3})?\\h?[-+]?[.,]?[0-9][0-9.,'\\h]*+[-\\p{Sc}%\\p{L}.]{0,4}");

  private static final Pattern YEAR_OR_DATE =
      Pattern.compile("(?:[0-9]{1,2}[./]){0,2}(?:19|20)[0-9]{2}(?:[-/][0-9]{1,4}){0,2}");

  private static final Pattern TITLE_OF_KEYS =
      Pattern.compile("(?i)article|barcode|ean|item|product|sku");

  private static final Pattern TITLE_OF_VALUES =
      Pattern.compile("(?i)amount|cost|description|label|name|price|status|title|value");

  /** A guess, far above any title of a column. */
  private static final int MAX_TITLE_CHARS = 1_000;

  private CsvFirstRow() {}

  static boolean isSkipped(List<Row> sample, FirstRow firstRow) {
    return !sample.isEmpty()
        && (firstRow == FirstRow.HEADER
            || (firstRow == FirstRow.UNSTATED
                && String.join(",", sample.getFirst().filled()).equalsIgnoreCase(CsvCells.HEADER)));
  }

  /** Whether a skipped row names columns, unlike a title such as {@code Prices, January}. */
  static boolean isHeader(Row skipped, TableText text) {
    if (skipped.filled().size() < 2) {
      return false;
    }
    String line = text.unreadStart().lines().skip(skipped.line() - 1).findFirst().orElse("");
    return hasUsualTitle(skipped) || !(line.contains(", ") || isNumber(valueOf(skipped)));
  }

  /** Returns the rows of a sample that are entries. */
  static List<Row> entries(List<Row> sample, FirstRow firstRow, TableText text) throws Refused {
    if (!isSkipped(sample, firstRow)) {
      Optional<String> doubt =
          firstRow == FirstRow.UNSTATED ? doubtAboutFirst(sample) : Optional.empty();
      if (doubt.isPresent()) {
        throw refusal(
            sample.getFirst(),
            doubt.get() + "; add --header to skip it, or --no-header to keep it, or ");
      }
      return sample;
    }
    Row skipped = sample.getFirst();
    List<Row> rows = sample.subList(1, sample.size());
    if (skipped.filled().size() == 2
        && isNumber(valueOf(skipped))
        && !YEAR_OR_DATE.matcher(valueOf(skipped)).matches()
        && !hasUsualTitle(skipped)) {
      throw refusal(
          skipped, "--header would skip this row, which looks like an entry; leave that out, or ");
    }
    boolean hasSecondHeader =
        !rows.isEmpty()
            && (isHeader(skipped, text)
                ? TITLE_OF_KEYS.matcher(keyOf(rows.getFirst())).matches()
                    && TITLE_OF_VALUES.matcher(valueOf(rows.getFirst())).matches()
                : doubtAboutFirst(rows).isPresent());
    if (hasSecondHeader) {
      throw refusal(rows.getFirst(), "this looks like a header too, but --header skips one row; ");
    }
    return rows;
  }

  private static Refused refusal(Row row, String start) {
    return new Refused(row.line(), start + TableInput.NAME_COLUMNS);
  }

  /** Says why the first row may not be an entry. */
  private static Optional<String> doubtAboutFirst(List<Row> rows) {
    if (rows.isEmpty() || rows.getFirst().filled().size() > 2) {
      // Too many columns are the greater obstacle.
      return Optional.empty();
    }
    Row first = rows.getFirst();
    List<Row> others = rows.stream().skip(1).filter(row -> row.filled().size() > 1).toList();
    if (first.filled().size() == 1) {
      return Optional.of("this looks like a title or a header, because it has only one cell")
          .filter(_ -> !others.isEmpty());
    }
    String value = valueOf(first);
    if (value.length() > MAX_TITLE_CHARS) {
      return Optional.empty();
    }
    boolean hasLetter = value.codePoints().anyMatch(Character::isLetter);
    boolean isWord = hasLetter ? !isNumber(value) : value.matches("[\\p{Sc}%]");
    if (rows.size() == 1 && isWord) {
      return Optional.of("this may be a header without any rows");
    }
    List<String> numbers =
        others.stream().map(CsvFirstRow::valueOf).filter(CsvFirstRow::isNumber).toList();
    boolean isDate =
        YEAR_OR_DATE.matcher(value).matches()
            && !numbers.isEmpty()
            && numbers.stream()
                .noneMatch(it ->
                    it.chars().allMatch(Character::isDigit) || YEAR_OR_DATE.matcher(it).matches());
    boolean lacksCode =
        !hasDigit(keyOf(first))
            && !others.isEmpty()
            && others.stream().allMatch(row -> hasDigit(keyOf(row)));
    return hasUsualTitle(first) || isDate || (isWord && (lacksCode || !numbers.isEmpty()))
        ? Optional.of("this looks like a header")
        : Optional.empty();
  }

  static boolean isNumber(String text) {
    return NUMBER.matcher(text).matches();
  }

  private static boolean hasDigit(String text) {
    return text.chars().anyMatch(Character::isDigit);
  }

  private static boolean hasUsualTitle(Row row) {
    return TITLE_OF_KEYS.matcher(keyOf(row)).matches()
        || TITLE_OF_VALUES.matcher(valueOf(row)).matches();
  }

  private static String keyOf(Row row) {
    return row.filled().getFirst();
  }

  private static String valueOf(Row row) {
    return row.filled().getLast();
  }
}
