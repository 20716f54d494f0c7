---
# The commit on which each file last passed with all its cases. Only make faults writes this.
{}
