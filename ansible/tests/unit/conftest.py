import time

import pytest


@pytest.fixture
def clock(monkeypatch):
    """Makes sleep advance the clock at once."""
    now = [0.0]
    monkeypatch.setattr(time, "monotonic", lambda: now[0])
    monkeypatch.setattr(time, "sleep", lambda seconds: now.append(now.pop() + seconds))
