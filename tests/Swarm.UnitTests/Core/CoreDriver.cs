using Swarm.Core;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Simulation;

namespace Swarm.UnitTests.Core;

/// <summary>Drives a single core with log entries and returns its effects.</summary>
internal sealed class CoreDriver(
    ulong seed, string name = "solo", int maxBatch = Batch.MaxItems, int depth = 4, string[]? plugins = null)
{
    internal const string Solo = "solo";

    private readonly Outbox _outbox = new();
    private long _micros;

    internal AgentCore Core { get; } = new(
        new CoreSettings
        {
            Capabilities = new(plugins ?? ["noop"], [], [], new Resources(4000), 1000),
            PublicKey = FakeSignatures.KeyOf(AgentId.Parse(name)),
            Endpoint = "127.0.0.1:1",
            MayFound = name == Solo,
            MaxBatch = maxBatch,
            Rules = SwarmRules.Default with { Depth = depth },
        },
        AgentId.Parse(name),
        seed);

    /// <summary>Returns all effects of one input.</summary>
    internal IReadOnlyList<Effect> Step(AgentInput input)
    {
        _outbox.Clear();
        Core.Step(input, new Instant(_micros += 1_000), _outbox);
        return [.. _outbox.Effects];
    }

    /// <summary>Applies entries and returns the publish and discard effects.</summary>
    internal IReadOnlyList<Effect> Read(IEnumerable<AgentInput.LogEntryRead> entries) =>
        [.. entries.SelectMany(entry => OfResults(Step(entry)))];

    /// <summary>Signals that the log is caught up and returns the publish and discard effects.</summary>
    internal IReadOnlyList<Effect> CatchUp() => [.. OfResults(Step(new AgentInput.CaughtUp()))];

    private static IEnumerable<Effect> OfResults(IEnumerable<Effect> effects) =>
        effects.Where(effect => effect is Effect.Publish or Effect.Discard);
}
