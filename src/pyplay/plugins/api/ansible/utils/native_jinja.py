"""The class of text that is not read back as a value. ansible-core 2.19 has removed it."""

from pyplay.base.source.text import Verbatim

NativeJinjaText = Verbatim
