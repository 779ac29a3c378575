using Swarm.Agent.Pool;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Agent;

/// <summary>
/// Compares the broker's clock with this host's. It asks the agent if one is running, or else the configured broker.
/// </summary>
internal sealed class BrokerClockCheck(AgentPlace place, CommandContext context)
{
    private const string Name = "broker's clock";

    internal async Task<Finding> RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            bool isRunning = PidFile.Read(place.StateFolder) is { } pid && pid.IsAlive();
            return Judge(isRunning
                ? await AskAgentAsync(cancellationToken)
                : await BrokerClock.AheadAsync(
                    AgentHost.OptionsOf(place.Settings.Configuration), context.Time, cancellationToken));
        }
        catch (Exception unknown) when (unknown is SwarmException or HostUnfitException)
        {
            return Finding.Note(Name, $"cannot be checked: {unknown.Message}");
        }
    }

    /// <summary>Rates a clock offset.</summary>
    internal static Finding Judge(TimeSpan? ahead) => ahead is not { } apart
        ? Finding.Ok(Name, "no broker to compare with yet")
        : !BrokerClock.IsApart(apart)
            ? Finding.Ok(Name, $"{Units.Span(apart.Duration())} apart from this host's")
            : Finding.Note(
                Name,
                $"{Units.Span(apart.Duration())} {(apart > TimeSpan.Zero ? "ahead of" : "behind")} this host's, and "
                + "the swarm uses the broker's time: run a time service on both hosts (Debian: apt-get install chrony)");

    private async Task<TimeSpan?> AskAgentAsync(CancellationToken cancellationToken)
    {
        using SwarmClient client = SwarmClient.Connect([AgentAddress.OfSocket(place.Name, place.Socket)]);
        return (await client.StatusAsync(cancellationToken)).Broker.ClockAhead;
    }
}
