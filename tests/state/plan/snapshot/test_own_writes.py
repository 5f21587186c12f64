"""The log of an apply's writes on the controller."""

import pickle

from pyplay.state.plan.model.snapshot import Snapshot
from pyplay.state.plan.snapshot.own_writes import Author, OwnWrites, writing


def test_the_copy_for_a_cluster_reads_the_same_log(tmp_path):
    log, built = tmp_path / "log", str(tmp_path / "built")
    log.touch()
    copy = pickle.loads(pickle.dumps(OwnWrites(str(log), Snapshot(directory=str(tmp_path), began=0, records={}))))
    assert copy.author_of(built, None, is_new=True) is Author.SOMEBODY_ELSE
    with writing(str(log), ["make built"], str(tmp_path), is_command=True):
        assert copy.author_of(built, None, is_new=True) is Author.APPLY
