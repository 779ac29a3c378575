using Swarm.Agent.Runtime;
using Swarm.Agent.Staging.Transfers;
using Swarm.Agent.Storage.Content;

namespace Swarm.Agent.Staging;

/// <summary>Finds out which copies of results exist now. The log only says where they were made.</summary>
internal sealed class CopyFinder(
    LocalAgentInfo self, ICoreReader reader, DataFabric fabric, IBlobSource peers, TimeProvider time)
{
    private const int MaxNamed = 3;

    // A drain or a stop must not wait for a large archive.
    private static readonly TimeSpan s_soleCopiesTimeout = TimeSpan.FromSeconds(3);

    /// <summary>A survey of the other members that are not suspected.</summary>
    internal async Task<HolderSurvey> BeginSurveyAsync(CancellationToken cancellationToken) => new(
        await reader.QueryAsync(
            (core, now) => core.Queries.View.Members
                .Where(one => one.Agent != self.Agent && !core.Queries.IsSuspected(one.Agent, now)).ToArray(),
            cancellationToken),
        peers);

    /// <summary>
    /// The holders of an activity's files among this agent and their producer, or among all members for a file that
    /// neither has or that <paramref name="hasCopies"/>.
    /// </summary>
    internal async Task<ILookup<Digest, AgentId>> LocateAsync(
        IEnumerable<Digest> files, AgentId producer, bool hasCopies, CancellationToken cancellationToken)
    {
        Digest[] digests = [.. files.Distinct()];
        HashSet<Digest> here =
            [.. producer == self.Agent ? await HeldAsync(digests, cancellationToken) : digests.Where(fabric.Holds)];
        HolderSurvey? survey = !hasCopies && producer == self.Agent && here.Count == digests.Length
            ? null : await BeginSurveyAsync(cancellationToken);
        if (survey is not null)
        {
            HashSet<AgentId> first = hasCopies ? [] : [producer];
            await survey.FindAsync(digests, first, digest => !hasCopies && here.Contains(digest), cancellationToken);
        }

        return digests.SelectMany(HoldersOf, (digest, holder) => (digest, holder))
            .ToLookup(copy => copy.digest, copy => copy.holder);

        IEnumerable<AgentId> HoldersOf(Digest digest) =>
        [
            .. survey?.HoldersOf(digest) ?? [],
            .. here.Contains(digest) ? [self.Agent] : Array.Empty<AgentId>(),
        ];
    }

    /// <summary>The blobs that no running agent holds.</summary>
    internal async Task<Digest[]> FindMissingAsync(IReadOnlyCollection<Digest> files, CancellationToken token) =>
        [.. files.Except((await LocateAsync(files, self.Agent, hasCopies: false, token)).Select(held => held.Key))];

    /// <summary>Says which results that this agent made or keeps no other holds; empty if it is alone.</summary>
    internal async Task<string> DescribeSoleCopiesAsync(CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = new(s_soleCopiesTimeout, time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        const string Remedy =
            "They cannot be fetched while it is stopped. 'swarm agent retire' moves them to other agents";
        try
        {
            string[] sole = await FindSoleCopiesAsync(either.Token);
            string names = string.Join(", ", sole.Take(MaxNamed).Select(reference => Printable.Of(reference, 100)));
            string more = sole.Length > MaxNamed ? $" and {sole.Length - MaxNamed} more" : "";
            return sole.Length == 0 ? "" : $"Only agent '{self.Agent}' holds the outputs of {names}{more}. {Remedy}";
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested
            && failure is OperationCanceledException or SwarmException or IOException or FormatException)
        {
            return $"Agent '{self.Agent}' may hold the only copy of some outputs; the check did not finish. {Remedy}";
        }
    }

    private async Task<string[]> FindSoleCopiesAsync(CancellationToken cancellationToken)
    {
        if (!reader.IsRunning || await BeginSurveyAsync(cancellationToken) is not { IsEmpty: false } survey)
        {
            return [];
        }

        List<(string Reference, Digest[] Digests)> held = [];
        foreach ((string reference, OutputManifest outputs) in await OwnResults.ListAsync(reader, cancellationToken))
        {
            cancellationToken.ThrowIfCancellationRequested();
            IEnumerable<Digest> digests = outputs.Files?.Where(file => file.SizeBytes > 0).Select(file => file.Digest)
                ?? ContentProtection.DigestsOf(outputs, fabric.Store.TryOpen);
            held.Add((reference, [.. digests]));
        }

        // The sets of a retired agent, or of one that has been lost since.
        held.AddRange(
            from set in fabric.Store.Copies.All
            where set.Origin != self.Agent
            from file in ContentProtection.Listed(set.List, fabric.Store.TryOpen)
            where file is { Path: "", SizeBytes: > 0 }
            group file.Digest by set.Campaign into kept
            select (kept.Key.Text, kept.ToArray()));
        HashSet<Digest> here = [.. await HeldAsync([.. held.SelectMany(one => one.Digests)], cancellationToken)];
        await survey.FindAsync(here, new HashSet<AgentId>(), _ => false, cancellationToken);
        return
            [.. held.Where(one => !one.Digests.Where(here.Contains).All(survey.IsHeld)).Select(one => one.Reference)];
    }

    private async Task<IEnumerable<Digest>> HeldAsync(Digest[] digests, CancellationToken cancellationToken) =>
        digests.Zip(await fabric.HoldsAsync(digests, cancellationToken))
            .Where(answer => answer.Second).Select(answer => answer.First);
}
