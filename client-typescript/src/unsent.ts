let count = 0;

/** Nothing can be sent at this point, and only a synchronous write still reaches the terminal. */
function warnAtExit(): void {
  console.warn(
    `sorcha-peer-client: the process is exiting, and ${count} messages or transactions may not have reached the node. ` +
      "Await flush() and your submissions first.",
  );
}

/** Waits for a call. An open call keeps the process alive, except after `process.exit` or an uncaught error. */
export async function warningAtExit<T>(call: Promise<T>): Promise<T> {
  if (count++ === 0) {
    process.on("exit", warnAtExit);
  }
  try {
    return await call;
  } finally {
    if (--count === 0) {
      process.off("exit", warnAtExit);
    }
  }
}
