/** A React hook that debounces a value, for example to search only after the user has stopped typing. */
import { useEffect, useMemo, useState } from 'react';

const PAUSE_MS = 300;

/** Returns the latest value that has stayed unchanged for `PAUSE_MS`. Values are compared as JSON, so they must be serializable. */
export function useSettled<Value>(value: Value): Value {
  const text = JSON.stringify(value);
  const [settled, setSettled] = useState(text);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(text), PAUSE_MS);
    return () => clearTimeout(timer);
  }, [text]);
  return useMemo(() => JSON.parse(settled) as Value, [settled]);
}
