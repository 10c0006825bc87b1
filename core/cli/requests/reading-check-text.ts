/** Says when the readings of an offer are checked. The buyer chooses that in the request. */

export function describeReadingCheck(checkOnDelivery: boolean): string {
  return checkOnDelivery
    ? 'Check on delivery: only the recorded statistics are proved before payment. If the readings differ, the buyer is refunded.'
    : 'Every reading is proved before payment.';
}
