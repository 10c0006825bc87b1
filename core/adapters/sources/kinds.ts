/** The table of all kinds of source. A new kind is one file that exports a `SourceKind`, and one row here. */

import { isAbsolute } from 'node:path';
import type { SourceKind } from './source-kind.ts';

interface Row {
  readonly takes: (address: string) => boolean;
  readonly hasToken: boolean;
  /** A source that brings nothing for this long is reported as silent. */
  readonly silentMinutes: number;
  readonly load: () => Promise<{ readonly source: SourceKind }>;
}

export const sourceKinds = {
  influx: { takes: (address) => address.startsWith('influx://'), hasToken: true, silentMinutes: 15, load: () => import('./influx.ts') },
  folder: { takes: isAbsolute, hasToken: false, silentMinutes: 26 * 60, load: () => import('./folder.ts') },
  mqtt: { takes: (address) => /^mqtts?:\/\//i.test(address), hasToken: false, silentMinutes: 60, load: () => import('./mqtt.ts') },
  opcua: { takes: (address) => /^opc\.tcp:\/\//i.test(address), hasToken: false, silentMinutes: 60, load: () => import('./opcua.ts') },
} as const satisfies Record<string, Row>;

export type SourceKindName = keyof typeof sourceKinds;
export const sourceKindNames = Object.keys(sourceKinds) as SourceKindName[];

/** The kinds that connect to a machine. */
export type MachineKindName = Extract<SourceKindName, 'mqtt' | 'opcua'>;
export function isMachineKind(kind: SourceKindName): kind is MachineKindName {
  return kind === 'mqtt' || kind === 'opcua';
}
