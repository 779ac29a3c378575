namespace Swarm.Benchmarks.Selection;

/// <summary>The results of one campaign and of the crypto-only loop before it.</summary>
/// <param name="Rate">Decisions per second.</param>
/// <param name="CpuMicros">CPU time of the whole process per decision.</param>
/// <param name="MessagesPerActivity">Messages sent per activity.</param>
/// <param name="ActivitiesPerDecision">The mean batch size.</param>
/// <param name="ChecksPerDecision">Signature verifications of all agents per decision.</param>
/// <param name="CryptoRate">Decisions per second of the crypto-only loop.</param>
/// <param name="CryptoCpuMicros">CPU time per decision of the crypto-only loop.</param>
internal sealed record SelectionLeg(
    double Rate,
    double CpuMicros,
    double MessagesPerActivity,
    double ActivitiesPerDecision,
    double ChecksPerDecision,
    double CryptoRate,
    double CryptoCpuMicros);
