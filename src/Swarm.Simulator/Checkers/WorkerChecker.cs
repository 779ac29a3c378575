using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.Views;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// Each member has the last valid offer of workers of its own incarnation, and a lost worker does not count against it.
/// </summary>
internal sealed class WorkerChecker
{
    private readonly Dictionary<MemberKey, WorkerOffer> _offers = [];
    private Dictionary<(AgentId, CampaignId), long> _backoffs = [];

    internal string? Check(AgentInput.LogEntryRead entry, CoreQueries queries)
    {
        if (entry.Event is LogEntry.WorkersOffered(var incarnation, var offer)
            && new MemberKey(entry.Author, incarnation) is var key
            && queries.Protocol >= ProtocolVersion.Workers && queries.View.Has(key)
            && (_offers.GetValueOrDefault(key)?.Shapes ?? []) is var before
            && (queries.Protocol >= ProtocolVersion.WorkerGroups || Covers(offer, before)))
        {
            _offers[key] = offer with { LacksEngines = queries.Protocol < ProtocolVersion.WorkerEngines };
            if (queries.View.Find(entry.Author)!.Capabilities.WithWithdrawn.Workers is { } all && !Covers(all, before))
            {
                return $"a voter no longer knows a shape of workers that {entry.Author} has offered";
            }
        }

        Member? wrong = queries.View.Members.FirstOrDefault(member =>
            _offers.GetValueOrDefault(member.Key)?.IsSameAs(member.Capabilities.Workers) is { } isSame
                ? !isSame : member.Capabilities.Workers is not null);
        return wrong is not null ? $"{wrong.Agent} has other workers than it has offered"
            : _offers.Count > 0 ? CheckBackoff(entry, queries) : null;
    }

    private static bool Covers(WorkerOffer offer, IReadOnlyList<WorkerShape> shapes) => shapes.All(
        old => offer.Shapes.Any(shape => shape.Owner == old.Owner && old.Resources.FitsIn(shape.Resources)));

    private string? CheckBackoff(AgentInput.LogEntryRead entry, CoreQueries queries)
    {
        Dictionary<(AgentId, CampaignId), long> before = _backoffs;
        _backoffs = queries.View.Members.SelectMany(member => queries.Campaigns.Select(id => (member.Agent, id)))
            .ToDictionary(one => one, one => queries.Workers.BackoffMicros(one.Agent, one.id));
        return entry.Event is LogEntry.Finished finished
            && finished.Runs.All(run => run.Outcome is ActivityOutcome.Released { Code: ErrorCode.JobLost })
            && _backoffs.Any(one => one.Value > before.GetValueOrDefault(one.Key, long.MaxValue))
                ? $"{entry.Author} is avoided because it has lost a worker" : null;
    }
}
