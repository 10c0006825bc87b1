/**
 * Derives the folder, the key and the service id of a profile's delegate.
 * The delegate is the background process that runs the profile's sources, feeds and subscriptions.
 * It can keep running while the app is locked, so it has its own home and key, and never gets the app's master key (the sealing key).
 */
import { hkdfSync } from 'node:crypto';
import { join } from 'node:path';

/** The folder lies inside the profile's home, so removing a profile removes its delegate. */
export function delegateHome(profileHome: string): string {
  return join(profileHome, 'delegate');
}

/** Derives the key of one profile's delegate. That key reveals nothing about the sealing key, so it opens no other home. */
export function delegateKey(sealingKey: Uint8Array, profileId: string): Uint8Array {
  return new Uint8Array(hkdfSync('sha256', sealingKey, profileId, 'vouchsafe:1:app:delegate', 32));
}

export function delegateId(profile: string): string {
  return `delegate-${profile}`;
}
