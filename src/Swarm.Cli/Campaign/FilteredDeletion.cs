using System.Collections.Concurrent;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Protocol;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Cli.Campaign;

/// <summary>Deletes the caller's finished campaigns that match all filters, unless they are pinned or in use.</summary>
internal sealed record FilteredDeletion(TimeSpan MinAge, string? Name, ActivityState[] States)
{
    private const int MaxParallelism = 16;

    internal async Task<int> RunAsync(bool isDryRun, CommandContext context, CancellationToken cancellationToken)
    {
        if (Name is "")
        {
            throw new SwarmException(ErrorCode.BadReference, "--name is empty. Use '*' for all your campaigns.");
        }

        using SwarmClient client = context.Connect();
        List<Finished> found = await ListAsync(client, cancellationToken);
        Finished[] chosen = [.. found.Where(one => !one.Summary.IsPinned && !one.IsInUse)];
        ConcurrentDictionary<Finished, string> problems = [];
        ParallelOptions limit =
            new() { MaxDegreeOfParallelism = MaxParallelism, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(isDryRun ? [] : chosen, limit, async (one, token) =>
        {
            try
            {
                await client.DeleteCampaignAsync(one.Summary.Id, dryRun: false, token);
            }
            catch (SwarmException e) when (e.Code is ErrorCode.CampaignConflict or ErrorCode.UnknownCampaign)
            {
                problems[one] = e.Message;
            }
        });
        context.Output.Write(Report.OfList(Grid.Of(
            chosen,
            new Column<Finished>("campaign", "campaign", one => Cell.Id(one.Summary.Id), Rank: Rank.Whole),
            new("name", "name", one => Cell.Of(one.Summary.Name)),
            new("state", "state", one => Cell.Of(one.Summary.State)),
            new("endedMicros", "ended", one => Cell.Of(one.Summary.Ended)),
            new("outputBytes", "outputs", one => Cell.Bytes(one.OutputBytes), IsNumber: true),
            new("deleted", "", one => Cell.Of(!isDryRun && !problems.ContainsKey(one))),
            new("problem", "problem", one => Cell.Reason(problems.GetValueOrDefault(one, ""), Tone.Bad)))));
        context.Terminal.WriteMessage(
            $"{(isDryRun ? "Would delete" : "Deleted")} {chosen.Length - problems.Count} of your campaigns."
            + (found.Count > chosen.Length ? $" Kept as pinned or in use: {found.Count - chosen.Length}." : ""));
        return problems.IsEmpty ? ExitCode.Done : ExitCode.Failed;
    }

    // The oldest come first.
    private async Task<List<Finished>> ListAsync(SwarmClient client, CancellationToken cancellationToken)
    {
        List<Finished> found = [];
        V1.ListFinishedRequest request = new()
        {
            MinAgeMicros = MinAge.Ticks / TimeSpan.TicksPerMicrosecond,
            Name = Name ?? "",
            States = { States.Select(ModelCodec.Encode) },
        };
        do
        {
            V1.ListFinishedReply page =
                await client.Connection.CallAsync((c, r, o) => c.ListFinishedAsync(r, o), request, cancellationToken);
            found.AddRange(
                page.Campaigns.Select(one => new Finished(CampaignMapper.Of(one.Summary), one.OutputBytes, one.InUse)));
            request.After = page.Next;
        }
        while (request.After > 0);
        return found;
    }

    private sealed record Finished(CampaignSummary Summary, long OutputBytes, bool IsInUse);
}
