/** A queue that runs asynchronous steps one at a time. */

/** Runs a step after all earlier steps in the queue have succeeded or failed. */
export type InTurn = <Result>(step: () => Promise<Result>) => Promise<Result>;

/** Creates an empty queue. */
export function takeTurns(): InTurn {
  let last: Promise<unknown> = Promise.resolve();
  return (step) => {
    const result = last.then(step);
    last = result.catch(() => undefined); // the caller still gets the error through `result`
    return result;
  };
}
