using Swarm.Agent.Runtime;
using Swarm.Agent.Security.Users;
using Swarm.Agent.Staging;
using Swarm.Agent.Staging.Transfers;
using Swarm.Core;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.Views;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>Finds the results of a campaign that no reachable agent holds, for a retry and for the views.</summary>
internal sealed class LostResultFinder(
    LocalAgentInfo self, ICoreReader reader, DataFabric fabric, CopyFinder copies, UserAuthenticator users)
{
    /// <summary>The most results that one description covers.</summary>
    internal const int MaxDescribed = 5000;

    private const int MaxDescribedFiles = 100_000;
    private const int MaxAwaited = 3;

    /// <summary>The newest process of every agent that the log knows.</summary>
    internal static IEnumerable<Member> EverSeen(CoreQueries queries) =>
        queries.Candidates.Concat(queries.Departures.Select(gone => gone.Member));

    /// <summary>Whether an agent is a member that has not left, and is not suspected.</summary>
    internal static bool IsRunning(AgentCore core, AgentId agent, Instant now) => agent == core.Self.Agent
        || (core.Queries.View.Find(agent) is { } member && core.Queries.Candidates.Any(one => one.Key == member.Key)
            && !core.Queries.IsSuspected(agent, now));

    /// <summary>
    /// The lost results among those of the named activities, or else among the saved and unread ones.
    /// </summary>
    /// <returns>Those that can be made again now, and a sentence about the others, which may be empty.</returns>
    internal async Task<(LostOutput[] Lost, string Warning)> FindAsync(
        CampaignId id, IReadOnlyList<int> named, CancellationToken cancellationToken)
    {
        Result[] results = await reader.QueryAsync(
            (core, _) => ResultsOf(core.Queries, id, named, (campaign, wanted) =>
                wanted.Where(index => campaign.CanRemake(index, core.Queries.Protocol))),
            cancellationToken);
        if (results.Length == 0)
        {
            return ([], "");
        }

        HolderSurvey survey = await copies.BeginSurveyAsync(cancellationToken);
        (List<Result> missing, HashSet<AgentId> silent) = await SurveyAsync(id, results, survey, cancellationToken);
        Result[] ready =
            [.. missing.Where(one => one.CanRun && !silent.Contains(one.Holder)).Take(LostOutput.MaxReported)];
        string warning = missing.Except(ready).FirstOrDefault() is not { } left ? ""
            : $"The outputs of {missing.Count - ready.Length} activities are not available and are not made again. "
                + $"For '{Printable.Of(left.Name, 60)}', {Explain(left, silent)}";
        return ([.. ready.Select(one => new LostOutput(one.Index, one.Attempt, IsDenied: false))], warning);
    }

    /// <summary>Says which of the same results are away, and which are lost.</summary>
    /// <param name="id">The campaign.</param>
    /// <param name="named">The activities; empty for those with final outputs.</param>
    /// <param name="onlyOfAbsent">Whether a running member is believed to hold what it made.</param>
    /// <param name="survey">Asks the other members. Several calls may share it, one after another.</param>
    /// <param name="cancellationToken">Cancels the requests.</param>
    internal async Task<MissingResult[]> DescribeAsync(
        CampaignId id,
        IReadOnlyList<int> named,
        bool onlyOfAbsent,
        HolderSurvey survey,
        CancellationToken cancellationToken)
    {
        Result[] results = await reader.QueryAsync(
            (core, now) => ResultsOf(
                core.Queries, id, named, (campaign, wanted) => Choose(core, now, campaign, wanted, onlyOfAbsent)),
            cancellationToken);
        (List<Result> missing, HashSet<AgentId> silent) = await SurveyAsync(id, results, survey, cancellationToken);
        return missing.Count == 0 ? [] : await reader.QueryAsync(
            (core, _) => Describe(core.Queries, id, missing, silent, survey), cancellationToken);
    }

    // The outputs of work for another site are released when they have gone home.
    private static IEnumerable<int> Choose(
        AgentCore core, Instant now, CampaignQueries campaign, IEnumerable<int> wanted, bool onlyOfAbsent)
    {
        HashSet<AgentId?> running =
            [.. core.Queries.View.Members.Select(one => one.Agent).Where(agent => IsRunning(core, agent, now))];
        int files = 0;
        return wanted.Where(index => campaign.Owner.Site is null && !campaign.Graph.Activities[index].IsIntermediate)
            .Select(campaign.Activity)
            .Where(one => one.Outputs is { Count: > 0, Content: null })
            .Where(one => !(onlyOfAbsent && running.Contains(one.Agent)))
            .OrderBy(one => running.Contains(one.Agent)).Take(MaxDescribed)
            .TakeWhile(one => (files += one.Outputs!.Count) - one.Outputs.Count < MaxDescribedFiles)
            .Select(one => one.Id.Index);
    }

    // Only the keepers know of copies, so any absent agent that could be one may hold a result that has copies.
    // So may it hold what a retired agent or a linked site has handed over.
    private MissingResult[] Describe(
        CoreQueries queries, CampaignId id, List<Result> missing, HashSet<AgentId> silent, HolderSurvey survey)
    {
        CampaignQueries campaign = CampaignSelector.Campaign(queries, id.Text);
        Member[] hosts = [.. EverSeen(queries).Where(one => one.Capabilities.EndsMicros == 0)];
        Member[] absent =
        [
            .. hosts.Where(one => one.Agent != self.Agent && !survey.Answers(one.Agent)
                && queries.GetEvictionReason(one.Agent) is null),
        ];
        AgentId[] keepers =
            [.. absent.Where(one => one.Capabilities.Allow.Names(campaign.Owner)).Select(one => one.Agent)];
        bool isOwnerRefused = users.GetVerificationError(campaign) is not null;
        return
        [
            .. from result in missing.OrderBy(one => one.Index)
               let count = campaign.Graph.Activities[result.Index].Copies
               let isAway = absent.Any(one => one.Agent == result.Holder)
                   || (silent.Contains(result.Holder) && hosts.All(one => one.Agent != result.Holder))
               let hasCopies = (count > 0 ? count : queries.Copies) > 1 || hosts.All(one => one.Agent != result.Holder)
               let awaited = (isAway ? [result.Holder] : Array.Empty<AgentId>()).Union(hasCopies ? keepers : [])
               select new MissingResult(
                   id.Text,
                   result.Index,
                   result.Name,
                   result.Holder.Text,
                   [.. awaited.Take(MaxAwaited).Select(agent => agent.Text)])
               {
                   CanRetry = !isOwnerRefused && result.CanRun && campaign.CanRemake(result.Index, queries.Protocol),
                   IsOwnerRefused = isOwnerRefused,
                   IsUnplaceable = !isOwnerRefused && !result.CanRun,
                   IsFinal = IsFinal(campaign, result.Index),
               },
        ];
    }

    private static string Explain(Result left, HashSet<AgentId> silent) =>
        silent.Contains(left.Holder) ? $"agent '{left.Holder}' did not answer: retry again in a few seconds"
        : !left.CanRun && left.Holder.IsSite ? "no member or linked site can run it: see 'swarm site list'"
        : !left.CanRun && left.IsHolderEvicted
            ? $"no member can run it, and agent '{left.Holder}' was evicted: change the activity's placement or needs "
                + "to fit a running agent, then use 'swarm campaign run FILE --resume CAMPAIGN'"
        : !left.CanRun ? $"no member can run it: start agent '{left.Holder}'"
        : $"retry again: one retry makes at most {LostOutput.MaxReported} results";

    // An upload has its result at its destination, so it is repeated only on request.
    private static bool IsFinal(CampaignQueries campaign, int index) =>
        !campaign.Graph.Activities[index].Outputs.Any(output => output is DataRef.Uri)
        && ActivityListing.HasResults(campaign, index);

    private static Result[] ResultsOf(
        CoreQueries queries,
        CampaignId id,
        IReadOnlyList<int> named,
        Func<CampaignQueries, IEnumerable<int>, IEnumerable<int>> choose)
    {
        CampaignQueries campaign = CampaignSelector.Campaign(queries, id.Text);
        CampaignGraph graph = campaign.Graph;
        IEnumerable<int> wanted = named.Count > 0 ? named.Distinct()
            : Enumerable.Range(0, graph.Activities.Count).Where(index => IsFinal(campaign, index));
        return
        [
            .. from index in choose(campaign, wanted)
               let activity = campaign.Activity(index)
               where activity is { State: ActivityState.Completed, Outputs: { Count: > 0, Content: null } }
               let spec = graph.Activities[index]
               select new Result(
                   index,
                   spec.Name,
                   activity.Attempt,
                   activity.Agent!.Value,
                   activity.Outputs!,
                   queries.View.Members.Any(member => queries.GetRefusalReason(member, campaign.Owner, spec) is null)
                       || queries.Sites.Links.Any(
                           link => queries.Sites.GetRefusalReason(link, graph, campaign.Owner, spec) is null),
                   queries.GetEvictionReason(activity.Agent!.Value) is not null),
        ];
    }

    // Also returns the producers that were asked, and did not answer.
    private async Task<(List<Result> Missing, HashSet<AgentId> Silent)> SurveyAsync(
        CampaignId id, Result[] results, HolderSurvey survey, CancellationToken cancellationToken)
    {
        HashSet<AgentId> holders = [.. results.Select(result => result.Holder)];
        AgentId[] asked = [.. holders.Where(survey.Answers)];
        List<Result> missing = [.. await FindMissingAsync(results, survey, holders, cancellationToken)];
        HashSet<AgentId> silent = [.. asked.Where(agent => !survey.Answers(agent))];
        foreach (Result far in missing.FindAll(one => one.Holder.IsSite).Where(one => !silent.Contains(one.Holder)))
        {
            bool? isHeld = await fabric.Sites.HoldsAsync(new(id, far.Index), far.Outputs.Digest, cancellationToken);
            if (isHeld is null)
            {
                silent.Add(far.Holder);
            }
            else if (isHeld.Value)
            {
                missing.Remove(far);
            }
        }

        return (missing, silent);
    }

    private async Task<Result[]> FindMissingAsync(
        Result[] results, HolderSurvey survey, HashSet<AgentId> holders, CancellationToken cancellationToken)
    {
        foreach (Result own in results.Where(one => one.Holder == self.Agent))
        {
            await fabric.RecoverAsync(own.Outputs, cancellationToken);
        }

        await FindAsync(results.Where(one => one.Outputs.Files is null).Select(one => one.Outputs.Digest));
        List<Digest[]> needed = [];
        foreach (OutputManifest outputs in results.Select(one => one.Outputs))
        {
            IReadOnlyList<OutputFile>? files = outputs.Files
                ?? (Exists(outputs.Digest) ? await fabric.ReadListAsync(outputs.Digest, cancellationToken) : null);
            needed.Add(files is null
                ? [outputs.Digest] : [.. files.Where(one => !one.IsDirectory).Select(one => one.Digest)]);
        }

        await FindAsync(needed.SelectMany(digests => digests));
        return [.. results.Where((_, i) => !needed[i].All(Exists))];

        Task FindAsync(IEnumerable<Digest> digests) =>
            survey.FindAsync(digests.Where(digest => !fabric.Holds(digest)), holders, _ => false, cancellationToken);

        bool Exists(Digest digest) => survey.IsHeld(digest) || fabric.Holds(digest);
    }

    /// <summary>A completed activity, and whether a member could run it again.</summary>
    private sealed record Result(
        int Index, string Name, Attempt Attempt, AgentId Holder, OutputManifest Outputs, bool CanRun,
        bool IsHolderEvicted);
}
