/**
 * Parses a time zone that a user types in the app or on the command line.
 * Abbreviations with several meanings, such as `BST`, are refused, with a suggestion for each meaning.
 */
import { offsetText, Zone } from '../import/time/zones.ts';
import { refusal, type Typed, tidied } from './typed.ts';

/**
 * The three-letter names that are accepted, because they have only one meaning.
 * The runtime knows more, but it takes BST for Dhaka, AST for Alaska and ART for Cairo.
 */
const unambiguousNames = /^(?:UTC|UCT|GMT|JST|HST|EAT|CAT|AET|PRC|ROC|ROK)$/i;

/** What people mean by an abbreviation. It may stand for a region with its summer time, or for one offset all year. */
const abbreviations: readonly (readonly [RegExp, ...string[]])[] = [
  [/^BST$/, 'Europe/London', '+01:00', 'Asia/Dhaka'],
  [/^IST$/, 'Asia/Kolkata', 'Europe/Dublin', 'Asia/Jerusalem'],
  [/^(CET|MET|MEZ)$/, 'Europe/Berlin', '+01:00'],
  [/^(CEST|MEST|MESZ)$/, 'Europe/Berlin', '+02:00'],
  [/^WET$/, 'Europe/Lisbon', 'UTC'],
  [/^EET$/, 'Europe/Athens', '+02:00'],
  [/^EEST$/, 'Europe/Athens', '+03:00'],
  [/^ES?T$/, 'America/New_York', '-05:00'],
  [/^EDT$/, 'America/New_York', '-04:00'],
  [/^CS?T$/, 'America/Chicago', '-06:00', 'Asia/Shanghai'],
  [/^CDT$/, 'America/Chicago', '-05:00'],
  [/^MS?T$/, 'America/Denver', '-07:00'],
  [/^MDT$/, 'America/Denver', '-06:00'],
  [/^PS?T$/, 'America/Los_Angeles', '-08:00', 'Asia/Manila'],
  [/^PDT$/, 'America/Los_Angeles', '-07:00'],
  [/^AST$/, 'America/Halifax', '-04:00', 'Asia/Riyadh'],
  [/^NST$/, 'America/St_Johns', '-03:30', 'Pacific/Auckland'],
  [/^ART$/, 'America/Argentina/Buenos_Aires'],
  [/^SST$/, 'Asia/Singapore', 'Pacific/Pago_Pago'],
  [/^AEST$/, 'Australia/Sydney', '+10:00'],
];

/**
 * Reads a name such as `Europe/Berlin`, an offset such as `+01:00` or `UTC+1`, or `UTC`.
 * Store the zone's `name`, which {@link Zone.named} accepts, and not the typed text.
 */
export function readZone(typed: string): Typed<Zone> {
  const text = tidied(typed).replace(/^(?:UTC|GMT) ?([+-]) ?/i, '$1');
  if (text === '') return refusal('empty');
  const [, ...meanings] = abbreviations.find(([pattern]) => pattern.test(text.toUpperCase())) ?? [];
  if (meanings.length > 0) return refusal('ambiguous', meanings as string[]);
  const zone = Zone.named(text);
  if (zone === null) return refusal('invalid', zonesOfCity(text));
  if (zone.isFixed) return { ok: true, value: Zone.named(/^[+-]/.test(text) ? zone.id : 'UTC') as Zone };
  // Refuse two things that the runtime would accept: offsets that no real zone has, and the placeholder zone `Factory`.
  if (/^[+-]|^factory$/i.test(text)) return refusal('invalid');
  // Etc/GMT+1 is one hour behind UTC, although GMT+1 is one hour ahead.
  if (/^Etc\/GMT[+-][1-9]/i.test(text)) {
    const offsets = [-zone.offsetAt(0), zone.offsetAt(0)].map(offsetText);
    return refusal(
      'ambiguous',
      offsets.filter((offset) => readZone(offset).ok),
    );
  }
  if (/^[a-z]{3}$/i.test(text) && !unambiguousNames.test(text)) return refusal('ambiguous', [zone.id]);
  return { ok: true, value: zone.id.toLowerCase() === text.toLowerCase() ? (Zone.named(zone.id) as Zone) : zone };
}

function zonesOfCity(text: string): string[] {
  const city = (name: string) => name.replace(/^.*\//, '').replaceAll(' ', '_').toLowerCase();
  return Intl.supportedValuesOf('timeZone').filter((name) => city(name) === city(text));
}
