/**
 * The reasons why a running validator cannot vote on blocks, as it reports them in its status.
 * Each reason has a description and a remedy for the validator's operator (docs/spec/consensus.md, "Whether a validator can vote").
 */
import { listed, type Sentence, say, verbatim } from '../base/sentence.ts';

/** The codes of the reasons. `other` stands for any code from a newer release that this release does not know. */
export const voteBlockers = [
  'clock-jumped',
  'clock',
  'restore-waiting',
  'recovering',
  'votes-lost',
  'unwritable',
  'disk',
  'behind',
  'other',
] as const;
export type VoteBlocker = (typeof voteBlockers)[number];

export const unwritableRemedy = say`Check that the disk is connected, has room and is not read-only. The event \`disk-not-writable\` in the log gives the reason.`;

const texts: Readonly<Record<VoteBlocker, { readonly what: Sentence; readonly remedy: Sentence }>> = {
  'clock-jumped': {
    what: say`A validator waits for its operator, because its clock has jumped ahead by more than 60 days, or it was unused for that long.`,
    remedy: say`Correct that computer's date. If it is right, confirm it there in the app, or with \`vouchsafe clock confirm\`.`,
  },
  clock: {
    what: say`A validator refuses the others' blocks, because its clock differs from theirs.`,
    remedy: say`Correct that computer's clock, and let it follow a time server.`,
  },
  'restore-waiting': {
    what: say`A restored validator waits, because the others hold a vote that its backup lacks.`,
    remedy: say`Make sure that its original is off for good. Then every other company restarts its node. If it still waits, stop all nodes at the same time, and start the restored ones last.`,
  },
  recovering: {
    what: say`A validator is recovering its earlier votes from the others.`,
    remedy: say`It continues by itself once the other companies' nodes run. If one is gone for good, the validator's operator can stop the wait under Validators, or with \`vouchsafe node stop-waiting\`.`,
  },
  'votes-lost': {
    what: say`A validator does not vote, because its vote log says that earlier votes were lost.`,
    remedy: say`Restore the validator's backup again, or replace the validator.`,
  },
  unwritable: {
    what: say`A validator cannot write to its disk, so it cannot vote.`,
    remedy: unwritableRemedy,
  },
  disk: {
    what: say`A validator's disk is nearly full, so it may stop at any block.`,
    remedy: say`Free space on that computer's disk.`,
  },
  behind: {
    what: say`A validator lacks the newest blocks, or reaches no other validator.`,
    remedy: say`Wait until it has caught up. If it does not, check the firewalls for the validators' port.`,
  },
  other: {
    what: say`A validator cannot vote, for a reason that this release does not know.`,
    remedy: say`Ask its company to look at the status of its node.`,
  },
};

export function voteBlockerText(blocker: VoteBlocker): (typeof texts)[VoteBlocker] {
  return texts[blocker];
}

export function recoveryText(companies: Sentence | null): (typeof texts)[VoteBlocker] {
  if (companies === null) return texts.recovering;
  return { ...texts.recovering, what: say`A validator is recovering its earlier votes, and waits for ${companies}.` };
}

/** Names the companies that run these validators, or returns null for none. A validator outside the `nodes` is named by its group. */
export function companiesOf(
  validators: readonly { readonly key: string; readonly group: number }[],
  nodes: readonly { readonly name: string; readonly validators: readonly string[] }[],
): Sentence | null {
  const names = new Set(validators.map(({ key, group }) => nodes.find((node) => node.validators.includes(key))?.name ?? group + 1));
  const parts = [...names].map((name) => (typeof name === 'string' ? verbatim(name) : say`group ${name}`));
  return parts.length === 0 ? null : listed(parts, ', ');
}
