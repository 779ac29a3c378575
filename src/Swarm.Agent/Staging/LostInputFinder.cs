using Swarm.Agent.Runtime;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Staging.Transfers;
using Swarm.Core.Messages;
using Swarm.Core.Queries;

namespace Swarm.Agent.Staging;

/// <summary>Finds all results of a campaign that were lost together with an input of an attempt.</summary>
internal sealed class LostInputFinder(LocalAgentInfo self, ICoreReader reader, DataFabric fabric, CopyFinder copies)
{
    // Enough for a swarm of two, which has to claim the loss of its quorum.
    private static readonly TimeSpan s_removalTimeout = TimeSpan.FromSeconds(15);

    /// <summary>The lost results; null if the attempt's inputs exist.</summary>
    /// <param name="order">The attempt.</param>
    /// <param name="missed">The producer whose output it failed to fetch; -1 before it has tried.</param>
    /// <param name="cancellationToken">Cancels the search.</param>
    internal async Task<IReadOnlyList<LostOutput>?> FindAsync(
        RunOrder order, int missed, CancellationToken cancellationToken)
    {
        HolderSurvey survey = await copies.BeginSurveyAsync(cancellationToken);
        LossSearch search = new(order, missed);
        HashSet<AgentId> silent = [];
        while (await NextAsync() is { Count: > 0 } level)
        {
            HashSet<AgentId> holders = [.. level.Select(one => one.Holder)];
            Digest[] unlisted = [.. level.Where(one => one.Outputs.Files is null).Select(one => one.Outputs.Digest)];
            await SurveyAsync(unlisted, holders);
            Dictionary<Digest, IReadOnlyList<OutputFile>> lists = [];
            foreach (Digest list in unlisted.Distinct().Where(Exists))
            {
                lists[list] = await ReadListAsync(list, cancellationToken);
            }

            Digest[][] needed = [.. level.Select(one => DigestsOf(one, lists, order.Graph))];
            await SurveyAsync([.. needed.SelectMany(digests => digests)], holders);
            foreach ((NeededOutput output, Digest[] digests) in level.Zip(needed))
            {
                bool isHeld = digests.All(Exists);
                if (!isHeld || output.WasMissed)
                {
                    bool answers = output.Holder == self.Agent || survey.Answers(output.Holder);
                    search.Add(output, !isHeld && answers);
                    silent.UnionWith(isHeld || answers ? [] : [output.Holder]);
                }
            }
        }

        // The log awaits an irreplaceable result only if its holder has left the view, so the report must come second.
        if (silent.Count > 0)
        {
            await reader.WaitAsync(
                core => silent.All(holder => core.Queries.View.Find(holder) is null), s_removalTimeout,
                cancellationToken);
        }

        return search.Report;

        Task<IReadOnlyList<NeededOutput>> NextAsync() =>
            reader.QueryAsync((core, _) => search.Next(core.Queries), cancellationToken);

        async Task SurveyAsync(Digest[] digests, HashSet<AgentId> holders)
        {
            IReadOnlyList<bool> isHere = holders.Contains(self.Agent)
                ? await fabric.HoldsAsync(digests, cancellationToken) : [.. digests.Select(fabric.Holds)];
            await survey.FindAsync(digests.Where((_, i) => !isHere[i]), holders, _ => false, cancellationToken);
        }

        bool Exists(Digest digest) => survey.IsHeld(digest) || fabric.Holds(digest);
    }

    private static Digest[] DigestsOf(
        NeededOutput output, Dictionary<Digest, IReadOnlyList<OutputFile>> lists, CampaignGraph graph)
    {
        if ((output.Outputs.Files ?? lists.GetValueOrDefault(output.Outputs.Digest)) is not { } files)
        {
            return [output.Outputs.Digest];
        }

        // The campaign may have grown since the attempt was assigned.
        if (output.Producer.Index >= graph.Activities.Count)
        {
            return [.. files.Where(file => file.SizeBytes > 0).Select(file => file.Digest)];
        }

        try
        {
            List<PlannedFile> read = InputPlanner.SelectFiles(
                (DataRef.Output)output.Input.Ref, output.Input, files, graph.Activities[output.Producer.Index]);
            return [.. read.Where(file => file.SizeBytes > 0).Select(file => file.Digest!.Value)];
        }
        catch (StagingEndedException)
        {
            // The file was never made, which its reader reports.
            return [];
        }
    }

    // A list that exists and cannot be read now is left to its reader.
    private async Task<IReadOnlyList<OutputFile>> ReadListAsync(Digest digest, CancellationToken cancellationToken)
    {
        try
        {
            return await fabric.ReadListAsync(digest, cancellationToken);
        }
        catch (Exception failure) when (failure is SwarmException or IOException)
        {
            return [];
        }
    }
}
