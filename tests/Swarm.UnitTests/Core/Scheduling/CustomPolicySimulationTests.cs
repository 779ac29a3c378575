using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Simulation;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>Swarms with faults whose custom policy answers at random, wrongly, and after a delay.</summary>
public sealed class CustomPolicySimulationTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(20_000)]
    [InlineData(400_000)]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public void No_answer_breaks_an_invariant_or_stops_the_work(long maxMicros)
    {
        (int rankings, int choices) = (0, 0);
        for (ulong seed = 1; seed <= 4; seed++)
        {
            Rng rng = new(seed);
            new Simulator(seed, new SimOptions
            {
                HasSnapshots = seed % 2 == 0,
                IsChangingPolicy = seed % 4 == 3,
                CustomPolicyMicros = maxMicros == 0 ? null : () => rng.Below(maxMicros),
                CustomPolicy = (_, question) =>
                {
                    (question.Offers.Count == 0 ? ref rankings : ref choices)++;
                    return new AgentInput.PolicyAnswered(
                        [.. question.Jobs.Skip((int)rng.Below(2)).Select(_ => rng.Below(4) / (double)rng.Below(4))],
                        (int)rng.Below(question.Offers.Count + 2) - 1);
                },
            }).Run();
        }

        Assert.True(rankings > 0 && choices > 0, $"{rankings} rankings and {choices} choices");
    }
}
