// SPDX-License-Identifier: GPL-3.0-or-later
pragma solidity 0.8.37;

import {ECDSA} from '@openzeppelin/contracts/utils/cryptography/ECDSA.sol';

/// @title Signatures by pseudonyms
/// @notice Accepts only ECDSA signatures. A pseudonym is never a contract, so contract signatures (EIP-1271) are not needed.
library Signatures {
  /// @notice Returns whether `account` signed the EIP-712 digest.
  function isBy(address account, bytes32 digest, bytes calldata signature) internal pure returns (bool) {
    (address signer, ECDSA.RecoverError failure, ) = ECDSA.tryRecoverCalldata(digest, signature);
    return failure == ECDSA.RecoverError.NoError && signer == account;
  }
}
