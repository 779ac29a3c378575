using Swarm.Core.Messages;
using Raw = Swarm.Protocol.V1.PoolEntry.Types;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Wire;

/// <summary>Encodes and decodes the scheduling policy and a model's advice (proto/swarm/v1/policy.proto).</summary>
internal static class PolicyCodec
{
    /// <summary>An action's name, on the wire and in the model's answer.</summary>
    internal static string NameOf(AdviceAction action) => action.ToString().ToLowerInvariant();

    /// <summary>The action of a name; null if there is none.</summary>
    internal static AdviceAction? ActionOf(string? name) => name switch
    {
        "start" => AdviceAction.Start,
        "backfill" => AdviceAction.Backfill,
        "delay" => AdviceAction.Delay,
        _ => null,
    };

    internal static V1.PolicySettings Write(PolicySettings settings) => new()
    {
        Name = settings.Name,
        Weights = { settings.Weights.All },
        Objectives = settings.Objectives,
        Adviser = settings.Adviser.Text,
        CallsPerHour = settings.CallsPerHour,
    };

    /// <summary>Decodes settings. The core checks their values.</summary>
    internal static PolicySettings Read(V1.PolicySettings? wire) => new(WireCheck.Required(wire, "the policy").Name)
    {
        Weights = wire!.Weights is [var makespan, var utilisation, var throughput, var waiting, var fairness]
            ? new ObjectiveWeights(makespan, utilisation, throughput, waiting, fairness)
            : throw new FormatException($"a policy has {wire.Weights.Count} weights, not 5"),
        Objectives = wire.Objectives,
        Adviser = wire.Adviser.Length > 0 ? AgentId.Parse(wire.Adviser) : default,
        CallsPerHour = wire.CallsPerHour,
    };

    internal static Raw.PolicyChanged Write(LogEntry.PolicyChanged changed) =>
        new() { Settings = Write(changed.Settings), Asker = OwnerCodec.Write(changed.Requester) };

    internal static LogEntry.PolicyChanged Read(Raw.PolicyChanged wire) =>
        new(Read(wire.Settings)) { Requester = OwnerCodec.Read(wire.Asker) };

    internal static Raw.CopiesChanged Write(LogEntry.CopiesChanged changed) =>
        new() { Count = changed.Count, Asker = OwnerCodec.Write(changed.Requester) };

    internal static LogEntry.CopiesChanged Read(Raw.CopiesChanged wire) =>
        new(wire.Count) { Requester = OwnerCodec.Read(wire.Asker) };

    internal static V1.PolicyAdvice Write(Advice advice) => new()
    {
        CampaignId = advice.Activity.Campaign.Text,
        Activity = advice.Activity.Index,
        Action = NameOf(advice.Action),
        Reason = advice.Reason,
    };

    internal static V1.QueueAdvised Write(LogEntry.QueueAdvised call) =>
        new() { Revision = call.Revision, Decisions = { call.Decisions.Select(Write) }, Problem = call.Problem };

    internal static LogEntry.QueueAdvised Read(V1.QueueAdvised wire) =>
        wire.Decisions.Count <= (wire.Problem.Length == 0 ? Advice.MaxPerAnswer : 0)
            ? new LogEntry.QueueAdvised(wire.Revision, [.. wire.Decisions.Select(Read)], Line(wire.Problem))
            : throw new FormatException($"a call to a model has too many decisions: {wire.Decisions.Count}");

    private static Advice Read(V1.PolicyAdvice wire) => new(
        new ActivityId(CampaignId.Parse(wire.CampaignId), WireCheck.NonNegative(wire.Activity, "an activity's index")),
        ActionOf(wire.Action) ?? throw new FormatException("an advised action is unknown"),
        Line(wire.Reason));

    private static string Line(string text) => text.Length <= Advice.MaxReasonLength && !text.Any(char.IsControl)
        ? text : throw new FormatException("a reason is too long or has a control character");
}
