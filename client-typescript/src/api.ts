import { request as httpRequest, type IncomingMessage } from "node:http";
import { request as httpsRequest } from "node:https";
import type { Access, Finder } from "./access.js";
import { orNull, PeerError } from "./errors.js";
import { type Gap, gapOf } from "./gap.js";
import { retryAfterMillis } from "./retry-after.js";
import { abortable, type CallOptions, onAbort, sleep } from "./signals.js";

export const VALIDATION_PATH = "/validation";

/** The node answers within 30 seconds. */
const ANSWER_MILLIS = 60_000;

const FIRST_PAUSE_MILLIS = 100;
const LONGEST_PAUSE_MILLIS = 5_000;

/** Returns the pause before a further attempt: the node's wish, or twice as long as before. */
export function pauseMillis(refusal: PeerError, failures: number): number {
  return refusal.retryAfterMillis ?? usualPauseMillis(failures);
}

function usualPauseMillis(failures: number): number {
  return Math.min(LONGEST_PAUSE_MILLIS, FIRST_PAUSE_MILLIS * 2 ** failures);
}

interface RetryOptions extends CallOptions {
  patienceMillis?: number;
  /** If the node asks for a pause beyond the patience, go on with the usual pauses instead of failing early. */
  usesAllTime?: boolean;
}

interface RequestOptions extends CallOptions {
  sent?: string | Uint8Array;
  traceparent?: string | undefined;
  headers?: Record<string, string>;
  /** Whether the node may hold the request until other nodes have a transaction, or a table differs. */
  waits?: boolean;
  /** The request fails after this time without a byte. */
  silenceMillis?: number;
}

/** Requests to a node. All their failures are {@link PeerError}s, except those of an aborted signal. */
export class Api {
  #access: Promise<Access> | undefined;

  /**
   * @param patienceMillis longest time for which a request is repeated
   * @param onRetry told of each temporary failure
   */
  constructor(
    private readonly finder: Finder,
    readonly patienceMillis: number,
    readonly onRetry: (reason: PeerError) => void,
  ) {}

  get(path: string, signal?: AbortSignal): Promise<Buffer> {
    return this.bytes("GET", path, { signal });
  }

  /** Makes one attempt, and returns the body of the response. */
  async bytes(method: string, path: string, options: RequestOptions): Promise<Buffer> {
    return body(await this.open(method, path, options), options.signal);
  }

  /** Returns a page of deliveries, the gap before its first one, and a cursor if the node has passed envelopes behind it. */
  async page(path: string, signal?: AbortSignal): Promise<{ bytes: Buffer; gap: Gap | undefined; next: number }> {
    const answer = await this.openDeliveries(path, { signal });
    const header = answer.headers["sorcha-gap"];
    const gap = typeof header === "string" ? gapOf(JSON.parse(header)) : undefined;
    return { bytes: await body(answer, signal), gap, next: Number(answer.headers["sorcha-next"] ?? 0) };
  }

  /** Opens a response with deliveries, unless the node would not withhold those that are unsafe. */
  async openDeliveries(path: string, options: RequestOptions): Promise<IncomingMessage> {
    const answer = await this.open("GET", path, options);
    if (answer.headers["sorcha-version"] === undefined) {
      answer.destroy();
      const detail =
        "the node is older than 0.6.0, and would deliver expired messages and those of retired keys; " +
        "upgrade it (or let its proxy pass the header Sorcha-Version)";
      throw PeerError.of({ code: "NODE_TOO_OLD", detail }, 426);
    }
    return answer;
  }

  /** Returns the bytes of a transaction, or null if neither the node nor a linked peer has them. */
  find(hash: string, signal?: AbortSignal): Promise<Buffer | null> {
    const path = `/transactions/${encodeURIComponent(hash)}`;
    return orNull("NOT_FOUND", this.retried(() => this.get(path, signal), { signal }));
  }

  /** Returns the document of a response, and retries temporary failures. */
  call<T>(method: string, path: string, options: RequestOptions & { patienceMillis?: number }): Promise<T> {
    return this.retried(() => this.json(method, path, options), options) as Promise<T>;
  }

  /** Makes one attempt, and returns the document of the response. */
  async json(method: string, path: string, options: RequestOptions): Promise<unknown> {
    return documentOf(await this.open(method, path, options), options.signal);
  }

