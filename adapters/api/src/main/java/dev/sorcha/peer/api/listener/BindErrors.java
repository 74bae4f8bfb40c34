package dev.sorcha.peer.api.listener;

import java.io.IOException;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Locale;
import java.util.regex.Pattern;

/** Message of a listener that cannot bind its port. */
public final class BindErrors {

  private static final Pattern WORD_START = Pattern.compile("(?:^|-)(.)");

  private BindErrors() {}

  /**
   * Describes the failure and its remedy.
   *
   * @param option name of the option that sets the port; the one for the address has the same
   *     beginning
   */
  public static String cannotBind(String option, Binding binding, IOException why) {
    return option
        + ": "
        + binding.local(binding.port())
        + " cannot be bound: "
        + why.getMessage()
        + (isOfThisMachine(binding)
            ? " (stop the program that uses the port, or choose another one with --"
                + option
                + " or "
                + keyOf(option)
                + ")"
            : " (choose an address of this machine with --"
                + option.replace("-port", "-address")
                + ")");
  }

  /** The configuration key of an option: {@code ApiPort} for {@code api-port}. */
  private static String keyOf(String option) {
    return WORD_START.matcher(option).replaceAll(start -> start.group(1).toUpperCase(Locale.ROOT));
  }

  private static boolean isOfThisMachine(Binding binding) {
    try {
      return binding.address().isAnyLocalAddress()
          || binding.address().isLoopbackAddress()
          || NetworkInterface.getByInetAddress(binding.address()) != null;
    } catch (SocketException unknown) {
      return true;
    }
  }
}
