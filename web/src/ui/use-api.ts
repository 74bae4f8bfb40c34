import { signal } from '@preact/signals';
import { useEffect, useRef, useState } from 'preact/hooks';
import { api } from '../session';
import type { Path, ResponseBody } from '../api';

/** Outdated answers by path, with the time of the data and the reason. */
export const overdue = signal<Map<string, { since: number; failure: string }>>(new Map());

function note(path: string, late?: { since: number; failure: string }): void {
  if (late || overdue.peek().has(path)) {
    const next = new Map(overdue.peek());
    late ? next.set(path, late) : next.delete(path);
    overdue.value = next;
  }
}

interface Answer<T> {
  data: T | undefined;
  failure: string;
  again: () => void;
}

/** Polls a path while the page is visible. An empty path disables it. */
export function useApi<P extends Path<'GET'>>(path: P | '', everyMillis: number): Answer<ResponseBody<'GET', P>> {
  const [answer, setAnswer] = useState<{ path: string; data?: ResponseBody<'GET', P>; failure: string }>({ path, failure: '' });
  const ask = useRef<() => void>(() => undefined);
  useEffect(() => {
    let over = false;
    let heard = 0;
    ask.current = () => {
      if (!path) {
        return;
      }
      api<'GET', P>('GET', path)
        .then((data) => {
          if (!over) {
            heard = Date.now();
            note(path);
            setAnswer({ path, data, failure: '' });
          }
        })
        .catch((problem: unknown) => {
          if (!over) {
            const failure = problem instanceof Error ? problem.message : String(problem);
            if (heard) {
              note(path, { since: heard, failure });
            }
            setAnswer((before) => ({ ...before, failure }));
          }
        });
    };
    ask.current();
    const timer = setInterval(() => !document.hidden && ask.current(), everyMillis);
    return () => {
      over = true;
      note(path);
      clearInterval(timer);
    };
  }, [path, everyMillis]);
  return { data: answer.path === path ? answer.data : undefined, failure: answer.failure, again: () => ask.current() };
}
