using System.Text.Json.Serialization;
using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.Views;

namespace Swarm.Lab.Experiments;

/// <summary>The scheduling policy and the consensus rules, with the core's choices by name.</summary>
internal sealed record AgreementSetup
{
    internal const int MaxSeats = SwarmRules.MaxSeats;
    internal const int MaxDepth = SwarmRules.MaxDepth;
    internal const int MinProtocol = ProtocolVersion.Workers;
    internal const int MaxProtocol = ProtocolVersion.Latest;

    internal static IReadOnlyList<string> Policies => [.. Enum.GetValues<PolicyKind>().Select(Spelling.Of)];

    internal static IReadOnlyList<string> Modes => [.. Enum.GetValues<AgreementMode>().Select(Spelling.Of)];

    public string Policy { get; init; } = Spelling.Of(PolicyKind.Swarm);

    /// <summary>The custom policy that advises <see cref="Policy"/>; null if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PolicyFile? Custom { get; init; }

    /// <summary>The model of the llm policy; null under another policy.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public AdviserSetup? Adviser { get; init; }

    public string Mode { get; init; } = Spelling.Of(SwarmRules.Default.Mode);

    public int Seats { get; init; } = SwarmRules.Default.Seats;

    public int Depth { get; init; } = SwarmRules.Default.Depth;

    public TimeSpan DeadAfter { get; init; } = TimeSpan.FromMicroseconds(CoreSettings.DefaultDeadAfterMicros);

    public TimeSpan LossWait { get; init; } = TimeSpan.FromMicroseconds(ReplayLimits.Default.LossWaitMicros);

    /// <summary>The protocol version whose rules apply; null for the latest.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Protocol { get; init; }

    internal PolicyKind PolicyKind => Enum.GetValues<PolicyKind>().First(kind => Spelling.Of(kind) == Policy);

    /// <summary>The policy of an agent's configuration. Only the log can set llm.</summary>
    internal PolicyKind Configured => Adviser is null ? PolicyKind : PolicyKind.Swarm;

    internal SwarmRules Rules =>
        new(Enum.GetValues<AgreementMode>().First(mode => Spelling.Of(mode) == Mode), Seats)
        {
            Depth = Depth,
            Limits = ReplayLimits.Default with { LossWaitMicros = (long)LossWait.TotalMicroseconds },
        };
}
