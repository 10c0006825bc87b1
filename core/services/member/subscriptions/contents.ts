/** Says what a paid delivery holds. The figures come from the received table, and not from the owner's offer. */
import type { Sentence } from '../../../base/sentence.ts';
import { roundingNote } from '../../../dataset/table/rounding.ts';
import type { LocalHome } from '../home/ports.ts';

/** The data of each delivery that is asked for must be in the home. */
export class Contents {
  readonly #participant: LocalHome;

  constructor(participant: LocalHome) {
    this.#participant = participant;
  }

  async outline(offerId: string): Promise<{ rows: number; rounding: Sentence[] }> {
    const { rows, columns } = await (await this.#participant.tables).received(offerId);
    return { rows, rounding: columns.flatMap((column) => roundingNote(column) ?? []) };
  }
}
