using Microsoft.Extensions.Logging;
using Swarm.Agent.Execution;
using Swarm.Plugins;

namespace Swarm.Agent.Pilots;

/// <summary>Makes an agent's fleet as its settings say, and refuses what can never work.</summary>
internal static class FleetSetup
{
    private const int MarkLength = 8;

    /// <summary>The fleet; null when the agent is to have no pilots.</summary>
    /// <exception cref="SwarmException">The settings ask for what is not there; the message names them.</exception>
    internal static PilotFleet? Make(
        AgentOptions options, AgentParts parts, IPilotProgram? program, ILoggerFactory loggers, TimeProvider time)
    {
        if (options.Pilots.By is not { Length: > 0 } by || program is null)
        {
            return null;
        }

        if (parts.Plugins.Find(by) is not IPilotHost host)
        {
            throw Refused($"'{Printable.Of(by, 60)}' is no batch system that this agent offers; write slurm, lsf, "
                + "pbs, flux or htcondor, and have it among its plugins");
        }

        string folder = new AgentFolders(options.Fabric.Root).Pilots;
        PilotDesk desk = new(options, folder, parts.Facts.Endpoint, time);
        if (host.CheckPilot(new PilotOrder("pilot", folder, desk.Needs())) is { Count: > 0 } objections)
        {
            throw Refused(string.Join("; ", objections));
        }

        FleetTools tools = new(host, program, desk)
        {
            AskAsync = (question, token) => parts.Loop.AskAsync((core, _) => question(core), token),
            Now = () => parts.Loop.Now,
            Expected = parts.Facts.Capabilities.Pilots!.From(parts.Facts.Capabilities),
            Time = time,
            Logger = loggers.CreateLogger<PilotFleet>(),
        };
        string mark = Digest.Of(parts.Key.PublicKey.Bytes).ToString()[..MarkLength];
        return new PilotFleet(options.Pilots, mark, tools);
    }

    private static SwarmException Refused(string why) => new(ErrorCode.PluginRefused, $"pilots.by: {why}");
}
