/** The events of transactions have a few hundred bytes. */
const MAX_EVENT_LENGTH = 1 << 20;

const LINE_FEED = 0x0a;
const CARRIAGE_RETURN = 0x0d;

export interface ServerEvent {
  readonly type: string;
  readonly data: string;
  readonly payload?: Buffer;
}

/**
 * Parses server-sent events as the HTML standard defines them, and the raw payload after a line `bytes: N`. An ID without
 * data becomes an event `progress`, whose data is that ID.
 */
export class EventParser {
  #partialLine: Buffer[] = [];
  #partialLength = 0;
  #isFirstLine = true;
  #afterCarriageReturn = false;
  #type = "";
  #id = "";
  #data: string | undefined;
  #payload: Buffer | undefined;
  #filled = 0;
  #afterPayload = false;
  readonly #maxLength: number;

  constructor(maxLength = MAX_EVENT_LENGTH) {
    this.#maxLength = maxLength;
  }

  /** Returns the events that these bytes complete. */
  push(bytes: Buffer): ServerEvent[] {
    const events: ServerEvent[] = [];
    for (let at = 0; at < bytes.length; ) {
      if (this.#afterCarriageReturn) {
        this.#afterCarriageReturn = false;
        at += bytes[at] === LINE_FEED ? 1 : 0;
      } else if (this.#payload && this.#filled < this.#payload.length) {
        const count = bytes.copy(this.#payload, this.#filled, at);
        this.#filled += count;
        at += count;
      } else {
        const end = lineEnd(bytes, at);
        if (end === bytes.length) {
          this.#partialLine.push(bytes.subarray(at));
          this.#partialLength += end - at;
        } else {
          this.#afterCarriageReturn = bytes[end] === CARRIAGE_RETURN;
          events.push(...this.#read(this.#completeLine(bytes, at, end)));
        }
        at = end + 1;
      }
    }
    if (this.#partialLength + (this.#data?.length ?? 0) > this.#maxLength) {
      throw new Error(`an event has more than ${this.#maxLength} characters`);
    }
    return events;
  }

  #completeLine(bytes: Buffer, start: number, end: number): string {
    const line =
      this.#partialLength === 0
        ? bytes.toString("utf8", start, end)
        : Buffer.concat([...this.#partialLine.splice(0), bytes.subarray(start, end)]).toString();
    const hasByteOrderMark = this.#isFirstLine && line.startsWith("\uFEFF");
    this.#partialLength = 0;
    this.#isFirstLine = false;
    return hasByteOrderMark ? line.slice(1) : line;
  }

  #read(line: string): ServerEvent[] {
    if (this.#afterPayload) {
      if (line !== "") {
        throw new Error("a payload is longer than announced");
      }
      this.#afterPayload = false;
      return [];
    }
    if (line === "") {
      const payload = this.#payload && { payload: this.#payload };
      const progress = this.#id === "" ? [] : [{ type: "progress", data: this.#id }];
      const events = this.#data === undefined ? progress : [{ type: this.#type || "message", data: this.#data, ...payload }];
      this.#type = "";
      this.#id = "";
      this.#data = undefined;
      this.#payload = undefined;
      return events;
    }
    const colon = line.indexOf(":");
    const field = colon < 0 ? line : line.slice(0, colon);
    const value = colon < 0 ? "" : line.slice(line[colon + 1] === " " ? colon + 2 : colon + 1);
    if (field === "event") {
      this.#type = value;
    } else if (field === "id") {
      this.#id = value;
    } else if (field === "data") {
      this.#data = this.#data === undefined ? value : `${this.#data}\n${value}`;
    } else if (field === "bytes") {
      if (!/^\d+$/.test(value) || Number(value) > this.#maxLength) {
        throw new Error("a payload has an invalid length");
      }
      this.#payload = Buffer.allocUnsafe(Number(value));
      this.#filled = 0;
      this.#afterPayload = true;
    }
    return [];
  }
}

/** Returns the index of the next line end, or the length if there is none. */
function lineEnd(bytes: Buffer, start: number): number {
  let end = start;
  while (end < bytes.length && bytes[end] !== LINE_FEED && bytes[end] !== CARRIAGE_RETURN) {
    end++;
  }
  return end;
}
