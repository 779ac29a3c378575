using Swarm.Core.Messages;
using Swarm.Core.State;
using Swarm.Core.State.Sites;
using Swarm.Core.Views;

namespace Swarm.Core.Queries;

/// <summary>What a gateway decides about the delegations of another site. Replay does not depend on it.</summary>
public sealed class InboundDecisions
{
    private readonly ReplicatedState _state;
    private readonly CoreQueries _core;

    internal InboundDecisions(ReplicatedState state, CoreQueries core) => (_state, _core) = (state, core);

    /// <summary>The error for a delegation that this site will never take.</summary>
    public static SwarmException Refusal(string why) => new(ErrorCode.PluginRefused, $"it is refused: {why}");

    /// <summary>The entry that cancels what a site no longer wants; null if there is nothing to cancel.</summary>
    public LogEntry? CancelUnwanted(SiteLink link, Func<CampaignId, bool> isWanted) =>
        _core.Sites.HostedFor(link).Where(id => !isWanted(id)).ToArray() is [_, ..] unwanted
            ? new LogEntry.HostingCanceled(link.Site, unwanted) : null;

    /// <summary>Decides about a delegation.</summary>
    /// <returns>Whether the log has it, and otherwise what it has to wait for. With neither, it is appended.</returns>
    /// <exception cref="SwarmException">It goes back to its site.</exception>
    public (bool IsKnown, string? Delay) Admit(SiteLink link, LogEntry.CampaignSubmitted submitted, long brokerMicros)
    {
        if (HostingRules.GetRefusalReason(link, submitted) is { } why)
        {
            throw Refusal(why);
        }

        if (_core.HeaderOf(submitted.Graph.Id) is { } known)
        {
            return !known.IsDeleted && HostedLifetime.IsOf(link, known)
                ? (true, null) : throw Returned("its campaign was deleted, or its id is taken");
        }

        ActivitySpec activity = submitted.Graph.Activities[^1];
        RequireHost(submitted, activity);
        return activity.Delegated is { CanRunAtHome: true }
            && HostingRules.GetHourlyDelay(link, brokerMicros) is { } hour
            ? throw new SwarmException(ErrorCode.JobLost, hour) { Facts = StatusFacts.Of(StatusCause.SiteQuota) }
            : (false, HostingRules.GetDelay(_state.Sites, _state.Ledger, link, submitted.Graph, brokerMicros));
    }

    // It uses up no retry at the delegating site.
    private static SwarmException Returned(string why) => new(ErrorCode.JobLost, why);

    private void RequireHost(LogEntry.CampaignSubmitted submitted, ActivitySpec activity)
    {
        IReadOnlyList<Member> members = _core.View.Members;
        if (!members.Any(member => _core.GetRefusalReason(member, submitted.Owner, activity) is null))
        {
            throw members.FirstOrDefault(one => one.Capabilities.CanRun(one.Agent, submitted.Owner, activity))
                is { } able
                ? Refusal(_core.GetRefusalReason(able, submitted.Owner, activity)!)
                : Returned("no agent would run it now");
        }

        if (activity.Inputs.Select(input => input.Ref).OfType<DataRef.At>()
            .FirstOrDefault(at => !members.Any(one => one.Capabilities.MatchesPlacement(one.Agent, at.Place)))
            is { } lost)
        {
            throw Returned($"no agent matches '{lost.Place}'");
        }
    }
}
