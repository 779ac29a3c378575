using Swarm.Agent.Platform;
using Swarm.Agent.Sites.Context;
using Swarm.Agent.Sites.Transport;
using Swarm.Core;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Core.State.Sites;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Sites.Inbound;

/// <summary>
/// The half of a connection that makes this site hold exactly the delegations that the other wants, and reports on
/// them. A delegation that is in the log already is only reported, which makes delegating idempotent.
/// </summary>
/// <param name="context">The agent.</param>
/// <param name="reader">The connection.</param>
/// <param name="tasks">The background tasks of the connection.</param>
/// <param name="changed">Raised when there is something to report.</param>
/// <param name="closed">Canceled when the connection ends.</param>
internal sealed class HostingSide(
    SiteContext context, SiteReader reader, TaskSet tasks, Signal changed, CancellationToken closed) : IDisposable
{
    private const int MaxStatuses = 64;

    // A quarter of the limit of a message.
    private const int MaxStatusBytes = 1 << 20;

    private readonly Dictionary<CampaignId, Hosted> _hosted = [];
    private readonly Lock _gate = new();
    private readonly SemaphoreSlim _turn = new(1);
    private volatile HashSet<CampaignId>? _wanted;
    private long _inputBytes;
    private int _admitting;

    /// <summary>Takes the list of all delegations that the other site wants.</summary>
    /// <exception cref="FormatException">It is too long, or has an id that the site may not use.</exception>
    internal void OnWanted(V1.SiteMessage.Types.Wanted wanted)
    {
        HashSet<CampaignId>? ids = wanted.Ids.Count <= SiteTerms.MaxDelegations
            ? [.. wanted.Ids.Select(CampaignId.Parse)] : null;
        _wanted = ids?.All(id => Delegation.IsIdOf(reader.Link.Site, id)) == true
            ? ids : throw new FormatException("it delegates too many activities, or one under a foreign id");
    }

    /// <summary>Whether the other site wants a delegation.</summary>
    internal bool IsWanted(CampaignId id) => _wanted?.Contains(id) == true;

    /// <summary>Cancels what is no longer wanted, and admits what is new.</summary>
    /// <returns>The statuses that have changed.</returns>
    internal async Task<List<V1.DelegationStatus>> WorkAsync(CancellationToken cancellationToken)
    {
        if (_wanted is not { } wanted)
        {
            return [];
        }

        foreach (CampaignId id in _hosted.Keys.Where(id => !wanted.Contains(id)).ToArray())
        {
            _hosted.Remove(id, out Hosted? gone);
            await gone!.Dropped.CancelAsync();
            gone.Dropped.Dispose();
            Release(gone);
        }

        CampaignId[] open = [.. wanted.Where(id => _hosted.GetValueOrDefault(id)?.Sent?.Outcome is null)];
        (LogEntry? cancellation, V1.DelegationStatus?[] statuses) = await context.Log.QueryAsync(
            reader.Link,
            (core, link, _) => (
                core.Queries.Sites.Inbound.CancelUnwanted(link, wanted.Contains),
                open.Select(id => StatusOf(core, link, id)).ToArray()),
            cancellationToken);
        if (cancellation is not null)
        {
            await context.Log.AppendAsync(cancellation, cancellationToken);
        }

        List<(Hosted Hosted, V1.DelegationStatus Status)> due = [];
        foreach ((CampaignId id, V1.DelegationStatus? logged) in open.Zip(statuses))
        {
            Hosted hosted = _hosted.GetValueOrDefault(id) ?? (_hosted[id] = new Hosted(closed));
            if (logged is null && !hosted.HasBegun && Volatile.Read(ref _admitting) < SiteReader.MaxReads)
            {
                hosted.HasBegun = true;
                Interlocked.Increment(ref _admitting);
                CancellationToken dropped = hosted.Dropped.Token;
                tasks.Start(() => AdmitAsync(id, hosted, dropped));
            }

            if ((logged ?? hosted.Unlogged) is { } status && !status.Equals(hosted.Sent))
            {
                due.Add((hosted, status));
            }
        }

        List<V1.DelegationStatus> news = TakeMessage(due.Select(one => one.Status));
        foreach ((Hosted hosted, V1.DelegationStatus status) in due.Take(news.Count))
        {
            hosted.Sent = status;
        }

        if (news.Count < due.Count)
        {
            changed.Raise();
        }

        return news;
    }

    public void Dispose() => _turn.Dispose();

    /// <summary>The first statuses that fit into one message; at least one, if there is any.</summary>
    internal static List<V1.DelegationStatus> TakeMessage(IEnumerable<V1.DelegationStatus> statuses)
    {
        List<V1.DelegationStatus> taken = [];
        int bytes = 0;
        foreach (V1.DelegationStatus status in statuses.Take(MaxStatuses))
        {
            bytes += status.CalculateSize();
            if (taken.Count > 0 && bytes > MaxStatusBytes)
            {
                break;
            }

            taken.Add(status);
        }

        return taken;
    }

    private V1.DelegationStatus? StatusOf(AgentCore core, SiteLink link, CampaignId id)
    {
        if (core.Queries.Sites.StatusOf(link, id) is not { Snapshot: var activity } status)
        {
            return null;
        }

        ActivityOutcome? outcome = RemoteOutcomes.OfHosted(status, context.Runs.LastChangeOf(status.Activity));
        return new V1.DelegationStatus
        {
            Id = id.Text,
            IsRunning = activity.State == ActivityState.Running,
            Note = !activity.State.IsOpen() ? $"it is {(activity.Note.Length > 0 ? activity.Note : "queued")}"
                : $"on {activity.Agent}{(activity.Note.Length > 0 ? ": " : "")}{activity.Note}",
            Facts = FactsCodec.Encode(StatusFacts.Of(activity.Facts.Wait)),
            Outcome = outcome is null ? null : OutcomeCodec.Encode(outcome),
            Outside = { status.Provenance.Inputs.Select(ModelCodec.Encode) },
            ProvidedOutside = { status.ProvidedOutside.Select(ModelCodec.Encode) },
            Host = status.Provenance.Host is { } host ? ModelCodec.Encode(host) : null,
            Checkpoint = activity.Checkpoint is { Files: var files } ? OutcomeCodec.Encode(files) : null,
            CheckpointInputs = activity.Checkpoint is { Inputs: var inputs } ? ModelCodec.Encode(inputs) : null,
        };
    }

    private async Task AdmitAsync(CampaignId id, Hosted hosted, CancellationToken cancellationToken)
    {
        void Note(string note, Wait? wait)
        {
            if (hosted.Unlogged?.Note != note)
            {
                hosted.Unlogged = new() { Id = id.Text, Note = note, Facts = FactsCodec.Encode(StatusFacts.Of(wait)) };
                changed.Raise();
            }
        }

        try
        {
            await new Admission(context, reader, id, _turn, (bytes, limit) => TryReserve(hosted, bytes, limit), Note)
                .RunAsync(cancellationToken);

            // If it is missing from the log again, it was deleted, which a second admission reports.
            hosted.HasBegun = false;
        }
        catch (SwarmException failure) when (!cancellationToken.IsCancellationRequested)
        {
            Log.Refused(context.Logger, reader.Link.Site, $"{id}: {Printable.Of(failure.Message, 400)}");
            hosted.Unlogged = new() { Id = id.Text, Outcome = OutcomeCodec.Encode(RemoteOutcomes.Of(failure)) };
        }
        catch (SwarmException)
        {
            // The connection has ended, and the next one admits it.
        }
        finally
        {
            Interlocked.Decrement(ref _admitting);
            changed.Raise();
        }
    }

    private bool TryReserve(Hosted hosted, long bytes, long limit)
    {
        lock (_gate)
        {
            long others = _inputBytes - hosted.InputBytes;
            bool fits = !hosted.Dropped.IsCancellationRequested && bytes <= limit - others;
            hosted.InputBytes = fits ? bytes : 0;
            _inputBytes = others + hosted.InputBytes;
            return fits;
        }
    }

    private void Release(Hosted hosted)
    {
        lock (_gate)
        {
            (_inputBytes, hosted.InputBytes) = (_inputBytes - hosted.InputBytes, 0);
        }
    }

    /// <summary>A delegation that the other site wants.</summary>
    private sealed class Hosted(CancellationToken closed)
    {
        /// <summary>Canceled when it is no longer wanted.</summary>
        internal CancellationTokenSource Dropped { get; } = CancellationTokenSource.CreateLinkedTokenSource(closed);

        internal bool HasBegun { get; set; }

        /// <summary>Its status while it is not in the log.</summary>
        internal V1.DelegationStatus? Unlogged { get; set; }

        internal V1.DelegationStatus? Sent { get; set; }

        internal long InputBytes { get; set; }
    }
}
