package dev.sorcha.peer.node.fuzz;

import dev.sorcha.peer.base.exchange.ExchangeFiles;
import dev.sorcha.peer.net.address.RouterPackets;
import dev.sorcha.peer.net.address.StunAnswers;
import dev.sorcha.peer.net.address.UpnpAnswers;
import dev.sorcha.peer.net.network.Invitations;
import dev.sorcha.peer.net.network.authority.MembershipStatements;
import dev.sorcha.peer.net.network.authority.Statements;
import dev.sorcha.peer.net.peerport.codec.ByteRanges;
import dev.sorcha.peer.net.peerport.codec.GzipContents;
import dev.sorcha.peer.net.peerport.codec.LinkMessages;
import dev.sorcha.peer.net.peerport.codec.OriginalCalls;
import dev.sorcha.peer.net.peerport.limits.HttpFrames;
import dev.sorcha.peer.net.peerport.rest.HttpAnswers;
import dev.sorcha.peer.net.peerport.rest.HttpRequests;
import dev.sorcha.peer.net.tls.CertificateChains;
import dev.sorcha.peer.support.FuzzTarget;
import dev.sorcha.peer.values.TablePayloads;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;

/**
 * All parsers of what strangers send. Jazzer starts {@link #fuzzerTestOneInput} in a process of its
 * own: the first byte of its inputs selects the target, so that one process serves them all.
 */
public final class Targets {

  /** Names the targets of this process, separated by commas. */
  static final String CHOICE = "fuzz.targets";

  private static final Map<String, Callable<FuzzTarget>> ALL = new LinkedHashMap<>();

  static {
    ALL.put("link-messages", LinkMessages::new);
    ALL.put("original-calls", OriginalCalls::new);
    ALL.put("http-requests", HttpRequests::new);
    ALL.put("http-answers", HttpAnswers::new);
    ALL.put("byte-ranges", ByteRanges::new);
    ALL.put("gzip-contents", GzipContents::new);
    ALL.put("http-frames", HttpFrames::new);
    ALL.put("stun-answers", StunAnswers::new);
    ALL.put("router-packets", RouterPackets::new);
    ALL.put("upnp-answers", UpnpAnswers::new);
    ALL.put("host-texts", HostTexts::new);
    ALL.put("certificate-chains", CertificateChains::new);
    ALL.put("statements", Statements::new);
    ALL.put("membership-statements", MembershipStatements::new);
    ALL.put("invitations", Invitations::new);
    ALL.put("envelopes", Envelopes::new);
    ALL.put("exchange-files", ExchangeFiles::new);
    ALL.put("table-payloads", TablePayloads::new);
  }

  /** Made when the fuzzer needs them, because JUnit needs only the names. */
  private static final class Chosen {
    static final List<FuzzTarget> TARGETS =
        Arrays.stream(System.getProperty(CHOICE, String.join(",", names())).split(",", -1))
            .map(Targets::of)
            .toList();
  }

  private Targets() {}

  static List<String> names() {
    return List.copyOf(ALL.keySet());
  }

  static FuzzTarget of(String name) {
    try {
      return Objects.requireNonNull(ALL.get(name), "no such target").call();
    } catch (Exception broken) {
      throw new IllegalStateException(name, broken);
    }
  }

  /**
   * Jazzer calls this before it starts its timers. It instruments each class at its first use,
   * which would otherwise count as the time of one input, and look like a parser that hangs.
   */
  public static void fuzzerInitialize() throws Exception {
    for (FuzzTarget target : Chosen.TARGETS) {
      for (byte[] example : target.examples()) {
        target.check(example);
      }
    }
  }

  /** The entry point of Jazzer. */
  public static void fuzzerTestOneInput(byte[] input) throws Exception {
    if (input.length > 0) {
      FuzzTarget target = Chosen.TARGETS.get((input[0] & 0xff) % Chosen.TARGETS.size());
      target.check(Arrays.copyOfRange(input, 1, input.length));
    }
  }
}
