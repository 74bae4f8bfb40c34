package dev.sorcha.peer.values;

import java.util.List;

/**
 * What turns an earlier state of a table into the present one.
 *
 * @param content the present table, with only the keys that may have been set since
 * @param deleted the keys that it lacks now, and may have had then
 */
public record TableChanges(Values.Content content, List<String> deleted) {}
