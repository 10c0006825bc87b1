/** The state of one comparison of a home with the restored chain. */
import type { IndexTables } from '../../../../adapters/chain/index/index-tables.ts';
import type { Loss } from '../../home/chain-memory.ts';
import type { LocalHome } from '../../home/ports.ts';
import type { Report } from './report.ts';

export interface Comparison {
  readonly home: LocalHome;
  readonly chain: Pick<IndexTables, 'request' | 'requests' | 'offer' | 'offers' | 'recordedSeconds'>;
  readonly loss: Loss;
  readonly nowSeconds: number;
  readonly report: Report;
  /**
   * The writes, which run in this order once the report is stored. A crash can end them anywhere.
   * So a document that shows the need for a write must change after that write.
   */
  readonly writes: (() => Promise<unknown>)[];
}
