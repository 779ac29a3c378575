import numpy
from sklearn.gaussian_process import GaussianProcessRegressor, kernels


class Brain:
    def __init__(self) -> None:
        self.points: list[list[float]] = []
        self.kernel = kernels.RBF(20)

    def learn(self, x: float, y: float) -> None:
        self.points.append([x, y])

    def adopt(self, kernel: kernels.Kernel) -> None:
        self.kernel = kernel

    def choose(self) -> float:
        if not self.points:
            return 0
        mean, doubt = fit(self.points, self.kernel, None).predict(numpy.arange(101)[:, None], return_std=True)
        return float(numpy.argmax(mean + 2 * doubt))


def fit(points: list[list[float]], kernel: kernels.Kernel, optimizer: str | None) -> GaussianProcessRegressor:
    table = numpy.array(points)
    model = GaussianProcessRegressor(kernel, alpha=1e-4, optimizer=optimizer, normalize_y=True)
    return model.fit(table[:, :1], table[:, 1])


def tune(points: list[list[float]]) -> kernels.Kernel:
    return fit(points, kernels.RBF(10, (2, 50)), "fmin_l_bfgs_b").kernel_
