/** Decodes UTF-8, or UTF-16 with a byte order mark, which Windows PowerShell writes. */
export function editedText(bytes: Buffer): string {
  const mark = bytes.toString("hex", 0, 2);
  return new TextDecoder(mark === "fffe" ? "utf-16le" : mark === "feff" ? "utf-16be" : "utf-8").decode(bytes);
}

/**
 * Removes what makes Node.js skip a block of PEM: byte order marks, indentation, a missing line end between two files,
 * and what remains of UTF-16 that was read as UTF-8.
 */
export function strictPem(pem: string): string {
  // Programs without types also pass the buffers and arrays that Node.js takes.
  return [pem]
    .flat()
    .map((part) => Buffer.from(part).toString())
    .concat("\n") // An empty text would select the default authorities.
    .join("\n")
    .replace(/[\0\uFEFF\uFFFD]/g, "")
    .replace(/-----END [\w ]+-----/g, "$&\n")
    .split(/[\r\n]+/)
    .map((line) => line.trim())
    .join("\n");
}
