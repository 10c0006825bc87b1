/**
 * During a ceremony, in which the companies' nodes together make new proving keys, this class polls every node for a status report, and
 * keeps the last reports. A report lists the codes (short hashes) of that node's contributions.
 * `plan` is the id of the ceremony's proposal, or null if it has none.
 * Invariant: a node's codes come directly from that node, over a connection with a pinned certificate.
 * They never come from the ceremony's host, which could forge them.
 */

import { isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { type LocalizedText, say, sentenceOf } from '../../../base/sentence.ts';
import { authorityConnection } from '../../../platform/clients/authority.ts';
import { keySigner } from '../../../platform/http/request-signature.ts';
import type { AuthorityCard } from '../../../platform/rules/network/network-file.ts';
import { type NodeState, type Report, type ReportRequest, reportSchema } from '../../rules/nodes/ceremony.ts';
import type { AuthorityContext } from '../context.ts';

type OwnReport = (sender: AuthorityCard, request: ReportRequest) => Report;

export class NodeReports {
  readonly #context: AuthorityContext;
  readonly #ownReport: OwnReport;
  #last: { readonly plan: Hex | null; readonly nodes: readonly NodeState[] } | undefined;

  constructor(context: AuthorityContext, ownReport: OwnReport) {
    this.#context = context;
    this.#ownReport = ownReport;
  }

  /** Returns all companies, with their last reports about this plan. */
  nodes(plan: Hex | null): NodeState[] {
    const known = this.#last?.plan === plan ? this.#last.nodes : [];
    return this.#cards.map(({ name, account }) => known.find((node) => node.account === account) ?? { name, account });
  }

  forget(): void {
    this.#last = undefined;
  }

  async refresh(plan: Hex | null, invited: readonly NodeState[]): Promise<NodeState[]> {
    const earlier = new Map(this.nodes(plan).map(({ account, report }) => [account, report]));
    const nodes = (await this.ask(plan, invited)).map((node) => ({ ...node, report: node.report ?? earlier.get(node.account) }));
    this.#last = { plan, nodes };
    return nodes;
  }

  /** Asks all nodes, and invites some of them to contribute. */
  ask(plan: Hex | null, invited: readonly NodeState[] = []): Promise<NodeState[]> {
    const isInvited = (card: AuthorityCard) => invited.some(({ account }) => account === card.account);
    return Promise.all(this.#cards.map((card) => this.#stateOf(card, { plan, isInvited: isInvited(card) })));
  }

  get #cards(): readonly AuthorityCard[] {
    return this.#context.followed.network.authorities?.members ?? [];
  }

  async #stateOf(card: AuthorityCard, request: ReportRequest): Promise<NodeState> {
    const { name, account } = card;
    const named = (what: LocalizedText) => say`${name}: ${sentenceOf(what)}`;
    try {
      const report = await this.#reportOf(card, request);
      return { name, account, report, failure: report.error === null ? undefined : named(report.error) };
    } catch (error) {
      if (!isAppError(error)) throw error;
      return { name, account, failure: named(error.sentences.what) };
    }
  }

  async #reportOf(card: AuthorityCard, value: ReportRequest): Promise<Report> {
    const { followed, keys, stopped: signal } = this.#context;
    if (card.account === keys.account.address) return this.#ownReport(card, value);
    const request = { method: 'POST', path: '/v3/ceremony/report', value, signer: keySigner(keys.requestKey), signal };
    return authorityConnection(card, followed.network).requestJson(request, reportSchema);
  }
}
