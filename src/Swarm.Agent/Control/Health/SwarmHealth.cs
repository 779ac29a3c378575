using Swarm.Agent.Control.Administration;
using Swarm.Agent.Control.Data;
using Swarm.Agent.Control.Receipts;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Runtime;
using Swarm.Agent.Security.Users;
using Swarm.Agent.Triggers;
using Swarm.Core;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.State.Triggers;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Health;

/// <summary>Runs all health checks. Commands, the dashboard, the gauges and the readiness probe read this.</summary>
internal sealed class SwarmHealth(
    PeerIdentity identity,
    ICoreReader reader,
    HostHealth host,
    AddressCheck address,
    HealthSurvey survey,
    ResultCheck results,
    PoolRequestHandler pool,
    SiteRequestHandler sites,
    RetentionHold hold,
    UserAuthenticator users,
    TimeProvider time)
{
    private static readonly TimeSpan s_refreshAfter = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_maxAge = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_maxWait = TimeSpan.FromMilliseconds(500);

    private readonly FailedSetCheck _failedSets = new();
    private readonly Lock _gate = new();
    private Task _refreshing = Task.CompletedTask;
    private volatile Tuple<long, V1.SwarmHealthReply>? _recent;

    /// <summary>The findings that a caller may see.</summary>
    internal async Task<V1.SwarmHealthReply> AnswerAsync(
        V1.SwarmHealthRequest request, CampaignOwner caller, CancellationToken cancellationToken)
    {
        bool isRecent = request is { AllowRecent: true, SkipPeers: false };
        if (request.OnlyPaths)
        {
            return new V1.SwarmHealthReply
            {
                Network = isRecent ? (await RecentAsync(cancellationToken)).Network
                    : await ReadPathsAsync(!request.SkipPeers, cancellationToken),
            };
        }

        V1.SwarmHealthReply all = isRecent
            ? await RecentAsync(cancellationToken) : await CheckAsync(!request.SkipPeers, cancellationToken);
        HashSet<string> visible = await reader.QueryAsync(
            (core, _) => core.Queries.Triggers.All.Where(one => TriggerQueries.GetRefusalReason(caller, one) is null)
                .Select(one => one.Terms.Name).ToHashSet(),
            cancellationToken);
        bool needsOperator = !users.IsLocal && !caller.IsNamed && all.Findings.Any(
            one => one is { IsNote: false, Check: HealthFindings.Replica or HealthFindings.Member });
        V1.HealthFinding[] rights =
            needsOperator ? [CertificateChecks.OfMissingOperator(identity.Credentials.Trust.Bundle)] : [];
        return new V1.SwarmHealthReply
        {
            Members = all.Members,
            Workers = { all.Workers },
            Findings = { all.Findings.Where(IsVisible), rights },
        };

        bool IsVisible(V1.HealthFinding finding) => finding.Check switch
        {
            HealthFindings.Trigger or HealthFindings.DataSet => visible.Contains(finding.Subject),
            HealthFindings.Work or HealthFindings.AwayResult or HealthFindings.LostResult =>
                CampaignPermissions.GetRefusalReason(caller, new CampaignOwner(finding.Subject, []), "") is null,
            _ => true,
        };
    }

    /// <summary>Checks the swarm and this host, and on request the hosts of the other members.</summary>
    internal async Task<V1.SwarmHealthReply> CheckAsync(bool asksPeers, CancellationToken cancellationToken)
    {
        Seen seen = await reader.QueryAsync(Read, cancellationToken);
        Task<(V1.SwarmHealthReply, AgentId[])> asked = SurveyAsync(seen, asksPeers, cancellationToken);
        Task<V1.HealthFinding[]> missing =
            asksPeers && seen.IsMember ? results.RunAsync(cancellationToken) : Task.FromResult<V1.HealthFinding[]>([]);
        Task<V1.HealthFinding?> retention = CheckRetentionAsync(cancellationToken);
        V1.SwarmHealthReply own = await host.CheckAsync(cancellationToken);
        V1.PoolStatusReply log = await pool.StatusAsync(cancellationToken);
        (V1.SwarmHealthReply others, AgentId[] draining) = await asked;
        (string, Stall)[] stalls = await reader.QueryAsync(
            (core, now) => core.Queries.Stalls.All(now, own.IsDraining ? [.. draining, identity.Self] : draining)
                .ToArray(),
            cancellationToken);
        V1.HealthFinding[] instruments = await reader.QueryAsync(
            (core, _) => (V1.HealthFinding[])
                [.. StateChecks.Of(core.Queries.Instruments), .. StateChecks.Of(core.Queries.Services)],
            cancellationToken);
        string self = identity.Self.Text;
        V1.NetworkPaths network = PathReports.Merge(own.Network, others.Network);
        V1.HealthFinding?[] findings =
        [
            .. HealthFindings.OfLog(log).Select(finding => log.IsAvailable ? finding : address.Explain(finding)),
            await retention,
            seen.Copies,
            .. await missing,

            // Until it has joined, an agent may have compared its receipts with a replica that lags.
            seen.IsMember ? LostSubmissions.Check(own.Lost.Concat(others.Lost)) : null,
            seen.IsMember ? null : seen.Outdated ?? HealthFindings.Problem(
                HealthFindings.Member, self, $"{self} is not a member", $"see 'swarm agent logs {self}' on its host"),
            .. seen.Agents.Select(agent => StateChecks.Of(
                agent,
                log.IsAvailable && seen.IsMember,
                seen.Candidates.Contains(agent.Agent),
                identity.Credentials.Trust.Bundle.HasRevoked(agent.Agent))),
            .. LinkChecks.Of(network, LivenessOf(seen)),
            .. CertificateChecks.OfAuthority(identity.Credentials.Trust.Bundle, time.GetUtcNow()),
            CertificateChecks.OfCopies(identity.Credentials.Trust.Bundle, seen.Members),
            .. CertificateChecks.OfFormerHosts(identity.Credentials.Trust.Bundle, log.Replicas, seen.Agents),
            .. seen.Triggers.Select(one => StateChecks.Of(
                one.Trigger, users.GetVerificationError(one.Trigger) ?? one.Obstacle, time.GetUtcNow())),
            .. (await TriggerCircles.FindAsync(reader, cancellationToken)).Select(StateChecks.Of),
            .. (await sites.ListAsync(cancellationToken)).Sites.Select(StateChecks.Of),
            .. seen.Headers is null ? [] : _failedSets.Run(seen.Triggers.Select(one => one.Trigger), seen.Headers),

            // Without the log all work waits, and the remedies for that need the log.
            .. StateChecks.OfStalls(log.IsAvailable ? stalls : []),
            .. instruments,
            .. own.Findings,
            .. others.Findings,
        ];
        return new V1.SwarmHealthReply
        {
            Members = Math.Max(1, seen.Members),
            Network = PathReports.Truncate(network),
            Workers = { own.Workers.Concat(others.Workers).OrderBy(one => one.Agent, StringComparer.Ordinal) },
            Findings =
            {
                findings.OfType<V1.HealthFinding>().OrderBy(one => one.IsNote)
                    .ThenBy(one => HealthFindings.Checks.TakeWhile(check => check != one.Check).Count())
                    .ThenBy(one => one.Subject, StringComparer.Ordinal),
            },
        };
    }

    private Task<(V1.SwarmHealthReply Reply, AgentId[] Draining)> SurveyAsync(
        Seen seen, bool asksPeers, CancellationToken cancellationToken) =>
        survey.RunAsync(seen.Agents.Where(agent => asksPeers && agent.State == "member"), cancellationToken);

    // Unlike the checks, this does not wait for the log.
    private async Task<V1.NetworkPaths> ReadPathsAsync(bool asksPeers, CancellationToken cancellationToken)
    {
        Seen seen = await reader.QueryAsync(Read, cancellationToken);
        V1.SwarmHealthReply others = (await SurveyAsync(seen, asksPeers, cancellationToken)).Reply;
        return PathReports.Truncate(PathReports.Merge(host.ReadPaths(), others.Network));
    }

    // A joiner that hears nothing from a member is more likely cut off than the member is down.
    private Dictionary<string, bool> LivenessOf(Seen seen) => seen.Agents
        .Where(agent => agent.State is "member" or "joining" or "suspected" or "lost")
        .Select(agent => (agent.Agent, agent.State == "suspected" ? !seen.IsMember : agent.State != "lost"))
        .DistinctBy(one => one.Agent).Append((identity.Self.Text, true)).ToDictionary();

    private async Task<V1.HealthFinding?> CheckRetentionAsync(CancellationToken cancellationToken)
    {
        try
        {
            bool isOn = await reader.QueryAsync((core, _) => core.Queries.Retention.Limits.IsOn, cancellationToken);
            return !isOn || !await hold.IsActiveAsync(cancellationToken) ? null : HealthFindings.Problem(
                HealthFindings.Retention,
                "",
                "the retention is suspended, because a restore or recovery of the log may have lost pins",
                "pin what must stay, then set the limits again with 'swarm campaign retention'");
        }
        catch (SwarmException)
        {
            // The check of the log reports this.
            return null;
        }
    }

    private Seen Read(AgentCore core, Instant now)
    {
        CoreQueries queries = core.Queries;

        // The pilots in an older log have ended with their allocations.
        HashSet<string> pilots =
        [
            .. queries.View.Members.Concat(queries.Candidates).Concat(queries.Departures.Select(gone => gone.Member))
                .Where(member => member.Capabilities.EndsMicros > 0).Select(member => member.Agent.Text),
        ];
        return new Seen(
            core.IsWorking,
            queries.View.Members.Count,
            [
                .. new AgentListBuilder(queries, identity.Self, now).List(all: true)
                    .Where(agent => !pilots.Contains(agent.Agent) && agent.Agent != identity.Self.Text),
            ],
            [.. queries.Triggers.All.Select(one => (one, queries.Triggers.GetFolderRefusalReason(one)))],
            queries.Triggers.All.Any() ? queries.Headers : null,
            [.. queries.Candidates.Select(member => member.Agent.Text)],
            core.IsWorking ? StateChecks.OfCopies(queries) : null,
            core.AwaitsActivation ? StateChecks.OfOutdated(queries, identity.Self) : null);
    }

    private async Task<V1.SwarmHealthReply> RecentAsync(CancellationToken cancellationToken)
    {
        V1.SwarmHealthReply? Within(TimeSpan age) =>
            _recent is var (at, reply) && time.GetElapsedTime(at) < age ? reply : null;
        lock (_gate)
        {
            if (_refreshing.IsCompleted && Within(s_refreshAfter) is null)
            {
                _refreshing = RefreshAsync();
            }
        }

        await (Within(s_maxAge) is null ? _refreshing : Task.CompletedTask)
            .WaitAsync(s_maxWait, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return Within(s_maxAge) ?? new V1.SwarmHealthReply();
    }

    private async Task RefreshAsync()
    {
        V1.SwarmHealthReply reply = await CheckAsync(asksPeers: true, CancellationToken.None);
        _recent = Tuple.Create(time.GetTimestamp(), reply);
    }

    private sealed record Seen(
        bool IsMember, int Members, V1.AgentEntry[] Agents, (TriggerRecord Trigger, string? Obstacle)[] Triggers,
        HeaderList? Headers, HashSet<string> Candidates, V1.HealthFinding? Copies, V1.HealthFinding? Outdated);
}
