import os
import signal

from firn.testing import start_firn

with start_firn():
    assert os.listdir(os.environ["TMPDIR"])
    os.kill(os.getpid(), signal.SIGKILL)
