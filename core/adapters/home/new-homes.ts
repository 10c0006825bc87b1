/** Reports that this process creates or restores a home. It is apart from home-store.ts, so a command can listen without loading that file. */

let listener: () => void = () => undefined;

/** Registers the listener, and replaces an earlier one. It is called just before the key of each new home is written. */
export function onNewHome(notify: () => void): void {
  listener = notify;
}

export function notifyNewHome(): void {
  listener();
}
