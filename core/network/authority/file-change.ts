/**
 * Compares a proposed network file, the signed list of a network's services and contracts, with the current one.
 * Before an authority signs a proposed file, it uses this comparison to check that the file contains only the expected change.
 */
import { isDeepStrictEqual } from 'node:util';
import { isPadded, type NetworkContent } from '../../platform/rules/network/network-file.ts';
import { rawContent } from '../rules/changes/list.ts';

type Content = Extract<NetworkContent, { version: 2 }>;

/**
 * Returns whether `text` differs from the current file only by `change` and by the next serial number.
 * A field that is undefined in `change` must be absent.
 */
export function changesOnly(presentText: string, text: string, change: Partial<Content>): boolean {
  const present = rawContent(presentText);
  if (present.version !== 2 || isPadded(text)) return false;
  const fields = Object.entries({ ...present, ...change, serial: present.serial + 1 });
  return isDeepStrictEqual(rawContent(text), Object.fromEntries(fields.filter(([, value]) => value !== undefined)));
}
