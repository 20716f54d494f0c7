---
# The commit on which each file last passed with all its cases. Only make faults writes this.
test_habits.py: eb53efbb9cd30fe591b1a8c07d38b5bc4c4f9ccc
test_old_etcd.py: b133fb1cb19b79f67fc20360e431bbcf2ad13f04
test_own_network.py: f16b05f8a30f063eb997186ccedd292d4e978717
test_stored_samples.py: b133fb1cb19b79f67fc20360e431bbcf2ad13f04
test_twin.py: b133fb1cb19b79f67fc20360e431bbcf2ad13f04
test_update.py: 2ab577e01ce0f63386f5c3611bb6a1b5bc3e0bab
test_upgrade_single_host.py: eb53efbb9cd30fe591b1a8c07d38b5bc4c4f9ccc
