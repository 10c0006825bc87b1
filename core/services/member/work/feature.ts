/** A feature of a member's program has operations of its own, and may have work that goes on by itself. */
import type { Handlers } from './member.ts';

export interface Feature<Subject extends string> {
  readonly handlers: Handlers<Subject>;
  /** Starts the background work. Without it, the feature does only what its operations ask for. */
  begin?(): void | Promise<void>;
  /** Releases what the feature holds besides its tasks. The member's signal `closing` has aborted before. */
  close?(): Promise<void>;
}

/** Receives the errors of background work that no view shows. */
export type OnFault = (error: unknown) => void;
