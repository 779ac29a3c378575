namespace Swarm.Core.State.Ledger;

/// <summary>A run that exceeded its memory or its time, and so shows that its kind needs at least that much.</summary>
/// <param name="Campaign">The campaign.</param>
/// <param name="Index">The activity.</param>
/// <param name="Micros">How long it ran, at speed 1; 0 if it was killed for memory.</param>
/// <param name="MemoryBytes">How much memory it had; 0 if it was killed for time.</param>
internal readonly record struct KilledRun(CampaignRecord Campaign, int Index, long Micros, long MemoryBytes);
