/**
 * Converts a buyer's conditions (a *requirement*) from the legacy format, version 1, to the current format, version 2, so that old requests
 * can be shown and published again. Also describes a legacy requirement in one sentence.
 */

import { type Claim, parseRequirement, type Requirement, type RequirementSlot } from '../../proofs/conditions/requirement.ts';
import { numberSlot, timeSlot } from '../../proofs/conditions/simple-slots.ts';
import type { RequirementDocument } from './requirement-shape.ts';

const MILLION = '1000000';

/** Converts a requirement to version 2. Returns null if the requirement has more columns than version 2 allows. */
export function requirementOfDocument({ columns, minRows, time, keywords }: RequirementDocument): Requirement | null {
  const slots = columns.map((column): RequirementSlot => {
    if (column.type === 'number') return numberSlot(column, minRows);
    const { name: asks, equals } = column;
    return { asks, kind: 'text', claims: [...textClaims(equals), { fact: 'share', atLeast: MILLION }] };
  });
  const asked = time === undefined ? null : timeSlot(time.from, time.to, time.minSpanMs / 1000);
  const read = parseRequirement({ version: 2, slots: asked === null ? slots : [...slots, asked], keywords });
  return 'requirement' in read ? read.requirement : null;
}

const textClaims = (text: string): Claim[] => [
  { fact: 'mostFrequent', atLeast: text },
  { fact: 'mostFrequent', atMost: text },
];

/** Describes a version 1 requirement in one sentence. */
export function requirementSentence(document: RequirementDocument): string {
  const columns = document.columns.map((column) =>
    column.type === 'number'
      ? `every ${column.name}${column.unit ? ` (${column.unit})` : ''}, to ${column.scale} decimal places, between ${column.between[0]} and ${column.between[1]}${column.mean ? ` with a mean between ${column.mean[0]} and ${column.mean[1]}` : ''}`
      : `every ${column.name} is ${column.equals}`,
  );
  const keywords = document.keywords.length > 0 ? `, about ${document.keywords.join(', ')}` : '';
  const time = document.time ? `, from ${document.time.from} to ${document.time.to}` : '';
  return `${columns.join(' and ')}, at least ${document.minRows} ${document.minRows === 1 ? 'row' : 'rows'}${time}${keywords}`;
}
