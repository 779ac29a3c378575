using Microsoft.Extensions.Logging;
using Swarm.Agent.Execution;
using Swarm.Plugins;

namespace Swarm.Agent.Pilots;

/// <summary>Creates an agent's pilot fleet from its settings, and rejects settings that cannot work.</summary>
internal static class FleetSetup
{
    private const int MarkLength = 8;

    /// <summary>Creates the fleet; null if the agent has no pilots.</summary>
    /// <exception cref="SwarmException">The settings name an unavailable batch system or invalid options.</exception>
    internal static PilotFleet? Make(
        AgentOptions options, AgentParts parts, IPilotProgram? program, ILoggerFactory loggers, TimeProvider time)
    {
        if (options.Pilots.By is not { Length: > 0 } by || program is null)
        {
            return null;
        }

        if (parts.Plugins.Find(by) is not IPilotHost host)
        {
            throw Refused($"'{Printable.Of(by, 60)}' is not a batch system that this agent offers; write slurm, lsf, "
                + "pbs, flux or htcondor, and enable that plugin");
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
