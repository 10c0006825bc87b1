/** Lets a long calculation on a table be cancelled between its steps. */

/** A simple pass over this many cells takes about 0.1 s. */
const CELLS_AT_ONCE = 1 << 22;

export interface Interruptible {
  readonly signal?: AbortSignal | undefined;
  /** A long calculation awaits this function between its steps. The process can then handle other calls, including a cancellation. */
  readonly pause?: (() => Promise<unknown>) | undefined;
}

/** Lets other work run. If cancelled, throws `signal.reason`. */
export async function checkpoint({ signal, pause }: Interruptible): Promise<void> {
  await pause?.();
  signal?.throwIfAborted();
}

/** Yields `cells` in slices, with a {@link checkpoint} between two slices. */
export async function* slicesOf(cells: Uint32Array, watch: Interruptible): AsyncGenerator<Uint32Array> {
  for (let first = 0; first < cells.length; first += CELLS_AT_ONCE) {
    if (first > 0) await checkpoint(watch);
    yield cells.subarray(first, first + CELLS_AT_ONCE);
  }
}
