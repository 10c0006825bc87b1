/**
 * Assembles the support for version 1, the legacy data format and trade protocol, into one object for a member's open home.
 * The member's program uses this object to finish, display and restore old trades (docs/spec/version-1.md).
 */
import type { Hex } from '../../base/bytes.ts';
import type { Watch } from '../../platform/rules/workflows/watch.ts';
import type { OfferView, PaymentView } from '../../trade/operations/offers.ts';
import type { ReceivedView } from '../../trade/operations/purchases.ts';
import type { RequirementView } from '../../trade/operations/requests.ts';
import { fileView } from './column-view.ts';
import { type CommandHandlers, commandHandlers } from './command-handlers.ts';
import type { FirstWorker } from './dataset-work.ts';
import { firstHome, type HomeAccess } from './home.ts';
import { advanceTrade, type Decided, listed, type OfferOrRequestId, owns, type TradeJob, underWay } from './jobs.ts';
import { offers } from './offers.ts';
import { ownRequirements, requirementGet } from './request-views.ts';
import { type Restorer, restorer } from './restore.ts';
import { type TradeHandlers, tradeHandlers } from './trade-handlers.ts';
import { offerList, paymentList, receivedList, tradeView } from './trade-views.ts';

/** The version 1 part of an open home. A trade that began before the network's upgrade stays on version 1. */
export interface Version1 {
  /** Says whether an offer or a request belongs to version 1. Before the upgrade, all do. */
  owns(named: OfferOrRequestId): Promise<boolean>;
  /** Lists the trades in which money is locked. */
  underWay(): Promise<TradeJob[]>;
  /** Advances a trade as far as possible. `waits` means that the other party must act. */
  advance(job: TradeJob, decided: Decided, watch: Watch): Promise<'done' | 'waits'>;
  readonly views: Views;
  readonly handlers: TradeHandlers & CommandHandlers;
  readonly restore: Restorer;
}

/**
 * Describes the requests, trades and datasets of version 1 in the same form as those of version 2.
 * These views never fill in `obstacle`, the field for a blocking error.
 */
interface Views {
  /** Says which versions a list command shows. */
  listed(): Promise<{ version1: boolean; version2: boolean }>;
  requests(): Promise<RequirementView[]>;
  request(requestId: Hex): Promise<RequirementView | undefined>;
  trades(): Promise<OfferView[]>;
  trade(offerId: string): Promise<OfferView | undefined>;
  /** @throws AppError `CHAIN_UNREACHABLE` */
  payments(): Promise<PaymentView[]>;
  received(): Promise<ReceivedView[]>;
  /** Describes a dataset that this member owns. `file` is undefined if the dataset's files are missing. */
  dataset(datasetId: Hex): Promise<{ readonly file: ReturnType<typeof fileView> | undefined; readonly offers: number }>;
}

export function createVersion1(open: HomeAccess, openFiles: () => Promise<FirstWorker>): Version1 {
  const home = firstHome(open, openFiles);
  return {
    owns: (named) => owns(home, named),
    underWay: () => underWay(home),
    advance: (job, decided, watch) => advanceTrade(home, job, decided, watch),
    views: {
      listed: () => listed(home),
      requests: () => ownRequirements(home),
      request: (requestId) => requirementGet(home, requestId),
      trades: () => offerList(home),
      trade: (offerId) => tradeView(home, offerId),
      payments: () => paymentList(home),
      received: () => receivedList(home),
      async dataset(datasetId) {
        const document = await home.description({ kind: 'own', datasetId });
        return {
          file: document && fileView(document),
          offers: (await offers(home)).filter((offer) => offer.datasetId === datasetId).length,
        };
      },
    },
    handlers: { ...tradeHandlers(home), ...commandHandlers(home) },
    restore: restorer(home),
  };
}
