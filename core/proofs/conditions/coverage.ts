/**
 * Some conditions of a requirement are proved before the buyer pays. The others can be checked only after the data is delivered.
 * This module tells the two kinds apart (docs/spec/proofs.md, "Why it is sound").
 */
import type { Claim, Requirement, RequirementSlot } from './requirement.ts';

/** The column statistics (facts) that a proof establishes exactly, so both lower and upper bounds on them count as proved. */
const exactlyProvedFacts = ['values', 'empty', 'emptyPerMillion', 'meanDown', 'meanUp', 'earliest', 'latest', 'span'];

/**
 * Splits a requirement into two parts: the conditions that are proved, and the conditions that are checked after delivery.
 * A part that has no conditions is null. The split is correct only for a request that demands a proof of every reading.
 */
export function coverageOf(requirement: Requirement): { readonly proved: Requirement | null; readonly afterDelivery: Requirement | null } {
  const part = (proved: boolean): Requirement | null => {
    const slots = requirement.slots.flatMap((slot) => {
      const claims = slot.claims.filter((claim) => isProved(slot, claim) === proved);
      return claims.length === 0 ? [] : { ...slot, claims };
    });
    return slots.length === 0 ? null : { ...requirement, slots };
  };
  return { proved: part(true), afterDelivery: part(false) };
}

function isProved({ kind }: RequirementSlot, claim: Claim): boolean {
  const bounded = 'atMost' in claim ? ['greatest', 'longestGap'] : ['least'];
  return kind !== 'text' && [...exactlyProvedFacts, ...bounded].includes(claim.fact);
}
