"""The configuration is a stream of YAML documents, which the API describes as a text.

Left alone, schemathesis reads it as one document, and its worker ends on the second.
"""
import gc

import schemathesis
from schemathesis.core.media_types import YAML_MEDIA_TYPES

# At the default threshold, garbage collection takes a tenth of the run.
gc.set_threshold(100_000)


@schemathesis.deserializer(*YAML_MEDIA_TYPES)  # the first of the family is asked
def as_text(_context, response):
    return response.content.decode()
