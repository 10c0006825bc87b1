/** The error of a failed set-up step. The scripts print its message without a stack trace. */
export class SetUpError extends Error {
  /**
   * @param {string} what what happened
   * @param {string} consequence what it means for this checkout
   * @param {string} remedy what to do next
   */
  constructor(what, consequence, remedy, options) {
    super(`${what}\n${consequence}\n${remedy}`, options);
    this.name = 'SetUpError';
  }
}

/** Whether a system error means that this user may not use a file, or that the disk is read-only. */
export function isForbidden(error) {
  return ['EACCES', 'EPERM', 'EROFS'].includes(error?.code);
}
