"""The program that starts a Runner on a host. It is short enough to be passed with `python -c`.

The Runner is the process that runs modules on the host. The program does three things:

1. It exits with `TOO_OLD` on a Python older than 3.6.
2. It prints one line. The line holds its first argument (a marker), the Python version, the system, the bytecode tag
   and the interpreter's path. `transport.shipping.interpreter.parse_hello` reads that line.
3. It reads the Runner's code from standard input, and executes it. `transport.shipping.payload` builds that input.

The text must not contain a single quote, backslash, newline or exclamation mark, so that sh, csh and fish all pass it
on unchanged between single quotes.
"""

TOO_OLD = 77

GREETING = (
    "import sys,os,zlib,marshal;v=sys.version_info;v<(3,6)and sys.exit(77);"
    "n=chr(10);"
    'm=getattr(sys.modules.get("_frozen_importlib_external"),"MAGIC_NUMBER",b"").hex();'
    # This avoids % formatting, because the wsl connection plugin alters % signs.
    'h=" "+".".join(map(str,v[:3]))+","+os.uname()[0]+" "+str(sys.implementation.cache_tag)+"-"+m+" ";'
    'os.write(1,(n+sys.argv[1]+h+sys.executable+n).encode("utf-8","surrogateescape"));'
)
BOOTSTRAP = GREETING + (  # `r(k)` reads k bytes. The payload starts with its length, as 8 hexadecimal digits.
    'r=lambda k:(lambda b:b+r(k-len(b))if b else b)(os.read(0,min(k,65536)))if k else b"";'
    "s,PARTS=marshal.loads(zlib.decompress(r(int(r(8),16))));"
    'exec(compile(s,"pyplay-runner","exec")if type(s)is bytes else s)'
)
