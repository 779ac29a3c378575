using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Agent;

/// <summary><c>swarm agent list</c>: lists the swarm's agents as seen by the connected agent.</summary>
internal static class ListCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(bool All);

    internal static Command Create(CommandBinder binder)
    {
        Option<bool> all = new("--all", "-a") { Description = "Include agents that left more than 10 minutes ago" };
        return binder.Bind(
            new Command("list", "List the agents of the swarm") { all },
            parsed => new Options(parsed.GetValue(all)),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        AgentRoster roster = await client.AgentsAsync(options.All, cancellationToken);
        string why = roster.Agents.Any(agent => agent.Why.Length > 0) ? "reason" : "";
        context.Output.Write(Report.OfList(Grid.Of(
            roster.Agents,
            new Column<AgentEntry>("agent", "agent", a => Cell.Of(a.Agent)),
            new("state", "state", a => Cell.Of(
                a.State, a.State is "suspected" or "lost" or "barred" or "evicted" ? Tone.Bad : Tone.Plain),
                Rank: Rank.High),
            new("incarnation", "incarnation", a => Cell.Count(a.Incarnation), IsNumber: true, Rank: Rank.Low),
            new("endpoint", "endpoint", a => Cell.Of(a.Endpoint), Rank: Rank.Low),
            new("roundTripMicros", "round trip", a => Cell.Of(a.RoundTrip), IsNumber: true, Rank: Rank.Low),
            new("silentMicros", "last seen", a => Cell.Of(a.Silent), IsNumber: true),
            new("observers", "observed by", a => Observers(a, roster), Rank: Rank.Low),
            new("offered", "resources", a => Cell.Of(a.Offered), Rank: Rank.High),
            new("speedPermille", "speed", a => new Cell(
                (long)a.SpeedPermille, $"{a.SpeedPermille / 10} %"), IsNumber: true, Rank: Rank.Low),
            new("holding", "assigned", a => Cell.Count(a.Holding), IsNumber: true),
            new("plugins", "plugins", a => Cell.Of(a.Plugins), Rank: Rank.Low),
            new("tags", "tags", a => Cell.Of(a.Tags)),
            new("aliases", "aliases", a => Cell.Of(a.Aliases), Rank: Rank.Low),
            new("why", why, a => Cell.Reason(a.Why)))));
        return ExitCode.Done;
    }

    private static Cell Observers(AgentEntry agent, AgentRoster roster)
    {
        int members = roster.Agents.Count(other => other.Observers.Count > 0);
        return agent.Observers.Count > 1 && agent.Observers.Count == members - 1
            ? new Cell(agent.Observers, "all others") : Cell.Of(agent.Observers);
    }
}
