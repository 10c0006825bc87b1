/**
 * Retries Playwright's calls into Electron's main process. The result of such a call can be garbage-collected before Playwright reads it.
 */

/** Runs the call, and repeats it if its result was lost. The call must be safe to repeat. */
export async function inMain<Result>(call: () => Promise<Result>): Promise<Result> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await call();
    } catch (error) {
      if (attempt === 5 || !(error instanceof Error && error.message.includes('garbage collected'))) throw error;
    }
  }
}
