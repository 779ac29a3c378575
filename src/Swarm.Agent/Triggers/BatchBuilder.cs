using System.Text;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Storage;
using Swarm.Core.Messages;

namespace Swarm.Agent.Triggers;

/// <summary>Chooses the data sets of one firing. A set that cannot fire is put aside, and blocks no other.</summary>
/// <param name="trigger">The trigger's definition.</param>
/// <param name="folder">The real path of its folder.</param>
/// <param name="pending">The sets that have not fired.</param>
/// <param name="writers">Tells which of them are still being written.</param>
/// <param name="digests">Hashes the files.</param>
/// <param name="time">The clock.</param>
internal sealed class BatchBuilder(
    TriggerDefinition trigger,
    string folder,
    PendingSets pending,
    Writers writers,
    FileDigestCache digests,
    TimeProvider time)
{
    // With the definition, the paths must fit into one log entry.
    private const int MaxPathBytes = 192 << 10;

    private static readonly TimeSpan s_retryAfter = TimeSpan.FromMinutes(1);

    /// <summary>The files to fire now, oldest first; empty if there are none or their batch is not full yet.</summary>
    internal async Task<TriggerFile[]> BuildAsync(CampaignGraph template, CancellationToken cancellationToken)
    {
        List<PendingSet> batch = Choose();
        if (batch.Count > 0 && GetRefusalReason(template, batch) is not null)
        {
            batch.ForEach(one => SetRefusal(one, GetRefusalReason(template, [one])));

            // If each fits the template alone, they fire one by one.
            batch = batch.TrueForAll(one => one.IsUsable) ? [batch[0]] : [];
        }

        List<TriggerFile> files = [];
        foreach (PendingSet one in batch)
        {
            if (await TryAddVersionsAsync(one, cancellationToken) is not { } versioned || !pending.IsCurrent(one))
            {
                return [];
            }

            files.AddRange(versioned);
        }

        return [.. files];
    }

    private List<PendingSet> Choose()
    {
        TriggerTerms terms = trigger.Terms;
        List<PendingSet> batch = [];
        int bytes = 0;
        PendingSet[] settled = [.. pending.All.Where(one => MayTry(one) && SettledMicros(one) >= 0)];
        if (!IsDue(settled, settled.Take(terms.BatchSize).Sum(PathBytes)))
        {
            return [];
        }

        foreach (PendingSet one in settled.OrderBy(one => one.Set, DataSet.ByAge))
        {
            if (time.GetElapsedTime(one.Since).TotalMicroseconds < terms.UnseenSettleMicros
                && writers.MayBeUnseen(one.Set))
            {
                continue;
            }

            one.OpenFile = writers.FindOpenFile(one.Set);
            if (one.OpenFile is not null || !pending.IsCurrent(one))
            {
                continue;
            }

            batch.Add(one);
            bytes += PathBytes(one);
            if (batch.Count == terms.BatchSize || bytes >= MaxPathBytes)
            {
                break;
            }
        }

        return IsDue(batch, bytes) ? batch : [];
    }

    private static int PathBytes(PendingSet one) => one.Set.Files.Sum(file => Encoding.UTF8.GetByteCount(file.Path));

    private bool IsDue(IReadOnlyList<PendingSet> batch, int pathBytes) =>
        batch.Count >= trigger.Terms.BatchSize || pathBytes >= MaxPathBytes
        || batch.Any(one => SettledMicros(one) >= trigger.Terms.BatchWaitMicros);

    private double SettledMicros(PendingSet one) =>
        time.GetElapsedTime(one.Since).TotalMicroseconds - trigger.Terms.SettleMicros;

    private bool MayTry(PendingSet one) => one.Set.IsUsable && (one.Refusal is not { } refusal
        || refusal.Definition != trigger.Digest || time.GetElapsedTime(refusal.At) >= s_retryAfter);

    private void SetRefusal(PendingSet one, string? why) =>
        one.Refusal = why is null ? null : (why, time.GetTimestamp(), trigger.Digest);

    private string? GetRefusalReason(CampaignGraph template, List<PendingSet> batch)
    {
        try
        {
            TriggerTemplate.Instantiate(
                template, new TriggerFiring(trigger, 0, 1, 0) { Files = [.. batch.SelectMany(one => one.Set.Files)] });
            return null;
        }
        catch (Exception invalid) when (invalid is SwarmException or FormatException)
        {
            return $"its name does not fit the template; rename it ({invalid.Message.ReplaceLineEndings(" ")})";
        }
    }

    private async Task<TriggerFile[]?> TryAddVersionsAsync(PendingSet one, CancellationToken cancellationToken)
    {
        TriggerFile[] files = [.. one.Set.Files];
        try
        {
            for (int i = 0; i < files.Length; i++)
            {
                FoundFile[] found = [.. LocalFiles.Walk(RefPath.Join(folder, files[i].Path))];
                IReadOnlyList<OutputFile> content = await digests.DescribeAsync(found, cancellationToken);
                files[i] = files[i] with { Version = FiredVersions.Of(content) };
            }

            SetRefusal(one, null);
            return files;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or SwarmException)
        {
            SetRefusal(
                one, failure is SwarmException ? failure.Message : $"{DataSetFinder.Unreadable} ({failure.Message})");
            return null;
        }
    }
}
