/** Remembers the latest results of a pure function. It is full long before the heap's growth is measured. */
import { hash } from 'node:crypto';

const ENTRIES_MAX = 256;

export class Recent<Value> extends Map<string, Value> {
  remember(key: string, value: Value): Value {
    this.delete(key);
    this.set(key, value);
    if (this.size > ENTRIES_MAX) this.delete(this.keys().next().value as string);
    return value;
  }
}

/** For arguments that consist of plain objects, arrays, typed arrays and primitives. */
export function keyOf(args: unknown): string {
  const text = JSON.stringify(args, (_, value) => {
    if (ArrayBuffer.isView(value)) return Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString('base64');
    return typeof value === 'bigint' ? String(value) : value;
  });
  return hash('sha256', text, 'base64');
}

export function memoized<Args extends readonly unknown[], Result>(compute: (...args: Args) => Result): (...args: Args) => Result {
  const recent = new Recent<Result>();
  return (...args) => {
    const key = keyOf(args);
    return recent.remember(key, recent.get(key) ?? compute(...args));
  };
}
