using Swarm.Agent.EventLog;
using Swarm.Analysis.Statistics;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Agent;

/// <summary>
/// Compares the broker's clock with this host's. It asks the agent if one is running, or else the configured broker.
/// </summary>
internal sealed class BrokerClockCheck(ResolvedAgentConfig config, CommandContext context)
{
    private const string Name = "broker's clock";

    internal async Task<DoctorFinding> RunAsync(CancellationToken cancellationToken)
    {
        bool isRunning = PidFile.Read(config.StateFolder) is { } pid && pid.IsAlive();
        try
        {
            return Evaluate(isRunning
                ? await AskAgentAsync(cancellationToken)
                : await BrokerClock.AheadAsync(
                    AgentHost.OptionsOf(config.Settings.Configuration), context.Time, cancellationToken));
        }
        catch (Exception unknown) when (unknown is SwarmException or HostConfigurationException)
        {
            string hint = isRunning || unknown is not SwarmException ? ""
                : " (only a running agent can reach the broker through a member)";
            return DoctorFinding.Note(Name, $"cannot be checked: {unknown.Message}{hint}");
        }
    }

    /// <summary>Rates a clock offset.</summary>
    internal static DoctorFinding Evaluate(TimeSpan? ahead) => ahead is not { } apart
        ? DoctorFinding.Ok(Name, "no broker to compare with yet")
        : !BrokerClock.IsSkewed(apart)
            ? DoctorFinding.Ok(Name, $"{Quantities.Duration(apart.Duration())} apart from this host's")
            : DoctorFinding.Note(
                Name,
                $"{Quantities.Duration(apart.Duration())} {(apart > TimeSpan.Zero ? "ahead of" : "behind")} "
                + "this host's, and the swarm uses the broker's time: run a time service on both hosts (Debian: "
                + "apt-get install chrony)");

    private async Task<TimeSpan?> AskAgentAsync(CancellationToken cancellationToken)
    {
        using SwarmClient client = SwarmClient.Connect([AgentAddress.OfSocket(config.Name, config.Socket)]);
        return (await client.StatusAsync(cancellationToken)).Broker.ClockAhead;
    }
}
