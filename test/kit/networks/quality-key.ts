/**
 * Test networks are founded without the key for quality tests, which saves time. A test that calls `createNetwork` itself passes
 * `withQualityKey: true`, and a window test `launch({ qualityKey: true })`.
 */

/** Gives the key to every network that a command founds from now on, in this process or one of its children. */
export function enableQualityKey(): void {
  delete process.env.VOUCHSAFE_QUALITY_KEY;
}
