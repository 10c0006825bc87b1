/**
 * Determines which dataset an offer will sell. By default, that is a part: a new dataset with only the requested columns and time range.
 * The dataset itself serves if it sends exactly the same data, and so does an equal part that exists. Otherwise this file creates the part.
 */

import type { Hex } from '../../base/bytes.ts';
import type { OpenHome } from '../../platform/member/home/open-home.ts';
import type { ReadingHome } from '../../platform/member/home/ports.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import type { Watch } from '../../platform/rules/workflows/watch.ts';
import { columnsAsked } from '../../proofs/conditions/columns-asked.ts';
import { existingPart, makePart, type PlannedPart, planPart } from '../datasets/parts.ts';
import { requirePublishedRequest } from '../market/requests/published-requests.ts';
import type { PartChoice } from '../operations/parts.ts';
import type { DatasetWork } from '../rules/datasets/dataset-record.ts';
import { notMetError } from '../rules/sale-record.ts';
import { type OfferChoices, requireOfferable } from './offers.ts';
import { plainSale } from './policy.ts';
import { requireSameRequest } from './recipients.ts';
import { askedCut } from './requested-part.ts';

/** The owner's choice. `columns` holds positions in the source dataset. */
interface OfferedChoice {
  readonly columns?: readonly number[] | undefined;
  readonly part?: PartChoice | undefined;
  readonly requestHash?: OfferChoices['requestHash'];
}

interface OfferedData {
  readonly planned: PlannedPart;
  /** The dataset that holds the data, if it exists. */
  readonly existing: DatasetWork | undefined;
  /** For each requested column, its position in the source. */
  readonly asked: readonly number[];
  /** For each requested column, its position in the offered dataset. */
  readonly positions: readonly number[];
}

/**
 * Works out which data an offer would hold, without changing anything.
 * @throws AppError `OFFER_NOT_MET` if a requested column is missing, `OFFER_REQUEST_CHANGED`, `PART_INVALID`, `PART_EMPTY`
 */
export async function offeredData(
  openHome: ReadingHome,
  requestId: Hex,
  source: DatasetWork,
  { columns: chosen, part = {}, requestHash }: OfferedChoice,
  options: TransferOptions = {},
): Promise<OfferedData> {
  const { request, requirement } = await requirePublishedRequest(openHome, requestId);
  // A forged request could ask for more columns or a longer period.
  requireSameRequest(requestHash, request);
  const { columns } = await (await openHome.tables).document(source.datasetId);
  const found = chosen ?? columnsAsked(requirement, columns);
  const asked = requirement.slots.map((_, slot) => found[slot] ?? columns.length);
  if (asked.some((position) => position >= columns.length)) throw notMetError();
  const planned = await planPart(openHome, source, askedCut(requirement, columns, asked, part), part.original, options);
  return {
    planned,
    existing: planned.isWhole ? source : await existingPart(openHome, planned),
    asked,
    positions: asked.map((position) => planned.plan.columns.findIndex((column) => column.source === position)),
  };
}

/**
 * Returns the part for an offer, and creates it if needed.
 * Before it cuts a part, it checks that the offer is possible, so a refusal leaves no part behind.
 * @throws the errors of {@link offeredData} and {@link requireOfferable}
 */
export async function partForOffer(
  openHome: OpenHome,
  requestId: Hex,
  source: DatasetWork,
  choices: OfferedChoice & OfferChoices,
  watch: Watch,
): Promise<{ readonly work: DatasetWork; readonly positions: readonly number[] }> {
  const options = watch.signal ? { signal: watch.signal } : {};
  const { planned, existing, positions } = await offeredData(openHome, requestId, source, choices, options);
  if (existing !== undefined) return { work: existing, positions };
  const offered = { datasetId: null, footprint: planned.footprint };
  await requireOfferable(openHome, plainSale({}), await requirePublishedRequest(openHome, requestId), source, choices, offered, options);
  return { work: (await makePart(openHome, planned, { forOffer: true }, watch)).work, positions };
}
