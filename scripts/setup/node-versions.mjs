/** The oldest Node on which the set-up and the npm package run. */
import { SetUpError } from './failure.mjs';

/** `engines` in package.json and .nvmrc say the same. */
export const NODE_MAJOR_MIN = 26;

/** Whether a version, such as 26.1.0, is new enough. */
export function isSupportedNode(version) {
  return Number.parseInt(version, 10) >= NODE_MAJOR_MIN;
}

/** Throws a {@link SetUpError} if this process runs on a Node that is too old. Electron brings its own Node, which may be older. */
export function requireNode() {
  if (process.versions.electron !== undefined || isSupportedNode(process.versions.node)) return;
  throw new SetUpError(
    `Node ${process.versions.node} is too old.`,
    'Nothing was changed.',
    `Install Node ${NODE_MAJOR_MIN} or newer (https://nodejs.org).`,
  );
}
