import type { Message } from './api';

/** The page keeps and shows no more of a payload. */
export const MAX_BYTES = 16_384;

const HEX_ROW_BYTES = 8;

/** More than fits into a row on a wide screen. */
const LINE_BYTES = 256;

/** Deeper levels of JSON are not indented further. */
const MAX_INDENT = 12;

export const FORMATS = ['auto', 'text', 'hex'] as const;
export type Format = (typeof FORMATS)[number];

/** The start of a payload, with the size of the whole. */
export interface Body {
  start: Uint8Array;
  size: number;
}

/** A message or transaction with only the start of its payload. */
export type Preview<T = Message> = Omit<T, 'text' | 'data'> & { start: Uint8Array };

export function previewOf<T extends { text?: string; data?: string }>({ text, data = '', ...rest }: T): Preview<T> {
  const start =
    text === undefined
      ? Uint8Array.from(atob(data.slice(0, Math.ceil(MAX_BYTES / 3) * 4)), (char) => char.charCodeAt(0))
      : new TextEncoder().encode(text.slice(0, MAX_BYTES));
  return { ...rest, start: start.slice(0, MAX_BYTES) };
}

/** Escapes the characters that are invisible or would reorder the text around them. Tabs and line ends stay. */
export function visible(text: string): string {
  return text.replace(/(?![\t\n]|\r\n)[\p{Cc}\p{Bidi_Control}\u200b\u2028\u2029\ufeff]/gu, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** Formats a payload. `auto` chooses indented JSON, text or hex. */
export function formatted({ start, size }: Body, format: Format): string {
  const isCut = start.length < size;
  if (format === 'hex') {
    return hex(start);
  }
  let text: string;
  try {
    // Streaming drops a character that was cut in two.
    text = new TextDecoder('utf-8', { fatal: format === 'auto', ignoreBOM: true }).decode(start, { stream: isCut });
  } catch {
    return hex(start);
  }
  if (format === 'auto' && text.includes('\0')) {
    return hex(start);
  }
  return visible(format === 'auto' && !isCut && isJson(text) ? indented(text) : text);
}

/** Formats the start of a payload for a row of a list. */
export function oneLine({ start }: Body, format: Format): string {
  // A payload that counts as cut is not indented.
  return formatted({ start: start.subarray(0, LINE_BYTES), size: Number.POSITIVE_INFINITY }, format);
}

function hex(bytes: Uint8Array): string {
  const rows: string[] = [];
  for (let at = 0; at < bytes.length; at += HEX_ROW_BYTES) {
    const row = [...bytes.subarray(at, at + HEX_ROW_BYTES)];
    const digits = row.map((byte) => byte.toString(16).padStart(2, '0')).join(' ');
    const letters = String.fromCharCode(...row).replace(/[^ -~]/g, '.');
    rows.push(`${at.toString(16).padStart(4, '0')}  ${digits.padEnd(3 * HEX_ROW_BYTES)} ${letters}`);
  }
  return rows.join('\n');
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** Changes only white space. `JSON.stringify` would round large numbers, reorder keys and drop repeated ones. */
function indented(json: string): string {
  let depth = 0;
  const newLine = (levels: number) => {
    depth += levels;
    return `\n${'  '.repeat(Math.min(depth, MAX_INDENT))}`;
  };
  return json.replace(/"(?:[^"\\]|\\.)*"|\{\s*\}|\[\s*\]|[{}[\],:]|\s+/g, (token) => {
    switch (token) {
      case '{':
      case '[':
        return token + newLine(1);
      case '}':
      case ']':
        return newLine(-1) + token;
      case ',':
        return token + newLine(0);
      case ':':
        return ': ';
      default:
        return token.trim();
    }
  });
}
