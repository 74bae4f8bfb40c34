import { constants } from "node:os";

/** This is half of the time after which Docker kills a container that is stopping. */
const FLUSH_MILLIS = 5_000;

const termination = new AbortController();

/** Aborts when SIGTERM is ending the process, so that nothing may linger any more. */
export const terminating: AbortSignal = termination.signal;

let count = 0;
let failedWhileTerminating = 0;
let isListening = false;

/** Nothing can be sent at this point, and only a synchronous write still reaches the terminal. */
function warnAtExit(): void {
  console.warn(
    `sorcha-peer-client: the process is exiting, and ${count} messages or transactions may not have reached the node. ` +
      "Await flush() first.",
  );
}

function onSigterm(): void {
  if (terminating.aborted) {
    // A wrapper may pass on a signal that its whole group has received.
    return;
  }
  if (process.listenerCount("SIGTERM") > 1) {
    // The program decides. Some handlers, such as that of signal-exit, end it only if they are alone.
    stopListening();
  } else if (count === 0) {
    terminate();
  } else {
    setTimeout(terminate, FLUSH_MILLIS);
    termination.abort();
  }
}

function stopListening(): void {
  process.off("SIGTERM", onSigterm);
  isListening = false;
}

function terminate(): never {
  const lost = count + failedWhileTerminating;
  if (lost > 0) {
    console.warn(`sorcha-peer-client: the process got SIGTERM, and ${lost} messages or transactions may not have reached the node.`);
  }
  process.off("exit", warnAtExit);
  stopListening();
  process.kill(process.pid, "SIGTERM");
  // The first process of a container survives a signal that it does not handle.
  process.exit(128 + constants.signals.SIGTERM);
}

/** An open call keeps the process alive, except after `process.exit` or an uncaught error. */
function onCallOpened(): void {
  if (count++ === 0) {
    process.on("exit", warnAtExit);
  }
  if (!isListening) {
    // It stays, because removing it could swallow a signal that has just arrived. It comes first, to see a `once` too.
    process.prependListener("SIGTERM", onSigterm);
    isListening = true;
  }
}

function onCallEnded(hasSucceeded: boolean): void {
  if (terminating.aborted && !hasSucceeded) {
    failedWhileTerminating++;
  }
  if (--count === 0) {
    process.off("exit", warnAtExit);
    if (terminating.aborted) {
      terminate();
    }
  }
}

/** Waits for a call, and counts it as open meanwhile. */
export async function whileOpen<T>(call: Promise<T>): Promise<T> {
  let hasSucceeded = false;
  onCallOpened();
  try {
    const result = await call;
    hasSucceeded = true;
    return result;
  } finally {
    onCallEnded(hasSucceeded);
  }
}
