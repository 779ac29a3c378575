using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Model;
using Swarm.Simulation.Checkers;
using Swarm.UnitTests.Core;
using Xunit;
using V1 = Swarm.Protocol.V1;

namespace Swarm.UnitTests.Compatibility;

/// <summary>
/// Stored logs and snapshots of each protocol version (tests/Compatibility/README.md). Two fields that are swapped in
/// both the writer and the reader survive a round trip, so the log is replayed too.
/// </summary>
public sealed class StoredSnapshotTests
{
    public static TheoryData<int, string> Logs
    {
        get
        {
            TheoryData<int, string> logs = [];
            for (int protocol = ProtocolVersion.Snapshots; protocol <= ProtocolVersion.Latest; protocol++)
            {
                foreach (string name in SampleLogs.NamesOf(protocol))
                {
                    logs.Add(protocol, name);
                }
            }

            return logs;
        }
    }

    [Theory]
    [MemberData(nameof(Logs))]
    public void A_replay_gives_the_stored_snapshots_which_load_and_save_to_the_same_bytes(int protocol, string name)
    {
        LogReplay replay = new();
        int newest = 0;
        foreach ((V1.RecordedStep entry, EncodedSnapshot? stored) in StoredLog.Read(PathOf(protocol, name)))
        {
            Assert.Equal(stored?.Parts, replay.Apply(entry)?.Parts);
            if (stored is not null)
            {
                AssertLoads(stored, replay);
                newest = replay.State.Views.Protocol;
            }
        }

        Assert.Equal(protocol, newest);
    }

    private static void AssertLoads(EncodedSnapshot stored, LogReplay replay)
    {
        ReplicatedState loaded = new LogBuilder().State;
        loaded.Load(stored.StateImage);
        SavedCampaign[] archived = [.. stored.ArchivedCampaigns.Select(SavedCampaignCodec.Read)];
        Dictionary<CampaignId, IReadOnlyList<CampaignChange>> changes = stored.Image.Loaded.Campaigns
            .Select(SavedCampaignCodec.Read).Concat(archived).ToDictionary(one => one.Image.Id, one => one.Changes);

        string? difference = StateComparer.Compare(replay.State, loaded);
        Assert.True(difference is null, difference);
        Assert.All(changes, one => Assert.Equal(replay.ChangesOf(one.Key), one.Value));
        EncodedSnapshot saved = EncodedSnapshot.Of(
            loaded.Save(), archived.Select(one => CampaignRecord.Load(one.Image).Save()), id => changes[id]);
        Assert.Equal(stored.Parts, saved.Parts);
    }

    private static string PathOf(int protocol, string name)
    {
        string file = $"{protocol}-{name}.br";
        string path = Path.Combine(AppContext.BaseDirectory, "checkpoints", file);
        if (!File.Exists(path))
        {
            string made = Path.Combine(AppContext.BaseDirectory, file);
            StoredLog.Write(made, SampleLogs.Make(name, protocol));
            Assert.Fail($"Protocol {protocol} has no stored log: copy {made} to tests/Compatibility/checkpoints.");
        }

        return path;
    }
}
