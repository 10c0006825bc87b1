/** Waits until a page has nothing left to load or draw. */
import type { Page } from '@playwright/test';
import type { QueryClient } from '@tanstack/react-query';

/** A node of React's tree. */
interface Fiber {
  readonly child: Fiber | null;
  readonly memoizedProps: { readonly client?: QueryClient } | null;
  readonly stateNode: { readonly current: Fiber };
}

/** Runs in the page. Keeps the pending short timers in `debounces`, because screens load some data only after a pause in the input. */
export function trackDebounces(): void {
  const debounceMsMax = 300;
  const debounces = new Set<number>();
  const { setTimeout: start, clearTimeout: clear }: Window = window;
  Object.assign(window, {
    debounces,
    setTimeout(handler: (...args: unknown[]) => void, ms = 0, ...args: unknown[]) {
      const timer = start(() => {
        debounces.delete(timer);
        handler(...args);
      }, ms);
      if (ms > 0 && ms <= debounceMsMax) debounces.add(timer);
      return timer;
    },
    clearTimeout(timer: number) {
      debounces.delete(timer);
      clear(timer);
    },
  });
}

/** Waits for three idle frames in a row, because React, an observer of sizes and a chart can each react one frame late. */
export function settled(page: Page, { withRefreshes = false } = {}): Promise<void> {
  return page.evaluate(async (countsRefreshes) => {
    /** The app does not export its query cache, so this takes it from the provider. The secret window has none. */
    function queries() {
      const root = Object.entries(document.getElementById('root') ?? {}).find(([key]) => key.startsWith('__reactContainer'));
      for (let fiber = (root?.[1] as Fiber | undefined)?.stateNode.current ?? null; fiber !== null; fiber = fiber.child)
        if (fiber.memoizedProps?.client !== undefined) return fiber.memoizedProps.client.getQueryCache().getAll();
      return location.pathname === '/secret.html' ? [] : undefined;
    }

    function pendingWork(): string | undefined {
      const all = queries();
      if (all === undefined) return 'the query cache';
      // By default, a refresh does not count, because some screens poll all the time. `app.get` has the settings and the active profile.
      const loading = all.find(
        (query) => query.state.fetchStatus === 'fetching' && (countsRefreshes || !query.isFetched() || query.queryKey[0] === 'app.get'),
      );
      if (loading !== undefined) return loading.queryHash;
      if ((Reflect.get(window, 'debounces') as Set<number>).size > 0) return 'a short timer';
      if (document.fonts.status === 'loading') return 'a font';
      if (document.getAnimations().some(({ effect }) => Number.isFinite(effect?.getComputedTiming().endTime))) return 'an animation';
      return document.querySelector('[aria-busy="true"]')?.outerHTML;
    }

    const deadline = performance.now() + 120_000;
    for (let idleFrames = 0; idleFrames < 3;) {
      await new Promise(requestAnimationFrame);
      const work = pendingWork();
      if (work !== undefined && performance.now() > deadline) throw new Error(`timed out waiting for ${work}`);
      idleFrames = work === undefined ? idleFrames + 1 : 0;
    }
  }, withRefreshes);
}
