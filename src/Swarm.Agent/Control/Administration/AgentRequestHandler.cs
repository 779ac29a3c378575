using System.Diagnostics;
using System.Globalization;
using Grpc.Core;
using Swarm.Agent.Copies;
using Swarm.Agent.Execution.PluginCalls;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging;
using Swarm.Agent.Storage.Content;
using Swarm.Core;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Plugins;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Administration;

/// <summary>Handles control API requests for agent status, membership, plugins, draining and stopping.</summary>
internal sealed class AgentRequestHandler(
    LocalAgentInfo facts,
    ICoreReader reader,
    IEventLog eventLog,
    DataFabric fabric,
    DiskContentStore store,
    CopyFinder copies,
    CopyKeeper keeper,
    ResultCopier copier,
    PluginCatalog plugins,
    HostUsageSurvey usage,
    TimeProvider time,
    AgentProcessState state)
{
    private const int MaxRuns = 1000;

    private ulong _refused;

    /// <summary>Counts refused calls. A call that the client abandoned does not count.</summary>
    internal void Count(StatusCode status)
    {
        if (status is not (StatusCode.OK or StatusCode.Cancelled or StatusCode.DeadlineExceeded))
        {
            Interlocked.Increment(ref _refused);
        }
    }

    /// <summary>Why the agent cannot accept campaigns now; null when it can. A draining agent still does.</summary>
    internal async Task<string?> GetNotServingReasonAsync(CancellationToken cancellationToken) =>
        state.IsStopping ? "the agent is stopping"
        : !eventLog.IsConnected ? "the broker is unreachable"
        : await reader.QueryAsync((core, _) => core.IsWorking, cancellationToken) ? null
        : "the agent has not joined its swarm";

    internal async Task<V1.AgentStatusReply> StatusAsync(bool isBrief, CancellationToken cancellationToken)
    {
        V1.AgentStatusReply reply = await reader.QueryAsync(Describe, cancellationToken);
        reply.Version = LocalAgentInfo.Version;
        reply.Features.AddRange(ClientVersions.PreviousFeatures);
        if (isBrief)
        {
            return reply;
        }

        using Process process = Process.GetCurrentProcess();
        reply.ProcessId = Environment.ProcessId;
        reply.MemoryBytes = process.WorkingSet64;
        reply.UptimeMicros = (long)time.GetElapsedTime(state.StartedAt).TotalMicroseconds;
        reply.Socket = state.Socket;
        reply.Broker = state.BrokerUrl();
        reply.OwnsBroker = state.OwnsBroker();
        reply.LogCopies = state.LogCopies();
        reply.Durability = state.Durability;
        reply.Lab = state.Lab;
        reply.LabImpaired.AddRange(
            state.LabImpaired()
                .Select(one => new V1.DroppedMessages { Reason = one.Reason, Count = (ulong)one.Count }));
        reply.PeerMessagesSent = (ulong)state.PeerMessagesSent();
        reply.Quarantined = store.Quarantined.Count;
        reply.MissingCopies =
            copier.Shortfall is { Length: > 0 } shortfall ? shortfall : copier.Advice?.What ?? "";
        reply.BrokerConnected = eventLog.IsConnected;
        long early = await reader.QueryAsync((core, _) => core.EarlyMessagesDropped, cancellationToken);
        foreach ((string reason, long count) in state.PeerMessagesDropped(early).Where(one => one.Count > 0))
        {
            reply.Dropped.Add(new V1.DroppedMessages { Reason = reason, Count = (ulong)count });
            reply.PeerMessagesDropped += (ulong)count;
        }

        reply.RequestsRefused = Interlocked.Read(ref _refused);
        reply.EntriesIgnored = (ulong)state.EntriesIgnored();
        if (await state.ClockAhead(cancellationToken) is { } ahead)
        {
            reply.BrokerAheadMicros = (long)ahead.TotalMicroseconds;
        }

        return reply;
    }

    internal async Task<V1.ListAgentsReply> ListAsync(V1.ListAgentsRequest request, CancellationToken cancellationToken)
    {
        V1.ListAgentsReply reply = await reader.QueryAsync(
            (core, now) => new V1.ListAgentsReply
            {
                Epoch = core.Queries.View.Epoch,
                Agents = { new AgentListBuilder(core.Queries, facts.Agent, now).List(request.All) },
            },
            cancellationToken);
        if (request.WithUsage)
        {
            await usage.FillAsync(reply.Agents, cancellationToken);
        }

        return reply;
    }

    internal async Task<V1.DrainReply> DrainAsync(V1.DrainRequest request, CancellationToken cancellationToken)
    {
        OperatorCommand command = request.Resume ? OperatorCommand.Resume : OperatorCommand.Drain;
        keeper.IsRetiring &= !request.Resume;
        await state.Mailbox.PostAsync(new AgentInput.Operator(command), cancellationToken);
        int running =
            await reader.QueryAsync((core, _) => core.Queries.Running + core.Queries.Queued, cancellationToken);
        string warning = request.Resume ? "" : await copies.DescribeSoleCopiesAsync(cancellationToken);
        return new V1.DrainReply { Running = running, Warning = warning };
    }

    internal async Task<V1.StopReply> StopAsync(V1.StopRequest request, CancellationToken cancellationToken)
    {
        if (!request.WithBroker && await state.GetStopRefusal(cancellationToken) is { } why)
        {
            throw new SwarmException(ErrorCode.PeerRefused, why);
        }

        string warning = keeper.IsRetiring ? "" : await copies.DescribeSoleCopiesAsync(cancellationToken);
        string work = await reader.QueryAsync((core, _) => DescribeWork(core.Queries), cancellationToken);
        if (work.Length > 0 && !keeper.IsRetiring)
        {
            string jobs = state.Workers() == 0 ? "" : ". Workers keep their batch jobs for 5 minutes by default, in "
                + "case the agent returns; cancel the jobs if it will not";
            warning = $"stopping ends {work} within {request.GraceMicros / 1_000_000} s; 'swarm agent restart' keeps "
                + $"an agent's work running{jobs}\n{warning}".TrimEnd();
        }

        foreach (CampaignId id in await reader.QueryAsync((core, _) => core.Queries.Stopping, cancellationToken))
        {
            warning = $"the clean-up of {id} has not ended, and this agent starts none of its steps until it is back\n"
                + warning;
        }

        state.StopRequested(new ShutdownRequest(TimeSpan.FromMicroseconds(request.GraceMicros), request.WithBroker));
        return new V1.StopReply { ProcessId = Environment.ProcessId, Warning = warning.TrimEnd() };
    }

    internal async Task<V1.RestartReply> RestartAsync(CancellationToken cancellationToken)
    {
        await state.RequestRestart(cancellationToken);
        return new V1.RestartReply();
    }

    internal async Task<V1.ListPluginsReply> PluginsAsync(
        V1.ListPluginsRequest request, CancellationToken cancellationToken)
    {
        V1.ListPluginsReply reply = new();
        bool IsRequested(string name) => request.Name.Length == 0 || name == request.Name;
        foreach (IActivityPlugin plugin in plugins.Plugins.Where(one => IsRequested(one.Name)))
        {
            PluginReport report = await PluginCall.ReportAsync(plugin, cancellationToken);
            reply.Plugins.Add(EntryOf(plugin.Name, plugin.Description, report));
        }

        foreach (IDataMover mover in fabric.Movers.Where(one => IsRequested(one.Name)))
        {
            PluginReport report = await mover.ReportAsync(cancellationToken);
            string does = mover.CanSend ? "fetches and sends" : "fetches";
            V1.PluginEntry entry = EntryOf(mover.Name, mover.Description, report with
            {
                Offers = [.. mover.Schemes.Select(scheme => $"{does} {scheme}://"), CostOf(mover)],
            });
            entry.IsMover = true;
            reply.Plugins.Add(entry);
        }

        return reply.Plugins.Count > 0
            ? reply
            : throw new SwarmException(
                ErrorCode.PluginRefused,
                $"agent {facts.Agent} has no plugin '{Printable.Of(request.Name, 60)}'; "
                + "'swarm plugin list' shows them");
    }

    private static string CostOf(IDataMover mover) => string.Create(
        CultureInfo.InvariantCulture,
        $"overhead {mover.CostOf(1).TotalSeconds:0.#} s, for 1,000 files {mover.CostOf(1000).TotalSeconds:0.#} s");

    private static V1.PluginEntry EntryOf(string name, string description, PluginReport report)
    {
        V1.PluginEntry entry = new()
        {
            Name = name,
            Description = description,
            Version = report.Version,
            Usable = report.IsUsable,
        };
        entry.Findings.AddRange(report.Findings);
        entry.Offers.AddRange(report.Offers);
        return entry;
    }

    private string DescribeWork(CoreQueries queries)
    {
        ILookup<bool, ActivityId> isJob = queries.Runs.Where(run => run.State != ActivityState.Assigned)
            .Select(run => run.Activity)
            .ToLookup(id => plugins.Find(queries.Find(id.Campaign)?.Graph.Activities[id.Index].Plugin ?? "")
                is { WaitsElsewhere: true });
        (int Count, string Noun)[] kinds =
        [
            (isJob[false].Count(), "running program"), (isJob[true].Count(), "batch job"), (state.Workers(), "worker"),
        ];
        return string.Join(
            ", ",
            kinds.Where(one => one.Count > 0).Select(one => $"{one.Count} {one.Noun}{(one.Count > 1 ? "s" : "")}"));
    }

    private V1.AgentStatusReply Describe(AgentCore core, Instant now)
    {
        CoreQueries queries = core.Queries;
        V1.AgentStatusReply reply = new()
        {
            Agent = facts.Agent.Text,
            SwarmId = queries.Swarm == default ? "" : queries.Swarm.ToString(),
            Incarnation = core.Self.Incarnation.Sequence,
            Epoch = queries.View.Epoch,
            State = state.IsStopping ? "stopping" : core.IsDraining ? "draining"
                : core.IsWorking ? "ready" : "starting",
            Endpoint = facts.Endpoint,
            Folded = queries.AppliedSequence,
            Protocol = queries.Protocol,
            MaxProtocol = queries.ProtocolOf(facts.Agent),
            ReportedProposers = { queries.ShareViolations(now).Select(one => one.Proposer.Agent.Text) },
            Running = queries.Running,
            Queued = queries.Queued,
            Offered = ModelCodec.Encode(facts.Capabilities.Resources),
            Used = ModelCodec.Encode(queries.Used),
            Decisions = (ulong)queries.Decisions,
            RoundTimeouts = (ulong)queries.RoundTimeouts,
        };
        reply.Runs.AddRange(queries.Runs.Take(MaxRuns).Select(run => new V1.RunningActivity
        {
            CampaignId = run.Activity.Campaign.Text,
            Activity = queries.Find(run.Activity.Campaign)?.Graph.Activities[run.Activity.Index].Name ?? "",
            Attempt = run.Attempt.Number,
            State = ModelCodec.Encode(run.State),
            AgeMicros = now.Since(run.Since),
        }));
        return reply;
    }
}
