namespace Swarm.Core.Messages;

/// <summary>How much each objective counts under the weighted policy, in thousandths. Only the ratios matter.</summary>
/// <param name="Makespan">Finishing all work soon.</param>
/// <param name="Utilisation">Keeping the resources busy.</param>
/// <param name="Throughput">Finishing many activities soon.</param>
/// <param name="Waiting">Avoiding long waits.</param>
/// <param name="Fairness">Slowing all users down alike.</param>
public readonly record struct ObjectiveWeights(int Makespan, int Utilisation, int Throughput, int Waiting, int Fairness)
{
    /// <summary>The largest weight.</summary>
    public const int Max = 1_000_000;

    /// <summary>A weight of 1 for each objective.</summary>
    public static ObjectiveWeights Equal { get; } = new(1000, 1000, 1000, 1000, 1000);

    /// <summary>The weights, in the order of the parameters.</summary>
    public IReadOnlyList<int> All => [Makespan, Utilisation, Throughput, Waiting, Fairness];

    internal long Total => (long)Makespan + Utilisation + Throughput + Waiting + Fairness;
}
