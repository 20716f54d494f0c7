---
# The addresses are variables of the whole cluster, so this role has no inputs of its own.
{}
