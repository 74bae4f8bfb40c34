package dev.sorcha.peer.base.config;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.lang3.StringUtils;
import org.apache.commons.text.StringSubstitutor;
import org.apache.commons.text.lookup.StringLookup;

/**
 * Replaces environment variables in a text: {@code ${NAME}}, and {@code ${NAME:-default}}, whose
 * default may contain variables, too. A variable's value is never expanded.
 */
final class Variables implements StringLookup {

  /** Most variables in one text. Each level of nesting uses stack, and reads the text again. */
  private static final int MAX_VARIABLES = 100;

  private static final Pattern MALFORMED = Pattern.compile("\\$\\{(?![A-Za-z_]\\w*+(}|:-))");

  /**
   * Stands for an unset variable, which is no mistake in an unused default. No variable's value
   * contains a zero.
   */
  private static final Pattern UNSET = Pattern.compile("\0(\\w++)\0");

  private final Map<String, String> environment;
  private int replaced;

  private Variables(Map<String, String> environment) {
    this.environment = environment;
  }

  /**
   * @throws IllegalArgumentException if a variable is unset or malformed
   */
  static String expand(String text, Map<String, String> environment) {
    int opened = StringUtils.countMatches(text, "${");
    if (opened > MAX_VARIABLES) {
      throw new IllegalArgumentException(
          DisplayText.text(text) + " (expected: at most " + MAX_VARIABLES + " variables)");
    }
    Variables variables = new Variables(environment);
    String expanded =
        new StringSubstitutor(variables)
            .setEscapeChar(Character.MAX_VALUE) // Not a character, so nothing escapes.
            .setValueDelimiterMatcher(null)
            .setEnableSubstitutionInVariables(true)
            .setDisableSubstitutionInValues(true)
            .replace(text);
    if (variables.replaced != opened || MALFORMED.matcher(text).find()) {
      throw new IllegalArgumentException(
          DisplayText.text(text) + " (expected: variables as ${NAME} or ${NAME:-default})");
    }
    Matcher unset = UNSET.matcher(expanded);
    if (unset.find()) {
      throw new IllegalArgumentException(
          "${%1$s} is not set (expected: an environment variable, or ${%1$s:-default})"
              .formatted(unset.group(1)));
    }
    return expanded;
  }

  /** As in a shell, a default also replaces an empty value. */
  @Override
  @SuppressWarnings("deprecation") // It is the interface's only abstract method.
  public String lookup(String variable) {
    replaced++;
    String[] parts = variable.split(":-", 2);
    if (parts.length == 1) {
      return environment.getOrDefault(variable, "\0" + variable + "\0");
    }
    return StringUtils.defaultIfEmpty(environment.get(parts[0]), parts[1]);
  }
}
