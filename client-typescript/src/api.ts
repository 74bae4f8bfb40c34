import { request as httpRequest, type IncomingMessage } from "node:http";
import { request as httpsRequest } from "node:https";
import { setTimeout as sleep } from "node:timers/promises";
import type { Access, Finder } from "./access.js";
import { PeerError } from "./errors.js";
import { type Gap, gapOf } from "./gap.js";

/** The node answers within 30 seconds. */
const ANSWER_MILLIS = 60_000;

const FIRST_PAUSE_MILLIS = 100;
const LONGEST_PAUSE_MILLIS = 5_000;

/** Returns the pause before a further attempt: the node's wish, or twice as long as before. */
export function pauseMillis(refusal: PeerError, failures: number): number {
  return refusal.retryAfterMillis ?? Math.min(LONGEST_PAUSE_MILLIS, FIRST_PAUSE_MILLIS * 2 ** failures);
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

  async get(path: string, signal?: AbortSignal): Promise<Buffer> {
    return body(await this.open("GET", path, { signal }));
  }

  /** Returns a page of deliveries, and the gap before its first one. */
  async page(path: string, signal?: AbortSignal): Promise<{ bytes: Buffer; gap: Gap | undefined }> {
    const answer = await this.open("GET", path, { signal });
    const header = answer.headers["sorcha-gap"];
    return { bytes: await body(answer), gap: typeof header === "string" ? gapOf(JSON.parse(header)) : undefined };
  }

  /** Sends a document or transactions, and returns the document of the answer. */
  async post(path: string, sent: string | Uint8Array): Promise<unknown> {
    return JSON.parse((await body(await this.open("POST", path, { sent }))).toString());
  }

  /** Opens an answer, which may have no end. Fails after `silenceMillis` without a byte. */
  async open(
    method: string,
    path: string,
    {
      sent,
      signal,
      silenceMillis = ANSWER_MILLIS,
    }: { sent?: string | Uint8Array; signal?: AbortSignal | undefined; silenceMillis?: number } = {},
  ): Promise<IncomingMessage> {
    signal?.throwIfAborted();
    let answer: IncomingMessage;
    try {
      const { base, token, agent } = await (this.#access ??= this.finder.find());
      const url = new URL("api/v1" + path, base);
      const headers = { Authorization: `Bearer ${token}` };
      answer = await new Promise<IncomingMessage>((resolve, reject) => {
        const request = (url.protocol === "https:" ? httpsRequest : httpRequest)(url, {
          method,
          agent,
          headers,
          timeout: silenceMillis,
          ...(signal && { signal }),
        });
        request.on("response", resolve);
        request.on("error", reject);
        request.on("timeout", () => request.destroy(new Error(`nothing for ${silenceMillis / 1000} s`)));
        request.end(sent);
      });
    } catch (failure) {
      signal?.throwIfAborted();
      this.#access = undefined;
      throw PeerError.silence("no answer from the node", failure);
    }
    const status = answer.statusCode ?? 0;
    if (status >= 200 && status < 300) {
      return answer;
    }
    const seconds = Number(answer.headers["retry-after"]);
    throw PeerError.parse(status, (await body(answer)).toString(), seconds > 0 ? seconds * 1000 : undefined);
  }

  /** Repeats a request until its outcome is known, or the patience is over. */
  async retried<T>(
    request: () => Promise<T>,
    { signal, patienceMillis = this.patienceMillis }: { signal?: AbortSignal | undefined; patienceMillis?: number } = {},
  ): Promise<T> {
    const deadline = Date.now() + patienceMillis;
    for (let failures = 0; ; failures++) {
      try {
        return await request();
      } catch (failure) {
        const pause = failure instanceof PeerError ? pauseMillis(failure, failures) : 0;
        if (!(failure instanceof PeerError) || !failure.isTemporary || Date.now() + pause > deadline) {
          throw failure;
        }
        this.onRetry(failure);
        await sleep(pause, undefined, signal && { signal });
      }
    }
  }
}

async function body(answer: IncomingMessage): Promise<Buffer> {
  const parts: Buffer[] = [];
  try {
    for await (const part of answer) {
      parts.push(part as Buffer);
    }
  } catch (failure) {
    if ((failure as Error).name === "AbortError") {
      throw failure;
    }
    throw PeerError.silence("the answer broke off", failure);
  }
  return Buffer.concat(parts);
}
