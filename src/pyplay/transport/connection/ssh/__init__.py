"""SSH through asyncssh."""

import warnings

# asyncssh names algorithms that cryptography has deprecated, such as DSA; users can do nothing about that.
warnings.filterwarnings("ignore", category=UserWarning, module=r"asyncssh\.crypto\.")
