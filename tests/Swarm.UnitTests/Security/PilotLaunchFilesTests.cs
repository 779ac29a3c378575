using Swarm.Agent.Configuration;
using Swarm.Agent.Pilots;
using Swarm.Agent.Security.Ca;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Security;

public sealed class PilotLaunchFilesTests : IDisposable
{
    private readonly AuthorityFixture _swarm = new();

    public void Dispose() => _swarm.Dispose();

    [Fact]
    public async Task The_token_is_renewed_before_its_uses_run_out()
    {
        AgentOptions options = new()
        {
            Name = "hpc",
            State = _swarm.Folder,
            Pilots = new PilotOptions { Max = 4 },
        };
        Directory.Move(_swarm.Ca, AuthorityFolder.OfAgent(_swarm.Folder));
        string folder = Path.Combine(_swarm.Folder, "pilots");
        PilotLaunchFiles files = new(options, folder, "127.0.0.1:7411", _swarm.Time);
        List<string> tokens = [];
        foreach (int more in new[] { 3, 0, 1, 1, 3, 0, 4 })
        {
            await files.RenewTokenAsync(more, default);
            tokens.Add(await File.ReadAllTextAsync(Path.Combine(folder, "token")));
        }

        Assert.Equal([0, 0, 0, 3, 3, 3, 6], tokens.Select(token => tokens.IndexOf(token)));
    }

    [Fact]
    public void Cleanup_continues_past_a_file_that_cannot_be_removed()
    {
        PilotLaunchFiles files = new(new AgentOptions { Name = "hpc" }, _swarm.Folder, "127.0.0.1:7411", _swarm.Time);
        AgentId pilot = AgentId.Parse("hpc-p1");
        File.WriteAllText(files.LogPathOf(pilot), "");
        Directory.CreateDirectory(Path.Combine(_swarm.Folder, "hpc-p1.sh"));
        files.DeleteFiles(pilot);

        Assert.False(File.Exists(files.LogPathOf(pilot)));
    }

    [Fact]
    public void A_pilot_also_hides_the_folders_of_its_launcher_from_sandboxes()
    {
        AgentOptions options = new()
        {
            Name = "hpc",
            State = "/shared/state",
            Fabric = new FabricOptions { Root = "/shared/data" },
            Execution = new ExecutionOptions { SandboxHides = ["/shared/other"] },
        };
        PilotLaunchFiles files = new(options, _swarm.Folder, "127.0.0.1:7411", _swarm.Time);

        string[] settings =
            File.ReadAllLines(files.Write(new SettingsAlone(), AgentId.Parse("hpc-p1"), isPermanent: false));

        Assert.Contains("Execution:SandboxHides:1=/shared/state", settings);
        Assert.Contains("Execution:SandboxHides:2=/shared/data", settings);
    }

    [Fact]
    public void Only_its_owner_can_execute_the_script_of_a_pilot()
    {
        AgentOptions options = new() { Name = "hpc", State = "/state", Fabric = new() { Root = "/data" } };
        PilotLaunchFiles files = new(options, _swarm.Folder, "127.0.0.1:7411", _swarm.Time);

        Assert.Equal(
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute,
            File.GetUnixFileMode(files.Write(new SettingsAlone(), AgentId.Parse("hpc-p1"), isPermanent: false)));
    }

    private sealed class SettingsAlone : IPilotProgram
    {
        public string ScriptOf(PilotStart start) =>
            string.Join('\n', start.Settings.Select(one => $"{one.Key}={one.Value}"));
    }
}
