using System.Collections.Concurrent;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Sites.Context;
using Swarm.Agent.Sites.Transport;
using Swarm.Agent.Staging.Inputs;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Core.State.Sites;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Sites.Outbound;

/// <summary>
/// The half of a connection that follows the attempts which the other site holds. All of its state can be rebuilt from
/// the log and the other site, so any agent can continue it.
/// </summary>
/// <param name="context">The agent.</param>
/// <param name="reader">The connection.</param>
/// <param name="tasks">The background tasks of the connection.</param>
/// <param name="changed">Raised when there is something to append.</param>
/// <param name="closed">Canceled when the connection ends.</param>
internal sealed class DelegatingSide(
    SiteContext context, SiteReader reader, TaskSet tasks, Signal changed, CancellationToken closed)
{
    private const int MaxResults = 64;
    private const int MaxReports = 512;
    private static readonly TimeSpan s_noteInterval = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<CampaignId, OpenDelegation> _open = [];
    private readonly RunBatcher _batcher = new();
    private bool _hasSent;

    /// <summary>Takes a status from the other site. One for an attempt that it does not hold is ignored.</summary>
    /// <exception cref="FormatException">It is malformed.</exception>
    internal void OnStatus(V1.DelegationStatus status)
    {
        if (!_open.TryGetValue(CampaignId.Parse(status.Id), out OpenDelegation? open) || open.HasEnded)
        {
            return;
        }

        SavedCheckpoint? checkpoint = status.Checkpoint is null || open.Order.Spec.Checkpoint is null ? null
            : new(OutcomeCodec.Decode(status.Checkpoint), ModelCodec.Decode(status.CheckpointInputs));
        RunReport report = new(
            open.Order.Activity,
            open.Order.Attempt,
            status.IsRunning ? ActivityState.Running : ActivityState.StagingIn,
            RemoteOutcomes.NoteOf(status.Note, FactsCodec.OfNote(status.Facts, status.Note)));
        if (status.Outcome is null)
        {
            (open.Progress, open.Announced) = (report, checkpoint);
            return;
        }

        RunResult result = RemoteOutcomes.ResultOf(
            open.Delegation,
            OutcomeCodec.Decode(status.Outcome),
            new(Decode(status.Outside), status.Host is null ? null : ModelCodec.Decode(status.Host)),
            status.ProvidedOutside.Count > 0 ? Decode(status.ProvidedOutside) : open.Outside,
            checkpoint);
        report = report with { Note = "its files are being fetched", Facts = StatusFacts.None };
        open.OnEnded(report, context.Time.GetTimestamp());
        bool lacksInput = status.Outcome.Failed?.Code == (int)ErrorCode.InputMissing;
        ResultImporter importer = ImporterOf(open);
        tasks.Start(async () =>
            End(open, await importer.ImportAsync(lacksInput ? await importer.BlameLostInputAsync(result) : result)));

        static Digest[] Decode(IEnumerable<V1.Digest> wire) =>
            [.. wire.Take(Provenance.MaxInputs).Select(ModelCodec.Decode)];
    }

    /// <summary>Appends what the other site has reported, and finds the attempts that it holds now.</summary>
    /// <returns>Their ids if they have changed; otherwise null.</returns>
    internal async Task<V1.SiteMessage.Types.Wanted?> WorkAsync(CancellationToken cancellationToken)
    {
        await ReportAsync(cancellationToken);
        ImportCheckpoints();
        Dictionary<ActivityId, OpenDelegation> known = _open.Values.ToDictionary(open => open.Order.Activity);
        Delegation[] held = await context.Log.QueryAsync(
            reader.Link,
            (core, link, _) => core.Queries.Sites.Outbound.Wanted(link, id => known.GetValueOrDefault(id)?.Delegation),
            cancellationToken);
        bool hasChanged = !_hasSent;
        foreach (CampaignId closedId in _open.Keys.Except(held.Select(one => one.Id)))
        {
            hasChanged |= _open.TryRemove(closedId, out OpenDelegation? gone);
            await gone!.Dropped.CancelAsync();
            gone.Dropped.Dispose();
        }

        foreach (Delegation added in held.Where(one => !_open.ContainsKey(one.Id)))
        {
            hasChanged |= _open.TryAdd(added.Id, new OpenDelegation(added, () => BuildAsync(added), closed));
        }

        _hasSent = true;
        return hasChanged ? new() { Ids = { held.Select(one => one.Id.Text) } } : null;
    }

    /// <summary>A delegation as the other site reads it; null if it does not hold that one.</summary>
    /// <exception cref="SwarmException">It cannot be offered, and its attempt ends.</exception>
    internal async Task<OfferedDelegation?> OfferAsync(CampaignId id, CancellationToken cancellationToken) =>
        _open.TryGetValue(id, out OpenDelegation? open) ? await open.OfferAsync().WaitAsync(cancellationToken) : null;

    /// <summary>Ends an attempt because no agent of this site has one of its inputs.</summary>
    internal void OnInputMissing(CampaignId id, int producer, string why) =>
        End(id, new ActivityOutcome.Released(ErrorCode.InputMissing, why, producer));

    private async Task<OfferedDelegation> BuildAsync(Delegation delegation)
    {
        try
        {
            return await new DelegationBuilder(context, reader.Link, delegation).BuildAsync(closed);
        }
        catch (StagingEndedException ended)
        {
            End(delegation.Id, ended.Outcome);
        }
        catch (SwarmException failure)
        {
            End(delegation.Id, RemoteOutcomes.Of(failure));
        }

        throw new SwarmException(ErrorCode.InputMissing, "the attempt has ended");
    }

    private ResultImporter ImporterOf(OpenDelegation open) => new(context, reader, open.Delegation, open.Token);

    // One at a time for each attempt, so that a slow link skips checkpoints instead of falling behind.
    private void ImportCheckpoints()
    {
        foreach (OpenDelegation open in _open.Values)
        {
            if (open is { HasEnded: false, IsImporting: false, Announced: { } next } && next.Files.Digest != open.Tried)
            {
                (open.IsImporting, open.Tried) = (true, next.Files.Digest);
                tasks.Start(async () =>
                {
                    open.Imported = await ImporterOf(open).TryImportAsync(next) is null ? next : open.Imported;
                    open.IsImporting = false;
                    changed.Raise();
                });
            }
        }
    }

    private void End(CampaignId id, ActivityOutcome outcome)
    {
        if (_open.TryGetValue(id, out OpenDelegation? open))
        {
            End(open, new RunResult(open.Order.Activity, open.Order.Attempt, outcome));
        }
    }

    private void End(OpenDelegation open, RunResult result)
    {
        open.Result ??= result;
        changed.Raise();
    }

    // A result is appended again until its attempt is closed, and only the first counts.
    private async Task ReportAsync(CancellationToken cancellationToken)
    {
        Dictionary<ActivityId, OpenDelegation> all = _open.Values.ToDictionary(open => open.Order.Activity);
        List<RunResult> results =
            _batcher.Take(all.Values.Select(open => open.Result).OfType<RunResult>().Take(MaxResults));
        List<RunReport> reports =
            _batcher.Take(all.Values.Select(DueReportOf).OfType<RunReport>().Take(MaxReports), results);
        if (results.Count + reports.Count == 0)
        {
            return;
        }

        WriteOutcome outcome = await context.Log.TryAppendAsync(
            new LogEntry.DelegationsReported(reader.Link.Site, reports, results), cancellationToken);
        if (outcome is WriteOutcome.Refused { IsTooLarge: true })
        {
            foreach (RunResult result in _batcher.OnTooLarge(results, reports))
            {
                all[result.Activity].Result = result;
            }
        }
        else if (outcome is WriteOutcome.Applied)
        {
            reports.ForEach(report => all[report.Activity].OnReported(report, context.Time.GetTimestamp()));
        }
    }

    private RunReport? DueReportOf(OpenDelegation open)
    {
        if (open.Result is not null || open.Progress is not RunReport report)
        {
            return null;
        }

        report = report with { Checkpoint = open.Imported };
        bool isDue = (report.Note != open.Reported.Note || report.Checkpoint != open.Reported.Checkpoint)
            && context.Time.GetElapsedTime(open.ReportedAt) > s_noteInterval;
        return (report.State > open.Reported.State && !open.HasEnded) || isDue ? report : null;
    }
}
