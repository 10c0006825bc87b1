/** A sealed share of a feed that runs from the first day to the last. It meets all events of its owner, its partner and the network. */
import { readFileSync } from 'node:fs';
import { isAppError } from '../../../core/base/app-error.ts';
import type { Hex } from '../../../core/base/bytes.ts';
import type { Buyer, GivenShare, Owner } from './people.ts';
import type { Story } from './story.ts';
import { startOfDay } from './time.ts';

export class LastingShare {
  readonly owner: Owner;
  readonly partner: Buyer;
  readonly table: string;
  given!: GivenShare;
  readonly #path: string;
  readonly #story: Story;

  constructor(owner: Owner, partner: Buyer, story: Story) {
    this.owner = owner;
    this.partner = partner;
    this.table = `${partner.home}-share.csv`;
    this.#path = `${owner.home}-lasting.vouchsafe-share`;
    this.#story = story;
  }

  async begin(): Promise<void> {
    const { owner, partner } = this;
    const choice = { feed: owner.feed.name, fromMs: startOfDay(0), with: partner.name, path: this.#path };
    const { shareId, listingId } = await owner.call('share.add', choice);
    this.given = { shareId, listingId: listingId as Hex, datasetId: null, firstDay: 0, isFree: true, partner: partner.address };
    owner.shares.push(this.given);
    const { code } = await this.#accept();
    await owner.call('share.confirm', { shareId, code: code as string });
  }

  /** Takes the steps that the manual asks of both sides after a restore. A step that fails is repeated on the next day. */
  async tend(): Promise<void> {
    const { owner, partner } = this;
    const { shareId } = this.given;
    try {
      if (partner.isRunning && (await partner.call('invitation.list', { shareId })).length === 0) {
        this.#story.add(`${partner.name} accepts the lasting share again`);
        await this.#accept();
      }
      if (owner.isRunning && owner.isFromBackup && (await this.#ownerView())?.state === 'restored') {
        this.#story.add(`${owner.name} confirms the lasting share again`);
        await owner.call('share.confirm', { shareId, again: true, sinceBackup: true });
      }
    } catch (error) {
      if (!isAppError(error)) throw error;
      this.#story.add(`the lasting share must wait: ${error.code} ${error.text.what}`);
    }
  }

  /** Both sides must still see a running share that only they can read. */
  async *wrongViews() {
    const { owner, partner, given } = this;
    const [ofPartner] = await partner.call('invitation.list', { shareId: given.shareId });
    for (const [{ name }, view] of [
      [owner, await this.#ownerView()],
      [partner, ofPartner],
    ] as const) {
      const isRunning = view !== undefined && ['active', 'waiting', 'receiving'].includes(view.state) && view.obstacle === null;
      if (!isRunning || view.readers.level !== 'partners') yield `${name} sees the lasting share as ${JSON.stringify(view)}`;
    }
  }

  #accept() {
    return this.partner.call('invitation.accept', { invitation: readFileSync(this.#path, 'utf8'), path: this.table });
  }

  async #ownerView() {
    return (await this.owner.call('share.list', {})).find(({ shareId }) => shareId === this.given.shareId);
  }
}
