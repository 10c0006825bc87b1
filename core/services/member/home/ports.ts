/** The parts of an open home. A function asks for the smallest that it needs, so its type shows whether it can fail offline or pay. */
import type { Participant } from './participant.ts';

type Storage = 'home' | 'documents' | 'record' | 'records' | 'tables' | 'folders' | 'receivedFolder';

/** Works without a network. */
export type LocalHome = Pick<Participant, Storage | 'network' | 'pseudonyms' | 'keysOf' | 'clock' | 'random' | 'transfer'>;

/** Also reads the chain. */
export type ReadingHome = LocalHome & Pick<Participant, 'index' | 'chain' | 'trade'>;

/** Also proves, pays and calls services. It has neither the recovery phrase nor the membership. */
export type TradingHome = ReadingHome & Pick<Participant, 'engine' | 'parameters' | 'prover' | 'checkKeys' | 'outbox' | 'pkg' | 'proxies'>;
