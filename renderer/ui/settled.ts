/** Delays a value until the user pauses. */
import { useEffect, useMemo, useState } from 'react';

const PAUSE_MS = 300;

/** Returns the latest value that stayed the same for a moment. The value must be plain JSON. */
export function useSettled<Value>(value: Value): Value {
  const text = JSON.stringify(value);
  const [settled, setSettled] = useState(text);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(text), PAUSE_MS);
    return () => clearTimeout(timer);
  }, [text]);
  return useMemo(() => JSON.parse(settled) as Value, [settled]);
}
