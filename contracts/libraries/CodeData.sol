// SPDX-License-Identifier: GPL-3.0-or-later
pragma solidity 0.8.37;

/// @notice A contract that stores data in place of bytecode. A leading STOP byte prevents the data from being executed.
contract CodeDataHolder {
  constructor(uint256[] memory words) {
    bytes memory code = abi.encodePacked(hex'00', words);
    assembly ('memory-safe') {
      return(add(code, 0x20), mload(code))
    }
  }
}

/// @title Stores an array of 32-byte words as contract code, which is immutable and cheap to read
library CodeData {
  /// @notice Stores the words in a new CodeDataHolder contract, and returns that contract's address.
  function store(uint256[] memory words) internal returns (address) {
    return address(new CodeDataHolder(words));
  }

  /// @notice Returns the words stored at `holder`.
  function load(address holder) internal view returns (uint256[] memory words) {
    words = new uint256[]((holder.code.length - 1) / 32);
    assembly ('memory-safe') {
      extcodecopy(holder, add(words, 0x20), 1, mul(mload(words), 0x20))
    }
  }
}
