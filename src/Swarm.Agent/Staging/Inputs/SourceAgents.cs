using Swarm.Agent.Runtime;
using Swarm.Agent.Staging.Transfers;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;

namespace Swarm.Agent.Staging.Inputs;

/// <summary>Decides whether the reader of a path at another agent waits for that agent.</summary>
internal sealed class SourceAgents(ICoreReader reader)
{
    // A lookup takes this long only while the agent is reading the files. In a large swarm a short one gets no answer
    // for a path that does not exist.
    private const long ReadingMicros = 10_000_000;

    /// <summary>Fetches a path, unless its agent is known to be away.</summary>
    /// <exception cref="StagingEndedException">That agent is away, does not answer, or was evicted.</exception>
    internal async Task<FetchOutcome> FetchAsync(
        DataRef.At at, Func<Task<FetchOutcome>> fetch, CancellationToken cancellationToken)
    {
        if (await FindAbsenceAsync() is { } absence)
        {
            throw absence;
        }

        Instant start = reader.Now;
        FetchOutcome outcome = await fetch();
        return outcome is { Code: ErrorCode.InputMissing, IsDenied: false }
            ? throw (await FindAbsenceAsync() ?? NotOffered(at, reader.Now.Since(start) >= ReadingMicros)) : outcome;

        async Task<StagingEndedException?> FindAbsenceAsync() => !reader.IsRunning ? null
            : await reader.QueryAsync((core, _) => FindAbsence(at, core.Queries), cancellationToken);
    }

    /// <summary>The former and the joining agents at a place, also the evicted ones.</summary>
    internal static IEnumerable<AgentId> AbsentAt(Placement place, CoreQueries queries) =>
        queries.Departures.Select(gone => gone.Member).Concat(queries.Candidates)
            .Where(one => one.Capabilities.MatchesPlacement(one.Agent, place)).Select(one => one.Agent);

    private static StagingEndedException? FindAbsence(DataRef.At at, CoreQueries queries)
    {
        if (queries.View.Members.Any(one => one.Capabilities.MatchesPlacement(one.Agent, at.Place)))
        {
            return null;
        }

        AgentId[] known = [.. AbsentAt(at.Place, queries)];
        string path = Printable.Of(at.ToString());
        return known.Length == 0 ? NotOffered(at, isConfirmed: false)
            : known.All(agent => queries.GetEvictionReason(agent) is not null) ? StagingEndedException.Failed(
                ErrorCode.BadReference, $"'{path}' is on '{at.Place}', which was evicted; read it from another place")
            : StagingEndedException.Failed(
                ErrorCode.InputMissing, $"it has '{path}', and is stopped or unreachable", OutageOf(at, true));
    }

    private static StagingEndedException NotOffered(DataRef.At at, bool isConfirmed) => StagingEndedException.Failed(
        ErrorCode.InputMissing,
        $"no agent offers '{Printable.Of(at.ToString())}'; check that it is below the root of an agent called "
        + $"'{at.Place}' and that this agent is running",
        OutageOf(at, isConfirmed));

    private static Outage OutageOf(DataRef.At at, bool isConfirmed) =>
        new(OutageKind.Agent, at.Place.ToString(), isConfirmed);
}
