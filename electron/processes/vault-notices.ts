/** Notifies the user of new offers, sales and payments, and of new requests that match the user's data. Each event is reported once. */
import { type Said, type Sentence, say } from '../../core/base/sentence.ts';
import { tradesByVersion2 } from '../../core/services/member/trade/tools.ts';
import { type AboutView, matchingVerdicts, type OfferView } from '../views.ts';
import type { Vault } from './vault-context.ts';
import { offerList } from './vault-first-trades.ts';
import { roleNames } from './vault-people.ts';
import { openRequests } from './vault-requests.ts';
import { saleList } from './vault-sales.ts';

/** A system notification. The vault sends it to the main process, which shows it. */
export interface Notice {
  readonly about: AboutView;
  readonly title: Said;
  readonly body: Said;
}

/** The texts of the notifications. Each key is the user's role in the trade (owner or consumer), followed by the trade's state. */
const words: Readonly<Record<string, readonly [title: Sentence, body: Sentence]>> = {
  'consumer open': [say`An offer arrived`, say`The data meets your request: the proof was checked. You can buy it.`],
  'consumer verified': [say`An offer arrived`, say`The data meets your request: the proof was checked. You can buy it.`],
  'consumer granted': [say`Data can be received`, say`The owner has given you access.`],
  'consumer delivered': [say`Data can be received`, say`The owner has delivered the data.`],
  'consumer at-fault': [
    say`You got your money back`,
    say`The data did not match what the owner recorded. You also got the owner's deposit.`,
  ],
  'consumer no-verdict': [say`You got your money back`, say`Nobody confirmed or checked the data in time.`],
  'consumer refunded': [say`You got your money back`, say`The owner did not deliver in time.`],
  'consumer revoked': [say`An offer was taken back`, say`The owner has taken the offer back. Your locked price is back in your balance.`],
  'owner sold': [say`Your data was bought`, say`You are paid once the data is checked. You need not be online.`],
  'owner accepted': [say`Your data was bought`, say`Vouchsafe gives the buyer access automatically while it is running and unlocked.`],
  'owner paid': [say`You were paid`, say`The price and your deposit are in your balance.`],
  'owner at-fault': [
    say`A sale ended without payment`,
    say`The data did not match what you recorded. The buyer got the price back, and also received your deposit.`,
  ],
  'owner no-verdict': [say`A sale ended without payment`, say`Nobody confirmed or checked the data in time. You have your deposit back.`],
  'owner refunded': [say`A sale ended without payment`, say`The buyer got the price back, because the data was not delivered in time.`],
};

/** Detects changes by comparing each trade's current state with its last known state. */
export class VaultNotices {
  readonly #tell: (notice: Notice) => void;
  #seen: Map<string, OfferView['chainState']> | undefined;
  #requests: Set<string> | undefined;

  constructor(tell: (notice: Notice) => void) {
    this.#tell = tell;
  }

  /** Checks every trade and request. The first check sends no notifications, because there are no earlier states to compare with. */
  async look(vault: Vault): Promise<void> {
    await this.#lookAtTrades(vault);
    const { participant } = vault;
    if (tradesByVersion2(participant) && roleNames(participant.applied.roles).includes('owner')) await this.#lookAtRequests(vault);
  }

  async #lookAtRequests(vault: Vault): Promise<void> {
    const open = await openRequests(vault);
    const before = this.#requests;
    this.#requests = new Set([...(before ?? []), ...open.map(({ requirement }) => requirement.requestId)]);
    if (before === undefined) return;
    for (const { requirement, matches } of open) {
      const match = matches.find(({ verdict }) => matchingVerdicts.includes(verdict));
      if (match === undefined || before.has(requirement.requestId)) continue;
      this.#tell({
        about: { kind: 'requirement', id: requirement.requestId, side: 'owner' },
        title: say`A new request matches your data`,
        body: say`A buyer asks for data like "${match.datasetName}".`,
      });
    }
  }

  async #lookAtTrades(vault: Vault): Promise<void> {
    const trades = [...(tradesByVersion2(vault.participant) ? await saleList(vault) : []), ...(await offerList(vault))];
    const before = this.#seen;
    this.#seen = new Map(trades.map(({ offerId, side, chainState }) => [`${side} ${offerId}`, chainState]));
    if (before === undefined) return;
    for (const { offerId, side, chainState } of trades) {
      const said = before.get(`${side} ${offerId}`) === chainState ? undefined : words[`${side} ${chainState}`];
      if (said !== undefined) this.#tell({ about: { kind: 'offer', id: offerId, side }, title: said[0], body: said[1] });
    }
  }
}
