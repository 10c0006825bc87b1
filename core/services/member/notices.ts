/** Notifies the user of new offers, sales and payments, and of new requests that match the user's data. Each event is reported once. */

import { type Sentence, say } from '../../base/sentence.ts';
import type { OfferView } from '../../operations/offers.ts';
import { matchingVerdicts } from '../../operations/requests.ts';
import { roleNames } from './answers/identity.ts';
import { saleList } from './answers/offers.ts';
import { openRequests } from './answers/requests.ts';
import type { Member, Notice } from './member.ts';
import { tradesByVersion2 } from './trade/tools.ts';
import { offerList } from './version-1/trades.ts';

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
export class Notices {
  readonly #tell: (notice: Notice) => void;
  #seen: Map<string, OfferView['chainState']> | undefined;
  #requests: Set<string> | undefined;

  constructor(tell: (notice: Notice) => void) {
    this.#tell = tell;
  }

  /** Checks every trade and request. The first check sends no notifications, because there are no earlier states to compare with. */
  async look(member: Member): Promise<void> {
    await this.#lookAtTrades(member);
    const { participant } = member;
    if (tradesByVersion2(participant) && roleNames(participant.applied.roles).includes('owner')) await this.#lookAtRequests(member);
  }

  async #lookAtRequests(member: Member): Promise<void> {
    const open = await openRequests(member);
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

  async #lookAtTrades(member: Member): Promise<void> {
    const trades = [...(tradesByVersion2(member.participant) ? await saleList(member) : []), ...(await offerList(member))];
    const before = this.#seen;
    this.#seen = new Map(trades.map(({ offerId, side, chainState }) => [`${side} ${offerId}`, chainState]));
    if (before === undefined) return;
    for (const { offerId, side, chainState } of trades) {
      const said = before.get(`${side} ${offerId}`) === chainState ? undefined : words[`${side} ${chainState}`];
      if (said !== undefined) this.#tell({ about: { kind: 'offer', id: offerId, side }, title: said[0], body: said[1] });
    }
  }
}
