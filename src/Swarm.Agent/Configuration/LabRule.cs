namespace Swarm.Agent.Configuration;

/// <summary>The emulated impairment of one direction of a link, on top of its latency.</summary>
/// <param name="Loss">The fraction of packets that is lost.</param>
/// <param name="IsCut">Whether nothing passes until the rule is removed.</param>
/// <param name="Delay">The added delay.</param>
/// <param name="Jitter">The most random delay that is added to it.</param>
internal readonly record struct LabRule(double Loss, bool IsCut, TimeSpan Delay, TimeSpan Jitter);
