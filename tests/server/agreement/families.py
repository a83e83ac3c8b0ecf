"""All families of commands."""

from .containers import HASHES, LISTS, SETS, SORTED_SETS
from .keys import DATABASES, KEYS
from .messages import PUBSUB, STREAMS
from .scripts import LIBRARIES, SCRIPTING
from .strings import BITS, STRINGS

# Seeds take turns to concentrate on one of these. Each also draws from KEYS.
SUBJECTS = [STRINGS, BITS, LISTS, HASHES, SETS, SORTED_SETS, STREAMS, PUBSUB, DATABASES, SCRIPTING,
            LIBRARIES]
FAMILIES = [*SUBJECTS, KEYS]
