"""An alias for `xmlrpc.client` from the standard library, under the name that six uses."""

import sys
import xmlrpc.client

sys.modules[__name__] = xmlrpc.client
