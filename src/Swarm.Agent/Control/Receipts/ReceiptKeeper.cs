using Microsoft.Extensions.Logging;
using Swarm.Agent.Control.Data;
using Swarm.Agent.EventLog;
using Swarm.Agent.Runtime;
using Swarm.Agent.Snapshots;
using Swarm.Core.Messages;
using Swarm.Core.Queries;

namespace Swarm.Agent.Control.Receipts;

/// <summary>
/// Records users' submissions, and finds those that a restore or recovery has lost. An agent exits when its log is
/// replaced, so it compares them once, after the replay. Only for the reader of the log. Work for a linked site and the
/// campaigns of triggers get no receipt; a trigger that is still in the log takes its files again.
/// </summary>
internal sealed class ReceiptKeeper(
    ReceiptFile file,
    ICoreReader reader,
    EntryOutcomes outcomes,
    OrphanedCampaigns orphans,
    JetStreamEventLog log,
    TimeProvider time,
    ILogger<ReceiptKeeper> logger)
{
    private const int MaxNameLength = 100;

    // The file must not mix two histories, so these wait until it has been compared. Null afterwards.
    private Queue<Receipt>? _replayed = new();

    /// <summary>Whether an entry is a user's submission. A trigger repeats its lost firings by itself.</summary>
    internal static bool IsSubmission(LogEntry entry) =>
        entry is LogEntry.CampaignSubmitted { Firing: null } or LogEntry.TriggerAdded or LogEntry.TriggerUpdated;

    /// <summary>Records a submission that the core has just passed, unless it was ignored.</summary>
    internal async Task OnAppliedAsync(AgentInput.LogEntryRead entry, CancellationToken cancellationToken)
    {
        if (await reader.QueryAsync((core, _) => ReceiptOf(entry, core.Queries), cancellationToken) is not { } receipt)
        {
            return;
        }

        if (_replayed is null)
        {
            file.Add(receipt);
            return;
        }

        _replayed.Enqueue(receipt);
        if (_replayed.Count > ReceiptFile.Capacity)
        {
            _replayed.Dequeue();
        }
    }

    /// <summary>Compares the receipts of earlier processes with the replayed log.</summary>
    internal async Task OnCaughtUpAsync(CancellationToken cancellationToken)
    {
        Receipt[] accepted = file.Accepted;
        int intact = await CountIntactAsync(accepted, cancellationToken);
        foreach (Receipt receipt in accepted.Skip(intact).Where(one => !one.IsTrigger))
        {
            // Another campaign may have taken the id while this agent was away.
            CampaignId id = CampaignId.Parse(receipt.Id);
            if (await reader.QueryAsync((core, _) => core.Queries.Find(id)?.Graph, cancellationToken) is { } other)
            {
                orphans.MakeRoomFor(other);
            }
        }

        // A replayed submission with the same id may be other work from the other side of a split, so it replaces none.
        List<Receipt> lost = [];
        List<Receipt> restored = [];
        foreach (Receipt receipt in file.Lost)
        {
            (await IsInLogAsync(receipt, cancellationToken) == true ? restored : lost).Add(receipt);
        }

        file.Settle([.. accepted[..intact], .. restored, .. _replayed ?? []], [.. lost, .. accepted[intact..]]);
        _replayed = null;
        if (file.Lost.Count > 0)
        {
            Log.SubmissionsLost(logger, file.Lost.Count);
        }
    }

    private Receipt? ReceiptOf(AgentInput.LogEntryRead entry, CoreQueries queries)
    {
        return outcomes.Of(entry.Sequence) is not WriteOutcome.Applied ? null : entry.Event switch
        {
            LogEntry.TriggerAdded added => OfTrigger(added.Trigger.Terms.Name, added.Owner.Name),
            LogEntry.TriggerUpdated updated => OfTrigger(updated.Trigger.Terms.Name, updated.Owner.Name),

            // A linked site follows its own work, whose headers are dropped in the end.
            LogEntry.CampaignSubmitted submitted when queries.HeaderOf(submitted.Graph.Id) is { } header
                && !header.Owner.Contains(SiteNames.OwnerSeparator) => new Receipt(
                    false, header.Accepted, header.AcceptedMicros, header.Id.Text, header.Owner,
                    Printable.Of(header.Name, MaxNameLength)),
            _ => null,
        };

        Receipt OfTrigger(string name, string owner) => new(true, entry.Sequence, entry.BrokerMicros, name, owner, "");
    }

    // A log loses only its end, so an ordinary start checks one receipt.
    private async Task<int> CountIntactAsync(Receipt[] accepted, CancellationToken cancellationToken)
    {
        int intact = accepted.Length;
        bool? isInLog = null;
        for (int i = accepted.Length - 1; i >= 0 && isInLog != true; i--)
        {
            isInLog = await IsInLogAsync(accepted[i], cancellationToken);
            intact = isInLog == false ? i : intact;
        }

        return intact;
    }

    // A deleted campaign keeps its header. A removed trigger leaves only its entry, so null if that is trimmed.
    private async Task<bool?> IsInLogAsync(Receipt receipt, CancellationToken cancellationToken)
    {
        long? micros = await reader.QueryAsync(
            (core, _) => receipt.IsTrigger ? core.Queries.Triggers.Find(receipt.Id)?.AddedMicros
                : core.Queries.HeaderOf(CampaignId.Parse(receipt.Id))?.AcceptedMicros,
            cancellationToken);
        return micros == receipt.Micros || !receipt.IsTrigger ? micros == receipt.Micros
            : await BrokerRetry.UntilAnsweredAsync(
                token => log.HasEntryAsync(receipt.Sequence, receipt.Micros, token), time, cancellationToken);
    }
}
