// SPDX-License-Identifier: GPL-3.0-or-later
pragma solidity 0.8.37;

/// @title Lets clients find the transaction that deployed a contract
/// @notice Clients must check the deploying transaction, because checking the deployed code is not enough.
/// A modified constructor could write forged values to storage and still deploy the expected code.
abstract contract Traceable {
  /// @notice The constructor ran.
  event Deployed();

  constructor() {
    emit Deployed();
  }
}
