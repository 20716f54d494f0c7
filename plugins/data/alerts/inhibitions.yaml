---
inhibit_rules: []
