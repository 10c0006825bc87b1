/**
 * The authorities are the services that admit members and issue their keys, and a client needs answers from a majority of them.
 * This file builds the panel, which is the list of authorities to which a client sends its requests.
 * It also builds the error that the client reports if too few of them answer.
 */
import { AppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import { majorityOf } from '../../../base/quorums.ts';
import { listed, say } from '../../../base/sentence.ts';
import { isProtocolMismatch } from '../messages/protocol.ts';
import { transientErrors } from '../messages/service-ports.ts';
import type { AuthorityCard, Network } from '../network/network-file.ts';
import { approvalsMissing } from './approvals.ts';
import type { AuthoritiesState } from './reader.ts';

export interface PanelMember extends Pick<AuthorityCard, 'name' | 'url' | 'account' | 'authority'> {
  /** The number of the authority's share, starting at 1. */
  readonly index: number;
}

export interface Panel {
  /** The authorities that the client can contact. If the client's network file is out of date, some authorities may be missing here. */
  readonly members: readonly PanelMember[];
  readonly size: number;
  readonly threshold: number;
  readonly state: AuthoritiesState | null;
}

/**
 * Returns the authorities of `state`, or those of the network file if `state` is null.
 * The single key service (PKG) of a version 1 network counts as one authority.
 */
export function panelOf({ authorities, name, pkg, authority }: Network, state: AuthoritiesState | null): Panel {
  const cards = authorities?.members ?? [{ name, url: pkg.url, account: pkg.enrolmentAddress, authority }];
  const accounts = state?.accounts ?? cards.map(({ account }) => account);
  const members = accounts.flatMap((account, position) => {
    const card = cards.find((listed) => listed.account === account);
    return card === undefined ? [] : [{ ...card, authority: card.authority ?? authority, index: position + 1 }];
  });
  return { members, size: accounts.length, threshold: majorityOf(accounts.length), state };
}

/** The outcome of asking every authority. If an authority did not answer in time, it appears in neither map. */
export interface PanelResponses<Value> {
  readonly values: ReadonlyMap<PanelMember, Value>;
  readonly failures: ReadonlyMap<PanelMember, AppError>;
}

export function largestGroup<Item>(items: Iterable<Item>, keyOf: (item: Item) => unknown): Item[] {
  return [...Map.groupBy(items, keyOf).values()].sort((left, right) => right.length - left.length)[0] ?? [];
}

/**
 * Returns the error for the case that too few authorities gave a usable answer.
 * The error is permanent only if so many authorities refuse the request that the rest cannot form a majority.
 */
export function noMajority({ members, size, threshold }: Panel, { values, failures }: PanelResponses<unknown>): AppError {
  assert(values.size < threshold, 'a majority must be missing');
  const waiting = members.filter((member) => failures.get(member)?.code === 'AUTHORITIES_WAITING');
  if (values.size + waiting.length >= threshold) return approvalsMissing(waiting.map(({ name }) => name));
  // A wrong clock and another protocol number are temporary too, but their errors tell the user what to correct.
  const refusals = [...failures.values()].filter(
    ({ code }) =>
      size === 1 ||
      code === 'REQUEST_STALE' ||
      isProtocolMismatch({ code }) ||
      (!transientErrors.includes(code) && code !== 'AUTHORITIES_WAITING'),
  );
  const [refusal] = largestGroup(refusals, ({ code }) => code);
  if (refusal !== undefined && refusals.length > size - threshold) return refusal;
  const names = members.flatMap((member) => (values.has(member) ? [] : [member.name]));
  const missing =
    names.length === 0
      ? say`This step needs answers from a majority of the operator's companies. Your network file lists too few of the current ones.`
      : say`This step needs ${threshold} of the operator's ${size} companies. No usable answer came from: ${names.join(', ')}.`;
  // A busy authority says why, for example that the chain has halted.
  const busy = [...failures.values()].find(({ code }) => code === 'SERVICE_BUSY' || code === 'REQUEST_RATE_LIMITED');
  return new AppError(
    'SERVICE_UNREACHABLE',
    {
      what: busy === undefined ? missing : listed([missing, busy.sentences.what], ' '),
      consequence: 'The step is not finished. It is safe to repeat.',
      remedy: 'Repeat the step later. If it fails again, tell an operator of the network.',
    },
    { data: { isChanging: [...failures.values()].some(({ code }) => code === 'AUTHORITY_SHARE_MISSING') } },
  );
}
