/**
 * Limits how long Electron's installer waits for a server to respond. Node loads this file before the installer starts.
 * Once the server has responded, the download has no time limit.
 */
const timeoutMsMax = 10_000;

const { fetch } = globalThis;
globalThis.fetch = async (address, options) => {
  const limit = new AbortController();
  const timer = setTimeout(() => limit.abort(new Error(`no answer within ${timeoutMsMax / 1000} s`)), timeoutMsMax);
  try {
    return await fetch(address, { ...options, signal: limit.signal });
  } catch (error) {
    throw new Error(`${new URL(address).host} cannot be reached: ${describeCause(error)}`, { cause: error });
  } finally {
    clearTimeout(timer);
  }
};

/** Describes the innermost cause, because `fetch` wraps a proxy's refusal or a failed connection in errors that give no reason. */
function describeCause(error) {
  return error.cause instanceof Error ? describeCause(error.cause) : error.message || error.code;
}
