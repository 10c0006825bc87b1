/** Sends one request to all authorities in parallel. */
import { type AppError, isAppError } from '../../base/app-error.ts';
import type { Panel, PanelAnswers, PanelMember } from '../../sharing/authorities/panel.ts';
import type { Network } from '../../sharing/network-file.ts';
import { systemClock } from '../system/system-clock.ts';
import { systemRandom } from '../system/system-random.ts';
import { PkgClient } from './pkg-client.ts';

/**
 * How long to wait for the remaining authorities once enough have answered.
 * Without this wait, a slow authority's answers would never be checked, and false ones would go unnoticed.
 */
const GRACE_MS = 500;

export class PanelClient {
  readonly panel: Panel;
  readonly network: Network;

  constructor(network: Network, panel: Panel) {
    this.network = network;
    this.panel = panel;
  }

  clientOf({ url, authority, name, account }: PanelMember): PkgClient {
    const { chain, contracts } = this.network;
    const network = { chainId: BigInt(chain.chainId), entityRegistry: contracts.entityRegistry, enrolmentAddress: account };
    const company = this.panel.size > 1 ? name : undefined;
    return new PkgClient({ url, authority, company, network, clock: systemClock, random: systemRandom });
  }

  /**
   * Returns when all authorities have answered, or `graceMs` milliseconds after `isEnough` becomes true.
   * By default, `isEnough` is true once a majority has answered successfully.
   */
  async ask<Value>(
    request: (client: PkgClient, member: PanelMember, signal: AbortSignal) => Promise<Value>,
    isEnough = (values: readonly Value[]) => values.length >= this.panel.threshold,
    graceMs = GRACE_MS,
  ): Promise<PanelAnswers<Value>> {
    const [values, failures] = [new Map<PanelMember, Value>(), new Map<PanelMember, AppError>()];
    const ended = new AbortController();
    let grace: NodeJS.Timeout | undefined;
    const askOne = async (member: PanelMember) => {
      try {
        values.set(member, await request(this.clientOf(member), member, ended.signal));
        if (isEnough([...values.values()])) grace ??= setTimeout(() => ended.abort(), graceMs);
      } catch (error) {
        if (isAppError(error)) failures.set(member, error);
        else if (error !== ended.signal.reason) throw error;
      }
    };
    try {
      await Promise.all(this.panel.members.map(askOne));
      return { values, failures };
    } finally {
      clearTimeout(grace);
      ended.abort();
    }
  }
}
