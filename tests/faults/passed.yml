---
# The commit on which each file last passed with all its cases. Only make faults writes this.
test_habits.py: eb53efbb9cd30fe591b1a8c07d38b5bc4c4f9ccc
test_own_network.py: f16b05f8a30f063eb997186ccedd292d4e978717
test_upgrade_single_host.py: eb53efbb9cd30fe591b1a8c07d38b5bc4c4f9ccc
