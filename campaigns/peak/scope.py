from ophyd import EpicsSignal, EpicsSignalRO


class Scope:
    def __init__(self) -> None:
        self.stage = EpicsSignal("SIM:X", put_complete=True)
        self.detector = EpicsSignalRO("SIM:DET")
        self.stage.wait_for_connection()

    def measure(self, x: float) -> float:
        self.stage.set(x).wait()
        return float(self.detector.get())