  /** Makes one attempt, and yields each complete line of the response as it arrives. */
  async *lines(method: string, path: string, options: RequestOptions): AsyncGenerator<string> {
    const answer = await this.open(method, path, options);
    let partial = "";
    try {
      for await (const part of answer.setEncoding("utf8")) {
        const lines = (partial + part).split("\n");
        partial = lines.pop() ?? "";
        yield* lines;
      }
    } catch (failure) {
      options.signal?.throwIfAborted();
      throw PeerError.silence("the answer broke off", failure);
    }
  }

  /** Opens a response, which may have no end. If the node refuses a token that has since changed, tries the new one. */
  async open(method: string, path: string, options: RequestOptions): Promise<IncomingMessage> {
    const { signal } = options;
    let refused: { token: string; error: PeerError } | undefined;
    while (true) {
      signal?.throwIfAborted();
      let access: Access;
      let answer: IncomingMessage;
      try {
        access = await (this.#access ??= this.finder.find());
        if (access.token === refused?.token) {
          break;
        }
        signal?.throwIfAborted();
        answer = await abortable(send(access, method, path, options), signal);
      } catch (failure) {
        signal?.throwIfAborted();
        this.#access = undefined;
        throw PeerError.silence("no answer from the node", failure);
      }
      const status = answer.statusCode ?? 0;
      if (status >= 200 && status < 300) {
        return answer;
      }
      // A proxy's error may quote the request.
      const text = (await body(answer, signal)).toString().replaceAll(`Bearer ${access.token}`, "Bearer ***");
      const error = PeerError.parse(status, text, retryAfterMillis(answer.headers["retry-after"]));
      if (status !== 401 || refused) {
        throw error;
      }
      refused = { token: access.token, error };
      this.#access = undefined;
    }
    throw refused.error;
  }

  /** Repeats a request until its outcome is known, or the patience is over. */
  async retried<T>(
    request: () => Promise<T>,
    { signal, patienceMillis = this.patienceMillis, usesAllTime = false }: RetryOptions = {},
  ): Promise<T> {
    const deadline = Date.now() + patienceMillis;
    for (let failures = 0; ; failures++) {
      try {
        return await request();
      } catch (failure) {
        let pause: number | undefined;
        if (failure instanceof PeerError) {
          const leftMillis = deadline - Date.now();
          pause = pauseMillis(failure, failures);
          if (usesAllTime && pause > leftMillis && !failure.code.startsWith("HTTP_")) {
            pause = usualPauseMillis(failures);
          }
          if (pause > leftMillis) {
            throw failure;
          }
        }
        await this.backOff(failure, failures, signal, pause);
      }
    }
  }

  /** Pauses before the next attempt after a temporary failure, and throws any other. */
  async backOff(failure: unknown, failures: number, signal: AbortSignal | undefined, pause?: number): Promise<void> {
    signal?.throwIfAborted();
    if (!(failure instanceof PeerError) || !failure.isTemporary) {
      throw failure;
    }
    this.onRetry(failure);
    await sleep(pause ?? pauseMillis(failure, failures), signal);
  }
}

function send(
  { base, token, agent, waitingAgent, validatorAgent }: Access,
  method: string,
  path: string,
  { sent, signal, traceparent, headers, waits, silenceMillis = ANSWER_MILLIS }: RequestOptions,
): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const url = new URL("api/v1" + path, base);
    const request = (url.protocol === "https:" ? httpsRequest : httpRequest)(url, {
      method,
      agent: path.startsWith(VALIDATION_PATH) ? validatorAgent : waits ? waitingAgent : agent,
      headers: { ...headers, Authorization: `Bearer ${token}`, ...(traceparent !== undefined && { traceparent }) },
      timeout: silenceMillis,
    });
    request.on("response", resolve);
    request.on("error", reject);
    request.on("timeout", () => request.destroy(new Error(`nothing for ${silenceMillis / 1000} s`)));
    request.on("close", onAbort(signal, () => request.destroy()));
    request.end(sent);
  });
}

/** Reads the rest of a response as JSON. */
export async function documentOf(answer: IncomingMessage, signal: AbortSignal | undefined): Promise<unknown> {
  const text = (await body(answer, signal)).toString();
  try {
    return JSON.parse(text);
  } catch {
    throw new PeerError("HTTP_502", 502, "HTTP_502: the response is not JSON");
  }
}

async function body(answer: IncomingMessage, signal: AbortSignal | undefined): Promise<Buffer> {
  const parts: Buffer[] = [];
  try {
    for await (const part of answer) {
      parts.push(part as Buffer);
    }
  } catch (failure) {
    signal?.throwIfAborted();
    throw PeerError.silence("the answer broke off", failure);
  }
  signal?.throwIfAborted();
  return Buffer.concat(parts);
}
