let count = 0;

/** Nothing can be sent at this point, and only a synchronous write still reaches the terminal. */
function warnAtExit(): void {
  console.warn(
    `sorcha-peer-client: the process is exiting, and ${count} messages or transactions may not have reached the node. ` +
      "Await flush() and your submissions first.",
  );
}

/** An open call keeps the process alive, except after `process.exit` or an uncaught error. */
export function onCallOpened(): void {
  if (count++ === 0) {
    process.on("exit", warnAtExit);
  }
}

export function onCallEnded(): void {
  if (--count === 0) {
    process.off("exit", warnAtExit);
  }
}

/** Waits for a call, and counts it as open meanwhile. */
export function warningAtExit<T>(call: Promise<T>): Promise<T> {
  onCallOpened();
  return call.finally(onCallEnded);
}
