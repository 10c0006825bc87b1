/**
 * The only module of version 1 that other folders may import (docs/version-1.md).
 * Each function loads its code on the first call, so a network that never had version 1 does not pay for it.
 */
import type { OpenCells } from '../adapters/datasets/open-cells.ts';
import type { FieldHash } from '../dataset/field.ts';
import type { Requirement } from '../proofs/conditions/words.ts';
import type { FirstWorkshop } from './dataset-work.ts';

export type { FirstWorkshop };

/** Opens the datasets of version 1 in the home folder `home`. */
export async function openFirstFiles(home: string, hash: FieldHash): Promise<FirstWorkshop> {
  return new (await import('./dataset-files.ts')).FirstDatasets(home, hash);
}

/** Opens the cells of the version 1 dataset in `folder`. */
export async function openFirstCells(folder: string): Promise<OpenCells> {
  return (await import('./cells.ts')).FirstCells.open(folder);
}

/** Converts the content of a request file of version 1. Returns null if it asks for more columns than version 2 allows. */
export async function readFirstRequirement(content: unknown): Promise<Requirement | null> {
  const { parseRequirementDocument } = await import('./requirement-document.ts');
  return (await import('./requirement-words.ts')).requirementOfDocument(parseRequirementDocument(content));
}
