---
__quota_has_document: "{{ quota_file | length > 0 or quota_document | length > 0 }}"
