package dev.sorcha.peer.net.peerport.codec;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.wire.link.Hello;
import java.util.regex.Pattern;

/** Converts the hello to and from its wire message. */
final class HelloCodec {

  private static final int MAX_AGENT_CHARACTERS = 64;

  /** Releases up to 0.5.0 send no protocol version, and only the agent tells them apart. */
  private static final Pattern BEFORE_0_5 = Pattern.compile("sorcha-peer/0\\.[0-4]\\.");

  private HelloCodec() {}

  static Hello encode(Frame.Hello hello, OriginalMessages original) {
    return Hello.newBuilder()
        .setSelf(original.info(hello.self()))
        .setAgent(hello.agent())
        .setProtocol(hello.protocol())
        .setAlone(hello.alone())
        .setSendsHints(hello.sendsHints())
        .setArchive(hello.self().capabilities().archive())
        // A node of 0.5.0 uses these features only with a peer that names them.
        .setServesLog(true)
        .setAnswersStrands(true)
        .setWaitsForBacklog(true)
        .setComparesStrands(true)
        .build();
  }

  static Frame.Hello decode(Hello hello, PeerId from) throws MalformedMessageException {
    return new Frame.Hello(
        LinkCodec.withArchive(OriginalMessages.claim(hello.getSelf(), from), hello.getArchive()),
        hello
            .getAgent()
            .codePoints()
            .limit(MAX_AGENT_CHARACTERS)
            .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
            .toString(),
        protocolOf(hello),
        hello.getAlone(),
        hello.getSendsHints());
  }

  private static int protocolOf(Hello hello) {
    if (hello.getProtocol() != 0) {
      return hello.getProtocol();
    }
    return BEFORE_0_5.matcher(hello.getAgent()).lookingAt() ? 0 : 1;
  }
}
