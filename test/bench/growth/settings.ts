/** What the processes of the growth benchmark agree on. */
import { cheapCost } from '../../kit/cheap-passphrase.ts';

export const COIN = 10n ** 18n;
export const lock = { passphrase: 'a passphrase of a benchmark', cost: cheapCost };
export const PSEUDONYMS = 4;
export const chainPort = 19_700;
export const shape = { proxies: 1, groups: [] };
/** Write a point as snarkjs does. */
export const g1 = (point: readonly bigint[]) => [...point.map(String), '1'];
export const g2 = (point: readonly (readonly bigint[])[]) => [...point.map((pair) => pair.map(String).reverse()), ['1', '0']];
