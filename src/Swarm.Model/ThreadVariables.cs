namespace Swarm.Model;

/// <summary>The environment variables that tell numerical libraries how many threads to start.</summary>
internal static class ThreadVariables
{
    /// <summary>The variable of OpenMP, which most libraries read unless their own is set.</summary>
    internal const string OpenMp = "OMP_NUM_THREADS";

    internal static IReadOnlyList<string> All { get; } =
    [
        OpenMp, "OPENBLAS_NUM_THREADS", "MKL_NUM_THREADS", "BLIS_NUM_THREADS", "NUMEXPR_NUM_THREADS",
        "NUMBA_NUM_THREADS", "RAYON_NUM_THREADS", "JULIA_NUM_THREADS", "POLARS_MAX_THREADS",
    ];
}
