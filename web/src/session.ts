import { signal } from '@preact/signals';
import { base } from './base';
import type { Method, Path, ProblemBody, RequestBody, ResponseBody } from './api';

/** The session's key. Other ports cannot read it; nodes behind one proxy have one each. The second secret is a cookie that no script can read. */
const STORED = `sorcha-peer-session${base}`;

const SIGNED_OUT = 'You are signed out.';

export const key = signal(localStorage.getItem(STORED) ?? '');

/** Reason for signing in again, or empty. */
export const signInNote = signal('');

export class Problem extends Error {
  constructor(
    readonly status: number,
    readonly code: string,
    message: string,
  ) {
    super(message);
  }
}

function keep(newKey: string): void {
  key.value = newKey;
  if (newKey) {
    localStorage.setItem(STORED, newKey);
  } else {
    localStorage.removeItem(STORED);
  }
}

/** Takes the key that another tab has stored. All tabs share the cookie, and so the session. */
function followOtherTabs(): void {
  const stored = localStorage.getItem(STORED) ?? '';
  if (stored !== key.peek()) {
    signInNote.value = stored ? '' : SIGNED_OUT;
    key.value = stored;
  }
}

addEventListener('storage', (event) => (event.key ?? STORED) === STORED && followOtherTabs());
addEventListener('pageshow', (event) => event.persisted && followOtherTabs());

/** The node has refused a key. It stays stored, because another tab may be replacing it right now. */
export function sessionEnded(refused: string): void {
  // A request that was on its way while the key changed says nothing new.
  if (refused && refused === key.peek()) {
    signInNote.value = 'The session has ended. That happens when the node restarts, when its token changes, and after 16 hours without use.';
    key.value = '';
  }
}

async function fail(answer: Response): Promise<never> {
  const problem = (await answer.json().catch(() => ({}))) as Partial<ProblemBody>;
  throw new Problem(answer.status, problem.code ?? '', problem.detail ?? `the node answered ${answer.status}`);
}

async function ask(method: string, path: string, body?: unknown): Promise<Response> {
  const used = key.value;
  let answer: Response;
  try {
    answer = await fetch(base + path, {
      method,
      headers: { 'X-Session-Key': used, 'Content-Type': 'application/json' },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    });
  } catch {
    throw new Problem(0, 'UNREACHABLE', 'the node does not answer');
  }
  if (answer.status === 401) {
    sessionEnded(used);
  }
  return answer.ok ? answer : fail(answer);
}

/** Calls the node's API. */
export async function api<M extends Method, P extends Path<M>>(method: M, path: P, body?: RequestBody<M, P>): Promise<ResponseBody<M, P>> {
  const answer = await ask(method, `/api/v1/${path}`, body);
  return (answer.status === 204 ? undefined : await answer.json()) as ResponseBody<M, P>;
}

/** Reads the start of an answer, and leaves the rest with the node. */
export async function firstBytes(path: string, most: number): Promise<{ start: Uint8Array; size: number }> {
  const answer = await ask('GET', `/api/v1/${path}`);
  const reader = answer.body?.getReader();
  const start = new Uint8Array(most);
  let size = 0;
  while (reader && size <= most) {
    const { value } = await reader.read();
    if (!value) {
      return { start: start.slice(0, size), size };
    }
    start.set(value.subarray(0, most - size), size);
    size += value.length;
  }
  await reader?.cancel();
  return { start, size: Math.max(size, Number(answer.headers.get('Content-Length'))) };
}

/** Saves an answer as a file. */
export async function download(path: string, name: string): Promise<void> {
  const answer = await ask('GET', `/api/v1/${path}`);
  const url = URL.createObjectURL(await answer.blob());
  const anchor = document.createElement('a');
  anchor.href = url;
  anchor.download = name;
  anchor.click();
  setTimeout(() => URL.revokeObjectURL(url), 10_000);
}

async function open(headers: Record<string, string>, body: unknown): Promise<void> {
  const answer = await fetch(`${base}/api/v1/session`, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', 'X-Session-Key': key.peek(), ...headers },
    body: JSON.stringify(body),
  });
  if (!answer.ok) {
    await fail(answer);
  }
  const { key: newKey } = (await answer.json()) as ResponseBody<'POST', 'session'>;
  signInNote.value = '';
  keep(newKey);
}

/** Signs in with the content of api.token. */
export function signInWithToken(token: string): Promise<void> {
  return open({ Authorization: `Bearer ${token}` }, {});
}

/** Signs all tabs out. It fails unless the node confirms that the session is over. */
export async function signOut(): Promise<void> {
  try {
    await api('DELETE', 'session');
  } catch (failure) {
    if (!(failure instanceof Problem && failure.status === 401)) {
      throw failure;
    }
  }
  signInNote.value = SIGNED_OUT;
  keep('');
}

/** Signs in with the code of a sign-in link, if the address has one, and removes it from the address. */
export async function useLink(): Promise<void> {
  const code = /^#sign-in=(.+)$/.exec(location.hash)?.[1];
  if (!code) {
    return;
  }
  history.replaceState(null, '', location.pathname + location.search);
  try {
    await open({}, { code: decodeURIComponent(code) });
  } catch (failure) {
    if (!key.value) {
      signInNote.value =
        failure instanceof Problem && failure.status === 401
          ? 'This link was already used or has expired. Links work once, for ten minutes.'
          : 'The node does not answer.';
    }
  }
}
