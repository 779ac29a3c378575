using Swarm.Agent.Configuration;
using Swarm.Agent.Pilots;
using Swarm.Agent.Security.Ca;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Identity;

public sealed class PilotDeskTests : IDisposable
{
    private readonly AuthorityFixture _swarm = new();

    public void Dispose() => _swarm.Dispose();

    [Fact]
    public async Task No_token_has_to_let_in_more_pilots_than_it_can()
    {
        AgentOptions options = new()
        {
            Name = "hpc",
            State = _swarm.Folder,
            Pilots = new PilotOptions { Max = 4 },
        };
        Directory.Move(_swarm.Ca, AuthorityFolder.OfAgent(_swarm.Folder));
        string folder = Path.Combine(_swarm.Folder, "pilots");
        PilotLaunchFiles desk = new(options, folder, "127.0.0.1:7411", _swarm.Time);
        List<string> tokens = [];
        foreach (int more in new[] { 3, 0, 1, 1, 3, 0, 4 })
        {
            await desk.RenewTokenAsync(more, default);
            tokens.Add(await File.ReadAllTextAsync(Path.Combine(folder, "token")));
        }

        Assert.Equal([0, 0, 0, 3, 3, 3, 6], tokens.Select(token => tokens.IndexOf(token)));
    }

    [Fact]
    public void A_file_that_cannot_be_removed_does_not_end_the_fleet()
    {
        PilotLaunchFiles desk = new(new AgentOptions { Name = "hpc" }, _swarm.Folder, "127.0.0.1:7411", _swarm.Time);
        AgentId pilot = AgentId.Parse("hpc-p1");
        File.WriteAllText(desk.LogPathOf(pilot), "");
        Directory.CreateDirectory(Path.Combine(_swarm.Folder, "hpc-p1.sh"));
        desk.DeleteFiles(pilot);

        Assert.False(File.Exists(desk.LogPathOf(pilot)));
    }

    [Fact]
    public void A_pilot_hides_from_sandboxes_the_folders_of_who_sent_for_it_beside_those_that_one_hides()
    {
        AgentOptions options = new()
        {
            Name = "hpc",
            State = "/shared/state",
            Fabric = new FabricOptions { Root = "/shared/data" },
            Execution = new ExecutionOptions { SandboxHides = ["/shared/other"] },
        };
        PilotLaunchFiles desk = new(options, _swarm.Folder, "127.0.0.1:7411", _swarm.Time);

        string[] told = File.ReadAllLines(desk.Write(new SettingsAlone(), AgentId.Parse("hpc-p1"), isPermanent: false));

        Assert.Contains("Execution:SandboxHides:1=/shared/state", told);
        Assert.Contains("Execution:SandboxHides:2=/shared/data", told);
    }

    private sealed class SettingsAlone : IPilotProgram
    {
        public string ScriptOf(PilotStart start) =>
            string.Join('\n', start.Settings.Select(one => $"{one.Key}={one.Value}"));
    }
}
