using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Core.State.Membership;

namespace Swarm.Core.State.Policy;

/// <summary>
/// The scheduling policy that an operator has set, and what it has learned or was advised. It affects order and
/// placement only: no assignment's validity depends on it.
/// </summary>
internal sealed class PolicyState
{
    private long _lastRequestMicros;

    /// <summary>The settings; null while every agent follows its own configuration.</summary>
    internal PolicySettings? Settings { get; private set; }

    /// <summary>The policy of <see cref="Settings"/>.</summary>
    internal PolicyKind? Kind { get; private set; }

    /// <summary>The sequence number of the entry that set them, or 0.</summary>
    internal ulong Revision { get; private set; }

    /// <summary>The operator who set them.</summary>
    internal string SetBy { get; private set; } = "";

    /// <summary>When they were set, in broker time.</summary>
    internal long SetMicros { get; private set; }

    internal AdviceHistory Advice { get; } = new();

    /// <summary>What the bandit has learned; empty under another policy.</summary>
    internal OutcomeTable Outcomes { get; } = new();

    /// <summary>Why a request may not change a setting of the swarm; null if it may.</summary>
    internal static string? GetRefusalReason(
        AgentId author, Requester requester, long lastRequestMicros, MembershipState views)
    {
        CampaignOwner user = requester.User;
        return !IsTrusted(author, views) ? $"{author} may not relay this operator request"
            : user.VerificationError is { } error ? $"the requester's identity could not be verified ({error})"
            : !user.IsInGroup(CampaignOwner.Operators) ? $"{user} is not an operator"
            : !requester.IsAfter(lastRequestMicros) ? "a newer request was already applied"
            : null;
    }

    /// <summary>Applies an operator's change.</summary>
    /// <returns>Why it is ignored, or null.</returns>
    internal string? Change(
        AgentInput.LogEntryRead entry, LogEntry.PolicyChanged changed, MembershipState views, long brokerMicros)
    {
        CampaignOwner user = changed.Requester.User;
        string? problem = GetRefusalReason(entry.Author, changed.Requester, _lastRequestMicros, views)
            ?? PolicyNames.GetProblem(changed.Settings);
        if (problem is not null)
        {
            return problem;
        }

        (Settings, Kind) = (changed.Settings, PolicyNames.Find(changed.Settings.Name));
        (Revision, SetBy, SetMicros) = (entry.Sequence, user.Name, brokerMicros);
        _lastRequestMicros = Math.Max(_lastRequestMicros, changed.Requester.AtMicros);
        Advice.Restart();
        if (Kind != PolicyKind.Bandit)
        {
            Outcomes.Clear();
        }

        return null;
    }

    /// <summary>Applies the report of a call to the model.</summary>
    /// <returns>Why it is ignored, or null.</returns>
    internal string? Advise(AgentId author, LogEntry.QueueAdvised call, MembershipState views, long brokerMicros)
    {
        string? problem = Kind != PolicyKind.Llm || call.Revision != Revision ? "the policy has changed since"
            : author != Settings!.Adviser || !IsTrusted(author, views) ? $"{author} is not the adviser"
            : null;
        if (problem is null)
        {
            Advice.Add(call, Settings!.CallsPerHour, brokerMicros);
        }

        return problem;
    }

    internal void Save(SnapshotWriter to) => to.AddOptional(Settings, settings =>
    {
        to.Add(settings.Name).AddEach(settings.Weights.All, weight => to.Add(weight))
            .Add(settings.Objectives).Add(settings.Adviser).Add(settings.CallsPerHour)
            .Add(Revision).Add(SetBy).Add(SetMicros).Add(_lastRequestMicros);
        Advice.Save(to);
        Outcomes.Save(to);
    });

    internal void Load(SnapshotReader from)
    {
        if (!from.Flag())
        {
            return;
        }

        Settings = new PolicySettings(from.Text())
        {
            Weights = from.List(from.Int32) is [var makespan, var utilisation, var throughput, var waiting, var fair]
                ? new ObjectiveWeights(makespan, utilisation, throughput, waiting, fair)
                : throw new FormatException("the saved policy does not have five weights"),
            Objectives = from.Text(),
            Adviser = from.Agent(),
            CallsPerHour = from.Int32(),
        };
        Kind = PolicyNames.Find(Settings.Name) ?? throw new FormatException("the saved policy is unknown");
        (Revision, SetBy, SetMicros, _lastRequestMicros) = (from.UInt64(), from.Text(), from.Int64(), from.Int64());
        Advice.Load(from);
        Outcomes.Load(from);
    }

    /// <summary>Whether an agent's entries about the policy count.</summary>
    internal static bool IsTrusted(AgentId author, MembershipState views) =>
        views.IsVoter(author) && !views.Bans.Has(author) && views.Bans.GetEvictionReason(author) is null;
}
