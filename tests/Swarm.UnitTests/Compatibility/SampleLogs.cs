using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Model;
using Swarm.Simulation;
using Swarm.Simulation.Losses;
using Swarm.Simulation.World;

namespace Swarm.UnitTests.Compatibility;

/// <summary>The logs that are stored for each protocol version, once, when the version is added.</summary>
internal static class SampleLogs
{
    // Any seed does whose Byzantine agents append nothing that the wire format refuses.
    private const ulong Seed = 4;

    internal static IReadOnlyList<string> NamesOf(int protocol) => protocol switch
    {
        < ProtocolVersion.OpenCampaigns => ["scripted", "resumed", "dynamic"],
        < ProtocolVersion.Services => ["scripted", "resumed", "dynamic", "steered"],
        _ => ["scripted", "resumed", "dynamic", "steered", "served"],
    };

    internal static IReadOnlyList<AgentInput.LogEntryRead> Make(string name, int protocol)
    {
        SimOptions options =
            new() { Scale = new SimScale(4, 5, 20, 30, 2), HasSnapshots = true, Protocol = protocol };
        return name switch
        {
            "scripted" => ScriptedLog.Of(protocol),
            "resumed" => Simulate(options with { IsResuming = true }),
            "dynamic" => Simulate(options with { IsDynamic = true, IsUpgrading = true, Protocol = protocol - 1 }),
            "steered" => Simulate(options with { IsSteered = true }),
            "served" => EntriesOf(ServiceCommand.WithWaitingCalls()),
            _ => throw new ArgumentException($"There is no sample log '{name}'.", nameof(name)),
        };
    }

    private static AgentInput.LogEntryRead[] Simulate(SimOptions options)
    {
        Simulator simulator = new(Seed, options with { HasRealId = true });
        simulator.Run();
        return EntriesOf(simulator);
    }

    private static AgentInput.LogEntryRead[] EntriesOf(Simulator simulator)
    {
        SharedVerifier verifier = new(simulator.World.Signer);
        return
        [
            .. simulator.World.EventLog.Entries.Select(entry => verifier.Read(entry).Good)
                .Select(entry => entry with { Event = Encodable(entry.Event) }),
        ];
    }

    private static LogEntry Encodable(LogEntry entry) => entry switch
    {
        LogEntry.Running running => running with
        {
            Runs = [.. running.Runs.Select(run => run with { Checkpoint = Encodable(run.Checkpoint) })],
        },
        LogEntry.Finished finished => finished with { Runs = [.. finished.Runs.Select(Encodable)] },
        _ => entry,
    };

    private static RunResult Encodable(RunResult run) => run with
    {
        Outcome = run.Outcome is ActivityOutcome.Succeeded done
            ? done with { Outputs = Encodable(done.Outputs) } : run.Outcome,
        Checkpoint = Encodable(run.Checkpoint),
    };

    private static SavedCheckpoint? Encodable(SavedCheckpoint? saved) =>
        saved is null ? null : saved with { Files = Encodable(saved.Files) };

    // Simulated manifests list no files, which the wire format allows only for large ones.
    private static OutputManifest Encodable(OutputManifest manifest) =>
        manifest.Files is null ? manifest with { Count = OutputManifest.MaxInline + 1 } : manifest;
}
