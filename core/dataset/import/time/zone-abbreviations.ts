/**
 * Lists the time zone abbreviations that the importer recognizes in files, with their UTC offsets.
 * An abbreviation can have several meanings: for example, `CST` is used in both Chicago and Shanghai.
 */

export interface ZoneMeaning {
  /** Minutes east of UTC. */
  readonly offset: number;
  /** A zone that uses the abbreviation. Given if that zone has summer time, or if the abbreviation has several meanings. */
  readonly place: string | null;
}

/** If an abbreviation occurs in several rows, the first row has its most common meaning. */
const rows: readonly (readonly [place: string | null, offsets: Readonly<Record<string, number>>])[] = [
  ['Europe/London', { bst: 60 }],
  ['Europe/Lisbon', { wet: 0, west: 60 }],
  ['Europe/Berlin', { cet: 60, met: 60, mez: 60, cest: 120, mest: 120, mesz: 120 }],
  ['Europe/Athens', { eet: 120, eest: 180 }],
  ['America/St_Johns', { nst: -210, ndt: -150 }],
  ['America/Halifax', { ast: -240, adt: -180 }],
  ['America/New_York', { est: -300, edt: -240 }],
  ['America/Chicago', { cst: -360, cdt: -300 }],
  ['America/Denver', { mst: -420, mdt: -360 }],
  ['America/Los_Angeles', { pst: -480, pdt: -420 }],
  ['America/Anchorage', { akst: -540, akdt: -480 }],
  ['Australia/Adelaide', { acst: 570, acdt: 630 }],
  ['Australia/Sydney', { aest: 600, aedt: 660 }],
  ['Pacific/Auckland', { nzst: 720, nzdt: 780 }],
  ['Asia/Kolkata', { ist: 330 }],
  ['Europe/Dublin', { ist: 60 }],
  ['Asia/Jerusalem', { ist: 120, idt: 180 }],
  ['Asia/Riyadh', { ast: 180 }],
  ['Asia/Dhaka', { bst: 360 }],
  ['Asia/Shanghai', { cst: 480 }],
  ['Asia/Manila', { pst: 480 }],
  [null, { z: 0, utc: 0, gmt: 0, ut: 0, hst: -600, brt: -180, wat: 60, eat: 180, sast: 120, msk: 180, pkt: 300, ict: 420, wib: 420 }],
  [null, { awst: 480, hkt: 480, myt: 480, pht: 480, sgt: 480, jst: 540, kst: 540 }],
];

const meanings = new Map<string, [ZoneMeaning, ...ZoneMeaning[]]>();
for (const [place, offsets] of rows)
  for (const [word, offset] of Object.entries(offsets)) meanings.set(word, [...(meanings.get(word) ?? []), { offset, place }]);

/** The meanings of each abbreviation, which is in lower case. */
export const zoneMeanings: ReadonlyMap<string, readonly [ZoneMeaning, ...ZoneMeaning[]]> = meanings;
