/** Sets the clock of a test's process and of all processes that it starts. The clock keeps running. */

/** Makes `Date` continue from `nowMs`. */
export function setClock(nowMs: number): void {
  const shiftMs = nowMs - Date.now();
  const preload = `import { shiftDate } from ${JSON.stringify(import.meta.url)}; shiftDate(${shiftMs});`;
  process.env.NODE_OPTIONS = `${process.env.NODE_OPTIONS ?? ''} --import=data:text/javascript,${encodeURIComponent(preload)}`;
  shiftDate(shiftMs);
}

/** Shifts `Date` in this process only. */
export function shiftDate(shiftMs: number): void {
  const unshifted = Date.now;
  const now = () => unshifted() + shiftMs;
  globalThis.Date = new Proxy(Date, {
    construct: (target, args, newTarget) => Reflect.construct(target, args.length === 0 ? [now()] : args, newTarget),
    get: (target, name) => (name === 'now' ? now : Reflect.get(target, name)),
  });
}
