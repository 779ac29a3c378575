using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Sites.Context;
using Swarm.Agent.Sites.Outbound;
using Swarm.Agent.Sites.Transport;
using Swarm.Agent.Staging;
using Swarm.Core.Messages;
using Swarm.Core.State.Sites;
using Swarm.Protocol;
using Origin = Swarm.Protocol.V1.SiteReleases.Types.Origin;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Sites.Inbound;

/// <summary>Asks the other site which finished delegations it no longer needs, and deletes those.</summary>
internal sealed class HostedSweep(SiteContext context, SiteReader reader)
{
    private static readonly TimeSpan s_maxPeriod = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan s_minPause = TimeSpan.FromSeconds(1);

    // A sweep reads the whole catalog, and the other site can ask for one at any time.
    private static readonly TimeSpan s_pausePerHeader = TimeSpan.FromMilliseconds(2);

    private Dictionary<CampaignId, long> _answered = [];

    /// <summary>Raised when the other site has deleted campaigns, and when the terms of the link change.</summary>
    internal Signal Due { get; } = new();

    /// <summary>Runs until it is canceled.</summary>
    internal async Task RunAsync(CancellationToken token)
    {
        while (true)
        {
            Task due = Due.Next;
            (int scanned, TimeSpan period) = (0, s_maxPeriod);
            try
            {
                (SiteLink link, HeaderList headers, long now) = await context.Log.QueryAsync(
                    reader.Link, (core, link, micros) => (link, core.Queries.Headers, micros), token);
                period = new[] { period, TimeSpan.FromMicroseconds(link.Terms.ReclaimMicros) }.Min();
                List<CampaignHeader> ended = [];
                foreach (CampaignHeader header in headers.ChangedSince(null))
                {
                    scanned++;
                    if (header.State.IsFinal() && HostedLifetime.IsOf(link, header))
                    {
                        ended.Add(header);
                    }
                }

                await SweepAsync(link, ended, now, token);
            }
            catch (SwarmException failure)
            {
                token.ThrowIfCancellationRequested();
                Context.Log.NotReleased(context.Logger, reader.Link.Site, failure.Message);
            }

            await Task.Delay(s_minPause + (scanned * s_pausePerHeader), context.Time, token);
            await Signal.WaitAsync([due], period, context.Time, token);
        }
    }

    private async Task SweepAsync(SiteLink link, List<CampaignHeader> ended, long now, CancellationToken token)
    {
        bool IsOld(CampaignHeader header) => HostedLifetime.IsOld(link, header, now);
        HashSet<CampaignId> released = [.. ended.Where(one => one.IsDeleted && IsOld(one)).Select(one => one.Id)];
        ILookup<CampaignId?, CampaignHeader> byOrigin = ended.ToLookup(one => HostedLifetime.OriginOf(link, one));
        Dictionary<CampaignId, long> answered = new(_answered.Where(one => byOrigin.Contains(one.Key)));
        foreach (CampaignId[] some in
            byOrigin.Select(group => group.Key).OfType<CampaignId>().Chunk(ReleaseResponder.MaxCampaigns))
        {
            V1.SiteReleases question = new();
            question.Campaigns.AddRange(some.Select(id =>
                new Origin { Id = id.Text, Version = byOrigin[id].All(IsOld) ? answered.GetValueOrDefault(id) : -1 }));
            byte[] bytes = await reader.ReadAllAsync(new() { Releases = question }, DataFabric.MaxListBytes, token);
            foreach (Origin origin in WireParser.Parse(V1.SiteReleases.Parser, bytes).Campaigns.Take(some.Length))
            {
                CampaignId id = CampaignId.Parse(origin.Id);
                HashSet<string> named = [.. origin.Released];
                released.UnionWith(
                    byOrigin[id].Select(one => one.Id).Where(one => origin.IsDeleted || named.Contains(one.Text)));
                answered[id] = origin.Version;
            }
        }

        foreach (CampaignId[] some in released.Chunk(HostedLifetime.MaxReleased))
        {
            CampaignId[] unpinned = await context.Log.QueryAsync(
                core => Array.FindAll(some, id => !core.Queries.Retention.IsPinned(id)), token);
            if (unpinned.Length > 0 && await context.Log.AppendAsync(
                new LogEntry.HostingReleased(link.Site, unpinned), token) is not WriteOutcome.Applied)
            {
                return;
            }
        }

        _answered = answered;
    }
}
