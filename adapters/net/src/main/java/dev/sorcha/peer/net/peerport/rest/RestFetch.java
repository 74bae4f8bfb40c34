package dev.sorcha.peer.net.peerport.rest;

import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.net.peerport.codec.ByteRange;
import dev.sorcha.peer.net.peerport.codec.JsonBodyDecoder;
import dev.sorcha.peer.net.peerport.codec.MalformedMessageException;
import dev.sorcha.peer.net.peerport.unary.ChunkCutter;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Fetches a body or one of its chunks over REST, from a peer that may have none of this program's
 * extensions. If the peer does not find the hash, its other forms are tried. If the peer ignores
 * {@code Range}, the core asks for the whole body, which is cut into chunks while it arrives.
 *
 * <p>Everything runs on one event loop.
 */
final class RestFetch {

  private static final String ACCEPT = RestAnswer.OCTETS + ", " + RestAnswer.JSON + ";q=0.5";

  /** The specification does not say how a path spells a hash. */
  private enum HashForm {
    HEX,
    BASE64,
    BASE64_URL,
    UPPER_CASE_HEX;

    String of(TxId id) {
      return switch (this) {
        case HEX -> id.hex();
        case BASE64 -> URLEncoder.encode(id.base64(), StandardCharsets.US_ASCII);
        case BASE64_URL -> Base64.getUrlEncoder().withoutPadding().encodeToString(id.toBytes());
        case UPPER_CASE_HEX -> id.hex().toUpperCase(Locale.ROOT);
      };
    }
  }

  /** What earlier fetches have shown about a peer. */
  static final class Abilities {
    private HashForm lastFoundBy = HashForm.HEX;
    private boolean ignoresRanges;
  }

  private final PeerId from;
  private final Request request;
  private final TxId id;
  private final Abilities abilities;
  private final long timeoutMillis;
  private final CoreInbox inbox;
  private final Consumer<RestExchange> send;
  private final BiFunction<Integer, byte[], Input> outcome;
  private final ArrayDeque<HashForm> untried = new ArrayDeque<>(List.of(HashForm.values()));

  /**
   * @param request a {@link Request.Get}, {@link Request.GetPart} or {@link Request.Stream}
   * @param outcome reads the status and content of an answer that arrives in one piece
   */
  RestFetch(
      PeerId from,
      Request request,
      Abilities abilities,
      long timeoutMillis,
      CoreInbox inbox,
      Consumer<RestExchange> send,
      BiFunction<Integer, byte[], Input> outcome) {
    this.from = from;
    this.request = request;
    this.id = request instanceof Request.Get get ? get.id() : ((Request.OfChunks) request).id();
    this.abilities = abilities;
    this.timeoutMillis = timeoutMillis;
    this.inbox = inbox;
    this.send = send;
    this.outcome = outcome;
  }

  void begin() {
    if (request instanceof Request.GetPart && abilities.ignoresRanges) {
      onRangeIgnored();
    } else {
      ask(abilities.lastFoundBy);
    }
  }

  private void ask(HashForm form) {
    untried.remove(form);
    RestExchange.Message message =
        RestExchange.Message.get(RestRoutes.TRANSACTIONS + form.of(id), ACCEPT);
    Optional<RestExchange.Reader> reader = Optional.empty();
    if (request instanceof Request.GetPart(_, var place, var size)) {
      message = message.with("range", ByteRange.of(place, size).range());
      reader = Optional.of(new UnwantedBody());
    } else if (request instanceof Request.Stream stream) {
      message = message.with("accept-encoding", "identity");
      reader = Optional.of(new WholeBody(stream, form));
    }
    send.accept(
        new RestExchange(
            message,
            timeoutMillis,
            reader,
            (status, content) -> onAnswered(form, status, outcome.apply(status, content)),
            why -> inbox.put(RestCalls.failure(from, request, why))));
  }

  private void onAnswered(HashForm form, int status, Input result) {
    if (status == 400
        || result instanceof Input.Answered(_, Response.NotFound _)
        || result instanceof Input.Answered(_, Response.NoPart _)) {
      onNotFound(result);
      return;
    }
    if (result instanceof Input.Answered) {
      abilities.lastFoundBy = form;
    }
    inbox.put(result);
  }

  private void onNotFound(Input result) {
    if (untried.isEmpty()) {
      inbox.put(result);
    } else {
      ask(untried.getFirst());
    }
  }

  private void onRangeIgnored() {
    abilities.ignoresRanges = true;
    Failure failure = new Failure(Failure.Kind.UNIMPLEMENTED, "the peer ignores Range");
    inbox.put(new Input.CallFailed(from, request, failure));
  }

  /** Several chunks are requested at once, so none of these answers may be read. */
  private final class UnwantedBody implements RestExchange.Reader {

    @Override
    public boolean onBegun(String contentType, long contentLength) {
      onRangeIgnored();
      return false;
    }

    @Override
    public boolean onContent(byte[] content, Runnable handled) {
      throw new IllegalStateException("the content was declined");
    }

    @Override
    public void onEnded() {
      throw new IllegalStateException("the content was declined");
    }
  }

  /** Passes a body on as chunks, and fails at the first byte beyond its announced size. */
  private final class WholeBody implements RestExchange.Reader {

    private final Request.Stream stream;
    private final HashForm form;
    private final ChunkCutter cutter;
    private Optional<JsonBodyDecoder> json = Optional.empty();

    WholeBody(Request.Stream stream, HashForm form) {
      this.stream = stream;
      this.form = form;
      this.cutter = new ChunkCutter(from, stream);
    }

    /** A transaction may itself be JSON, but a message around it would be longer. */
    @Override
    public boolean onBegun(String contentType, long contentLength) {
      if (!contentType.startsWith(RestAnswer.OCTETS) && contentLength != stream.sizeBytes()) {
        json = Optional.of(new JsonBodyDecoder());
      }
      return true;
    }

    @Override
    public boolean onContent(byte[] content, Runnable handled) throws MalformedMessageException {
      List<Input> parts = cutter.add(json.isPresent() ? json.get().decode(content) : content);
      if (!parts.isEmpty()) {
        abilities.lastFoundBy = form;
        inbox.putAll(parts, handled);
      }
      return !parts.isEmpty();
    }

    @Override
    public void onEnded() throws MalformedMessageException {
      if (cutter.hasBegun()) {
        cutter.requireEnd();
      } else {
        onNotFound(new Input.Answered(from, new Response.NoPart(stream)));
      }
    }
  }
}
