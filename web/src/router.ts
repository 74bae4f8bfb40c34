import { computed, effect, signal, type Signal } from '@preact/signals';
import { base } from './base';

/** The path of the page as on the node itself, without a proxy's prefix. */
const here = () => location.pathname.slice(base.length);

const location_ = signal(here());

/** The segments after /admin: ["peers"], ["peers", ID]. */
export const route = computed(() => location_.value.replace(/^\/admin\/?/, '').split('/').filter(Boolean));

interface Kept {
  page: string;
  name: string;
  fallback: string;
  of: readonly string[] | undefined;
  value: Signal<string>;
}

const choices: Kept[] = [];

/**
 * A choice that is stored in the page's address, so that reloads and shared links keep it.
 *
 * @param fallback choice if the address has none
 */
export function kept<T extends string = string>(page: string, name: string, fallback: T, of?: readonly T[]): Signal<T> {
  const choice = { page, name, fallback, of, value: signal<string>(fallback) };
  if (route.peek()[0] === page) {
    take(choice);
  }
  choices.push(choice);
  return choice.value as Signal<T>;
}

/** Reads a choice from the address, which may contain any text. */
function take({ name, fallback, of, value }: Kept): void {
  const text = new URLSearchParams(location.search).get(name);
  value.value = text !== null && (!of || of.includes(text)) ? text : fallback;
}

/** Returns the query of the address with the choices on this page. */
function search(page: string | undefined): string {
  const query = new URLSearchParams();
  choices.filter((one) => one.page === page && one.value.value !== one.fallback).forEach((one) => query.set(one.name, one.value.value));
  const text = query.toString();
  return text && `?${text}`;
}

/** Reads the choices of the current page from the address. */
function read(): void {
  const page = here().split('/')[2];
  choices.filter((one) => one.page === page).forEach(take);
}

export function go(path: string): void {
  const [pathname = '', query] = path.split('?');
  if (pathname !== here() || query !== undefined) {
    history.pushState(null, '', base + path);
    if (query !== undefined) {
      read();
    }
    location_.value = pathname;
    scrollTo(0, 0);
  }
}

/** Lets links within the dashboard change the page without reloading it. */
export function listen(): void {
  addEventListener('popstate', () => {
    read();
    location_.value = here();
  });
  effect(() => {
    const wanted = search(route.value[0]);
    // Browsers limit the changes of the address per second.
    const timer = setTimeout(() => wanted !== location.search && history.replaceState(null, '', location.pathname + wanted + location.hash), 250);
    return () => clearTimeout(timer);
  });
  document.addEventListener('click', (event) => {
    const anchor = (event.target as Element).closest('a');
    const plain = event.button === 0 && !event.metaKey && !event.ctrlKey && !event.shiftKey && !event.altKey;
    if (anchor && plain && !anchor.download && !anchor.target && anchor.origin === location.origin && anchor.pathname.startsWith(`${base}/admin/`)) {
      event.preventDefault();
      go(anchor.pathname.slice(base.length) + anchor.search);
      document.getElementById(anchor.hash.slice(1))?.scrollIntoView();
    }
  });
}
