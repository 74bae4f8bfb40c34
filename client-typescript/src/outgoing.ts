import { types } from "node:util";
import { copyOf } from "./bytes.js";
import { PeerError } from "./errors.js";
import type { Item } from "./queue.js";
import type { CallOptions } from "./signals.js";
import { type Wait, waitQuery } from "./wait.js";

const HEADER_NAME = /^[a-z0-9][a-z0-9-]{0,63}$/;
const MAX_HEADERS = 16;
const MAX_HEADER_BYTES = 2_048;
const KEY = /^[!#-~]{1,128}$/;

/** What a message adds to a request besides its payload and headers. */
const OVERHEAD_BYTES = 128;
const DEADLINE_BYTES = 11;

/** These are in the years 1973 and 5138. A smaller number is surely a duration, or counts seconds. */
const MIN_DEADLINE_MILLIS = 1e11;
const MAX_DEADLINE_MILLIS = 1e14;

export interface PublishOptions extends CallOptions {
  /** Up to 16, of 2 KiB in total. A name has 1 to 64 of `a-z`, `0-9` and `-`, and a value no control characters. */
  headers?: Readonly<Record<string, string>> | undefined;
  /**
   * An idempotency key, such as the ID of a row in the application's database. For ten minutes, the node publishes
   * nothing again under it, also if the application was restarted. The client's own retries need no such key.
   */
  key?: string | undefined;
  /**
   * The deadline after which no handler starts on the message, as a `Date` or as Unix milliseconds, such as
   * `Date.now() + 600_000`. If you publish again with the same key, repeat it unchanged.
   */
  expiresAt?: Date | number | undefined;
  /**
   * Waits for other nodes before the receipt. Later messages of the topic are sent meanwhile, so they may be published
   * although they fail together with this one.
   */
  wait?: Wait | undefined;
}

/** A message to publish. */
export interface Outgoing extends Item {
  readonly bytes: Uint8Array;
  readonly headers: Readonly<Record<string, string>>;
  readonly key: string | undefined;
  readonly expiresAt: number | undefined;
}

/** Checks and copies a message. If the node had to refuse it, the others in the same request would fail too. */
export function outgoing(topic: string, payload: unknown, { headers = {}, key, expiresAt, wait }: PublishOptions): Outgoing {
  if (key !== undefined && !(typeof key === "string" && KEY.test(key))) {
    throw invalid("key (expected: 1 to 128 ASCII characters without spaces or quotes)");
  }
  const headerBytes = checkedSize(headers);
  const bytes = copyOf("payload", payload);
  const deadline = expiresAt === undefined ? undefined : deadlineMillis(expiresAt);
  const overhead = OVERHEAD_BYTES + (deadline === undefined ? 0 : DEADLINE_BYTES);
  const size = overhead + topic.length + (key?.length ?? 0) + headerBytes + bytes.length;
  return { bytes, headers: { ...headers }, key, expiresAt: deadline, query: waitQuery(wait), size };
}

/** Takes no duration, because a repetition with the same idempotency key must have the same deadline. */
function deadlineMillis(expiresAt: unknown): number {
  const expected = "a point in time, as a Date or as Unix milliseconds such as Date.now() + 600_000";
  const millis = types.isDate(expiresAt) ? expiresAt.getTime() : expiresAt;
  if (typeof millis !== "number") {
    throw new TypeError(`expiresAt (expected: ${expected})`);
  }
  if (!(millis >= MIN_DEADLINE_MILLIS && millis < MAX_DEADLINE_MILLIS)) {
    const hint = millis < MIN_DEADLINE_MILLIS ? " looks like a duration or seconds" : "";
    throw new RangeError(`expiresAt: ${millis}${hint} (expected: ${expected})`);
  }
  return Math.floor(millis);
}

function checkedSize(headers: Readonly<Record<string, string>>): number {
  if (typeof headers !== "object" || headers === null || Symbol.iterator in headers) {
    throw new TypeError("headers (expected: a plain object of strings)");
  }
  const all = Object.entries(headers);
  let bytes = 0;
  for (const [name, value] of all) {
    if (!HEADER_NAME.test(name)) {
      throw invalid(`header name: ${JSON.stringify(name)} (expected: 1 to 64 of a-z, 0-9 and '-', not beginning with '-')`);
    }
    if (typeof value !== "string" || /[\p{Cc}\p{Cs}]/u.test(value)) {
      throw invalid(`header ${name} (expected: text without control characters)`);
    }
    bytes += name.length + Buffer.byteLength(value);
  }
  if (all.length > MAX_HEADERS || bytes > MAX_HEADER_BYTES) {
    throw invalid(`headers: ${all.length} of ${bytes} bytes (expected: at most ${MAX_HEADERS}, of ${MAX_HEADER_BYTES} bytes)`);
  }
  return bytes;
}

function invalid(detail: string): PeerError {
  return PeerError.of({ code: "BAD_PARAMETER", detail }, 400);
}
