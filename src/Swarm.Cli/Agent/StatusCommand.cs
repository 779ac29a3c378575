using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Agent;

/// <summary><c>swarm agent status</c>: shows one agent's own status.</summary>
internal static class StatusCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(string? Name);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string?> name = AgentArgument.Create();
        return binder.Bind(
            new Command("status", "Show an agent's status") { name }, parsed => new Options(parsed.GetValue(name)),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = (context with { Notices = null }).ConnectTo(options.Name);
        AgentStatus status = await client.StatusAsync(cancellationToken);
        HealthReport? health = status.State == "stopping" ? null : await client.Health.OfAgentAsync(cancellationToken);
        bool isBlocked = status.State == "ready" && health is { IsLogDown: true };
        context.Output.Write(ReportOf(isBlocked ? status with { State = "blocked" } : status).With(health));
        return ExitCode.Done;
    }

    private static Cell ClockOf(BrokerStatus broker)
    {
        if (broker.ClockAhead is not { } ahead)
        {
            return new Cell(null, "-", Tone.Faint);
        }

        DoctorFinding finding = BrokerClockCheck.Evaluate(ahead);
        return new Cell((long)ahead.TotalMicroseconds, finding.What, finding.Verdict);
    }

    private static Report ReportOf(AgentStatus agent) => new Report()
        .Field("agent", "agent", agent.Agent)
        .Field("state", "state", Cell.Of(agent.State, agent.State == "ready" ? Tone.Good : Tone.Strong))
        .Field("version", "version", agent.Version)
        .Field("protocol", "protocol", agent.Protocol == 0 ? new Cell(null, "") : Cell.Of(agent.Protocol))
        .Field("maxProtocol", "max protocol", new Cell(
            agent.MaxProtocol == 0 ? null : (long)agent.MaxProtocol,
            agent.MaxProtocol > agent.Protocol ? $"{agent.MaxProtocol}" : ""))
        .Field("swarmId", "swarm", agent.SwarmId)
        .Field("endpoint", "endpoint", agent.Endpoint)
        .Field("socket", "socket", agent.Socket)
        .Field("processId", "process", Cell.Of(agent.ProcessId))
        .Field("uptimeMicros", "uptime", Cell.Of(agent.Uptime))
        .Field("memoryBytes", "memory", Cell.Bytes(agent.MemoryBytes))
        .Field("incarnation", "incarnation", Cell.Of(agent.Incarnation))
        .Field("epoch", "view", Cell.Of(agent.Epoch))
        .Field("broker", "broker", agent.Broker.Address)
        .Field("brokerIsOwn", "own broker", Cell.Of(agent.Broker.IsOwn))
        .Field(
            "brokerConnected", "connected", agent.Broker.IsConnected ? Cell.Of(true) : new Cell(false, "no", Tone.Bad))
        .Field("durability", "durability", agent.Broker.Durability)
        .Field("logCopies", "log copies", agent.Broker.LogCopies == 1
            ? new Cell(1L, "1 (not replicated; see 'swarm pool status')", Tone.Strong)
            : Cell.Count(agent.Broker.LogCopies))
        .Field("brokerAheadMicros", "broker's clock", ClockOf(agent.Broker))
        .Field("lab", "lab", agent.Lab)
        .Field("offered", "resources", Cell.Of(agent.Offered))
        .Field("used", "in use", Cell.Of(agent.Used))
        .Field("running", "running", Cell.Of(agent.Running))
        .Field("queued", "queued", Cell.Of(agent.Queued))
        .Field("folded", "entries applied", Cell.Of(agent.Counters.Folded))
        .Field("decisions", "decisions", Cell.Of(agent.Counters.Decisions))
        .Field("roundTimeouts", "round timeouts", Cell.Of(agent.Counters.RoundTimeouts))
        .Field("reportedProposers", "reported proposers", new Cell(
            agent.ReportedProposers,
            agent.ReportedProposers.Count == 0
                ? "" : $"{string.Join(", ", agent.ReportedProposers)} (see 'swarm agent list')",
            Tone.Bad))
        .Field("entriesIgnored", "ignored entries", Cell.Of(agent.Counters.EntriesIgnored))
        .Field("peerMessagesDropped", "dropped messages", Cell.Of(agent.Counters.PeerMessagesDropped))
        .Field("requestsRefused", "refused requests", Cell.Of(agent.Counters.RequestsRefused))
        .Field(
            "quarantined",
            "corrupt files",
            agent.Counters.Quarantined == 0 ? Cell.Of(0L)
                : new Cell(agent.Counters.Quarantined, $"{agent.Counters.Quarantined} in quarantine", Tone.Bad))
        .Field("missingCopies", "too few copies", Cell.Of(agent.MissingCopies, Tone.Bad))
        .Table("dropped", "dropped messages by reason", Grid.Of(
            agent.Counters.Dropped,
            new Column<KeyValuePair<string, long>>("reason", "reason", one => Cell.Of(one.Key)),
            new("count", "messages", one => Cell.Of(one.Value), IsNumber: true)))
        .Table("runs", "running activities", Grid.Of(
            agent.Runs,
            new Column<RunningActivity>("campaign", "campaign", run => Cell.Id(run.CampaignId)),
            new("activity", "activity", run => Cell.Of(run.Activity)),
            new("attempt", "attempt", run => Cell.Of(run.Attempt), IsNumber: true),
            new("state", "state", run => Cell.Of(run.State)),
            new("ageMicros", "elapsed", run => Cell.Of(run.Age), IsNumber: true)))
        .WithQuiet(agent.State);
}
