# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""JSON for programs that read it as YAML, as Helm does with values, and the API server with a server-side apply."""

from __future__ import annotations

import json
import re
from typing import Any

# JSON may have these unescaped. YAML refuses them, or takes them for line breaks.
MISREAD = re.compile(r"[\x7f-\x9f\u2028\u2029\ud800-\udfff\ufeff\ufffe\uffff]")


def dumps(data: Any, **options: Any) -> str:
    """Like json.dumps(), but YAML reads the same. Python would write an emoji as two escapes, which YAML refuses."""
    return escaped(json.dumps(data, ensure_ascii=False, **options))


def escaped(json_text: str) -> str:
    """Return the same JSON with escapes for the characters that YAML would misread."""
    return MISREAD.sub(lambda found: f"\\u{ord(found[0]):04x}", json_text)
