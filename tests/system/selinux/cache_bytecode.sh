# ansible-core compiles its module_utils anew for each task, which takes most of its time under emulation.
mkdir -p -m 700 /run/bytecode
cat >/etc/python3.11/sitecustomize.py <<'END'
import marshal, os, zipimport, zlib

def cached(path, source, compile_source=zipimport._compile_source):
    place = "/run/bytecode/%d-%d" % (len(source), zlib.crc32(source))
    if not os.path.exists(place):
        with open(place, "wb") as file:
            marshal.dump(compile_source(path, source), file)
    with open(place, "rb") as file:
        return marshal.loads(file.read())

if os.geteuid() == 0:
    zipimport._compile_source = cached
END
